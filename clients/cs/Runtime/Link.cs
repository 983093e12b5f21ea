// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Collections.Generic;

namespace Troupe
{
    /// <summary>The state of the UDP lane.</summary>
    public enum LaneState
    {
        /// <summary>There is no lane, or its datagrams do not arrive.</summary>
        None,

        /// <summary>There was no recent loss, so nothing is copied.</summary>
        Idle,

        /// <summary>Bytes are copied.</summary>
        On,

        /// <summary>Copies are paused because they filled a queue, or because of lasting loss.</summary>
        Resting,
    }

    /// <summary>The quality of a client's connection.</summary>
    public readonly struct LinkStats
    {
        /// <summary>The round trip of the last ping, or zero before the first one.</summary>
        public readonly TimeSpan RoundTrip;

        /// <summary>The share of the gate's recent datagrams that did not arrive, from 0 to 1. It is 0 without a lane.</summary>
        public readonly double Loss;

        public readonly LaneState Lane;

        public LinkStats(TimeSpan roundTrip, double loss, LaneState lane)
        {
            RoundTrip = roundTrip;
            Loss = loss;
            Lane = lane;
        }
    }

    /// <summary>Estimates the gate's time from the fastest of the last 8 pongs. Times are milliseconds.</summary>
    internal sealed class ServerClock
    {
        private readonly List<(long RoundTrip, long Offset)> readings = new List<(long, long)>();

        /// <summary>Takes the gate's time from a pong that has arrived at now.</summary>
        internal void Read(long millis, long roundTrip, long now)
        {
            var offset = millis + roundTrip / 2 - now;
            // Readings that contradict this one are from before the device slept, or from another gate.
            for (var i = readings.Count - 1; i >= 0; i--)
                if (Math.Abs(readings[i].Offset - offset) > (readings[i].RoundTrip + roundTrip) / 2 + 2) readings.RemoveAt(i);
            if (readings.Count == 8) readings.RemoveAt(0);
            readings.Add((roundTrip, offset));
        }

        internal long? At(long now)
        {
            if (readings.Count == 0) return null;
            var best = readings[0];
            foreach (var r in readings)
                if (r.RoundTrip <= best.RoundTrip) best = r;
            return now + best.Offset;
        }
    }

    /// <summary>
    /// Detects a dead connection. While the client expects data, silence for half of the timeout causes a ping. If the
    /// silence continues, or a heartbeat gets no answer, the connection is dead. The wait for the pong doubles with each
    /// dead connection, so that the clients of a busy gate back off. Times are milliseconds. See "Dead connections" in
    /// gate/PROTOCOL.md.
    /// </summary>
    internal sealed class Silence
    {
        internal enum Verdict { Fine, Ping, Dead }

        /// <summary>The age of a connection at which earlier silent ones no longer count.</summary>
        private const long Calm = 60000;

        /// <summary>The time without a probe that has the same effect.</summary>
        private const long Fluent = 5000;

        /// <summary>The least interval of a stream's pushes. Closer pushes count as one.</summary>
        private const long MinTick = 10;

        /// <summary>ClientOptions.SilenceTimeout.</summary>
        internal long Timeout;

        private long since, welcomed, heartbeat;
        private long fluent; // since when the connection has needed no probe
        private long? probed;
        private long? beatDue; // when the client stops waiting for the answer to a heartbeat
        private long? ticked; // when the last reliable push arrived
        private long slack; // delays the probe, so that a slow stream needs no ping between its pushes
        private bool streaming; // pushes of a stream have arrived since the last probe
        private bool expecting;
        private int deaths;
        private readonly List<long> roundTrips = new List<long>();
        private long fastest, slowest; // of roundTrips
        private long handshake; // from the hello to the welcome; the round trip until the first pong

        /// <summary>How long the answer to a probe may take. The fastest round trip counts, because a pause or a large push delays single pongs.</summary>
        private long PongWait => Math.Min(Math.Max(Timeout / 2, 4 * Math.Max(fastest, handshake)) << Math.Min(deaths, 8), 3 * heartbeat);

        /// <summary>Takes a round trip. The last 8 count.</summary>
        internal void Measured(long millis)
        {
            if (roundTrips.Count == 8) roundTrips.RemoveAt(0);
            roundTrips.Add(millis);
            handshake = 0;
            fastest = slowest = millis;
            foreach (var r in roundTrips)
            {
                fastest = Math.Min(fastest, r);
                slowest = Math.Max(slowest, r);
            }
        }

        /// <summary>Begins a connection whose hello was sent at greeted.</summary>
        internal void Start(long now, long greeted, long heartbeat, bool resumed)
        {
            this.heartbeat = heartbeat;
            welcomed = fluent = now;
            handshake = now - greeted;
            ticked = resumed ? now - MinTick : (long?)null; // the first push may continue a stream
            slack = 0;
            streaming = expecting = false;
            Heard(now);
        }

        internal void Heard(long now)
        {
            since = now;
            probed = beatDue = null;
        }

        /// <summary>Notes a push. A reliable one is part of a stream if it follows another within the timeout.</summary>
        internal void Pushed(long now, bool isVolatile)
        {
            streaming |= isVolatile;
            if (isVolatile || now - ticked < MinTick) return;
            var interval = now - ticked ?? long.MaxValue;
            ticked = now;
            if (interval > Timeout) return;
            slack = interval / 4;
            streaming = true;
        }

        /// <summary>
        /// Notes a heartbeat; heard is when data last arrived. The wait covers the slowest recent round trip, because an
        /// idle radio takes time to wake up. It also covers a heartbeat since heard, because a download on a slow link
        /// arrives in large TLS records.
        /// </summary>
        internal void AwaitAnswer(long now, long heard)
        {
            if (beatDue != null || probed != null) return;
            beatDue = Math.Max(now + Math.Max(Timeout / 2 + PongWait, 2 * slowest), heard + heartbeat);
        }

        /// <summary>stalled is for how long the connection has been behind its lane.</summary>
        internal Verdict Check(long now, bool unanswered, long stalled)
        {
            if (Timeout <= 0) return Verdict.Fine;
            var wait = PongWait;
            var overdue = now - probed >= wait || now >= beatDue;
            if (overdue || stalled > Timeout + wait)
            {
                deaths++;
                return Verdict.Dead;
            }
            if (probed != null) return Verdict.Fine;
            if (now - welcomed > Calm || now - fluent > Fluent) deaths = 0;
            if (!expecting) since = now;
            expecting = unanswered || streaming;
            var quiet = Timeout / 2 + (unanswered ? 0 : slack);
            if (!expecting || now - since < quiet) return Verdict.Fine;
            streaming = false;
            probed = fluent = now;
            return Verdict.Ping;
        }
    }
}
