// SPDX-License-Identifier: MIT

using System;
using System.Linq;
using System.Threading.Tasks;

namespace Troupe.Tests
{
    /// <summary>What conversations with a gate do not show; see gate/conversations for the rest.</summary>
    internal static class ClientTests
    {
        public static void OnlyStatus1005IsNotDone()
        {
            var gate = new FakeGate();
            gate.Hear(FakeGate.Welcome());
            var seq = 0;
            foreach (var code in new[] { 1005, 1004, 1 })
            {
                var call = gate.Client.Call(1, new byte[0]);
                gate.Hear(FakeGate.Frame(FrameKind.Reply, ++seq, seq, code, 0, "text"));
                Check.Equal(code == 1005, ((StatusException)call.Exception.InnerException).NotDone);
            }
        }

        // The same frames as TestPatchOnTheWire in gate/internal/frame.
        public static void ExpandsPatches()
        {
            var patches = new Expander();
            string Expand(string hex)
            {
                var frame = Enumerable.Range(0, hex.Length / 2).Select(i => Convert.ToByte(hex.Substring(2 * i, 2), 16)).ToArray();
                int start = 0, size = frame.Length;
                try { frame = patches.Expand(frame, ref start, ref size); }
                catch (BadFrameException) { return "malformed"; }
                return BitConverter.ToString(frame, start, size).Replace("-", "");
            }
            const string Base = "1200076162636465666768";
            Expand(Base);
            Expand("120107");
            Expand("1200" + new string('1', 512));
            Check.Equal("120007615863646566676869", Expand("150a04580269"));
            Check.Equal("1200076158", Expand("150300"));
            foreach (var bad in new[] { "150a", "150a04", "150a0458", "150a045800", "150a04580669", "150a0458026900" })
            {
                Expand(Base);
                Check.Equal("malformed", Expand(bad), bad);
            }
        }

        public static void AcknowledgesByBytesToo()
        {
            var gate = new FakeGate();
            gate.Hear(FakeGate.Welcome());
            for (var seq = 1; seq <= 3; seq++) gate.Hear(FakeGate.Push(seq, 10 << 10));
            Check.Equal("Hello Ack Ping WantLane", gate.Last.Kinds);
            gate.Hear(FakeGate.Push(4, 10 << 10));
            Check.Equal("Hello Ack Ping WantLane Ack", gate.Last.Kinds);
        }

        public static void AcknowledgesAProbeAtOnceFromVersion6On()
        {
            foreach (var (version, answer) in new[] { (5, ""), (6, " Ack") })
            {
                var gate = new FakeGate();
                gate.Hear(FakeGate.Welcome(version: version));
                gate.Hear(FakeGate.Reply(1, 0, 0));
                Check.Equal("Hello Ack Ping WantLane" + answer, gate.Last.Kinds);
            }
        }

        public static void ResumesWithoutALogin()
        {
            var gate = new FakeGate();
            foreach (var reason in new[] { Reason.Timeout, Reason.Slow, Reason.Flood })
            {
                gate.Hear(FakeGate.Welcome(), FakeGate.Bye(reason));
                gate.Pass();
                Check.Equal(1, (int)gate.Last.Sent[0][7], "resume");
            }
            Check.Equal(1, gate.Logins);
            gate.Hear(FakeGate.Bye(Reason.Shutdown));
            gate.Pass();
            Check.Equal(2, gate.Logins, "another gate");
        }

        public static void KeepsTlsInAMove()
        {
            foreach (var (from, to, dialed) in new[]
            {
                ("tls://a:1", "b:2", "tls://b:2"), ("TLS://a:1", "b:2", "tls://b:2"), ("tls://a:1", "tls://b:2", "tls://b:2"),
                ("tls://a:1", "tcp://b:2", "tcp://b:2"), ("a:1", "b:2", "b:2"),
            })
            {
                var last = "";
                var gate = new FakeGate(options =>
                {
                    var connect = options.Connect;
                    options.Login = () => Task.FromResult(new Ticket(from, "login-token"));
                    options.Connect = url => connect(last = url);
                });
                gate.Hear(FakeGate.Welcome(), FakeGate.Frame(FrameKind.Goodbye, (int)Reason.Move, "", to, 0));
                gate.Pass();
                Check.Equal(dialed, last);
            }
        }

        public static void PingsAndGivesSilenceUp()
        {
            var gate = new FakeGate(options => options.SilenceTimeout = TimeSpan.FromSeconds(-1)); // only the three heartbeats count
            gate.Hear(FakeGate.Welcome());
            for (var i = 0; i < 15; i++) gate.Pass(1000);
            Check.Equal("Hello Ack Ping WantLane Ping", gate.Last.Kinds);
            gate.Hear(FakeGate.Frame(FrameKind.Pong, 1000, 0, 1));
            for (var i = 0; i < 44; i++) gate.Pass(1000);
            Check.Equal(1, gate.Connections.Count);
            for (var i = 0; i < 3; i++) gate.Pass(1000);
            Check.Equal("Connected: g, Disconnected: silence", string.Join(", ", gate.Seen));
            Check.Equal(2, gate.Connections.Count);
        }

        public static void AsksAtOnceAfterASleep()
        {
            var gate = new FakeGate();
            gate.Hear(FakeGate.Welcome());
            gate.Pass(8000);
            Check.Equal("Hello Ack Ping WantLane Ping", gate.Last.Kinds);
            gate.Hear(FakeGate.Frame(FrameKind.Pong, 9000, 0, 1));
            for (var i = 0; i < 7; i++) gate.Pass(1000);
            Check.Equal(1, gate.Connections.Count, "it is alive");
            gate.Pass(8000);
            for (var i = 0; i < 7; i++) gate.Pass(1000);
            Check.Equal(2, gate.Connections.Count, "it has ended during the sleep");
        }

        public static void NoticesASleepThatStoppedTheMonotonicClock()
        {
            var gate = new FakeGate();
            gate.Hear(FakeGate.Welcome());
            gate.Date += TimeSpan.FromSeconds(4);
            gate.Pass();
            Check.Equal("Hello Ack Ping WantLane", gate.Last.Kinds);
            gate.Date += TimeSpan.FromSeconds(8);
            gate.Pass();
            Check.Equal("Hello Ack Ping WantLane Ping", gate.Last.Kinds);
        }

        public static void CallsEndInTime()
        {
            var gate = new FakeGate(options => options.CallTimeout = TimeSpan.FromSeconds(2));
            gate.Hear(FakeGate.Welcome());
            var late = gate.Client.Call(1, new byte[0]);
            gate.Pass(1000);
            var early = gate.Client.Call(1, new byte[0]);
            gate.Pass(1000);
            Check.True(late.Exception?.InnerException is InDoubtException, "late");
            Check.True(!early.IsCompleted, "there is time left");
            gate.Hear(FakeGate.Reply(1, 1, 8), FakeGate.Reply(2, 2, 9));
            Check.Equal(9, (int)early.Result[0]);
        }

        /// <summary>Code behind an await runs within Update, and may call, and close.</summary>
        public static void GoesOnInUpdate()
        {
            var gate = new FakeGate();
            gate.Hear(FakeGate.Welcome());
            var thread = 0;
            async Task Play()
            {
                await gate.Client.Call(1, new byte[0]);
                thread = Environment.CurrentManagedThreadId;
                await gate.Client.Call(2, new byte[0]);
                gate.Client.Close();
            }
            var play = Play();
            gate.Hear(FakeGate.Reply(1, 1, 0), FakeGate.Reply(2, 2, 0), FakeGate.Push(3));
            Check.True(play.IsCompletedSuccessfully, "it has played");
            Check.Equal(Environment.CurrentManagedThreadId, thread);
            Check.Equal("Connected: g, Ended: closed", string.Join(", ", gate.Seen), "nothing is reported afterwards");
            Check.True(gate.Last.Closed, "the connection is closed");
            Check.Throws<ClosedException>(() => gate.Client.Send(1, new byte[0]));
        }

        public static void SurvivesMistakesOfCallbacks()
        {
            var pushes = 0;
            var gate = new FakeGate(options => options.OnPush = push =>
            {
                pushes++;
                throw new InvalidOperationException("push " + pushes);
            });
            gate.Hear(FakeGate.Welcome());
            var all = Check.Throws<AggregateException>(() => gate.Hear(FakeGate.Push(1), FakeGate.Push(2)));
            Check.Equal("push 1, push 2", string.Join(", ", all.InnerExceptions.Select(e => e.Message)));
            Check.Equal("push 3", Check.Throws<InvalidOperationException>(() => gate.Hear(FakeGate.Push(3))).Message);
            gate.Client.Update();
            Check.Equal(1, gate.Connections.Count);
        }

        public static void SaysNothingMoreOnceACallbackHasClosedIt()
        {
            foreach (var at in new[] { "Connected: g", "push 7", "Disconnected: reload", "Reload" })
            {
                FakeGate gate = null;
                void Close()
                {
                    if (gate.Seen.Last() == at) gate.Client.Close();
                }
                gate = new FakeGate(options =>
                {
                    options.OnState += _ => Close();
                    options.OnPush += _ => Close();
                });
                gate.Hear(FakeGate.Welcome(), FakeGate.Push(1), FakeGate.Push(2), FakeGate.Bye(Reason.Reload));
                gate.Pass();
                Check.Equal(at + ", Ended: closed", string.Join(", ", gate.Seen.SkipWhile(seen => seen != at)));
                Check.Equal(1, gate.Connections.Count);
            }
        }

        public static void EndsWhenNothingMakesSense()
        {
            var gate = new FakeGate();
            for (var i = 0; i < 4; i++)
            {
                gate.Hear(FakeGate.Welcome());
                gate.Client.Reload("riddles");
                gate.Pass(i == 0 ? 61000 : 20);
            }
            Check.True(!gate.Client.Ended, "the first time was more than a minute ago");
            gate.Hear(FakeGate.Welcome());
            var call = gate.Client.Call(1, new byte[0]);
            gate.Client.Reload("riddles");
            Check.Equal("Connected: g, Disconnected: riddles, Reload, Connected: g, Ended: riddles", string.Join(", ", gate.Seen.TakeLast(5)));
            Check.True(call.Exception?.InnerException is ClosedException, "the call failed");
            Check.Equal("Hello Ack Ping WantLane Request Goodbye", gate.Last.Kinds);
        }

        public static void TwoGatesThatEndDoNotPlayWithIt()
        {
            var gate = new FakeGate();
            gate.Hear(FakeGate.Welcome(), FakeGate.Frame(FrameKind.Goodbye, (int)Reason.Move, "", "other:1", 0));
            gate.Pass(0);
            Check.Equal(2, gate.Connections.Count, "at once");
            gate.Hear(FakeGate.Frame(FrameKind.Goodbye, (int)Reason.Move, "", "gate:1", 0));
            gate.Pass(0);
            Check.Equal(2, gate.Connections.Count, "after a pause");
            gate.Pass(20);
            Check.Equal(3, gate.Connections.Count);
        }

        public static void RefusesWhatIsNoFrame()
        {
            foreach (var bad in new[]
            {
                new byte[4], // empty
                new byte[] { 255, 0, 0, 0 }, // enormous
                FakeGate.Frame((FrameKind)99),
                FakeGate.Frame(FrameKind.Pong, 5, 7), // cut off
                FakeGate.Frame(FrameKind.Pong, 5, 7, 1, 1), // too long
                FakeGate.Frame(FrameKind.Pong, new byte[] { 0x80, 0x00 }, 7, 1), // a number that is not minimal
                FakeGate.Push(3), // a gap
            })
            {
                var gate = new FakeGate();
                gate.Hear(FakeGate.Welcome(), bad);
                gate.Pass();
                Check.Equal(2, gate.Connections.Count, BitConverter.ToString(bad));
            }
        }

        /// <summary>A push costs its message, whatever came before.</summary>
        public static void PushesAllocateTheirMessageOnly()
        {
            const int size = 100, rounds = 1000;
            var sum = 0;
            var gate = new FakeGate(options => options.OnPush = push => sum += push.Data.Length);
            gate.Hear(FakeGate.Welcome());
            var frame = FakeGate.Frame(FrameKind.Push, 0, 7, new byte[size]); // volatile: no acknowledgements
            long Measure(int count)
            {
                var before = GC.GetAllocatedBytesForCurrentThread();
                for (var i = 0; i < count; i++)
                {
                    gate.Last.Hear(frame);
                    gate.Client.Update();
                }
                return GC.GetAllocatedBytesForCurrentThread() - before;
            }
            Measure(rounds);
            var each = Measure(rounds) / rounds;
            Check.True(each <= Check.Allocated(() => GC.KeepAlive(new byte[size])), each + " bytes for a message of " + size);
            Check.Equal(2 * rounds * size, sum);
        }
    }
}
