// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"time"

	"github.com/troupe-go/troupe/internal/ballast"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// Stream carries Raft's own traffic: an authenticated byte stream per dial.
type Stream interface {
	net.Listener
	// Dial fails if a node other than id answers at addr. An empty id accepts any node.
	Dial(ctx context.Context, id, addr string) (net.Conn, error)
}

// Peers carries requests between nodes. Call sends req to the node at addr and
// returns what that node's Handle returned; an error means that the outcome is
// unknown. It must respect ctx and may be called concurrently. Requests and
// answers are below 1 MiB.
type Peers interface {
	Call(ctx context.Context, addr string, req []byte) ([]byte, error)
}

// Connector is implemented by Peers whose first Call to a node has to connect.
type Connector interface {
	// Connect returns when a Call to addr needs only one round trip.
	Connect(ctx context.Context, addr string) error
}

// Server is a voter's name and its address, for both Stream and Peers.
type Server struct{ ID, Addr string }

// Bootstrap names the first voters of a new cluster. All of them start with
// the same value, once. A voter that lost its data directory must not be
// started with it again under its old name, because it may vote twice in one
// term: remove it and join under a new name.
type Bootstrap struct {
	Cluster core.ClusterID
	Servers []Server
}

// Config configures a node. Zero values mean the documented defaults.
type Config struct {
	// ID is the node's name, unique in the cluster for ever. Required.
	ID string
	// Addr is where peers reach this node. Required unless it is alone.
	Addr string
	// DataDir holds log, snapshots and identity. Empty keeps them in memory,
	// for development and tests: a restart is then a new node.
	DataDir string
	// Memory, without DataDir, keeps what DataDir would, for tests that restart
	// nodes.
	Memory *Memory
	// Voter makes the node take part in Raft. Others follow the feed.
	Voter bool
	// Bootstrap starts a new cluster if there is no local state. With local
	// state it must name the same cluster, otherwise Open fails. nil joins.
	Bootstrap *Bootstrap
	// Seeds are addresses of voters to ask, for nodes that are not in
	// Bootstrap.Servers.
	Seeds []string
	// FindSeeds, if set, returns more seeds. It is called in the background, at most every 2 s,
	// when no known voter names a leader. It may block until its context ends.
	FindSeeds func(ctx context.Context) []string

	// Stream and Peers connect nodes. Both may be nil for a node alone. The node
	// closes the Stream, not the Peers.
	Stream Stream
	Peers  Peers

	// TTL is the session lease. Defaults to 5 s; at least 1 s.
	TTL time.Duration
	// RenewEvery is how long the leader collects renewals for one log entry.
	// Defaults to 100 ms.
	RenewEvery time.Duration
	// ProposeTimeout bounds every request that has no shorter deadline.
	// Defaults to 5 s.
	ProposeTimeout time.Duration
	// ElectionTimeout is Raft's heartbeat and election timeout, and the leader lease. Defaults to
	// 500 ms. With 1 s and a TTL of 5 s, a leader whose disk hangs would be replaced too late
	// (TestDiskHang).
	ElectionTimeout time.Duration
	// SnapshotEvery is the least number of log entries between two snapshots.
	// Defaults to 8192. At least TrailingLogs entries are kept behind a snapshot.
	// Defaults to 10240. Both grow with the size of the state, see logLimits.
	SnapshotEvery, TrailingLogs uint64
	// FeedEntries and FeedBytes bound the recent entries that a voter keeps in
	// memory for followers of the feed. Default to no bound and 64 MiB. Within these
	// bounds a voter keeps as many bytes as its last snapshot has, and at least 4 MiB.
	FeedEntries, FeedBytes int
	// MaxQueued bounds the requests waiting on this node. Defaults to 65536.
	MaxQueued int

	// LowDisk is the free space of DataDir's volume, in bytes, below which a voter transfers
	// leadership. Defaults to 256 MiB; -1 disables the check. Ballast is the size of the ballast
	// file, which is deleted when the volume is almost full. Defaults to 64 MiB; -1 creates none.
	// They are limited to 1/8 and 1/16 of the volume.
	LowDisk, Ballast int64

	// Formats is the range of log formats that this node reads. It writes the active format.
	// Defaults to those of this version; other values are for upgrade tests.
	Formats core.Formats
	// HoldsFormat reports whether a member asks the leader to keep the active format
	// until ConfirmFormat. It must not block. By default no member does.
	HoldsFormat func(core.Info) bool
	// Timing holds the constants of the lease protocol.
	Timing core.Timing
	// Clock is a monotonic clock in nanoseconds that keeps running during a suspend. Defaults to
	// CLOCK_BOOTTIME where available.
	Clock func() int64
	// Logger defaults to a discarding one.
	Logger *slog.Logger
	// OnFatal is called once, in its own goroutine, when the node has halted itself: after a disk
	// failure, an entry that it does not understand, or a stall as leader. The library never exits
	// the process, but the application should.
	OnFatal func(error)

	// AuthorizeMember decides whether a peer may add (or else demote or remove) the voter id.
	// AuthorizeInfo checks the Info of a peer's session. AuthorizeClaim decides whether a peer may
	// own actors and shards of a kind, and AuthorizeKey whether it may write or delete a key. By
	// default, every peer that the transport accepts may do everything. The functions must not
	// block.
	AuthorizeMember func(from Peer, add bool, id string) error
	AuthorizeInfo   func(from Peer, info core.Info) error
	AuthorizeClaim  func(from Peer, kind string) error
	AuthorizeKey    func(from Peer, key string) error

	positionEvery time.Duration // overrides the constant, for tests

	space func() (ballast.Space, error) // replaces the measurement of the volume, for tests

	wrapStore func(logStore) logStore // tests put faults between raft and its store
}

// Peer is the sender of a request: the node's name and roles, as authenticated by the transport.
// Node is empty if the transport does not authenticate, in tests. Such a peer is trusted.
type Peer struct {
	Node  string
	Roles []string
}

func (c Config) withDefaults() Config {
	def := func(p *time.Duration, v time.Duration) {
		if *p == 0 {
			*p = v
		}
	}
	def(&c.TTL, 5*time.Second)
	def(&c.RenewEvery, 100*time.Millisecond)
	def(&c.ProposeTimeout, 5*time.Second)
	def(&c.ElectionTimeout, 500*time.Millisecond)
	def(&c.positionEvery, positionEvery)
	if c.SnapshotEvery == 0 {
		c.SnapshotEvery = 8192
	}
	if c.TrailingLogs == 0 {
		c.TrailingLogs = 10240
	}
	if c.FeedEntries == 0 {
		c.FeedEntries = math.MaxInt
	}
	if c.FeedBytes == 0 {
		c.FeedBytes = 64 << 20
	}
	if c.LowDisk == 0 {
		c.LowDisk = 256 << 20
	}
	if c.Ballast == 0 {
		c.Ballast = 64 << 20
	}
	if c.MaxQueued == 0 {
		c.MaxQueued = 1 << 16
	}
	if c.Clock == nil {
		c.Clock = bootClock()
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.OnFatal == nil {
		c.OnFatal = func(error) {}
	}
	if c.AuthorizeMember == nil {
		c.AuthorizeMember = func(Peer, bool, string) error { return nil }
	}
	if c.AuthorizeInfo == nil {
		c.AuthorizeInfo = func(Peer, core.Info) error { return nil }
	}
	if c.AuthorizeClaim == nil {
		c.AuthorizeClaim = func(Peer, string) error { return nil }
	}
	if c.AuthorizeKey == nil {
		c.AuthorizeKey = func(Peer, string) error { return nil }
	}
	if c.HoldsFormat == nil {
		c.HoldsFormat = func(core.Info) bool { return false }
	}
	c.Formats = c.Formats.OrBuild()
	c.Timing = c.Timing.WithDefaults()
	return c
}

func (c *Config) validate() error {
	switch {
	case c.ID == "":
		return errors.New("metastore: Config.ID is empty")
	case c.TTL < time.Second:
		return fmt.Errorf("metastore: Config.TTL is %v, want at least 1s", c.TTL)
	case c.Bootstrap != nil && !c.Voter:
		return errors.New("metastore: Config.Bootstrap without Config.Voter")
	case c.Bootstrap != nil && len(c.Bootstrap.Servers) == 0:
		return errors.New("metastore: Config.Bootstrap.Servers is empty")
	case c.Bootstrap != nil && c.Bootstrap.Cluster == core.ClusterID{}:
		return errors.New("metastore: Config.Bootstrap.Cluster is zero")
	case c.Voter && c.Stream == nil && (c.Bootstrap == nil || len(c.Bootstrap.Servers) > 1):
		return errors.New("metastore: Config.Stream is nil for one of several voters")
	case c.Peers == nil && (!c.Voter || c.Bootstrap == nil || len(c.Bootstrap.Servers) > 1):
		return errors.New("metastore: Config.Peers is nil for one of several nodes")
	}
	if c.Bootstrap != nil {
		for _, s := range c.Bootstrap.Servers {
			if s.ID == c.ID {
				return nil
			}
		}
		return fmt.Errorf("metastore: Config.Bootstrap.Servers does not name %q", c.ID)
	}
	return nil
}
