// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/lane"
	"github.com/troupe-go/troupe/internal/forwarded"
)

// Config configures a gate. The zero value of each field selects its default. -1 turns a
// limit off where documented.
type Config struct {
	// Name is unique in the cluster, normally the node's name. Required.
	Name string
	// Backend is required.
	Backend Backend
	// Peers defaults to none: this is the only gate.
	Peers Peers
	// Keys signs resume tokens and verifies login tokens. Defaults to a random key; tokens
	// are then valid only at this gate and until the process exits.
	Keys *Keys
	// Authenticate turns a hello into an identity. The default verifies a login token
	// signed by Keys. It may block until ctx ends. An error reaches the client like a
	// handler's error; see NewNodeBackend. The client retries after an error that has no
	// text for it.
	Authenticate func(ctx context.Context, r AuthRequest) (Identity, error)
	// Verify reports whether a login with an Identity.Grant is still valid. The gate calls it before
	// and after it opens the session, and at each resume. A *StatusError with CodeDenied refuses the
	// login or ends the session, with its text. Any other error delays a login, but does not affect
	// an open session. The default accepts every grant.
	Verify func(ctx context.Context, who Identity) error
	// Authorize is called before each request, after the gate has checked that the method
	// is AccessClient. The default allows all requests. An error refuses the request; a
	// *StatusError determines what the client sees.
	Authorize func(ctx context.Context, who Identity, target troupe.Ref, method troupe.MethodInfo) error
	// Routes are the kinds that clients may call in addition to their own actor. The key
	// is the route name that clients use, at most 32 bytes.
	Routes map[string]Route
	// OnDuplicate decides when a player logs in twice at this gate. Across
	// gates the player's actor decides; see Backend.SessionChanged.
	OnDuplicate DuplicatePolicy
	// OnSlow is the policy for clients that do not read fast enough.
	OnSlow SlowPolicy
	// OnFlood is the policy for clients that exceed the message rate.
	OnFlood FloodPolicy
	// Limits are the rate limits and resource limits for clients.
	Limits Limits
	// Timeouts bound how long clients can take.
	Timeouts Timeouts
	// ReadInterval makes a busy gate read its connections in rounds, once per interval. Messages
	// then share wake-ups, which uses less CPU, but each request or ping waits up to that much
	// longer. It applies only on Linux, to connections that have no goroutine of their own; see
	// docs/guides/players/rate-limits.md. At most 100 ms. Defaults to 0, which reads each message when it arrives.
	ReadInterval time.Duration
	// TLS enables TLS on both listeners. Without it they accept only loopback addresses,
	// because frames have no MAC: on a network, plain text could be read, changed and
	// replayed.
	TLS *tls.Config
	// PlainText allows listeners without TLS on any address. Use it in a trusted network,
	// behind a proxy that terminates TLS.
	PlainText bool
	// Proxies are the networks of the proxies in front of the gate. Only they may report a client's
	// address, with X-Forwarded-For or the PROXY protocol, and each must do so: otherwise its clients
	// can claim any address. The limits per IP address do not count a proxy. Defaults to none.
	Proxies []netip.Prefix
	// ProxyProtocol accepts a header of the PROXY protocol, version 1 or 2, at the beginning of a
	// connection from Proxies. It must arrive within Timeouts.Handshake.
	ProxyProtocol bool
	// Lane offers clients a UDP side channel that hides packet loss. Stop closes it. Like a
	// listener, it needs TLS or PlainText unless it is on loopback. Defaults to none.
	Lane *lane.Listener
	// Origins lists the web pages that may open WebSockets, in addition to pages at the
	// addresses of the cluster's gates. Each entry is a path.Match pattern for a host, such as
	// "game.example", or for an origin, such as "https://*.game.example". Pages without a
	// host, as in some apps, have the origin "null" or "file://". Defaults to none. An origin with
	// an app's own scheme, such as "weapp://wechat-game-runtime", is always allowed.
	Origins []string
	// TCPAddr and WebSocketURL are the public addresses of this gate, which other gates
	// and the login endpoint give to clients. Both default to unknown. With TLS, write
	// TCPAddr as "tls://host:port": clients take "host:port" for plain TCP.
	TCPAddr, WebSocketURL string
	// Logger defaults to slog.Default at New.
	Logger *slog.Logger
	// Metrics defaults to none; see Counters.
	Metrics Metrics

	// pageURL is the address of the server's HTTP listener. It has no host if that is not known.
	pageURL string
	// announce is called with the gate's Info every infoInterval, and when the
	// gate starts or stops accepting clients.
	announce func(Info)
	// alone reports whether the node is isolated from the cluster. It is called
	// every infoInterval.
	alone func() bool
	// overloaded reports whether logins have to wait. It is called every
	// infoInterval, at each login, and every 10 ms while logins wait.
	overloaded func() bool
	// hasSuccessors is set by Part; see the function of that name.
	hasSuccessors bool
	// storesLate is set by Part, which calls Gate.storeLate.
	storesLate bool
	// withServer adds the server of Part to the context of a Dialog. It may be nil.
	withServer func(context.Context) context.Context
	// verifyPlayer replaces Verify for an attached player without a grant. It may be nil.
	verifyPlayer func(ctx context.Context, who Identity) error
	// statesHeartbeat is true if Timeouts.Heartbeat is not the default. Only then can it describe attached clients.
	statesHeartbeat bool
}

// AuthRequest holds the data that a client sends at login. The strings are untrusted:
// their length is limited, but they are not escaped.
type AuthRequest struct {
	Token  string
	Device string
	Client string
	// Remote is the client's address, as reported by a proxy of Config.Proxies if there is one.
	Remote net.Addr
}

// Route makes a kind addressable by clients.
type Route struct {
	// Kind is the kind of the target actors. Required.
	Kind string
	// Authorize decides whether this client may call this actor. It is required because a
	// virtual actor exists for every id, and each activation uses resources.
	Authorize func(ctx context.Context, who Identity, target troupe.Ref) error
}

// DuplicatePolicy decides what happens when a player logs in a second time.
type DuplicatePolicy int

// The policies. ReplaceOld is the default.
const (
	ReplaceOld DuplicatePolicy = iota // the older session ends
	RefuseNew                         // the newer login fails while the older is connected; see Presence.RefuseSecond
)

// SlowPolicy decides what happens to clients that do not read fast enough; see
// Limits.BurstBytes.
type SlowPolicy int

// The policies. SlowClose is the default. Volatile pushes are dropped first
// under either.
const (
	SlowClose SlowPolicy = iota // end the session; the client reloads
	SlowDrop                    // drop pushes and tell the client how many
)

// FloodPolicy decides what happens to clients that exceed Limits.MessagesPerSecond.
type FloodPolicy int

// The policies. FloodThrottle is the default.
const (
	FloodThrottle FloodPolicy = iota // read no faster than the rate
	FloodClose                       // end the connection
)

// Limits are the rate limits and resource limits for clients. -1 turns a limit off.
type Limits struct {
	// ConnsPerIP limits the connections per IP address (per /64 for IPv6). Defaults to 1/4 of
	// Sessions, at least 64. With neither Config.TLS nor Config.Proxies it is off by default,
	// because all players then share the address of a proxy.
	//
	// Unless it is off, one address also gets only a part of Pending: 1/32, and more while fewer
	// than half are in use. At a limit, a new connection replaces one of the same address that has
	// sent no hello for 1 s.
	ConnsPerIP int
	// HandshakesPerIP and HandshakeBurst limit the handshakes per second from one IP address, and
	// separately its requests to the login of Part. They default to 50 and 1,000. With neither
	// Config.TLS nor Config.Proxies they are off by default.
	HandshakesPerIP, HandshakeBurst float64
	// Sessions limits the gate's sessions, connected or waiting for a resume. Defaults to
	// 20,000.
	Sessions int
	// Pending limits the connections that have not logged in yet. Defaults to 1,024.
	Pending int
	// MessagesPerSecond and MessageBurst bound a session's frames. Default 50
	// and 200.
	MessagesPerSecond, MessageBurst float64
	// BytesPerSecond and ByteBurst bound the bytes of a player's frames, over all of the player's
	// connections to this gate. Above them the gate pauses between frames, regardless of OnFlood. One
	// frame, or 4 KiB of smaller frames, counts as at most 3 s of the rate, so a frame of any allowed size
	// arrives. BytesPerSecond defaults to 16 MiB. ByteBurst defaults to 4 s of the rate, at least 256 KiB.
	//
	// The overhead of TLS and WebSocket has a separate rate per connection: 1/128 of BytesPerSecond, at
	// least 64 KiB, plus 64 bytes for each of MessagesPerSecond. It is off if either limit is off.
	// Neither rate applies to Gate.WebSocketHandler or Gate.ServeConn.
	BytesPerSecond, ByteBurst float64
	// RoutedPerSecond and RoutedBurst limit a session's requests to actors other than the
	// player's own. Each such request may activate an actor, which adds an entry to the
	// Raft log. Excess requests are refused as busy. They default to 5 and 20.
	RoutedPerSecond, RoutedBurst float64
	// FrameBytes caps one frame from a client. Defaults to 64 KiB.
	FrameBytes int
	// InboxRequests and InboxBytes limit the queued requests of one session. At the limit
	// the gate stops reading from the client. They default to 64 and 256 KiB.
	InboxRequests, InboxBytes int
	// InFlight limits the requests of all sessions that are running in the backend. Excess
	// requests are refused as busy, unless they are one-way. Defaults to 16,384.
	InFlight int
	// WindowBytes is the amount of data that a client may leave unacknowledged. Each frame
	// counts with 64 bytes of overhead. The largest unacknowledged reply does not count.
	// Defaults to 256 KiB.
	WindowBytes int
	// QueueBytes is the same limit for frames that are not written yet. Volatile pushes
	// are dropped while they fill half of the queue, and while the client falls
	// behind. Defaults to 256 KiB.
	QueueBytes int
	// BurstBytes is the extra buffer beyond WindowBytes and QueueBytes for a client that
	// is catching up. The client must catch up by WindowBytes in each Timeouts.Write. A
	// client that does not, or that exceeds the buffer, is slow; see Config.OnSlow.
	// Defaults to 16 times WindowBytes, at most 4 MiB.
	BurstBytes int
	// BurstTotal bounds the bursts of all sessions together. Defaults to 256 MiB.
	BurstTotal int
}

// Timeouts bound how long clients can take. -1 turns one off.
type Timeouts struct {
	// Handshake bounds TLS and the WebSocket upgrade. Defaults to 5 s.
	Handshake time.Duration
	// Login is the time from the connection to a complete hello, and then for
	// the auth hook and the backend. It also bounds a Dialog. Defaults to 10 s. For clients
	// that connect before a person logs in, raise it together with Limits.Pending.
	Login time.Duration
	// Frame is the time from a frame's first byte to its last, or for each 16 KiB of a larger frame.
	// Defaults to 10 s.
	Frame time.Duration
	// Heartbeat is how often a silent client must ping. Defaults to 15 s. See also Framing.HeartbeatInterval.
	Heartbeat time.Duration
	// Idle is the time without a frame after which the gate closes a connection. Defaults
	// to five heartbeats, because browsers may run the timers of hidden pages only once a
	// minute. For attached clients without a heartbeat, set it to -1. Only TCP keep-alive
	// or a failed write then finds a dead client, which takes minutes.
	Idle time.Duration
	// Write bounds one write to a client, or each 256 KiB of a larger one, and is the time
	// in which a client that is behind has to catch up; see Limits.BurstBytes. Defaults to
	// 10 s.
	Write time.Duration
	// Resume is how long a session without a connection is kept. Defaults to 60 s.
	Resume time.Duration
	// Call bounds one request in the backend. Defaults to 5 s.
	Call time.Duration
	// Announce is the interval of Alive events for each connected session. These events
	// also prevent passivation of the player's actor. If a request fails because the actor
	// is unavailable, the next event follows within 1 s. Defaults to 5 s.
	Announce time.Duration
	// Linger is how long a connection stays half open after a goodbye, so that the client
	// can read the goodbye. Defaults to 1 s. With -1 the connection closes at once, and
	// the client does not receive the reason.
	Linger time.Duration
}

const (
	defaultSessions = 20000
	defaultPending  = 1024
	maxReadInterval = 100 * time.Millisecond
)

func orDefault[N int | float64 | time.Duration](v *N, def N) {
	if *v == 0 {
		*v = def
	}
}

// withDefaults fills the zero values.
func (l Limits) withDefaults() Limits {
	orDefault(&l.Sessions, defaultSessions)
	orDefault(&l.Pending, defaultPending)
	if l.Sessions < 0 {
		orDefault(&l.ConnsPerIP, defaultSessions/4)
	}
	orDefault(&l.ConnsPerIP, max(l.Sessions/4, 64))
	orDefault(&l.HandshakesPerIP, 50)
	orDefault(&l.HandshakeBurst, 1000)
	orDefault(&l.MessagesPerSecond, 50)
	orDefault(&l.MessageBurst, 200)
	orDefault(&l.BytesPerSecond, 16<<20)
	orDefault(&l.ByteBurst, max(4*l.BytesPerSecond, 256<<10))
	orDefault(&l.RoutedPerSecond, 5)
	orDefault(&l.RoutedBurst, 20)
	orDefault(&l.FrameBytes, 64<<10)
	orDefault(&l.InboxRequests, 64)
	orDefault(&l.InboxBytes, 256<<10)
	orDefault(&l.InFlight, 16384)
	orDefault(&l.WindowBytes, 256<<10)
	orDefault(&l.QueueBytes, 256<<10)
	orDefault(&l.BurstBytes, 16*min(max(l.WindowBytes, l.QueueBytes, 0), 256<<10))
	orDefault(&l.BurstTotal, 256<<20)
	return l
}

func (l *Limits) limitsBytes() bool { return l.BytesPerSecond > 0 && l.ByteBurst >= 0 }

// behindProxy turns off the limits per address that were not set.
func (l Limits) behindProxy() Limits {
	orDefault(&l.ConnsPerIP, -1)
	if l.HandshakeBurst == 0 {
		orDefault(&l.HandshakesPerIP, -1)
	}
	return l
}

// within is context.WithTimeout for one of the Timeouts, which may be off.
func within(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if limit < 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, limit)
}

// withDefaults fills the zero values.
func (t Timeouts) withDefaults() Timeouts {
	orDefault(&t.Handshake, 5*time.Second)
	orDefault(&t.Login, 10*time.Second)
	orDefault(&t.Frame, 10*time.Second)
	orDefault(&t.Heartbeat, 15*time.Second)
	orDefault(&t.Idle, 5*t.Heartbeat)
	orDefault(&t.Write, 10*time.Second)
	orDefault(&t.Resume, time.Minute)
	orDefault(&t.Call, 5*time.Second)
	orDefault(&t.Announce, 5*time.Second)
	orDefault(&t.Linger, time.Second)
	return t
}

// validate checks c and fills its defaults.
func (c *Config) validate() error {
	switch {
	case c.Name == "" || len(c.Name) > 64:
		return fmt.Errorf("%w: Name must have 1 to 64 bytes", ErrConfig)
	case c.Backend == nil:
		return fmt.Errorf("%w: Backend is missing", ErrConfig)
	case c.Limits.FrameBytes < 0 || c.Limits.FrameBytes > 16<<20:
		return fmt.Errorf("%w: Limits.FrameBytes must be at most 16 MiB", ErrConfig)
	case c.Timeouts.Heartbeat < 0:
		return fmt.Errorf("%w: Timeouts.Heartbeat must not be negative", ErrConfig)
	case c.ReadInterval < 0 || c.ReadInterval > maxReadInterval:
		return fmt.Errorf("%w: ReadInterval must be between 0 and %v", ErrConfig, maxReadInterval)
	case c.ProxyProtocol && len(c.Proxies) == 0:
		return fmt.Errorf("%w: ProxyProtocol needs Proxies", ErrConfig)
	}
	if err := forwarded.Proxies(c.Proxies).Validate(); err != nil {
		return fmt.Errorf("%w: Proxies: %w", ErrConfig, err)
	}
	for name, route := range c.Routes {
		if name == "" || len(name) > 32 || route.Kind == "" || route.Authorize == nil {
			return fmt.Errorf("%w: Routes[%q] needs a name, Kind and Authorize", ErrConfig, name)
		}
	}
	if err := c.validateLane(); err != nil {
		return err
	}
	if c.Keys == nil {
		c.Keys = NewKeys()
	}
	if err := c.Keys.validate(); err != nil {
		return err
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Metrics == nil {
		c.Metrics = noMetrics{}
	}
	if c.TLS != nil {
		c.TLS = withoutHTTP2(c.TLS)
	} else if len(c.Proxies) == 0 {
		c.Limits = c.Limits.behindProxy()
	}
	c.statesHeartbeat = c.Timeouts.Heartbeat != 0
	c.Limits, c.Timeouts = c.Limits.withDefaults(), c.Timeouts.withDefaults()
	return nil
}
