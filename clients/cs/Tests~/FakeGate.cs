// SPDX-License-Identifier: MIT

using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;

namespace Troupe.Tests
{
    /// <summary>The gate's end of a connection that is no connection.</summary>
    internal sealed class FakeTransport : ITransport
    {
        private byte[] bytes = new byte[1 << 12];
        private int from, to;

        internal readonly List<byte[]> Sent = new List<byte[]>();
        internal bool Closed;

        public bool IsOpen { get; set; } = true;
        public string Error { get; set; }

        public int Receive(byte[] buffer, int offset, int count)
        {
            count = Math.Min(count, to - from);
            Buffer.BlockCopy(bytes, from, buffer, offset, count);
            from += count;
            return count;
        }

        public void Send(byte[] buffer, int offset, int count) => Sent.Add(new ArraySegment<byte>(buffer, offset, count).ToArray());

        public void Close() => Closed = true;

        /// <summary>The kinds of the frames that the client sent.</summary>
        internal string Kinds => string.Join(" ", Sent.Select(frame => ((FrameKind)frame[4]).ToString()));

        internal void Hear(byte[] frame)
        {
            if (from == to) from = to = 0;
            if (to + frame.Length > bytes.Length) Array.Resize(ref bytes, 2 * (to + frame.Length));
            Buffer.BlockCopy(frame, 0, bytes, to, frame.Length);
            to += frame.Length;
        }
    }

    /// <summary>A client whose network, clock and login are the test's.</summary>
    internal sealed class FakeGate
    {
        internal readonly List<FakeTransport> Connections = new List<FakeTransport>();
        internal readonly List<string> Seen = new List<string>();
        internal readonly Client Client;
        internal long Now = 1000;
        internal DateTime Date = DateTime.UnixEpoch;
        internal int Logins;

        internal FakeGate(Action<ClientOptions> change = null)
        {
            var options = new ClientOptions
            {
                Login = () =>
                {
                    Logins++;
                    return Task.FromResult(new Ticket("gate:1", "login-token"));
                },
                Connect = url =>
                {
                    Connections.Add(new FakeTransport());
                    return Connections.Last();
                },
                OnState = e => Seen.Add(e.ToString()),
                OnPush = push => Seen.Add("push " + push.Event),
                BackoffMin = TimeSpan.FromMilliseconds(10),
                BackoffMax = TimeSpan.FromMilliseconds(10),
            };
            change?.Invoke(options);
            Client = new Client(options, () => Now, () => Date);
            Client.Update();
            Client.Update();
        }

        internal FakeTransport Last => Connections.Last();

        /// <summary>Lets the time pass, and updates.</summary>
        internal void Pass(long milliseconds = 20)
        {
            Now += milliseconds;
            Client.Update();
            Client.Update();
        }

        /// <summary>Sends frames, and updates.</summary>
        internal void Hear(params byte[][] frames)
        {
            foreach (var frame in frames) Last.Hear(frame);
            Client.Update();
        }

        /// <summary>A frame of numbers, texts and bytes.</summary>
        internal static byte[] Frame(FrameKind kind, params object[] fields)
        {
            var body = new List<byte> { 0, 0, 0, 0, (byte)kind };
            void Number(ulong v)
            {
                for (; v >= 0x80; v >>= 7) body.Add((byte)(v | 0x80));
                body.Add((byte)v);
            }
            foreach (var field in fields)
            {
                if (field is string text)
                {
                    Number((ulong)Encoding.UTF8.GetByteCount(text));
                    body.AddRange(Encoding.UTF8.GetBytes(text));
                }
                else if (field is byte[] bytes) body.AddRange(bytes);
                else Number(Convert.ToUInt64(field));
            }
            var size = body.Count - 4;
            for (var i = 0; i < 4; i++) body[i] = (byte)(size >> (24 - 8 * i));
            return body.ToArray();
        }

        internal static byte[] Welcome(bool resumed = false, int last = 0, int version = 3) => Frame(FrameKind.Welcome, version, resumed ? 1 : 0, 5, "resume-token", last, 15000, 65536, "g");

        internal static byte[] Bye(Reason reason, string text = "", int retry = 0) => Frame(FrameKind.Goodbye, (int)reason, text, "", retry);

        internal static byte[] Push(int seq, int size = 1) => Frame(FrameKind.Push, seq, 7, new byte[size]);

        internal static byte[] Reply(int seq, int request, byte data) => Frame(FrameKind.Reply, seq, request, 0, new[] { data });
    }
}
