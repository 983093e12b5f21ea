// SPDX-License-Identifier: MIT

package transport

import (
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"time"
)

// Config configures an Endpoint. Zero fields mean the documented default.
type Config struct {
	// Self is the identity of this node. Self.Addr is the address that other nodes dial. It
	// defaults to the listen address.
	Self Peer

	// Listen is the address to accept connections on, as for net.Listen. When
	// empty the endpoint only dials.
	Listen string

	// Credentials hold the certificate of this node and the cluster's CA. Nil
	// means plaintext, which needs Dev.
	Credentials *Credentials

	// Dev allows plaintext without authentication, on loopback addresses only.
	Dev bool

	// Services maps each service to the roles that may use it. Both ends of a connection are
	// checked. A service that is not listed does not exist, and an empty list admits every
	// member. Frames use the service "rpc". Defaults to {"rpc": nil, "raft": {"voter"}}.
	Services map[string][]string

	// Versions is the range of protocol versions that this node supports, for the handshake,
	// frames and streams. Each connection uses the highest version that both ends support.
	// Nodes without a common version refuse each other with ErrVersion. Defaults to
	// BuildVersions; other values are for upgrade tests.
	Versions Versions

	// Admit is called when a second incarnation of a known node appears. If it returns nil, the
	// second replaces the first, whose link closes with ErrSuperseded. An error refuses the
	// second. live reports whether the first has a connection. It is called with no lock held
	// and must not block. Defaults to RefuseSecond.
	Admit func(current, second Peer, live bool) error

	// MaxFrameBytes is the largest frame that this node accepts or sends. The peer's own limit
	// is exchanged in the handshake. The minimum is 64 KiB. Defaults to 4 MiB.
	MaxFrameBytes int

	// QueueBytes and QueueFrames limit the send queue of one lane of one link. Above either
	// limit, Send returns ErrBackpressure. The defaults are 16 MiB and 131,072. In a cluster, calls,
	// replies and other traffic have further space in proportion; see docs/reference/limits.md.
	QueueBytes  int
	QueueFrames int

	// BatchDelay lets a frame of LaneMessages without Meta.Now, such as a one-way message, wait up
	// to this long for others, so that they share one write. It saves CPU time on both nodes, and
	// acts like that much network latency. Calls and replies are not delayed, and take the waiting
	// frames along. The maximum is 100 ms. Defaults to 0, which writes every frame immediately.
	BatchDelay time.Duration

	// DialTimeout bounds making a connection; HandshakeTimeout bounds TLS and
	// the handshake on it, on both ends. Both default to 5 s.
	DialTimeout      time.Duration
	HandshakeTimeout time.Duration

	// MaxHandshakes limits concurrent incoming handshakes. At most 1/4 of them may come from
	// one address. Further connections are closed when they are accepted. Defaults to 128.
	MaxHandshakes int

	// PingEvery is the idle time after which a connection is pinged. IdleTimeout is the time
	// without received data after which it is closed. The defaults are 1 s and 5 s.
	PingEvery   time.Duration
	IdleTimeout time.Duration

	// WriteTimeout is how long one write may block before the connection is closed, and so how
	// long a peer may take for one frame. Streams have no pings, and may block for three times
	// as long on systems with TCP_USER_TIMEOUT. Defaults to 10 s.
	WriteTimeout time.Duration

	// UnreachableAfter is how long a link queues frames while it has no
	// connection. After that the queue is dropped and Send fails until the
	// peer is back. Defaults to 2 s.
	UnreachableAfter time.Duration

	// BackoffMin and BackoffMax bound the pause between dials, which doubles
	// and is jittered. Default to 50 ms and 2 s.
	BackoffMin, BackoffMax time.Duration

	// CloseTimeout is how long Close flushes. Defaults to 1 s.
	CloseTimeout time.Duration

	// CertWarning is how long before the expiry of this node's certificate OnCertExpiring is
	// first called with the expiry time. It is then called every hour. Defaults to 7 days.
	CertWarning    time.Duration
	OnCertExpiring func(notAfter time.Time)

	// Network defaults to TCP. A Network whose method InProcess() bool returns true may carry
	// plaintext without Dev.
	Network Network

	// Relay lets two nodes connect through a third while their direct route is broken. It adds
	// the service "relay", open to every member, to Services. Nil disables relaying.
	Relay *Relay

	// Intercept injects faults into received frames; nil for none.
	Intercept Interceptor

	// Jitter returns numbers in [0, 1) for the backoff. Defaults to
	// math/rand/v2.Float64.
	Jitter func() float64

	// Logger defaults to one that discards.
	Logger *slog.Logger

	// Metrics defaults to none.
	Metrics Metrics
}

// Versions is a range of versions of the protocol between nodes.
type Versions struct{ Min, Max uint16 }

// BuildVersions returns the protocol versions that this release speaks. Nodes of versions 1 and 2
// cannot share a cluster with it.
func BuildVersions() Versions { return Versions{Min: 3, Max: 3} }

// RefuseSecond is the default of Config.Admit: a node ID belongs to the connected incarnation
// until its connection ends.
func RefuseSecond(current, second Peer, live bool) error {
	if !live {
		return nil
	}
	return fmt.Errorf("%w: %v is connected, refused %v", ErrDuplicateNode, current, second)
}

// NewestWins is a Config.Admit for nodes whose incarnation number increases with every start. A
// larger number replaces a smaller one, whose connection may still be half-open. A smaller
// number is refused permanently.
func NewestWins(current, second Peer, _ bool) error {
	if second.Incarnation > current.Incarnation {
		return nil
	}
	return fmt.Errorf("%w: %v is known, refused %v", ErrSuperseded, current, second)
}

func orDefault[T comparable](p *T, v T) {
	var zero T
	if *p == zero {
		*p = v
	}
}

func (c Config) withDefaults() Config {
	orDefault(&c.Versions, BuildVersions())
	orDefault(&c.MaxFrameBytes, 4<<20)
	orDefault(&c.QueueBytes, 16<<20)
	orDefault(&c.QueueFrames, 128<<10)
	orDefault(&c.DialTimeout, 5*time.Second)
	orDefault(&c.HandshakeTimeout, 5*time.Second)
	orDefault(&c.MaxHandshakes, 128)
	orDefault(&c.PingEvery, time.Second)
	orDefault(&c.IdleTimeout, 5*time.Second)
	orDefault(&c.WriteTimeout, 10*time.Second)
	orDefault(&c.UnreachableAfter, 2*time.Second)
	orDefault(&c.BackoffMin, 50*time.Millisecond)
	orDefault(&c.BackoffMax, 2*time.Second)
	orDefault(&c.CloseTimeout, time.Second)
	orDefault(&c.CertWarning, 7*24*time.Hour)
	if c.Services == nil {
		c.Services = map[string][]string{serviceRPC: nil, "raft": {"voter"}}
	}
	c.Services = maps.Clone(c.Services)
	if c.Relay != nil {
		c.Services[serviceRelay] = nil
	}
	if c.Admit == nil {
		c.Admit = RefuseSecond
	}
	if c.Jitter == nil {
		c.Jitter = rand.Float64
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Metrics == nil {
		c.Metrics = noMetrics{}
	}
	return c
}

// stallTimeout is the TCP_USER_TIMEOUT of all connections. It matters only for streams, because
// lanes fail earlier through IdleTimeout or WriteTimeout. It is long so that a disk stall on the
// receiver does not abort a snapshot transfer.
func (c *Config) stallTimeout() time.Duration { return 3 * max(c.IdleTimeout, c.WriteTimeout) }

// validate returns an error that names the invalid field. Call it after withDefaults.
func (c *Config) validate() error {
	if err := c.Self.Validate(); err != nil {
		return err
	}
	for name, v := range map[string]int{
		"MaxFrameBytes": c.MaxFrameBytes, "QueueBytes": c.QueueBytes, "QueueFrames": c.QueueFrames, "MaxHandshakes": c.MaxHandshakes,
	} {
		if v <= 0 || v > lengthMask {
			return fmt.Errorf("transport: Config.%s = %d: want 1 to %d", name, v, lengthMask)
		}
	}
	for name, v := range map[string]time.Duration{
		"DialTimeout": c.DialTimeout, "HandshakeTimeout": c.HandshakeTimeout, "PingEvery": c.PingEvery,
		"IdleTimeout": c.IdleTimeout, "WriteTimeout": c.WriteTimeout, "UnreachableAfter": c.UnreachableAfter,
		"BackoffMin": c.BackoffMin, "BackoffMax": c.BackoffMax, "CloseTimeout": c.CloseTimeout,
	} {
		if v <= 0 {
			return fmt.Errorf("transport: Config.%s = %v: want more than zero", name, v)
		}
	}
	if c.BatchDelay < 0 || c.BatchDelay > maxBatchDelay {
		return fmt.Errorf("transport: Config.BatchDelay = %v: want 0 to %v", c.BatchDelay, maxBatchDelay)
	}
	if c.Versions.Min == 0 || c.Versions.Max < c.Versions.Min {
		return fmt.Errorf("transport: Config.Versions = %d to %d: want a range from 1 on", c.Versions.Min, c.Versions.Max)
	}
	if c.BackoffMax < c.BackoffMin {
		return fmt.Errorf("transport: Config.BackoffMax = %v is less than BackoffMin = %v", c.BackoffMax, c.BackoffMin)
	}
	if c.MaxFrameBytes < minMaxFrameBytes {
		return fmt.Errorf("transport: Config.MaxFrameBytes = %d: want at least %d", c.MaxFrameBytes, minMaxFrameBytes)
	}
	if c.WriteTimeout <= c.PingEvery {
		return fmt.Errorf("transport: Config.WriteTimeout = %v: want more than PingEvery = %v", c.WriteTimeout, c.PingEvery)
	}
	if c.IdleTimeout <= c.PingEvery {
		return fmt.Errorf("transport: Config.IdleTimeout = %v: want more than PingEvery = %v", c.IdleTimeout, c.PingEvery)
	}
	for service := range c.Services {
		if !validName(service, maxServiceBytes) {
			return fmt.Errorf("transport: Config.Services: bad name %.40q", service)
		}
	}
	if c.Credentials == nil {
		return nil
	}
	id, err := c.Credentials.identity()
	if err != nil {
		return err
	}
	self := c.Self
	if id.NodeID != self.NodeID {
		return fmt.Errorf("%w: it is for node %q, Config.Self is %q", ErrIdentity, id.NodeID, self.NodeID)
	}
	other := Peer{ClusterID: self.ClusterID} // checkRemote wants another node
	if err := checkRemote(other, self, &id); err != nil {
		return err
	}
	return nil
}
