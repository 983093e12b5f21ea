// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Threading.Tasks;

namespace Troupe
{
    /// <summary>
    /// A session with a gateway. The client reconnects automatically, resends requests that the gate has not
    /// accepted, and discards duplicate frames, so that a call runs once and a push arrives once. If the session
    /// has ended, it logs in again and reports Reload, unless the player has logged in elsewhere in the meantime.
    /// The client has no thread of its own. Call Update every frame: callbacks and the continuations of awaited
    /// calls run there. The methods may be called from any thread.
    /// </summary>
    public sealed partial class Client : IDisposable
    {
        /// <summary>How many sequenced frames, and how many bytes of them, may wait for an acknowledgement.</summary>
        private const int AckEvery = 32, AckBytes = 32 << 10;

        /// <summary>How many bytes one Update reads at most, more or less, so that a frame of the game stays short.</summary>
        private const int PerUpdate = 1 << 20;

        // Milliseconds: how long a connection must hold to count as a success,
        // the pause between two updates after which it may have ended unnoticed, and how long it then has to answer.
        private const long Lasting = 5000, Asleep = 5000, Awake = 5000;

        /// <summary>How often a client may give its session up by itself in so many milliseconds.</summary>
        private const int Reloads = 3, ReloadsIn = 60000;

        private readonly object sync = new object();
        private readonly ClientOptions options;
        private readonly string device;
        private readonly Requests requests = new Requests();
        private readonly FrameWriter writer = new FrameWriter();
        private readonly Inbox inbox = new Inbox();
        private readonly Expander patches = new Expander();
        private readonly Random random = new Random(Guid.NewGuid().GetHashCode());
        private readonly Func<long> clock;
        private readonly Func<DateTime> wallClock;

        private Task<Ticket>? login; // under way
        private Ticket? ticket;
        private string url = "", token = ""; // of the gate; to resume
        private LaneTransport? transport; // null while there is no connection, nor one on its way
        private Spares? spares; // while transport is being dialed
        private string? broken; // why the connection ends at the next update
        private bool greeted, ready, ended, updating;
        private bool acksProbes; // on this connection
        private bool asked; // nothing was heard since the last ping
        private bool denied, moved; // the last login token was; sent here by another gate
        private string trouble = ""; // as last reported
        private int attempts;
        private long next = 1, lastSeq, acked;
        private long contact; // the gate's time in the last pong; 1 without one, and 0 before the first session
        private int unacked, maxFrame = 64 << 10; // bytes
        private List<Exception>? mistakes; // of callbacks
        private readonly List<long> reloads = new List<long>(); // when the client gave its session up

        // Milliseconds of clock.
        private long retryAt, begun, greetedAt, welcomed, heard, pinged, updated, awakeBy = long.MaxValue;
        private long heartbeat = 15000;
        private DateTime date;

        /// <summary>Tests on the real clock turn it off, because a busy machine looks like a sleep.</summary>
        internal bool DetectsSleep = true;

        public Client(ClientOptions options) : this(options, Milliseconds, () => DateTime.UtcNow) { }

        internal Client(ClientOptions options, Func<long> clock, Func<DateTime> wallClock)
        {
            this.options = options ?? throw new ArgumentNullException(nameof(options));
            if (options.Login == null) throw new ArgumentException("ClientOptions.Login is missing");
            this.clock = clock;
            this.wallClock = wallClock;
            device = options.Device ?? "cs-" + Guid.NewGuid().ToString("N").Substring(0, 12);
            updated = clock();
            date = wallClock();
        }

        private static long Milliseconds() => (long)(Stopwatch.GetTimestamp() * (1000.0 / Stopwatch.Frequency));

        /// <summary>Whether the client is connected. Without a connection, Call and Send queue their requests.</summary>
        public bool Connected => ready;

        /// <summary>Whether the client was closed, refused or kicked. An ended client does nothing.</summary>
        public bool Ended => ended;

        /// <summary>The last round trip, from a ping.</summary>
        public TimeSpan RoundTrip { get; private set; }

        /// <summary>
        /// Runs a method of the session's own actor, or of the actor with that id or key on a route, and returns
        /// the encoded reply. It fails with a StatusException if the server reports a failure, and with an
        /// InDoubtException if the method may or may not have run. Await the task; do not block on it.
        /// </summary>
        public Task<byte[]> Call(int method, byte[] args, string? route = null, long id = 0, string? key = null)
        {
            var call = new TaskCompletionSource<byte[]>();
            Exception? why;
            lock (sync) why = Submit(method, args, route, id, key, call);
            if (why != null) call.SetException(why);
            return call.Task;
        }

        /// <summary>Calls a method one-way. The request is delivered once as long as the session lasts.</summary>
        public void Send(int method, byte[] args, string? route = null, long id = 0, string? key = null)
        {
            Exception? why;
            lock (sync) why = Submit(method, args, route, id, key, null);
            if (why != null) throw why;
        }

        /// <summary>
        /// Processes received data, pings and timeouts. The first call starts the login. An exception in a callback
        /// does not affect the session; Update rethrows it at the end, and Unity logs it.
        /// </summary>
        public void Update()
        {
            lock (sync)
            {
                if (ended || updating) return;
                updating = true;
                try
                {
                    Step(clock());
                }
                finally { updating = false; }
                Complain();
            }
        }

        /// <summary>Logs out. Unanswered calls fail.</summary>
        public void Close()
        {
            lock (sync)
            {
                if (ended) return;
                if (ready)
                {
                    writer.Goodbye(Reason.Bye);
                    Write();
                }
                End("closed");
                if (!updating) Complain();
            }
        }

        /// <summary>
        /// Ends the session and logs in again, so that the server sends full snapshots. Use it when the game cannot
        /// process what it received. The client reports Reload. After three reloads in a minute it ends with why.
        /// </summary>
        public void Reload(string why)
        {
            lock (sync)
            {
                if (ended) return;
                var now = clock();
                reloads.RemoveAll(at => now - at >= ReloadsIn);
                reloads.Add(now);
                if (ready)
                {
                    writer.Goodbye(Reason.Bye);
                    Write();
                }
                if (reloads.Count > Reloads) End(why);
                else if (transport != null) Drop(new Goodbye(Reason.Reload, why, "", 0), why);
                else Forget(); // it is connecting, or about to
                if (!updating) Complain();
            }
        }

        /// <summary>The same as Close.</summary>
        public void Dispose() => Close();

        /// <summary>Drops the connection to simulate a network failure, for tests.</summary>
        public void Break()
        {
            lock (sync)
                if (transport != null) broken = "connection cut";
        }

        /// <summary>Returns why a request cannot be made, or null.</summary>
        private Exception? Submit(int method, byte[] args, string? route, long id, string? key, TaskCompletionSource<byte[]>? call)
        {
            if (ended) return new ClosedException("client is closed");
            if (requests.Count >= options.MaxUnanswered) return new NotSentException("too many unanswered requests");
            writer.Request(next, lastSeq, call == null, method, args, route, id, key);
            if (writer.Size - FrameWriter.Header > maxFrame) return new NotSentException("request too large");
            var deadline = options.CallTimeout < TimeSpan.Zero ? long.MaxValue : clock() + (long)options.CallTimeout.TotalMilliseconds;
            requests.Add(next++, writer.Copy(), call, deadline);
            if (!ready) return null;
            Acking();
            Write();
            if (requests.Count % 128 == 0) Ping(clock()); // the pong says what the gate has accepted
            return null;
        }

        private void Step(long now)
        {
            var slept = Slept(now);
            if (networkChanged) ChangeNetwork(now);
            else if (broken != null) Drop(default, broken);
            else if (transport != null) Receive(transport, now);
            else if (now >= retryAt) Connect(now);
            if (transport != null) Watch(now, slept);
            if (spares != null) TrySpares(spares, now);
            EmptyStaleViews(now);
            requests.Expire(now);
        }

        /// <summary>Reports whether the device or the game stood still since the last update. Not every clock goes on meanwhile.</summary>
        private bool Slept(long now)
        {
            if (!DetectsSleep) return false;
            var today = wallClock();
            var slept = now - updated > Asleep || (today - date).TotalMilliseconds > Asleep;
            updated = now;
            date = today;
            return slept;
        }

        private void Connect(long now)
        {
            try
            {
                if (ticket == null)
                {
                    if (login == null)
                    {
                        begun = now;
                        login = options.Login!();
                    }
                    if (!login.IsCompleted)
                    {
                        if (Overdue(options.LoginTimeout, now)) throw new TimeoutException("no answer in time");
                        return;
                    }
                    var asked = login;
                    login = null;
                    ticket = Ticket.Checked(asked.GetAwaiter().GetResult());
                    url = ticket.Url;
                }
            }
            catch (RefusedException refused)
            {
                End(refused.Message);
                return;
            }
            catch (Exception e)
            {
                login = null;
                Again(default, "login: " + e.Message, PauseAfter(e));
                return;
            }
            if (ended) return;
            try
            {
                Use(options.Connect(url), now);
                spares = new Spares(options, url, now);
            }
            catch (Exception e)
            {
                ticket = null;
                Again(default, e.Message);
            }
        }

        /// <summary>Returns the least milliseconds to wait after Login has failed with e.</summary>
        internal static long PauseAfter(Exception e)
        {
            var pause = (e as LaterException)?.Pause ?? (e as AccountException)?.RetryAfter ?? TimeSpan.Zero;
            return (long)pause.TotalMilliseconds;
        }

        private void Use(ITransport connection, long now)
        {
            transport = new LaneTransport(connection, clock, NewLane, e => LaneError = e);
            greeted = false;
            begun = heard = now;
            inbox.Clear();
            patches.Clear();
        }

        /// <summary>Replaces a dial that hangs with a connection to another gate, if one has opened.</summary>
        private void TrySpares(Spares from, long now)
        {
            var opened = from.Update(now);
            if (opened == null) return;
            Disconnect();
            ticket = opened.Value.Ticket;
            url = ticket.Url;
            Use(opened.Value.Connection, now);
        }

        private void CloseSpares()
        {
            spares?.Close(Note);
            spares = null;
        }

        /// <summary>Reports whether the login or the connection that is under way has taken too long.</summary>
        private bool Overdue(TimeSpan limit, long now) => limit >= TimeSpan.Zero && now - begun > limit.TotalMilliseconds;

        private void Receive(LaneTransport from, long now)
        {
            try
            {
                if (!greeted && from.IsOpen)
                {
                    greeted = true;
                    greetedAt = now;
                    CloseSpares();
                    var resume = token != "";
                    writer.Hello(resume, resume ? token : ticket?.Token ?? "", device, options.Name, resume ? lastSeq : contact, options.ListEdits);
                    Write();
                }
                from.Update(UseLane);
                var more = 0;
                for (var read = 0; read < PerUpdate; read += more)
                {
                    more = inbox.Fill(from);
                    if (more == 0) break;
                    heard = now;
                    asked = false;
                    silence.Heard(now);
                    while (inbox.Next(out var start, out var size))
                    {
                        var buffer = patches.Expand(inbox.Buffer, ref start, ref size);
                        Handle(new FrameReader(buffer, start + 1, size - 1), (FrameKind)buffer[start], size, now);
                        if (transport != from) return; // ended, by a goodbye or a callback
                    }
                }
                if (more == 0 && from.Error != null) Drop(default, from.Error);
            }
            catch (BadFrameException e) when (ready && transport == from)
            {
                Reload(e.Message); // the gate would send the same again after a resume
            }
            catch (Exception e) // of the transport, too
            {
                if (transport == from) Drop(default, e.Message);
            }
        }

        /// <summary>Gives the connection up and decides what next. With keep it stays open for now.</summary>
        private void Drop(Goodbye bye, string why, bool keep = false)
        {
            var was = ready;
            Disconnect(keep);
            if (was && clock() - welcomed > Lasting) attempts = 0;
            if (bye.Reason != Reason.None) why = bye.Why;
            if (was) Tell(why);
            Again(bye, why);
        }

        private void Disconnect(bool keep = false)
        {
            var old = transport;
            transport = null;
            ready = asked = false;
            awakeBy = long.MaxValue;
            broken = null;
            CloseSpares();
            CloseSilent();
            silent = old;
            if (!keep) CloseSilent();
        }

        /// <summary>Reports what keeps the client from its gate.</summary>
        private void Tell(string why)
        {
            trouble = why;
            Report(new ClientEvent(ClientState.Disconnected, why));
        }

        /// <summary>Decides what to do after a connection, or an attempt to make one, has ended.</summary>
        private void Again(Goodbye bye, string why, long least = 0)
        {
            if (ended) return;
            var ceiling = Math.Min(options.BackoffMax.TotalMilliseconds, options.BackoffMin.TotalMilliseconds * (1 << Math.Min(attempts++, 16)));
            var pause = ceiling / 2 + random.NextDouble() * ceiling / 2;
            switch (bye.Reason)
            {
                case Reason.None:
                    if (token == "" || attempts > 2) ticket = null;
                    break;
                case Reason.Move:
                    // Never send the resume token in plain text by default.
                    var keepTls = url.StartsWith("tls://", StringComparison.OrdinalIgnoreCase) && !bye.Address.Contains("://");
                    url = keepTls ? "tls://" + bye.Address : bye.Address;
                    if (!moved) attempts = 0;
                    if (!moved) pause = 0; // two gates that end may send it to and fro
                    moved = true;
                    break;
                case Reason.Reload:
                    Forget();
                    pause = 0;
                    break;
                case Reason.Protocol: // sending the same again would end the same way
                    Forget();
                    break;
                case Reason.Denied when token != "":
                    Forget();
                    break;
                case Reason.Denied:
                    // The token may have grown old on its way, as on a device that slept. A text is the server's last word.
                    if (bye.Text != "" || denied)
                    {
                        End(bye.Why);
                        return;
                    }
                    denied = true;
                    ticket = null;
                    break;
                case Reason.Replaced:
                    End("replaced by another login");
                    return;
                case Reason.Kicked:
                    End(bye.Why);
                    return;
                case Reason.Version:
                    End("protocol version");
                    return;
                case Reason.Duplicate:
                    End("already connected");
                    return;
                default:
                    // Otherwise this gate has the session still, and needs no login to go on.
                    if (token == "" || bye.Reason == Reason.Busy || bye.Reason == Reason.Shutdown) ticket = null;
                    least = bye.Retry;
                    break;
            }
            if (ended) return; // by a callback
            pause = Math.Max(pause, least * (1 + random.NextDouble() / 4)); // not all at once
            if (pause > 0 && why != trouble) Tell(why);
            retryAt = clock() + (long)pause;
        }

        private void Handle(FrameReader frame, FrameKind kind, int size, long now)
        {
            switch (kind)
            {
                case FrameKind.Push:
                    var pushed = frame.Number();
                    var number = (int)frame.Wide();
                    silence.Pushed(now, pushed == 0);
                    hasViews |= number == LiveEvent;
                    if (Fresh(pushed, size) && options.OnPush != null) Deliver(new Push(number, frame.Rest(), pushed == 0));
                    return;
                case FrameKind.Reply:
                    Reply(frame, size);
                    return;
                case FrameKind.Lost:
                    var at = frame.Number();
                    var lost = frame.Number();
                    frame.Done();
                    if (Fresh(at, size)) Report(new ClientEvent(ClientState.Lossy, "", lost));
                    return;
                case FrameKind.Pong:
                    Pong(frame, now);
                    return;
                case FrameKind.Lane:
                    transport!.Offered(frame);
                    return;
                case FrameKind.Welcome:
                    Welcome(frame, now);
                    return;
                case FrameKind.Goodbye:
                    Drop(frame.Goodbye(), "");
                    return;
            }
            throw new BadFrameException("frame of kind " + (int)kind);
        }

        private void Welcome(FrameReader frame, long now)
        {
            acksProbes = frame.Number() >= FrameWriter.ProbesVersion;
            var resumed = frame.Flag();
            frame.Wide(); // session
            token = frame.Text(2048);
            var last = frame.Number();
            var beat = frame.Number();
            var most = frame.Number();
            var gate = frame.Text(256);
            frame.Done();
            welcomed = pinged = now;
            contact = Math.Max(contact, 1);
            denied = moved = false;
            trouble = "";
            if (beat > 0) heartbeat = beat;
            if (most > 0) maxFrame = (int)Math.Min(most, int.MaxValue);
            ready = true;
            requests.Accepted(last);
            Acking();
            writer.Ack(lastSeq); // retires the older token
            Write();
            Ping(now); // for the gate's time
            requests.Resend(last, transport!);
            CloseSilent();
            silence.Start(now, greetedAt, heartbeat, resumed);
            Report(new ClientEvent(resumed ? ClientState.Resumed : ClientState.Connected, gate));
            if (!resumed) MarkViewsStale();
        }

        private void Reply(FrameReader frame, int size)
        {
            var seq = frame.Number();
            var request = frame.Number();
            var code = (int)frame.Wide();
            var user = code == 0 ? 0 : frame.Signed();
            var text = code == 0 ? "" : frame.Text(1024);
            if (!Fresh(seq, size, request == 0)) return;
            var call = requests.Answered(request);
            if (code == 0) call?.TrySetResult(frame.Rest());
            else call?.TrySetException(new StatusException(code, user, text));
        }

        /// <summary>Checks the sequence number of a frame of size bytes and reports whether it is new.</summary>
        private bool Fresh(long seq, int size, bool isProbe = false)
        {
            if (seq == 0) return true;
            if (seq <= lastSeq) return false;
            if (seq != lastSeq + 1) throw new BadFrameException("gap in the sequence numbers");
            lastSeq = seq;
            unacked += size;
            var isDue = isProbe && acksProbes || seq - acked >= AckEvery || unacked >= AckBytes;
            if (!isDue) return true;
            Acking();
            writer.Ack(seq);
            Write();
            return true;
        }

        /// <summary>Notes that the frame about to be written acknowledges everything.</summary>
        private void Acking()
        {
            acked = lastSeq;
            unacked = 0;
        }

        private void Ping(long now)
        {
            pinged = now;
            asked = true;
            Acking();
            writer.Ping(Math.Max(1, now), lastSeq);
            Write();
        }

        /// <summary>Gives the session up: what is unanswered is in doubt.</summary>
        private void Forget()
        {
            token = "";
            ticket = null;
            next = 1;
            lastSeq = acked = unacked = 0;
            requests.Fail(() => new InDoubtException("session lost"));
            Report(new ClientEvent(ClientState.Reload));
        }

        private void End(string why)
        {
            if (ended) return;
            ended = true;
            Disconnect();
            requests.Fail(() => new ClosedException("client ended: " + why));
            Report(new ClientEvent(ClientState.Ended, why));
        }

        private void Write()
        {
            if (broken != null) return;
            try
            {
                transport?.Send(writer.Buffer, 0, writer.Size);
            }
            catch (Exception e) { broken = e.Message; }
        }

        private void Deliver(in Push push)
        {
            try
            {
                options.OnPush!(push);
            }
            catch (Exception e) { Note(e); }
        }

        private void Report(in ClientEvent happened)
        {
            if (ended && happened.State != ClientState.Ended) return; // a callback has closed the client
            try
            {
                options.OnState?.Invoke(happened);
            }
            catch (Exception e) { Note(e); }
        }

        /// <summary>Keeps an exception of somebody else's code for Complain.</summary>
        private void Note(Exception e) => (mistakes ??= new List<Exception>()).Add(e);

        private void Complain()
        {
            var all = mistakes;
            mistakes = null;
            if (all == null) return;
            if (all.Count == 1) ExceptionDispatchInfo.Capture(all[0]).Throw();
            throw new AggregateException(all);
        }
    }
}
