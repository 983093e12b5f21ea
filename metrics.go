// SPDX-License-Identifier: MIT

package troupe

import (
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/ballast"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/enum"
	"github.com/troupe-go/troupe/internal/identity"
)

// Counter names a metric that only increases.
type Counter uint8

// The counters, each per kind.
const (
	// CountTurns: messages handled, including those that panicked.
	CountTurns Counter = iota
	// CountPanics: turns that panicked.
	CountPanics
	// CountRestarts: restarts by the supervisor.
	CountRestarts
	// CountActivations counts runs of OnActivate. CountDeactivations counts actors that ended
	// or were passivated.
	CountActivations
	CountDeactivations
	// CountActivationErrors: OnActivate failed.
	CountActivationErrors
	// Dropped messages, by reason. Each is also a dead letter.
	CountDropFull
	CountDropOldest
	CountDropStopped
	CountDropExpired
	CountDropPoison
	CountDropActivation
	CountDropUnreachable
	CountDropStale
	// CountTimers: timer firings delivered to a turn.
	CountTimers
	// CountPassivations counts the deactivations that IdleAfter, MaxActive or MaxActiveBytes caused.
	CountPassivations
	numCounters
)

var counterNames = [numCounters]string{
	"turns", "panics", "restarts", "activations", "deactivations", "activation_errors",
	"drop_full", "drop_oldest", "drop_stopped", "drop_expired", "drop_poison",
	"drop_activation", "drop_unreachable", "drop_stale", "timers", "passivations",
}

// String returns the snake-case name, for metric systems.
func (c Counter) String() string { return counterNames[c] }

// Counters lists all counters, for adapters.
func Counters() []Counter { return enum.Below(numCounters) }

// Sample names a distribution.
type Sample uint8

// The samples, each per kind. One in 16 runs (batches of turns) is sampled, because reading the
// clock costs more than a turn.
const (
	// SampleTurnSeconds: time spent in one turn, averaged over a run.
	SampleTurnSeconds Sample = iota
	// SampleMailboxDepth: messages waiting when a run begins.
	SampleMailboxDepth
	// SampleMailboxAgeSeconds: from the message that made an idle mailbox
	// non-empty to the start of the run that takes it.
	SampleMailboxAgeSeconds
	numSamples
)

var sampleNames = [numSamples]string{"turn_seconds", "mailbox_depth", "mailbox_age_seconds"}

// String returns the snake-case name, for metric systems.
func (s Sample) String() string { return sampleNames[s] }

// Samples lists all samples, for adapters.
func Samples() []Sample { return enum.Below(numSamples) }

// Metrics receives measurements. Methods are called from any goroutine, on hot
// paths: they must be quick and must not block. observe/prom adapts it to
// Prometheus. Embed NoMetrics to stay compatible with later additions.
type Metrics interface {
	// Add adds n to a counter. After many calls, a node adds up counts for 100 ms before it calls Add again.
	Add(c Counter, kind string, n int64)
	// Observe records one value of a sample.
	Observe(s Sample, kind string, value float64)
}

// NoMetrics is a Metrics that does nothing.
type NoMetrics struct{}

// Add does nothing.
func (NoMetrics) Add(Counter, string, int64) {}

// Observe does nothing.
func (NoMetrics) Observe(Sample, string, float64) {}

// noMetrics is the default; the run loop skips all clocks when it is set.
type noMetrics struct{ NoMetrics }

// DeadLetter describes a message that no handler processed.
type DeadLetter struct {
	// For the message of a global topic, To has only a node, and Method is the topic.
	To     Ref
	Method string
	// From is the sender when it is an actor and the message carried it. Calls and messages between
	// nodes do. A local one-way message does only between the virtual actors and shards of a cluster.
	From Ref
	// Reason is one of the sentinel errors: ErrActorStopped, ErrMailboxFull,
	// ErrTimeout, ErrPoison, ErrActivation, ErrUnreachable, ErrFenced, ErrStopped, ErrBackpressure, ErrNoActor.
	Reason error
}

// Health is a snapshot of a node's health.
type Health struct {
	Node string `json:"node"`
	// Ready reports that the node accepts messages, and Unable is empty. In a cluster, the node also holds
	// its lease, has recently seen a quorum, its disk is not full, and its certificate has not expired.
	Ready bool `json:"ready"`
	// Unable explains that the node has not been able to read and write its database for 5 s, or to reach
	// its queue for 15 s. The node continues by itself when it can.
	Unable string `json:"unable,omitempty"`
	// State is "new", "running", "stopping" or "stopped".
	State string `json:"state"`
	// Lease is "live", "hold" or "fenced"; empty without a cluster.
	Lease string `json:"lease,omitempty"`
	// LeaseLow reports that less than half of the lease is left, because its renewals fail. A node
	// that is shutting down needs the rest to save its actors.
	LeaseLow bool `json:"leaseLow,omitempty"`
	// Quorum reports that the metadata store has committed recently.
	Quorum  bool   `json:"quorum"`
	Leader  string `json:"leader,omitempty"`
	Members int    `json:"members"`
	// Disk is "ok", "low" or "full" on a voter with a DataDir, and DiskFree is the free space
	// there in bytes. A voter whose disk is low avoids leadership. When the disk is full, the
	// voter continues on the space of the ballast file, which is the last reserve. See
	// ClusterConfig.LowDisk.
	Disk     string `json:"disk,omitempty"`
	DiskFree int64  `json:"diskFree,omitempty"`
	// DiskWrite is the duration of the slowest write to a voter's log in the last 5 to 10 s,
	// including a write that is still blocked. Slow writes delay new activations. In JSON, the
	// unit is nanoseconds.
	DiskWrite time.Duration `json:"diskWrite,omitempty"`
	// CertificateEnds is the expiry time of the node's certificate, or zero without a
	// certificate.
	CertificateEnds time.Time `json:"certificateEnds,omitzero"`
	// NoRouteTo names a member with which this node has had no connection in either direction for
	// 15 s, although both reach other nodes. A non-voter is then not ready.
	NoRouteTo string `json:"noRouteTo,omitempty"`
	// Late is the scheduler latency: how long a runnable goroutine waits for a CPU. Line is how
	// long an external call has waited in the admission queue. See Config.Late. In JSON, the
	// unit is nanoseconds.
	Late time.Duration `json:"late,omitempty"`
	Line time.Duration `json:"line,omitempty"`
	// Full reports that gateways pause or reject new logins because more than 1/16 of recent
	// latency samples exceeded Config.FullAt, or were delayed by a CPU quota. Unless the CPU usage
	// falls, it stays set for up to ten times as long as that condition lasted.
	Full bool `json:"full,omitempty"`
	// Error is the cause of a permanent failure of the metadata store.
	Error string `json:"error,omitempty"`
	// Superseded explains that the node's database has passed to another cluster, to a later
	// generation, or to another standalone node. The node does not serve again until it is restarted.
	Superseded string `json:"superseded,omitempty"`
	// Waiting explains that a standalone node has not started, because another process uses its database.
	Waiting string `json:"waiting,omitempty"`
}

var stateNames = [...]string{"new", "running", "stopping", "stopped"}

// Health returns the node's current health.
func (n *Node) Health() Health {
	state := n.state.Load()
	h := Health{Node: n.name, State: stateNames[state], Ready: state == nodeRunning, Quorum: true, Members: 1}
	h.Late, h.Line = n.monitor.Latency(), n.monitor.Local.QueueDelay(n.now())
	h.Full = n.monitor.Full()
	h.Superseded = n.databases.superseded()
	if state == nodeRunning {
		h.Unable = n.servingStatus().Unable
		h.Ready = h.Unable == ""
	}
	cl := n.cluster
	if cl == nil {
		if state == nodeNew && n.process().Waiting() {
			h.Waiting = "another process uses the database; " + identity.OneReplica
		}
		return h
	}
	if c := cl.cfg.Credentials; c != nil {
		h.CertificateEnds = c.NotAfter()
	}
	meta := cl.openedMeta.Load()
	if meta == nil {
		h.Ready = false
		return h
	}
	st := meta.Status()
	h.Quorum, h.Leader, h.Members = st.Quorum, st.Leader, len(cl.view.Load().members)
	lease := core.GateFenced
	if s := cl.session.Load(); s != nil {
		lease, h.LeaseLow = s.Gate(), s.Left() < cl.cfg.TTL/leaseKept
	}
	h.Lease = lease.String()
	if st.Err != nil {
		h.Error = st.Err.Error()
	}
	h.DiskWrite = st.DiskWrite
	if st.DiskFree > 0 || st.Disk != ballast.OK {
		h.Disk, h.DiskFree = st.Disk.String(), st.DiskFree
	}
	h.Ready = h.Ready && h.Quorum && st.Disk != ballast.Full && lease == core.GateLive
	h.NoRouteTo, _ = cl.noRouteTo.Load().(string)
	if cl.certificateExpired() || h.NoRouteTo != "" && !cl.cfg.Voter {
		h.Ready = false
	}
	return h
}

// HealthHandler returns a readiness probe. It responds with Health as JSON, with status 200
// when the node is ready and 503 when it is not. Mount it at any path, for example /ready. Do
// not use it as a liveness probe: without a quorum no node is ready, and nodes must not be
// killed for that.
func (n *Node) HealthHandler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		h := n.Health()
		w.Header().Set("Content-Type", "application/json")
		if !h.Ready {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_ = json.NewEncoder(w).Encode(h) // fails only if the client has gone
	})
}

// sampler decides which runs are measured: a sample for Metrics, and every run of the actors that a
// Lookout watches.
type sampler struct {
	on  bool // Config.Metrics is set
	now func() time.Duration

	works   atomic.Uint32 // 0 while nothing is measured
	mu      sync.Mutex    // guards the replacement of watches
	watches atomic.Pointer[map[*cell]*stopwatch]
	lookers int // calls of Lookout.Look; guarded by mu

	// While catching is set, the next run clears it and stores its cell in caught.
	catching atomic.Bool
	caught   atomic.Pointer[cell]
}

// watch replaces the watched cells. It is called under mu, or before the node runs. The map must
// not be modified afterwards.
func (s *sampler) watch(all map[*cell]*stopwatch) {
	s.watches.Store(&all)
	if len(all) > 0 || s.on || s.lookers > 0 {
		s.works.Store(1)
	} else {
		s.works.Store(0)
	}
}

// sampleEvery: one in this many runs is measured, because two clock readings cost more than a short
// turn.
const sampleEvery = 16

// runSample measures one run.
type runSample struct {
	on    bool
	start time.Duration // 0 unless the run is sampled for Metrics
	watch *stopwatch    // may be nil
	mark  int64
}

// begin is small enough to be inlined.
func (s *sampler) begin(c *cell) (r runSample) {
	if s.works.Load() != 0 {
		r = s.measure(c)
	}
	return r
}

func (s *sampler) measure(c *cell) (r runSample) {
	if s.on && rand.Uint32()%sampleEvery == 0 {
		c.kind.node.metrics.Observe(SampleMailboxDepth, c.kind.name, float64(c.depth()))
		r.on, r.start = true, s.now()
	}
	if s.catching.Load() && s.catching.CompareAndSwap(true, false) {
		s.caught.Store(c)
	}
	if w := (*s.watches.Load())[c]; w != nil {
		r.on, r.watch, r.mark = true, w, w.begin(int64(s.now()))
	}
	return r
}

func (r *runSample) end(k *kind, turns int) {
	now := k.node.sampler.now()
	if r.watch != nil {
		r.watch.end(r.mark, int64(now))
		r.watch.turns.Add(int64(turns))
	}
	if r.start != 0 && turns > 0 {
		k.node.metrics.Observe(SampleTurnSeconds, k.name, (now-r.start).Seconds()/float64(turns))
	}
}

// stamp returns the time at which a cell was scheduled, if it is to be sampled.
func (s *sampler) stamp() time.Duration {
	if !s.on || rand.Uint32()%sampleEvery != 0 {
		return 0
	}
	return s.now()
}

// age notes how long the cell of a sampled job has waited for its worker.
func (s *sampler) age(j *job) {
	k := j.cell.kind
	k.node.metrics.Observe(SampleMailboxAgeSeconds, k.name, (s.now() - j.queuedAt).Seconds())
}
