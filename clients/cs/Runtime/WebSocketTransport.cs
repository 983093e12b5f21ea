// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Net.WebSockets;
using System.Threading;
using System.Threading.Tasks;

namespace Troupe
{
    /// <summary>A WebSocket of .NET, which browsers do not have.</summary>
    internal sealed class WebSocketTransport : StreamTransport
    {
        private readonly ClientWebSocket socket = new ClientWebSocket();
        private readonly CancellationTokenSource aborted = new CancellationTokenSource();
        private readonly Uri url;

        internal WebSocketTransport(Uri url)
        {
            this.url = url;
            socket.Options.AddSubProtocol(Transport.Subprotocol);
            socket.Options.KeepAliveInterval = TimeSpan.Zero; // the client pings
            Begin();
        }

        protected override Task Opening() => socket.ConnectAsync(url, aborted.Token);

        protected override async ValueTask<int> Read(Memory<byte> into)
        {
            while (true)
            {
                var got = await socket.ReceiveAsync(into, CancellationToken.None).ConfigureAwait(false);
                if (got.MessageType == WebSocketMessageType.Close) return 0;
                if (got.MessageType != WebSocketMessageType.Binary) throw new System.IO.IOException("message is not binary");
                if (got.Count > 0) return got.Count;
            }
        }

        protected override Task Write(ArraySegment<byte> frame) => socket.SendAsync(frame, WebSocketMessageType.Binary, true, CancellationToken.None);

        protected override Task Finish() => socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, "", CancellationToken.None);

        protected override void Abort()
        {
            aborted.Cancel(); // Dispose alone does not end a handshake
            socket.Dispose();
        }
    }
}
