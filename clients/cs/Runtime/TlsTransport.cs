// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Net.Security;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;

namespace Troupe
{
    /// <summary>A TCP connection with TLS. The gate's certificate has to be good for the host.</summary>
    internal sealed class TlsTransport : StreamTransport
    {
        private readonly string host;
        private readonly int port;
        private readonly object sync = new object();
        private readonly CancellationTokenSource aborted = new CancellationTokenSource();
        private Socket? socket;
        private SslStream? stream;

        internal TlsTransport(string host, int port)
        {
            this.host = host;
            this.port = port;
            Begin();
        }

        protected override async Task Opening()
        {
            var dialed = await Dialer.Dial(host, port, aborted.Token).ConfigureAwait(false);
            lock (sync)
            {
                socket = dialed;
                if (aborted.IsCancellationRequested) dialed.Dispose();
            }
            stream = new SslStream(new NetworkStream(dialed), false);
            await stream.AuthenticateAsClientAsync(host).ConfigureAwait(false);
        }

        protected override ValueTask<int> Read(Memory<byte> into) => stream!.ReadAsync(into);

        protected override Task Write(ArraySegment<byte> frame) => stream!.WriteAsync(frame.Array!, frame.Offset, frame.Count);

        protected override Task Finish()
        {
            socket!.Shutdown(SocketShutdown.Send);
            return Task.CompletedTask;
        }

        protected override void Abort()
        {
            aborted.Cancel();
            lock (sync) socket?.Dispose();
        }
    }
}
