// SPDX-License-Identifier: MIT

#nullable enable
using System;

namespace Troupe
{
    /// <summary>Cuts what a transport has received into frames, in a buffer that is used again.</summary>
    internal sealed class Inbox
    {
        private const int Usual = 16 << 10;
        private const int MaxFrame = 4 << 20;

        internal byte[] Buffer = new byte[Usual];
        private int from, to;

        internal void Clear()
        {
            from = to = 0;
            if (Buffer.Length > Usual) Buffer = new byte[Usual];
        }

        /// <summary>Takes what the transport has, as far as there is room, and returns how many bytes these were.</summary>
        internal int Fill(ITransport transport)
        {
            if (from == to) Clear();
            if (from > 0 && to == Buffer.Length)
            {
                System.Buffer.BlockCopy(Buffer, from, Buffer, 0, to - from);
                to -= from;
                from = 0;
            }
            // Only what has arrived makes it grow, not what a header announces.
            if (to == Buffer.Length) Array.Resize(ref Buffer, Buffer.Length * 2);
            var more = transport.Receive(Buffer, to, Buffer.Length - to);
            to += more;
            return more;
        }

        /// <summary>Passes over the next frame if it is complete, and tells where it is, without its header.</summary>
        internal bool Next(out int start, out int size)
        {
            start = from + FrameWriter.Header;
            size = 0;
            if (to - from < FrameWriter.Header) return false;
            var length = (uint)(Buffer[from] << 24 | Buffer[from + 1] << 16 | Buffer[from + 2] << 8 | Buffer[from + 3]);
            if (length == 0 || length > MaxFrame) throw new BadFrameException("a frame of " + length + " bytes");
            size = (int)length;
            if (to - start < size) return false;
            from = start + size;
            return true;
        }
    }
}
