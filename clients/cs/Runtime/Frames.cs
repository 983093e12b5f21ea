// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Text;

namespace Troupe
{
    // The client half of gate/PROTOCOL.md.

    internal enum FrameKind : byte
    {
        Hello = 1, Request = 2, Ack = 3, Ping = 4, Pong = 5, Goodbye = 6, WantLane = 7,
        Welcome = 16, Reply = 17, Push = 18, Lost = 19, Lane = 20, Patch = 21,
    }

    /// <summary>Why a connection was ended.</summary>
    internal enum Reason
    {
        None = 0, Bye = 1, Move = 2, Reload = 3, Replaced = 4, Denied = 5, Protocol = 6, Slow = 7, Flood = 8,
        Busy = 9, Version = 10, Kicked = 11, Timeout = 12, Duplicate = 13, Shutdown = 14,
    }

    internal readonly struct Goodbye
    {
        internal readonly Reason Reason;
        internal readonly string Text, Address;
        internal readonly long Retry; // milliseconds

        internal Goodbye(Reason reason, string text, string address, long retry)
        {
            Reason = reason;
            Text = text;
            Address = address;
            Retry = retry;
        }

        /// <summary>What players or developers are told.</summary>
        internal string Why => Text != "" ? Text : Enum.IsDefined(typeof(Reason), Reason) ? Reason.ToString().ToLowerInvariant() : "goodbye " + (int)Reason;
    }

    /// <summary>The bytes are no frames of this version.</summary>
    internal sealed class BadFrameException : Exception
    {
        internal BadFrameException(string text) : base(text) { }
    }

    /// <summary>Writes one frame after the other into the same buffer.</summary>
    internal sealed class FrameWriter
    {
        internal const int Header = 4;
        private const int OldestVersion = 3, NewestVersion = 6;

        /// <summary>From this version on, a client acknowledges each probe at once.</summary>
        internal const int ProbesVersion = 6;

        internal byte[] Buffer = new byte[256];
        internal int Size;

        internal byte[] Copy()
        {
            var frame = new byte[Size];
            System.Buffer.BlockCopy(Buffer, 0, frame, 0, Size);
            return frame;
        }

        internal void Hello(bool resume, string token, string device, string client, long lastSeq, bool listEdits)
        {
            Begin(FrameKind.Hello);
            Number(OldestVersion);
            Number((ulong)(listEdits ? NewestVersion : OldestVersion));
            Number(resume ? 1UL : 0UL);
            Text(token);
            Text(device);
            Text(client);
            Number((ulong)lastSeq);
            End();
        }

        /// <summary>A request to the session's own actor, or, if route is not null, to the one with that id or key.</summary>
        internal void Request(long seq, long ack, bool oneWay, int method, byte[] args, string? route, long id, string? key)
        {
            const int Routed = 2, Named = 4;
            var named = !string.IsNullOrEmpty(key);
            Begin(FrameKind.Request);
            Number((ulong)seq);
            Number((ulong)ack);
            Number((oneWay ? 1UL : 0UL) | (route == null ? 0UL : named ? Routed | Named : (ulong)Routed));
            Number((uint)method);
            if (route != null)
            {
                Text(route);
                if (named) Text(key!);
                else Number((ulong)((id << 1) ^ (id >> 63)));
            }
            Reserve(args.Length);
            System.Buffer.BlockCopy(args, 0, Buffer, Size, args.Length);
            Size += args.Length;
            End();
        }

        internal void Ack(long seq)
        {
            Begin(FrameKind.Ack);
            Number((ulong)seq);
            End();
        }

        internal void Ping(long stamp, long ack)
        {
            Begin(FrameKind.Ping);
            Number((ulong)stamp);
            Number((ulong)ack);
            End();
        }

        internal void WantLane()
        {
            Begin(FrameKind.WantLane);
            End();
        }

        internal void Goodbye(Reason reason)
        {
            Begin(FrameKind.Goodbye);
            Number((ulong)reason);
            Text("");
            Text("");
            Number(0);
            End();
        }

        private void Begin(FrameKind kind)
        {
            Size = Header;
            Buffer[Size++] = (byte)kind;
        }

        private void End()
        {
            var length = Size - Header;
            for (var i = 0; i < Header; i++) Buffer[i] = (byte)(length >> (24 - 8 * i));
        }

        private void Reserve(int more)
        {
            if (Size + more > Buffer.Length) Array.Resize(ref Buffer, Math.Max(Buffer.Length * 2, Size + more));
        }

        private void Number(ulong v)
        {
            Reserve(10);
            for (; v >= 0x80; v >>= 7) Buffer[Size++] = (byte)(v | 0x80);
            Buffer[Size++] = (byte)v;
        }

        private void Text(string s)
        {
            var length = Encoding.UTF8.GetByteCount(s);
            Number((ulong)length);
            Reserve(length);
            Size += Encoding.UTF8.GetBytes(s, 0, s.Length, Buffer, Size);
        }
    }

    /// <summary>Turns the patches of one connection into pushes.</summary>
    internal sealed class Expander
    {
        private const int Content = 2; // its offset in a volatile push, after the kind and the sequence number

        private readonly byte[] last = new byte[Content + 255]; // the base, as a whole push
        private int lastSize;

        internal void Clear() => lastSize = 0;

        /// <summary>Returns the buffer that has the frame. For a patch, that is a push, which is valid until the next call.</summary>
        internal byte[] Expand(byte[] from, ref int start, ref int size)
        {
            if (size < Content) return from;
            var kind = (FrameKind)from[start];
            if (kind == FrameKind.Push && from[start + 1] == 0 && size <= last.Length)
            {
                Buffer.BlockCopy(from, start, last, 0, size);
                lastSize = size;
            }
            if (kind != FrameKind.Patch) return from;
            int at = start + Content, end = start + size, mask = 0;
            byte Take() => at < end ? from[at++] : throw new BadFrameException("malformed frame");
            size = Content + from[start + 1];
            for (var i = Content; i < size; i++, mask >>= 1)
            {
                if (i % 8 == Content) mask = Take();
                if ((mask & 1) != 0) last[i] = Take();
                else if (i >= lastSize) throw new BadFrameException("malformed frame");
            }
            if (at != end || mask != 0) throw new BadFrameException("malformed frame");
            last[0] = (byte)FrameKind.Push;
            lastSize = size;
            start = 0;
            return last;
        }
    }

    /// <summary>Reads the fields of one frame.</summary>
    internal struct FrameReader
    {
        private readonly byte[] buffer;
        private readonly int end;
        private int at;

        internal FrameReader(byte[] from, int start, int size)
        {
            buffer = from;
            at = start;
            end = start + size;
        }

        internal ulong Wide()
        {
            var v = 0UL;
            for (var shift = 0; shift < 70; shift += 7)
            {
                if (at == end) break;
                var b = buffer[at++];
                if (shift > 0 && b == 0 || shift == 63 && b > 1) break;
                v |= (ulong)(b & 0x7f) << shift;
                if (b < 0x80) return v;
            }
            throw new BadFrameException("malformed frame");
        }

        internal long Number()
        {
            var v = Wide();
            return v <= long.MaxValue ? (long)v : throw new BadFrameException("malformed frame");
        }

        internal int Signed()
        {
            var v = Wide();
            return (int)((long)(v >> 1) ^ -(long)(v & 1));
        }

        internal bool Flag()
        {
            var v = Wide();
            return v <= 1 ? v == 1 : throw new BadFrameException("malformed frame");
        }

        internal string Text(int limit)
        {
            var size = Wide();
            if (size > (ulong)limit || size > (ulong)(end - at)) throw new BadFrameException("malformed frame");
            at += (int)size;
            return size == 0 ? "" : Encoding.UTF8.GetString(buffer, at - (int)size, (int)size);
        }

        /// <summary>Returns a copy of all that is left.</summary>
        internal byte[] Rest()
        {
            if (at == end) return Array.Empty<byte>();
            var rest = new byte[end - at];
            Buffer.BlockCopy(buffer, at, rest, 0, rest.Length);
            at = end;
            return rest;
        }

        internal void Done()
        {
            if (at != end) throw new BadFrameException("malformed frame");
        }

        internal Goodbye Goodbye()
        {
            var reason = Number();
            var bye = new Goodbye((Reason)Math.Min(reason, int.MaxValue), Text(1024), Text(256), Number());
            Done();
            return bye;
        }
    }
}
