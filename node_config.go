// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/transport"
)

// Defaults of Config and of the kind options.
const (
	DefaultCallTimeout     = 5 * time.Second
	DefaultHookTimeout     = 10 * time.Second
	DefaultLate            = 10 * time.Millisecond
	DefaultMaxMessageBytes = 1 << 20
	DefaultWheelTick       = 10 * time.Millisecond
	DefaultMailboxLimit    = 64 << 10
	DefaultMailboxBytes    = 64 << 20
	DefaultMaxParked       = 256
)

// Config configures a Node. The zero Config is a standalone node in memory: no disk, no port,
// no cluster.
//
// The node calls the functions in Config and ClusterConfig during its own work. A panic in one
// of them is logged with its stack, at most once per second per function, and counted (see
// Node.Count with an empty kind). The node continues. Only the Logger and the Clock must not
// panic.
type Config struct {
	// Name identifies the node; it appears in Refs of local actors and in
	// logs. Letters, digits, '-', '_' and '.'. Defaults to "node".
	Name string
	// Logger receives events that no call returns: panics with their stacks, restarts, and dead
	// letters at debug level. Defaults to slog.Default() at the time of New.
	Logger *slog.Logger
	// Metrics receives counters and samples; see Metrics. Defaults to none,
	// which costs nothing.
	Metrics Metrics
	// Tracer records spans for distributed tracing; see package observe/otel. Defaults to none,
	// which costs nothing.
	Tracer Tracer
	// DeadLetter, if set, is called for every message that no handler processed, with the
	// reason. It runs on the goroutine that dropped the message, may be called concurrently,
	// and must not block.
	DeadLetter func(DeadLetter)
	// CallTimeout bounds calls whose context has no deadline. Defaults to
	// DefaultCallTimeout, 5 s.
	CallTimeout time.Duration
	// DeadlockTimeout limits a transaction that an actor begins if the transaction has to acquire
	// another actor out of order. It includes the commit. After it, the transaction is rolled back
	// with ErrConflict. If the actor is no participant, it limits only the wait for actors that are busy
	// at the start. Defaults to DefaultDeadlockTimeout, 250 ms.
	DeadlockTimeout time.Duration
	// Late is the scheduler latency above which the node is overloaded. Scheduler latency is
	// the time that a runnable goroutine waits for a CPU. An overloaded node puts external
	// calls (those that do not come from an actor) into an admission queue, admits the newest
	// first, and fails the others with ErrBusy at their deadline. Work in progress and
	// heartbeats continue. Defaults to DefaultLate, 10 ms; -1 disables admission control.
	Late time.Duration
	// FullAt is the scheduler latency above which gateways pause new logins, and reject them if
	// that does not help. It applies when 1/16 of recent samples exceed it. A value below Late
	// reserves capacity for connected players and admits fewer.
	// Defaults to Late, which is also the maximum.
	FullAt time.Duration
	// HookTimeout bounds the context of OnActivate and OnDeactivate. Defaults
	// to DefaultHookTimeout, 10 s. While the node stops, OnDeactivate may take as long
	// as Stop if that is longer.
	HookTimeout time.Duration
	// MaxMessageBytes caps the encoded arguments or results of one message.
	// Defaults to DefaultMaxMessageBytes, 1 MiB.
	MaxMessageBytes int
	// WheelTick is the resolution of all timers, from 1 ms to 1 s. By default, it is
	// DefaultWheelTick, 10 ms. But After has 1 ms for a delay of up to 100 ms, and so has Every
	// for such a period that is not a multiple of 10 ms. These timers can overtake the others.
	WheelTick time.Duration
	// MaxParked is the number of idle worker goroutines that are kept for later messages. The
	// others exit. Defaults to DefaultMaxParked, 256.
	MaxParked int

	// Cluster makes the node a member of a cluster. Nil means a standalone node.
	Cluster *ClusterConfig
}

// withDefaults fills zero fields and checks the others.
func (c Config) withDefaults() (Config, error) {
	if c.Name == "" {
		c.Name = "node"
	}
	for _, r := range c.Name {
		ok := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-' || r == '_' || r == '.'
		if !ok {
			return c, fmt.Errorf("%w: Config.Name %q: only letters, digits, '-', '_' and '.'", ErrBadConfig, c.Name)
		}
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Metrics == nil {
		c.Metrics = noMetrics{}
	}
	for _, d := range []struct {
		name  string
		value *time.Duration
		def   time.Duration
	}{
		{"CallTimeout", &c.CallTimeout, DefaultCallTimeout},
		{"DeadlockTimeout", &c.DeadlockTimeout, DefaultDeadlockTimeout},
		{"HookTimeout", &c.HookTimeout, DefaultHookTimeout},
		{"WheelTick", &c.WheelTick, DefaultWheelTick},
	} {
		if *d.value < 0 {
			return c, fmt.Errorf("%w: Config.%s is negative", ErrBadConfig, d.name)
		}
		if *d.value == 0 {
			*d.value = d.def
		}
	}
	if c.Late == 0 {
		c.Late = DefaultLate
	}
	if c.FullAt < 0 {
		return c, fmt.Errorf("%w: Config.FullAt is negative; to disable admission control, set Late to -1", ErrBadConfig)
	}
	if c.FullAt == 0 || c.FullAt > c.Late {
		c.FullAt = max(c.Late, 0)
	}
	if c.WheelTick < time.Millisecond || c.WheelTick > time.Second {
		return c, fmt.Errorf("%w: Config.WheelTick %v: want 1ms to 1s", ErrBadConfig, c.WheelTick)
	}
	for _, n := range []struct {
		name  string
		value *int
		def   int
	}{
		{"MaxMessageBytes", &c.MaxMessageBytes, DefaultMaxMessageBytes},
		{"MaxParked", &c.MaxParked, DefaultMaxParked},
	} {
		if *n.value < 0 {
			return c, fmt.Errorf("%w: Config.%s is negative", ErrBadConfig, n.name)
		}
		if *n.value == 0 {
			*n.value = n.def
		}
	}
	return c, nil
}

// Defaults of ClusterConfig.
const (
	DefaultTTL           = 5 * time.Second
	DefaultRebalanceRate = 200
	DefaultUnsavedLimit  = 30 * time.Second
	DefaultLowDisk       = 256 << 20
	DefaultBallast       = 64 << 20

	defaultMaxHeldBytes = 128 << 20
)

// ClusterConfig joins a node to a cluster of nodes that run the same binary. Config.Name must
// be unique in the cluster.
//
// Three or five nodes are voters: they store the cluster's metadata, such as the location of
// each actor, in a Raft log under DataDir. The other nodes replicate the metadata from the
// voters.
type ClusterConfig struct {
	// Name names the cluster; nodes of different names refuse each other. 1 to
	// 64 letters, digits, '.', '_' or '-'. Required.
	Name string
	// Listen is the address for other nodes, as in net.Listen: "host:port".
	// Required.
	Listen string
	// Advertise is the address others dial. Defaults to the address listened on;
	// required if that is all interfaces, as in ":7000".
	Advertise string
	// Roles determines which kinds this node hosts (see Role) and which services it may use.
	Roles []string

	// Voter makes the node store the Raft log, in DataDir. An empty DataDir keeps the log in
	// memory, for tests. Such a voter forgets its votes when it restarts, and must rejoin under
	// a new name.
	Voter   bool
	DataDir string
	// LowDisk is the free space, in bytes, on the volume of DataDir below which a voter
	// transfers leadership and reports "low" (Health.Disk). Defaults to DefaultLowDisk, 256
	// MiB, but at most 1/8 of the volume; -1 disables the check.
	//
	// Ballast is the size of a ballast file in DataDir. The voter deletes the file when the
	// free space falls to 1/8 of LowDisk, so that it can compact the log and continue.
	// Defaults to DefaultBallast, 64 MiB, but at most 1/16 of the volume; -1 creates no file.
	// Both fields work on Linux only.
	LowDisk, Ballast int64
	// Bootstrap creates a new cluster. Give the same list of initial voters to each of those
	// voters. Later starts in the same cluster ignore it. A node refuses to start if it would
	// create a second cluster while it can reach an existing one.
	Bootstrap []Server
	// Join lists the addresses of seed nodes, for nodes that are not in Bootstrap. Discover, if
	// set, returns more addresses. It is called at start and whenever no known node responds;
	// see DiscoverDNS.
	Join     []string
	Discover func(ctx context.Context) ([]string, error)

	// Credentials holds the node's certificate and the cluster's CA, for mutual TLS. Nil means
	// plaintext, which requires Dev. Dev requires loopback addresses.
	Credentials *transport.Credentials
	Dev         bool

	// TTL is the duration of the node lease: the time after a crash until other nodes take over
	// the node's actors. The minimum is 1 s. Defaults to DefaultTTL, 5 s.
	TTL time.Duration
	// StartTimeout bounds joining in Start when its context has no deadline.
	// Defaults to 30 s.
	StartTimeout time.Duration
	// Linger is how long a stopping voter keeps voting, if the quorum would end with it, for the
	// other members to begin their shutdown. It always waits up to 10 s for members whose Stop has
	// begun, so that they can release their leases. Linger uses at most half of the time that Stop has
	// left. Defaults to 0, and to 5 s in package server, where a negative value disables it.
	Linger time.Duration
	// RebalanceRate is the number of active virtual actors per second that move away from this
	// node after a membership change. Actors placed by hash move to the node that the hash
	// selects, and actors of kinds with BalanceLoad move to less loaded nodes. Defaults to
	// DefaultRebalanceRate, 200; -1 disables rebalancing.
	RebalanceRate int
	// UnsavedLimit is how long a node keeps its actors when it cannot save them but other nodes
	// can. During that time the actors handle no messages. Afterwards they move, and their
	// unsaved changes are lost, as after a crash. See Saver. Defaults to DefaultUnsavedLimit,
	// 30 s; -1 keeps the actors until they can be saved.
	UnsavedLimit time.Duration
	// MaxHeldBytes bounds the messages that wait on this node for one other node, in addition to the send
	// queue, for example after that node has crashed. One-way messages may use 3/8 of it, and those to kinds
	// with the Wait policy 1/8. Further senders get ErrBackpressure, or wait. Defaults to 128 MiB.
	MaxHeldBytes int64
	// HoldVersion keeps the cluster at its active protocol version after a rolling
	// upgrade, so that nodes can be rolled back until an operator calls
	// Node.ConfirmUpgrade. It applies while any member has it; set it on all voters.
	// By default the version rises as soon as the last older node has left.
	HoldVersion bool
	// Transport, if set, may change the transport's configuration: queue
	// bounds and timeouts, or another network in tests; see package troupetest.
	Transport func(transport.Config) transport.Config
	// Clock replaces the lease clock, for tests. It returns monotonic nanoseconds that keep
	// advancing while the machine is suspended.
	Clock func() int64
	// OnFatal is called once when this node's part of the metadata store has failed, for
	// example because of a broken disk or a stalled leader. The node no longer hosts actors.
	// The program should exit; the library does not do that itself.
	OnFatal func(error)

	versions core.Formats // zero means those of this build; for tests of upgrades
}

// Server is a voter: the Config.Name of its node and the address others dial.
type Server struct{ Name, Addr string }

// DiscoverDNS returns a ClusterConfig.Discover that resolves host to all its
// addresses, such as those of a headless service.
func DiscoverDNS(host string, port int) func(ctx context.Context) ([]string, error) {
	return func(ctx context.Context) ([]string, error) {
		ips, err := net.DefaultResolver.LookupHost(ctx, host)
		if err != nil {
			return nil, fmt.Errorf("discover nodes: %w", err)
		}
		addrs := make([]string, len(ips))
		for i, ip := range ips {
			addrs[i] = net.JoinHostPort(ip, fmt.Sprint(port))
		}
		return addrs, nil
	}
}

func (c ClusterConfig) withDefaults() (ClusterConfig, error) {
	bad := func(field, why string) (ClusterConfig, error) {
		return c, fmt.Errorf("%w: ClusterConfig.%s: %s", ErrBadConfig, field, why)
	}
	valid := func(p transport.Peer) bool {
		p.Incarnation = 1
		return p.Validate() == nil
	}
	switch {
	case c.Name == "":
		return bad("Name", "is empty")
	case !valid(transport.Peer{NodeID: "n", ClusterID: c.Name}):
		return bad("Name", fmt.Sprintf("%.70q: want 1 to 64 letters, digits, '.', '_' or '-'", c.Name))
	case !valid(transport.Peer{NodeID: "n", ClusterID: "c", Roles: c.Roles}):
		return bad("Roles", fmt.Sprintf("%.200q: want a few short names of letters, digits, '.', '_' or '-'", c.Roles))
	case c.Listen == "":
		return bad("Listen", "is empty")
	case len(c.Bootstrap) > 0 && !c.Voter:
		return bad("Bootstrap", "this node is not a Voter")
	case len(c.Bootstrap) == 0 && len(c.Join) == 0 && c.Discover == nil:
		return bad("Join", "no seed nodes: set Join or Discover, or Bootstrap on the initial voters")
	case c.TTL != 0 && c.TTL < time.Second:
		return bad("TTL", "less than 1s")
	case c.StartTimeout < 0 || c.RebalanceRate < -1:
		return bad("StartTimeout or RebalanceRate", "negative")
	case c.UnsavedLimit < -1:
		return bad("UnsavedLimit", "negative")
	case c.MaxHeldBytes < 0:
		return bad("MaxHeldBytes", "negative")
	case c.LowDisk < -1 || c.Ballast < -1:
		return bad("LowDisk or Ballast", "negative")
	}
	if err := c.checkAddresses(); err != nil {
		return c, err
	}
	if c.TTL == 0 {
		c.TTL = DefaultTTL
	}
	if c.StartTimeout == 0 {
		c.StartTimeout = 30 * time.Second
	}
	if c.RebalanceRate == 0 {
		c.RebalanceRate = DefaultRebalanceRate
	}
	if c.UnsavedLimit == 0 {
		c.UnsavedLimit = DefaultUnsavedLimit
	}
	if c.MaxHeldBytes == 0 {
		c.MaxHeldBytes = defaultMaxHeldBytes
	}
	if c.LowDisk == 0 {
		c.LowDisk = DefaultLowDisk
	}
	if c.Ballast == 0 {
		c.Ballast = DefaultBallast
	}
	return c, nil
}

// checkAddresses refuses malformed addresses. It skips the check if Transport is set, because a
// custom network may use another format.
func (c ClusterConfig) checkAddresses() error {
	if c.Transport != nil {
		return nil
	}
	type address struct{ field, addr string }
	all := []address{{"Listen", c.Listen}}
	if c.Advertise != "" {
		all = append(all, address{"Advertise", c.Advertise})
	}
	for _, s := range c.Bootstrap {
		all = append(all, address{fmt.Sprintf("Bootstrap: %q", s.Name), s.Addr})
	}
	for _, a := range c.Join {
		all = append(all, address{"Join", a})
	}
	for _, a := range all {
		if _, _, err := net.SplitHostPort(a.addr); err != nil {
			return fmt.Errorf("%w: ClusterConfig.%s: want \"host:port\": %w", ErrBadConfig, a.field, err)
		}
	}
	return nil
}

// checkNode checks the node's name, Config.Name, against the cluster configuration.
func (c ClusterConfig) checkNode(name string) error {
	if (transport.Peer{NodeID: name, ClusterID: "c", Incarnation: 1}).Validate() != nil {
		return fmt.Errorf("%w: Config.Name %.130q: too long or invalid", ErrBadConfig, name)
	}
	if len(c.Bootstrap) > 0 && !slices.ContainsFunc(c.Bootstrap, func(s Server) bool { return s.Name == name }) {
		return fmt.Errorf("%w: ClusterConfig.Bootstrap: does not name this node, %q", ErrBadConfig, name)
	}
	return nil
}

// isEverywhere reports whether listen means all interfaces, which is not an address that other
// nodes can dial.
func isEverywhere(listen string) bool {
	host, _, err := net.SplitHostPort(listen)
	ip := net.ParseIP(host)
	return err == nil && (host == "" || ip != nil && ip.IsUnspecified())
}

// clusterID returns the identity that the metadata store records permanently.
func (c ClusterConfig) clusterID() core.ClusterID {
	return metastore.ClusterID(c.Name)
}
