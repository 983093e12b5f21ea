// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Collections.Generic;
using System.Threading.Tasks;

namespace Troupe
{
    /// <summary>
    /// The requests that the gate has not accepted or not answered, in order. What ends a call runs the code that
    /// awaited it before it returns, and that code may add requests or end the others.
    /// </summary>
    internal sealed class Requests
    {
        private struct Request
        {
            internal long Seq;
            internal byte[] Frame;
            internal long Deadline; // milliseconds; of a call
            internal TaskCompletionSource<byte[]>? Call; // null: one-way, or given up
        }

        private readonly List<Request> list = new List<Request>();
        private long nextDeadline = long.MaxValue;

        internal int Count => list.Count;

        internal void Add(long seq, byte[] frame, TaskCompletionSource<byte[]>? call, long deadline)
        {
            list.Add(new Request { Seq = seq, Frame = frame, Call = call, Deadline = deadline });
            if (call != null) nextDeadline = Math.Min(nextDeadline, deadline);
        }

        /// <summary>Writes those after last again.</summary>
        internal void Resend(long last, ITransport to)
        {
            foreach (var r in list)
                if (r.Seq > last) to.Send(r.Frame, 0, r.Frame.Length);
        }

        /// <summary>Forgets one-way requests that the gate has.</summary>
        internal void Accepted(long last)
        {
            // The gate accepts in order, and pongs often say nothing new.
            if (list.Count > 0 && list[0].Seq <= last) list.RemoveAll(r => r.Call == null && r.Seq <= last);
        }

        /// <summary>Returns the call with that number, which has its answer, and forgets it with the one-way requests before.</summary>
        internal TaskCompletionSource<byte[]>? Answered(long seq)
        {
            TaskCompletionSource<byte[]>? call = null;
            var kept = 0;
            for (var i = 0; i < list.Count; i++)
            {
                var r = list[i];
                if (r.Seq == seq) call = r.Call;
                else if (r.Call != null || r.Seq > seq) list[kept++] = r;
            }
            list.RemoveRange(kept, list.Count - kept);
            return call;
        }

        /// <summary>Gives calls up whose time is over. Their requests stay: they are numbered.</summary>
        internal void Expire(long now)
        {
            while (now >= nextDeadline)
            {
                TaskCompletionSource<byte[]>? late = null;
                nextDeadline = long.MaxValue;
                for (var i = 0; i < list.Count; i++)
                {
                    var r = list[i];
                    if (r.Call == null) continue;
                    if (late == null && r.Deadline <= now)
                    {
                        late = r.Call;
                        r.Call = null;
                        list[i] = r;
                    }
                    else nextDeadline = Math.Min(nextDeadline, r.Deadline);
                }
                late?.TrySetException(new InDoubtException("no reply in time"));
            }
        }

        /// <summary>Forgets all; the calls among them fail.</summary>
        internal void Fail(Func<Exception> why)
        {
            var failed = list.ToArray();
            list.Clear();
            nextDeadline = long.MaxValue;
            foreach (var r in failed) r.Call?.TrySetException(why());
        }
    }
}
