// SPDX-License-Identifier: MIT

using System.Linq;

namespace Troupe.Tests
{
    /// <summary>Dead connections, changes of the network, and the gate's time.</summary>
    internal static class LinkTests
    {
        private static FakeGate Connected()
        {
            var gate = new FakeGate();
            gate.Hear(FakeGate.Welcome());
            return gate;
        }

        private static void Play(FakeGate gate, int milliseconds)
        {
            for (var i = 0; i < milliseconds; i += 10) gate.Pass(10);
        }

        /// <summary>Answers the last ping, whose body is its stamp and one byte of acknowledgment.</summary>
        private static void Pong(FakeGate gate, long time = 1)
        {
            var ping = gate.Last.Sent.Last(frame => frame[4] == (byte)FrameKind.Ping);
            gate.Hear(FakeGate.Frame(FrameKind.Pong, ping[5..^1], 0, time));
        }

        public static void ADeadConnectionIsReplacedAfterTwoSecondsAndThenEverMoreSlowly()
        {
            var gate = Connected();
            gate.Client.Send(1, new byte[0]);
            foreach (var silence in new[] { 2000, 3000, 5000 })
            {
                var old = gate.Last;
                Play(gate, silence - 50);
                Check.True(gate.Client.Connected, "it still waits");
                Play(gate, 100);
                Check.True(gate.Last != old && !old.Closed, "the old connection stays until the welcome");
                gate.Hear(FakeGate.Welcome(true));
                Check.True(old.Closed, "the old connection is closed");
            }
        }

        public static void ASlowHandlerCausesNoResume()
        {
            var gate = Connected();
            gate.Client.Call(1, new byte[0]);
            for (var i = 0; i < 8; i++)
            {
                Play(gate, 1050);
                Pong(gate);
            }
            Check.Equal(1, gate.Connections.Count);
        }

        public static void ASpaceThatFallsSilentCostsOnePing()
        {
            var gate = Connected();
            Play(gate, 3000);
            gate.Hear(FakeGate.Push(0));
            Play(gate, 1050);
            Pong(gate);
            Play(gate, 5000);
            Check.Equal("Hello Ack Ping WantLane Ping", gate.Last.Kinds);
            gate.Hear(FakeGate.Push(0));
            Play(gate, 2100);
            Check.Equal(2, gate.Connections.Count);
        }

        private static int Pings(FakeGate gate) => gate.Last.Sent.Count(frame => frame[4] == (byte)FrameKind.Ping);

        /// <summary>Sends reliable pushes from the number 1 on, each after interval.</summary>
        private static void Stream(FakeGate gate, int pushes, int interval)
        {
            for (var seq = 1; seq <= pushes; seq++)
            {
                Play(gate, interval);
                gate.Hear(FakeGate.Push(seq));
            }
        }

        public static void ACutIsNoticedWhileAViewTicks()
        {
            foreach (var interval in new[] { 10, 50, 1000 })
            {
                var gate = Connected();
                Stream(gate, 10, interval);
                Check.Equal(1, Pings(gate), "only the ping after the welcome");
                Play(gate, 2300);
                Check.Equal(2, gate.Connections.Count);
            }
        }

        public static void ASecondCutIsNoticedAsFastAsTheFirstAfterFiveSecondsWithoutASilence()
        {
            var gate = Connected();
            Stream(gate, 10, 50);
            Play(gate, 2100);
            gate.Hear(FakeGate.Welcome(true));
            Pong(gate);
            for (var seq = 11; seq <= 140; seq++)
            {
                Play(gate, 50);
                gate.Hear(FakeGate.Push(seq));
            }
            Play(gate, 2300);
            Check.Equal(3, gate.Connections.Count);
        }

        public static void AViewThatStopsCostsOnePing()
        {
            var gate = Connected();
            Stream(gate, 10, 50);
            Play(gate, 1100);
            Pong(gate);
            Play(gate, 14000);
            Check.Equal((1, 2), (gate.Connections.Count, Pings(gate)));
        }

        public static void AnIdleClientOnlySendsHeartbeatsAndResumesAfterAnUnansweredOne()
        {
            var gate = Connected();
            Pong(gate);
            for (var i = 0; i < 8; i++)
            {
                Play(gate, 5000);
                gate.Hear(FakeGate.Push(2 * i + 1), FakeGate.Push(2 * i + 2)); // rare changes of two views are no stream
                Play(gate, 10000);
                Pong(gate);
            }
            Check.Equal(1 + 8, Pings(gate));
            Play(gate, 16950);
            Check.True(gate.Client.Connected, "it still waits");
            Play(gate, 100);
            Check.Equal(2, gate.Connections.Count);
        }

        public static void AHeartbeatWaitsForASlowDownload()
        {
            var gate = Connected();
            Stream(gate, 20, 7000);
            Check.Equal(1, gate.Connections.Count);
        }

        public static void AHeartbeatWaitsForARadioThatWakesUp()
        {
            var gate = Connected();
            Pong(gate);
            Play(gate, 16500);
            Pong(gate);
            Play(gate, 16000); // 2.5 s after the next heartbeat
            Check.Equal(1, gate.Connections.Count);
        }

        public static void TheHandshakeIsTheFirstRoundTrip()
        {
            var gate = new FakeGate();
            Play(gate, 3000);
            gate.Hear(FakeGate.Welcome());
            Stream(gate, 2, 50);
            Play(gate, 4000);
            Check.Equal(1, gate.Connections.Count);
        }

        public static void OneLatePongDoesNotDelayTheDetection()
        {
            var gate = Connected();
            Pong(gate, 1000000);
            gate.Client.Send(1, new byte[0]);
            Play(gate, 1950);
            Pong(gate, 1001000);
            Play(gate, 2200);
            Check.Equal(2, gate.Connections.Count);
        }

        public static void AnAutomaticLoginNamesTheTimeOfTheLastPong()
        {
            var gate = Connected();
            gate.Hear(FakeGate.Bye(Reason.Reload));
            gate.Pass();
            gate.Hear(FakeGate.Welcome());
            Pong(gate, 100);
            gate.Hear(FakeGate.Bye(Reason.Reload));
            gate.Pass();
            Check.Equal("0 1 100", string.Join(" ", gate.Connections.Select(c => c.Sent[0].Last())));
        }

        public static void NetworkChangedResumesAtOnce()
        {
            var gate = Connected();
            gate.Client.NetworkChanged();
            gate.Pass(0);
            Check.Equal(2, gate.Connections.Count);
            Check.Equal((byte)1, gate.Last.Sent[0][7], "the hello resumes");
        }

        public static void ServerNowFollowsTheFastestPong()
        {
            Check.Equal(null, Connected().Client.ServerNow());
            var gate = Connected();
            Play(gate, 80);
            Pong(gate, 1000000);
            Check.Equal(1000040, gate.Client.ServerNow());
            gate.Client.Send(1, new byte[0]);
            Play(gate, 1410);
            Pong(gate, 1001090); // delayed on its way back
            gate.Hear(FakeGate.Frame(FrameKind.Pong, 0, 0, 5)); // unsolicited
            Check.Equal(1001450, gate.Client.ServerNow());
            Check.Equal(400.0, gate.Client.Link.RoundTrip.TotalMilliseconds);
        }
    }
}
