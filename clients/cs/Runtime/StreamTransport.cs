// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Buffers;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace Troupe
{
    /// <summary>A connection by asynchronous reads and writes, which go on between the calls of its owner.</summary>
    internal abstract class StreamTransport : ITransport
    {
        /// <summary>How many bytes may wait for the owner before the network has to.</summary>
        private const int Most = 1 << 20;

        /// <summary>The least room for a read.</summary>
        private const int Chunk = 4 << 10;

        private readonly object sync = new object();
        private readonly Queue<ArraySegment<byte>> outgoing = new Queue<ArraySegment<byte>>();
        private readonly SemaphoreSlim taken = new SemaphoreSlim(0);
        private byte[] incoming = new byte[4 * Chunk];
        private int from, to;
        private bool writing, closed, full;
        private volatile bool open;
        private volatile string? error;

        public bool IsOpen => open;

        public string? Error
        {
            get
            {
                lock (sync) return from == to ? error : null;
            }
        }

        /// <summary>Connects and performs the handshakes.</summary>
        protected abstract Task Opening();

        /// <summary>Reads at least one byte. Returns 0 if the peer has closed the connection.</summary>
        protected abstract ValueTask<int> Read(Memory<byte> into);

        protected abstract Task Write(ArraySegment<byte> frame);

        /// <summary>Tells the peer that no more data follows.</summary>
        protected abstract Task Finish();

        /// <summary>Frees the connection, whatever its state.</summary>
        protected abstract void Abort();

        /// <summary>Begins to connect. Constructors call it last.</summary>
        protected void Begin() { _ = Run(); }

        private async Task Run()
        {
            try
            {
                await Opening().ConfigureAwait(false);
                open = true;
                while (true)
                {
                    Task? room = null;
                    lock (sync)
                    {
                        if (closed) return;
                        if (to - from >= Most)
                        {
                            full = true;
                            room = taken.WaitAsync();
                        }
                        else MakeRoom();
                    }
                    if (room != null)
                    {
                        await room.ConfigureAwait(false);
                        continue;
                    }
                    var n = await Read(new Memory<byte>(incoming, to, incoming.Length - to)).ConfigureAwait(false);
                    if (n == 0) throw new System.IO.IOException("connection closed");
                    lock (sync) to += n;
                }
            }
            catch (Exception e)
            {
                error = e.GetBaseException().Message;
            }
        }

        private void MakeRoom()
        {
            if (from == to) from = to = 0;
            if (incoming.Length - to >= Chunk) return;
            var into = to - from <= incoming.Length / 2 ? incoming : new byte[incoming.Length * 2];
            Buffer.BlockCopy(incoming, from, into, 0, to - from);
            to -= from;
            from = 0;
            incoming = into;
        }

        public int Receive(byte[] buffer, int offset, int count)
        {
            lock (sync)
            {
                count = Math.Min(count, to - from);
                Buffer.BlockCopy(incoming, from, buffer, offset, count);
                from += count;
                if (full && to - from < Most)
                {
                    full = false;
                    taken.Release();
                }
                return count;
            }
        }

        public void Send(byte[] buffer, int offset, int count)
        {
            var copy = ArrayPool<byte>.Shared.Rent(count);
            Buffer.BlockCopy(buffer, offset, copy, 0, count);
            lock (sync)
            {
                outgoing.Enqueue(new ArraySegment<byte>(copy, 0, count));
                if (writing) return;
                writing = true;
            }
            _ = WriteAll();
        }

        private async Task WriteAll()
        {
            try
            {
                while (true)
                {
                    ArraySegment<byte> next;
                    lock (sync)
                    {
                        if (outgoing.Count == 0)
                        {
                            writing = false;
                            if (!closed) return;
                            break;
                        }
                        next = outgoing.Dequeue();
                    }
                    await Write(next).ConfigureAwait(false);
                    ArrayPool<byte>.Shared.Return(next.Array!);
                }
                await Finish().ConfigureAwait(false);
            }
            catch (Exception) { } // the reader hears of it
        }

        public void Close()
        {
            bool idle;
            lock (sync)
            {
                closed = true;
                idle = !writing;
                writing = true;
                if (full) taken.Release();
            }
            if (open && idle) _ = WriteAll();
            _ = Task.Delay(open ? TcpTransport.Linger : TimeSpan.Zero).ContinueWith(_ => Abort(), TaskScheduler.Default);
        }
    }
}
