// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Collections.Generic;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;

namespace Troupe
{
    /// <summary>Opens TCP connections to hosts with several addresses, some of which may be silent, as IPv6 often is on phones.</summary>
    internal static class Dialer
    {
        /// <summary>How long an address has before the next one is tried beside it.</summary>
        private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(300);

        /// <summary>cancel closes the sockets that are still connecting.</summary>
        internal static async Task<Socket> Dial(string host, int port, CancellationToken cancel)
        {
            var addresses = await Dns.GetHostAddressesAsync(host).ConfigureAwait(false);
            var attempts = new List<Task<Socket>>();
            Exception why = new SocketException((int)SocketError.HostNotFound);
            for (var next = 0; next < addresses.Length || attempts.Count > 0;)
            {
                Task? pause = null;
                if (next < addresses.Length)
                {
                    attempts.Add(Dial(addresses[next++], port, cancel));
                    if (next < addresses.Length) pause = Task.Delay(HeadStart);
                }
                var waited = new List<Task>(attempts);
                if (pause != null) waited.Add(pause);
                var first = await Task.WhenAny(waited).ConfigureAwait(false);
                if (!(first is Task<Socket> attempt)) continue;
                attempts.Remove(attempt);
                if (attempt.Status == TaskStatus.RanToCompletion)
                {
                    foreach (var late in attempts) _ = late.ContinueWith(Forget, TaskScheduler.Default);
                    return attempt.Result;
                }
                why = attempt.Exception!.InnerException!;
            }
            throw why;
        }

        private static void Forget(Task<Socket> attempt)
        {
            if (attempt.Status == TaskStatus.RanToCompletion) attempt.Result.Dispose();
            else _ = attempt.Exception; // seen
        }

        private static async Task<Socket> Dial(IPAddress address, int port, CancellationToken cancel)
        {
            var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                using (cancel.Register(socket.Dispose)) await socket.ConnectAsync(address, port).ConfigureAwait(false);
                return socket;
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }
    }
}
