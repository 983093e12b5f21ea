// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;

namespace Troupe
{
    /// <summary>A TCP connection that is asked for what has arrived. It needs no thread, and receiving allocates nothing.</summary>
    internal sealed class TcpTransport : ITransport
    {
        /// <summary>How long the gate has to read the last frames before the connection is gone.</summary>
        internal static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

        private readonly CancellationTokenSource closed = new CancellationTokenSource();
        private readonly Task<Socket> dialing;
        private Socket? socket;
        private byte[] unsent = Array.Empty<byte>();
        private int waiting; // bytes of unsent

        internal TcpTransport(string host, int port) { dialing = Dialer.Dial(host, port, closed.Token); }

        public string? Error { get; private set; }

        public bool IsOpen
        {
            get
            {
                if (socket != null || Error != null || !dialing.IsCompleted) return socket != null;
                if (dialing.Status == TaskStatus.RanToCompletion)
                {
                    socket = dialing.Result;
                    socket.Blocking = false;
                }
                else Error = dialing.Exception!.GetBaseException().Message;
                return socket != null;
            }
        }

        public int Receive(byte[] buffer, int offset, int count)
        {
            if (!IsOpen || Error != null) return 0;
            Flush();
            var n = socket!.Receive(buffer, offset, count, SocketFlags.None, out var error);
            if (error == SocketError.WouldBlock || error == SocketError.Interrupted || error == SocketError.TryAgain) return 0;
            if (error != SocketError.Success) Error = new SocketException((int)error).Message;
            else if (n == 0) Error = "connection closed";
            return n;
        }

        public void Send(byte[] buffer, int offset, int count)
        {
            if (Error != null) return;
            if (waiting == 0)
            {
                var n = Write(buffer, offset, count);
                offset += n;
                count -= n;
                if (count == 0) return;
            }
            if (waiting + count > unsent.Length) Array.Resize(ref unsent, Math.Max(2 * unsent.Length, waiting + count));
            Buffer.BlockCopy(buffer, offset, unsent, waiting, count);
            waiting += count;
        }

        private void Flush()
        {
            if (waiting == 0) return;
            var n = Write(unsent, 0, waiting);
            waiting -= n;
            Buffer.BlockCopy(unsent, n, unsent, 0, waiting);
        }

        /// <summary>Writes what the system takes now. After an error it is all: the reader hears of that.</summary>
        private int Write(byte[] buffer, int offset, int count)
        {
            var n = socket!.Send(buffer, offset, count, SocketFlags.None, out var error);
            if (error == SocketError.Success) return n;
            return error == SocketError.WouldBlock || error == SocketError.NoBufferSpaceAvailable ? 0 : count;
        }

        public void Close()
        {
            if (socket == null)
            {
                closed.Cancel();
                _ = dialing.ContinueWith(d => { if (d.Status == TaskStatus.RanToCompletion) d.Result.Dispose(); else _ = d.Exception; }, TaskScheduler.Default);
                return;
            }
            var open = socket;
            try
            {
                Flush();
                open.Shutdown(SocketShutdown.Send);
            }
            catch (SocketException) { } // it has ended already
            _ = Task.Delay(Linger).ContinueWith(_ => open.Dispose(), TaskScheduler.Default);
        }
    }
}
