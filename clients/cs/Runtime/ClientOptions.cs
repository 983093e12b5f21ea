// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Threading.Tasks;

namespace Troupe
{
    /// <summary>Describes a client. Login is required.</summary>
    public sealed class ClientOptions
    {
        /// <summary>
        /// Called for the first connection, when the session has ended, and when the gate is unreachable or its dial
        /// hangs. A RefusedException ends the client, unless a dial is still under way. After any other error the client
        /// retries. See Ticket.Read.
        /// </summary>
        public Func<Task<Ticket>>? Login;

        /// <summary>
        /// Called for each push, in order. It may call the client, but must not block on the call. After a new session, the
        /// client adds two pushes of its own for Views, if the game uses any.
        /// </summary>
        public Action<Push>? OnPush;

        /// <summary>Called for each state change. It may call the client, but must not block on the call.</summary>
        public Action<ClientEvent>? OnState;

        /// <summary>Names this device. Only the same device can resume a session. Defaults to a random name.</summary>
        public string? Device;

        /// <summary>Name and version of the application, for the server's log.</summary>
        public string Name = "";

        /// <summary>
        /// Lets the server send removals from lists and insertions into them, instead of all shifted elements. Set it to
        /// Views.ListEdits of the generated code. Older generated code lacks that constant and would show wrong lists.
        /// </summary>
        public bool ListEdits;

        /// <summary>How long a call may take.</summary>
        public TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

        /// <summary>How long Login may take before it is called again. Negative: no limit, for a Login that waits for the player.</summary>
        public TimeSpan LoginTimeout = TimeSpan.FromSeconds(15);

        /// <summary>How long a connection may take until the gate's welcome, including all handshakes. Negative: no limit.</summary>
        public TimeSpan ConnectTimeout = TimeSpan.FromSeconds(15);

        /// <summary>
        /// The silence after which a client that expects data resumes on a new connection. It expects data after a request
        /// or a heartbeat, and during a stream of pushes. The client pings after half of it. The other half is at least
        /// four round trips, and doubles with each such resume, up to three heartbeats. If a dial takes half of it, the
        /// client also asks Login for another gate. Negative turns both off.
        /// </summary>
        public TimeSpan SilenceTimeout = TimeSpan.FromSeconds(2);

        /// <summary>Bounds of the pause between attempts to connect.</summary>
        public TimeSpan BackoffMin = TimeSpan.FromMilliseconds(100), BackoffMax = TimeSpan.FromSeconds(5);

        /// <summary>The maximum number of requests in flight.</summary>
        public int MaxUnanswered = 1024;

        /// <summary>Opens a connection to a gate, for platforms without sockets, proxies, and tests.</summary>
        public Func<string, ITransport> Connect = Transport.Open;
    }

    /// <summary>The connection state of a client.</summary>
    public enum ClientState
    {
        /// <summary>A new session: the first, or after Reload.</summary>
        Connected = 1,

        /// <summary>The same session on another connection.</summary>
        Resumed,

        /// <summary>
        /// There is no connection, and the client is retrying. Failed first attempts are reported too, once for
        /// each new reason.
        /// </summary>
        Disconnected,

        /// <summary>The session is gone: load your state again.</summary>
        Reload,

        /// <summary>The gate dropped pushes: load your state again.</summary>
        Lossy,

        /// <summary>The client was closed, refused or kicked.</summary>
        Ended,
    }

    /// <summary>A change of state.</summary>
    public readonly struct ClientEvent
    {
        public readonly ClientState State;

        /// <summary>
        /// The gate's name for Connected and Resumed. The reason for Disconnected and Ended, including the server's
        /// text if any.
        /// </summary>
        public readonly string Text;

        /// <summary>How many pushes are missing when Lossy.</summary>
        public readonly long Lost;

        public ClientEvent(ClientState state, string text = "", long lost = 0)
        {
            State = state;
            Text = text;
            Lost = lost;
        }

        public override string ToString() => Text == "" ? State.ToString() : State + ": " + Text;
    }

    /// <summary>An event from the server.</summary>
    public readonly struct Push
    {
        public readonly int Event;

        /// <summary>
        /// The encoded event, owned by the receiver. Read it with the Decode method of the generated message class.
        /// </summary>
        public readonly byte[] Data;

        /// <summary>Volatile pushes may be dropped on a slow connection; others arrive once and in order.</summary>
        public readonly bool Volatile;

        public Push(int number, byte[] data, bool isVolatile)
        {
            Event = number;
            Data = data;
            Volatile = isVolatile;
        }
    }
}
