// SPDX-License-Identifier: MIT

using System;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;

namespace Troupe.Tests
{
    /// <summary>Every wait ends. The clock is the test's, and the servers on loopback stay silent.</summary>
    internal static class TimeoutTests
    {
        private const int Patience = 30000;

        public static void ALoginWithoutAnAnswerIsTriedAgain()
        {
            var logins = 0;
            var gate = new FakeGate(options => options.Login = () =>
            {
                logins++;
                return new TaskCompletionSource<Ticket>().Task;
            });
            gate.Pass(14000);
            Check.Equal(0, gate.Seen.Count);
            gate.Pass(2000);
            gate.Pass();
            Check.Equal("Disconnected: login: no answer in time", string.Join(", ", gate.Seen));
            Check.Equal(2, logins);
        }

        public static void ASilentServerIsGivenUp()
        {
            foreach (var scheme in new[] { "tcp", "tls", "ws", "wss" })
            {
                Silent(scheme, (gate, _) =>
                {
                    gate.Pass(16000);
                    Check.Equal("Disconnected: no welcome", string.Join(", ", gate.Seen), scheme);
                });
            }
        }

        public static void AGateThatFallsSilentIsGivenUp()
        {
            Silent("tcp", (gate, peer) =>
            {
                peer.Send(FakeGate.Welcome());
                Until(gate, () => gate.Client.Connected);
                var call = gate.Client.Call(1, new byte[0]);
                for (var i = 0; i < 50 && gate.Client.Connected; i++) gate.Pass(1000);
                Check.True(call.Exception?.InnerException is InDoubtException, "the call has failed");
                Check.Equal("Connected: g, Disconnected: silence", string.Join(", ", gate.Seen));
            });
        }

        /// <summary>Calls giveUp when a client has sent its first bytes, and checks that it closes the connection.</summary>
        private static void Silent(string scheme, Action<FakeGate, Socket> giveUp)
        {
            var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            var gate = new FakeGate(options =>
            {
                options.Login = () => Task.FromResult(new Ticket(scheme + "://" + listener.LocalEndpoint, "t"));
                options.Connect = Transport.Open;
                options.SilenceTimeout = TimeSpan.FromSeconds(-1); // only the heartbeat
            });
            try
            {
                Until(gate, listener.Pending);
                using var peer = listener.AcceptSocket();
                Until(gate, () => peer.Available > 0);
                giveUp(gate, peer);
                peer.ReceiveTimeout = Patience;
                SocketError error;
                while (peer.Receive(new byte[4096], 0, 4096, SocketFlags.None, out error) > 0) { }
                Check.True(error == SocketError.Success || error == SocketError.ConnectionReset, scheme + " is closed: " + error);
            }
            finally
            {
                gate.Client.Close();
                listener.Stop();
            }
        }

        private static void Until(FakeGate gate, Func<bool> done)
        {
            Check.True(SpinWait.SpinUntil(() => { gate.Client.Update(); return done(); }, Patience), "it happens");
        }
    }
}
