// SPDX-License-Identifier: MIT

#nullable enable
using System;

namespace Troupe
{
    // The health of the connection: pings, the gate's time, the lane and changes of the network.
    public sealed partial class Client
    {
        private readonly Silence silence = new Silence();
        private readonly ServerClock serverClock = new ServerClock();

        // A connection that was given up stays open until the next attempt has a result. If it is alive after all, the
        // player does not appear offline.
        private ITransport? silent;
        private bool networkChanged;

        /// <summary>
        /// Whether the client uses a UDP lane if the gate offers one. A lane hides packet loss, and needs up to three times
        /// the data while there is loss. Change it at any time, for example on metered networks. WebGL has no lanes.
        /// </summary>
        public bool UseLane { get; set; } = !Transport.OnlyWebSocket;

        /// <summary>
        /// The exception that has turned lanes off for this client, such as a missing AES implementation, or null. The
        /// connection is not affected.
        /// </summary>
        public Exception? LaneError { get; private set; }

        /// <summary>Tests replace it with one that fails.</summary>
        internal LaneTransport.Factory NewLane = (offer, read, written, send) => new Lane(offer, read, written, send);

        /// <summary>The present link statistics.</summary>
        public LinkStats Link
        {
            get
            {
                lock (sync) return new LinkStats(RoundTrip, transport?.Loss ?? 0, transport?.State ?? LaneState.None);
            }
        }

        /// <summary>
        /// Returns the gate's Unix time in milliseconds, accurate to half a round trip. It is null during the first round
        /// trip after the login.
        /// </summary>
        public long? ServerNow()
        {
            lock (sync) return serverClock.At(clock());
        }

        /// <summary>Makes the next Update reconnect and resume the session. Call it when the system reports another network.</summary>
        public void NetworkChanged()
        {
            lock (sync) networkChanged = true;
        }

        private void ChangeNetwork(long now)
        {
            networkChanged = false;
            attempts = 0;
            if (transport != null) Drop(default, "network changed", ready);
            if (!ended) Connect(retryAt = now);
        }

        /// <summary>Pings, and gives a connection up that is silent.</summary>
        private void Watch(long now, bool slept)
        {
            if (!ready)
            {
                if (Overdue(options.ConnectTimeout, now)) Drop(default, "no welcome");
                return;
            }
            if (!asked) awakeBy = long.MaxValue;
            if (now > awakeBy || asked && now - heard > 3 * heartbeat)
            {
                Drop(default, "silence");
                return;
            }
            silence.Timeout = (long)options.SilenceTimeout.TotalMilliseconds;
            var verdict = silence.Check(now, requests.Count > 0, transport!.Stalled);
            if (verdict == Silence.Verdict.Dead)
            {
                Drop(default, "silence", true);
                return;
            }
            if (UseLane && LaneError == null && !transport!.Asked)
            {
                transport.Asked = true;
                writer.WantLane();
                Write();
            }
            var beats = now - pinged >= heartbeat;
            if (!slept && !beats && verdict == Silence.Verdict.Fine) return;
            if (beats) silence.AwaitAnswer(now, heard);
            // After a sleep the gate has usually closed the connection, and the client has missed that.
            if (slept) awakeBy = now + Awake;
            Ping(now);
        }

        private void Pong(FrameReader frame, long now)
        {
            var stamp = frame.Number();
            requests.Accepted(frame.Number());
            var millis = frame.Number();
            frame.Done();
            contact = millis;
            if (stamp == 0) return; // the gate only shows that it is alive
            var roundTrip = Math.Max(0, now - stamp);
            RoundTrip = TimeSpan.FromMilliseconds(roundTrip);
            silence.Measured(roundTrip);
            serverClock.Read(millis, roundTrip, now);
        }

        private void CloseSilent()
        {
            var old = silent;
            silent = null;
            try
            {
                old?.Close();
            }
            catch (Exception e) { Note(e); }
        }
    }
}
