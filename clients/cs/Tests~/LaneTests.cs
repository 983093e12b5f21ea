// SPDX-License-Identifier: MIT

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Threading;

namespace Troupe.Tests
{
    /// <summary>The lane, against clients/testdata/lane.txt and on loopback.</summary>
    internal static class LaneTests
    {
        private static readonly byte[] Offer = Enumerable.Range(0, 40).Select(i => (byte)i).ToArray();

        /// <summary>Returns an authentic datagram of the gate with one byte.</summary>
        private static byte[] FromGate(LaneCodec codec, byte[] into, int number, int position, int have = 0)
        {
            Array.Clear(into, 0, into.Length);
            Array.Copy(Offer, into, LaneCodec.Id);
            (into[11], into[12], into[16], into[20], into[24], into[27]) = ((byte)number, 2, 9, (byte)have, (byte)position, 77);
            codec.Seal(into, LaneCodec.Head + 1);
            return into;
        }

        public static void ItSendsTheSameDatagramsAsTheGoClient()
        {
            var sent = new Queue<string>();
            Lane lane = null;
            var buffer = new byte[4096];
            foreach (var line in File.ReadLines(Environment.GetEnvironmentVariable("TROUPE_LANE")).Where(line => line[0] != '#'))
            {
                var words = line.Split(' ');
                var now = long.Parse(words[0]);
                var bytes = words.Length > 2 ? Hex.Decode(words[2]) : null;
                if (words[1] != "out") Check.Equal(0, sent.Count, "datagrams before " + line);
                switch (words[1])
                {
                    case "offer": lane = new Lane(bytes, uint.Parse(words[3]), uint.Parse(words[4]), (d, size) => sent.Enqueue(Hex.Encode(d.AsSpan(0, size)))); break;
                    case "tick": lane.Tick(now); break;
                    case "write": lane.Wrote(now, bytes); break;
                    case "stream": lane.FromConnection(now, bytes); break;
                    case "in": lane.Receive(now, bytes, bytes.Length); break;
                    case "out": Check.Equal(Hex.Encode(bytes), sent.Count > 0 ? sent.Dequeue() : "nothing", line); break;
                    case "read": Check.Equal(Hex.Encode(bytes), Hex.Encode(buffer.AsSpan(0, lane.Read(buffer, 0, buffer.Length))), line); break;
                    default: throw new Exception("unknown step: " + line);
                }
            }
            Check.True(lane.Loss > 0, "the recording has losses");
        }

        public static void BadDatagramsAreDropped()
        {
            var lane = new Lane(Offer, 0, 0, (d, size) => { });
            var codec = new LaneCodec(Offer, "gate");
            var d = new byte[LaneCodec.Min + 1];
            for (var i = 0; i < d.Length; i++)
            {
                FromGate(codec, d, 1, 0)[i] ^= 1;
                lane.Receive(0, d, d.Length);
                lane.Receive(0, FromGate(codec, d, 1, 0), i);
            }
            lane.Receive(0, new byte[1201], 1201);
            Check.Equal(LaneState.None, lane.State(0));
            lane.Receive(0, FromGate(codec, d, 2, 0), d.Length);
            lane.Receive(0, FromGate(codec, d, 2, 1), d.Length); // repeated
            lane.Receive(0, FromGate(codec, d, 3, 9), d.Length); // a gap
            Check.Equal((LaneState.On, 1), (lane.State(0), lane.Read(d, 0, d.Length)));
            lane.Receive(0, FromGate(codec, d, 4, 1, have: 1), d.Length); // more than was written
            Check.Equal((LaneState.None, 0), (lane.State(0), lane.Read(d, 0, d.Length)));
        }

        /// <summary>Returns the seconds at which rests begin, if the gate sends 20 datagrams a second and every nth is lost.</summary>
        private static string Rests(int every, int size)
        {
            var lane = new Lane(Offer, 0, 0, (_, _) => { });
            var codec = new LaneCodec(Offer, "gate");
            var d = new byte[LaneCodec.Min + size];
            var rests = new List<long>();
            for (var number = 1; number < 3000; number++)
            {
                if (number % every == 0) continue;
                long now = 50 * number;
                var before = lane.State(now);
                Array.Clear(d, 0, d.Length);
                Array.Copy(Offer, d, LaneCodec.Id);
                (d[10], d[11], d[25], d[26]) = ((byte)(number >> 8), (byte)number, (byte)(now >> 8), (byte)now);
                lane.Receive(now, d, codec.Seal(d, LaneCodec.Head + size));
                if (before != LaneState.Resting && lane.State(now) == LaneState.Resting) rests.Add(now / 1000);
            }
            return string.Join(" ", rests);
        }

        public static void CopiesRestUnderLastingLoss()
        {
            Check.Equal("10 79", Rests(4, 10));
            Check.Equal("10 79", Rests(8, 1100), "faster than TCP at that loss");
            Check.Equal("", Rests(8, 100));
            Check.Equal("", Rests(4, 0), "no copies");
        }

        public static void AnExceptionInTheLaneLeavesTheConnectionAlone()
        {
            var failure = new CryptographicException("no AES");
            foreach (var factory in new LaneTransport.Factory[]
            {
                (_, _, _, _) => throw failure,
                (offer, read, written, _) => new Lane(offer, read, written, (_, _) => throw failure),
            })
            {
                using var udp = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
                var gate = new FakeGate();
                gate.Client.NewLane = factory;
                gate.Client.NetworkChanged(); // the first connection is already open
                gate.Pass();
                gate.Hear(FakeGate.Welcome());
                gate.Hear(FakeGate.Frame(FrameKind.Lane, udp.Client.LocalEndPoint.ToString(), Offer));
                Check.True(SpinWait.SpinUntil(() => { gate.Pass(0); return gate.Client.LaneError == failure; }, 30000), "it reports the failure");
                gate.Hear(FakeGate.Push(1));
                Check.Equal(("push 7", 2, LaneState.None), (gate.Seen.Last(), gate.Connections.Count, gate.Client.Link.Lane));
                gate.Client.NetworkChanged();
                gate.Pass();
                gate.Hear(FakeGate.Welcome());
                Check.Equal("Hello Ack Ping", gate.Last.Kinds, "it does not ask again");
            }
        }

        public static void DatagramsMakeNoGarbage()
        {
            var sent = 0;
            var lane = new Lane(Offer, 0, 0, (_, size) => sent++);
            var codec = new LaneCodec(Offer, "gate");
            var d = new byte[LaneCodec.Min + 1];
            using var mac = new HMACSHA256(Offer);
            var sum = new byte[32];
            var perMac = Check.Allocated(() => mac.TryComputeHash(d.AsSpan(0, d.Length - LaneCodec.Tag), sum, out _)); // 0, except on Mono
            const int macsPerRound = 3; // the gate's datagram is sealed and opened, and the lane's is sealed
            long before = 0;
            for (var i = 0; i < 200; i++)
            {
                if (i == 100) before = GC.GetAllocatedBytesForCurrentThread();
                lane.Receive(20 * i, FromGate(codec, d, i + 1, i), d.Length);
                lane.Read(d, 0, 1);
                lane.Wrote(20 * i, d);
            }
            var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Check.True(allocated <= 100 * macsPerRound * perMac, allocated + " bytes, and " + perMac + " for one HMAC");
            Check.True(sent >= 200, "it copies");
        }

        public static void AConnectionBehindItsLaneIsReplaced()
        {
            using var udp = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
            var gate = new FakeGate();
            var welcome = FakeGate.Welcome();
            var offer = FakeGate.Frame(FrameKind.Lane, udp.Client.LocalEndPoint.ToString(), Offer);
            gate.Hear(welcome);
            gate.Hear(offer);
            Check.True(SpinWait.SpinUntil(() => { gate.Pass(0); return udp.Available > 0; }, 30000), "it probes");
            IPEndPoint client = null;
            udp.Receive(ref client);
            var d = FromGate(new LaneCodec(Offer, "gate"), new byte[LaneCodec.Min + 1], 1, welcome.Length + offer.Length);
            udp.Send(d, d.Length, client);
            Check.True(SpinWait.SpinUntil(() => { gate.Pass(0); return gate.Client.Link.Lane == LaneState.On; }, 30000), "the lane is on");
            gate.Client.UseLane = false;
            gate.Pass(2900);
            Check.Equal((LaneState.None, true), (gate.Client.Link.Lane, gate.Client.Connected));
            gate.Pass(200);
            Check.Equal("Disconnected: silence", gate.Seen.Last());
            gate.Client.Close();
        }
    }
}
