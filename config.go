// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/metastore/core"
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

// Config configures a Node. The zero Config is one node, in memory: no disk,
// no port, no cluster.
//
// Its functions, and those of ClusterConfig, are called amid the node's work. When one
// panics, that is logged with the stack, at most once a second for each, and counted
// (Node.Count with an empty kind), and the node goes on. Only a Logger and the Clock must
// not panic.
type Config struct {
	// Name identifies the node; it appears in Refs of local actors and in
	// logs. Letters, digits, '-', '_' and '.'. Defaults to "node".
	Name string
	// Logger receives what happens outside of any call: panics with their
	// stacks, restarts, dead letters at debug level. Defaults to
	// slog.Default() as it is when New runs.
	Logger *slog.Logger
	// Metrics receives counters and samples; see Metrics. Defaults to none,
	// which costs nothing.
	Metrics Metrics
	// DeadLetter, when set, is told about every message that no handler took,
	// with the reason. It is called on the goroutine that found out, must not
	// block, and may be called concurrently.
	DeadLetter func(DeadLetter)
	// CallTimeout bounds calls whose context has no deadline. Defaults to
	// DefaultCallTimeout, 5 s.
	CallTimeout time.Duration
	// Late is how long a goroutine may wait behind others for a processor before the node has
	// too much to do. Then calls from outside of actors wait for their turn, the newest first, and fail
	// with ErrBusy at their deadline: what has begun goes on, and heartbeats get through.
	// Defaults to DefaultLate, 10 ms; -1: never.
	Late time.Duration
	// FullAt is how late the node may be, a sixteenth of the time, until gates let nobody else in.
	// Less than Late keeps room for those who play, and fewer get in. Defaults to Late, and is
	// never more.
	FullAt time.Duration
	// HookTimeout bounds the context of OnActivate and OnDeactivate. Defaults
	// to DefaultHookTimeout, 10 s. While the node stops, OnDeactivate may take as long
	// as Stop if that is longer.
	HookTimeout time.Duration
	// MaxMessageBytes caps the encoded arguments or results of one message.
	// Defaults to DefaultMaxMessageBytes, 1 MiB.
	MaxMessageBytes int
	// WheelTick is the resolution of timers, from 1 ms to 1 s. Defaults to
	// DefaultWheelTick, 10 ms.
	WheelTick time.Duration
	// MaxParked is how many worker goroutines without work are kept for the
	// next message; the rest exit. Defaults to DefaultMaxParked, 256.
	MaxParked int

	// Cluster joins the node to others. Nil: a node by itself.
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
		return c, fmt.Errorf("%w: Config.FullAt is negative; a Late of -1 lets everybody in", ErrBadConfig)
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
)

// ClusterConfig joins a node to a cluster of nodes that run the same binary.
// Config.Name is the node's name in it and must be unique.
//
// Three or five nodes are voters: they keep the cluster's metadata (who lives
// where) in a replicated log under DataDir. The others follow them.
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
	// Roles say which kinds this node hosts (see Role) and which services it
	// may use.
	Roles []string

	// Voter makes the node keep the log. DataDir is where; empty keeps it in
	// memory, for tests: a voter that restarts has then forgotten its votes and
	// must come back under a new name.
	Voter   bool
	DataDir string
	// LowDisk is the free space, in bytes, of the volume of DataDir below which a
	// voter gives leadership away and reports "low" (Health.Disk). Defaults to
	// DefaultLowDisk, 256 MiB, but an eighth of the volume at most; -1 does not look.
	// Ballast is the size of a file there that is deleted when an eighth of that is
	// free, so that the log can be shortened and goes on. Defaults to DefaultBallast,
	// 64 MiB, but a sixteenth of the volume at most; -1 makes none. On Linux only.
	LowDisk, Ballast int64
	// Bootstrap starts a new cluster: the same list of first voters on each of
	// them, once. Later starts ignore it if they belong to the same cluster. A node
	// that would begin a second one, beside a cluster that it can reach, does not start.
	Bootstrap []Server
	// Join lists addresses of nodes to ask, for nodes that are not in
	// Bootstrap. Discover, if set, is asked for more, at start and whenever no
	// known node answers; see DiscoverDNS.
	Join     []string
	Discover func(ctx context.Context) ([]string, error)

	// Credentials hold the node's certificate and the cluster's CA. Nil means
	// plaintext, which needs Dev, and Dev needs loopback addresses.
	Credentials *transport.Credentials
	Dev         bool

	// TTL is the session lease: how long after a crash the node's actors are
	// taken over. At least 1 s. Defaults to DefaultTTL, 5 s.
	TTL time.Duration
	// StartTimeout bounds joining in Start when its context has no deadline.
	// Defaults to 30 s.
	StartTimeout time.Duration
	// RebalanceRate is how many active virtual actors per second move away from
	// this node after the members changed: those placed by hash to the node that
	// it prefers, those of kinds with BalanceLoad to less loaded nodes. Defaults
	// to DefaultRebalanceRate, 200; -1 moves none.
	RebalanceRate int
	// UnsavedLimit is how long a node that cannot save its actors, while others can,
	// keeps them: after that they move, and what could not be saved is lost, as
	// after a crash. Until then they handle nothing. See Saver. Defaults to
	// DefaultUnsavedLimit, 30 s; -1 keeps them until they can be saved.
	UnsavedLimit time.Duration
	// HoldVersion keeps the cluster at its active protocol version after a rolling
	// upgrade, so that nodes can be rolled back until an operator calls
	// Node.ConfirmUpgrade. It applies while any member has it; set it on all voters.
	// By default the version rises as soon as the last older node has left.
	HoldVersion bool
	// Transport, if set, may change the transport's configuration: queue
	// bounds and timeouts, or another network in tests; see package troupetest.
	Transport func(transport.Config) transport.Config
	// Clock replaces the lease clock, for tests: monotonic nanoseconds that go
	// on while the machine is suspended.
	Clock func() int64
	// OnFatal is told, once, when the node's part of the metadata store failed
	// (a broken disk, a stalled leader). The node hosts nothing any more;
	// ending the process is the right answer, and is left to the program.
	OnFatal func(error)

	versions core.Formats // zero: those of this build; for tests of upgrades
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
		return bad("Join", "there is nobody to ask: set Join or Discover, or Bootstrap on the first voters")
	case c.TTL != 0 && c.TTL < time.Second:
		return bad("TTL", "less than 1s")
	case c.StartTimeout < 0 || c.RebalanceRate < -1:
		return bad("StartTimeout or RebalanceRate", "negative")
	case c.UnsavedLimit < -1:
		return bad("UnsavedLimit", "negative")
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
	if c.LowDisk == 0 {
		c.LowDisk = DefaultLowDisk
	}
	if c.Ballast == 0 {
		c.Ballast = DefaultBallast
	}
	return c, nil
}

// checkAddresses refuses those that nobody can listen on or dial, unless Transport may bring
// a network with addresses of another form.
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

// checkNode refuses what does not go together with Config.Name.
func (c ClusterConfig) checkNode(name string) error {
	if (transport.Peer{NodeID: name, ClusterID: "c", Incarnation: 1}).Validate() != nil {
		return fmt.Errorf("%w: Config.Name %.130q: too long, or no name", ErrBadConfig, name)
	}
	if len(c.Bootstrap) > 0 && !slices.ContainsFunc(c.Bootstrap, func(s Server) bool { return s.Name == name }) {
		return fmt.Errorf("%w: ClusterConfig.Bootstrap: does not name this node, %q", ErrBadConfig, name)
	}
	return nil
}

// isEverywhere reports whether listen means all interfaces, which nobody can dial.
func isEverywhere(listen string) bool {
	host, _, err := net.SplitHostPort(listen)
	ip := net.ParseIP(host)
	return err == nil && (host == "" || ip != nil && ip.IsUnspecified())
}

// clusterID is the identity that the metadata store keeps for ever.
func (c ClusterConfig) clusterID() core.ClusterID {
	sum := sha256.Sum256([]byte("troupe cluster " + c.Name))
	return core.ClusterID(sum[:16])
}
