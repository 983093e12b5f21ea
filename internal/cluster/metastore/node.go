// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/ballast"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// Node is one node's metastore: a Raft voter, or a follower of a voter's feed.
// All methods are safe for concurrent use.
type Node struct {
	cfg     Config
	log     *slog.Logger
	stores  stores
	cluster atomic.Pointer[core.ClusterID]
	replica *replica
	outbox  *outbox
	secret  []byte  // proves that a later start uses the same data directory
	reached reached // voters only, see keepPosition
	roster  roster
	// identity is the label of SetIdentity.
	identity atomic.Pointer[[]byte]
	// rejoining is true if this voter was invited when it started. Its earlier mark and log
	// position are then not checked.
	rejoining bool

	// Voters only.
	raft     *raft.Raft
	trans    raftTransport
	stream   *raftStream
	pipes    *netTransport
	packer   *packer
	grants   *granting
	renewals *renewals
	ended    chan struct{} // closed by end, after Raft has shut down
	end      func()
	snapshot feedSnapshot
	disk     *diskGuard    // nil: nothing to guard
	pace     *writePace    // latency of writes to the log
	changing chan struct{} // held by a change of the voters
	tuning   sync.Mutex    // held by reconfigure
	offer    lastOffer

	found atomic.Pointer[[]string] // the last result of Config.FindSeeds
	seek  chan struct{}            // wakes runSeeds

	// Followers of the feed only.
	seeking sync.Mutex // lets one request at a time look for a silent leader's successor

	contact atomic.Int64           // when a leader was last heard from, on Config.Clock; 0: never
	hint    atomic.Pointer[string] // address of the last known leader
	fault   atomic.Pointer[error]
	running atomic.Pointer[raft.Raft] // raft, for fatal, which Raft's goroutines may call before NewRaft returns
	session atomic.Pointer[Session]

	ctx    context.Context
	cancel context.CancelFunc
	life   sync.Mutex // held to cancel ctx, and by goroutines outside wg to add to wg
	wg     sync.WaitGroup
	bridge *logBridge
}

// raftTransport is what a node needs of raft's transports.
type raftTransport interface {
	raft.Transport
	raft.WithPreVote
	raft.WithClose
}

// Open starts a node. It returns once the local state is loaded; use WaitReady
// to wait for the cluster. Close it to release the data directory.
func Open(cfg Config) (*Node, error) {
	cfg = cfg.withDefaults()
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	n := &Node{cfg: cfg, log: cfg.Logger, changing: make(chan struct{}, 1), seek: make(chan struct{}, 1), replica: newReplica(cfg)}
	n.cluster.Store(&core.ClusterID{})
	n.ctx, n.cancel = context.WithCancel(context.Background())
	n.bridge = newLogBridge(cfg.Logger)
	n.outbox = newOutbox(cfg.MaxQueued, cfg.ProposeTimeout+cfg.ProposeTimeout/8, n.sendToLeader)
	if err := n.open(); err != nil {
		n.cancel()
		if n.stores.log != nil {
			_ = n.stores.log.Close()
		}
		return nil, err
	}
	n.wg.Go(func() { n.bridge.runLog(n.ctx) })
	n.wg.Go(func() { n.outbox.runOutbox(n.ctx) })
	if n.raft != nil {
		n.wg.Go(func() { n.packer.runPacker(n.ctx) })
		n.wg.Go(func() { n.renewals.runRenewals(n.ctx) })
		n.wg.Go(func() { n.grants.runGrantor(n.ctx) })
		n.wg.Go(func() { n.runSnapshots(n.ctx) })
		if n.disk != nil {
			n.wg.Go(func() { n.disk.runDisk(n.ctx, n.wg.Go) })
		}
	} else {
		n.wg.Go(func() { n.runFeed(n.ctx) })
	}
	if cfg.Peers != nil {
		n.wg.Go(func() { n.runContact(n.ctx) })
		n.wg.Go(func() { n.runRoster(n.ctx) })
	}
	if cfg.FindSeeds != nil {
		n.wg.Go(func() { n.runSeeds(n.ctx) })
	}
	return n, nil
}

func (n *Node) open() error {
	logger := n.bridge.hclogger()
	n.disk = newDiskGuard(n)
	if _, err := os.Stat(n.cfg.DataDir); err == nil && n.disk != nil {
		n.disk.check(false) // opening writes, so on a full disk the ballast file must go first
	}
	var err error
	if n.stores, err = openStores(n.cfg.DataDir, n.cfg.Memory, logger); err != nil {
		return err
	}
	if n.cfg.DataDir != "" {
		n.stores.log = olderSnapshot{n.stores.log, n.stores.snaps, func() bool { return n.disk.State() == ballast.Full }}
	}
	if n.cfg.wrapStore != nil {
		n.stores.log = n.cfg.wrapStore(n.stores.log)
	}
	if n.disk != nil {
		n.stores.log = retryingStore{n.stores.log, n.disk}
	}
	if err := n.identify(); err != nil {
		return err
	}
	if err := n.loadIdentity(); err != nil {
		return err
	}
	if n.cfg.Voter {
		return n.openRaft(logger)
	}
	return nil
}

// identify checks that the data directory is this node's and this cluster's.
func (n *Node) identify() error {
	node, err := n.stores.get(keyNode)
	if err != nil {
		return fmt.Errorf("metastore: identity: %w", err)
	}
	if node == nil {
		err = n.stores.log.Set(keyNode, []byte(n.cfg.ID))
	} else if string(node) != n.cfg.ID {
		err = fmt.Errorf("%w: of %q, this is %q", ErrWrongNode, node, n.cfg.ID)
	}
	if err != nil {
		return err
	}
	if n.secret, err = n.stores.get(keySession); err == nil && n.secret == nil {
		n.secret = make([]byte, 32)
		_, _ = rand.Read(n.secret) // never fails, see crypto/rand
		err = n.stores.log.Set(keySession, n.secret)
	}
	if err != nil {
		return fmt.Errorf("metastore: identity: %w", err)
	}
	stored, err := n.stores.get(keyCluster)
	if err != nil {
		return fmt.Errorf("metastore: identity: %w", err)
	}
	switch len(stored) {
	case 0:
		return nil
	case len(core.ClusterID{}):
		return n.adopt(core.ClusterID(stored))
	}
	return damaged(filepath.Join(n.cfg.DataDir, logFile), fmt.Errorf("the cluster's identity has %d bytes", len(stored)))
}

// adopt stores cluster as this node's cluster, or fails if the node belongs to another. Only a
// recovery changes it later.
func (n *Node) adopt(cluster core.ClusterID) error {
	if b := n.cfg.Bootstrap; b != nil && !b.Cluster.SameName(cluster) {
		return fmt.Errorf("%w: the data directory belongs to cluster %x, not %x", ErrWrongCluster, cluster, b.Cluster)
	}
	old := *n.cluster.Load()
	if old == cluster {
		return nil
	}
	if old != (core.ClusterID{}) {
		return fmt.Errorf("%w: %x, this node belongs to %x", ErrWrongCluster, cluster, old)
	}
	if err := n.stores.log.Set(keyCluster, cluster[:]); err != nil {
		return fmt.Errorf("metastore: identity: %w", err)
	}
	n.cluster.Store(&cluster)
	return nil
}

// snapshotCheckEvery is Raft's SnapshotInterval. Raft checks whether a snapshot is due after a random
// time between this interval and twice that.
const snapshotCheckEvery = time.Second

func (n *Node) raftConfig(logger hclog.Logger) *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(n.cfg.ID)
	c.ProtocolVersion = 3 // pinned: raft does not negotiate it
	c.HeartbeatTimeout = n.cfg.ElectionTimeout
	c.ElectionTimeout = n.cfg.ElectionTimeout
	// The maximum that Raft allows, so that slow followers on an overloaded machine do not depose
	// the leader, which would delay the expiry of sessions. This is safe: an isolated leader cannot
	// commit, and so grants nothing.
	c.LeaderLeaseTimeout = n.cfg.ElectionTimeout
	c.CommitTimeout = commitDelay
	c.BatchApplyCh = false // breaks Apply's timeouts; the packer batches
	c.SnapshotThreshold = n.cfg.SnapshotEvery
	c.SnapshotInterval = snapshotCheckEvery
	c.TrailingLogs = n.cfg.TrailingLogs
	c.ShutdownOnRemove = true
	c.Logger = logger
	return c
}

func (n *Node) openRaft(logger hclog.Logger) error {
	n.pace = &writePace{clock: n.cfg.Clock}
	logs := watchedStore{n.stores.log, new(atomic.Pointer[error]), n.fatal, n.pace}
	cache, err := raft.NewLogCache(logCacheEntries, batchedDeletes{logs})
	if err != nil {
		return fmt.Errorf("metastore: log cache: %w", err)
	}
	if err := n.openTransport(logger, splice{cache, n.stores.snaps, &n.running}); err != nil {
		return err
	}
	has, err := raft.HasExistingState(logs, logs, n.stores.snaps)
	if err != nil {
		return fmt.Errorf("metastore: read log: %w", err)
	}
	at, err := n.stores.readPosition()
	if err != nil {
		err = fmt.Errorf("metastore: read log: %w", err)
	} else {
		n.reached.raise(at)
		err = n.checkPast(n.ctx, has)
	}
	if err != nil {
		return errors.Join(err, n.trans.Close())
	}
	conf := n.raftConfig(logger)
	if b := n.cfg.Bootstrap; b != nil && !has && !n.rejoining {
		if err := n.bootstrap(conf, logs, b); err != nil {
			return errors.Join(err, n.trans.Close())
		}
	}
	n.ended = make(chan struct{})
	n.end = sync.OnceFunc(func() { close(n.ended) })
	n.grants = &granting{n: n, g: core.NewGrantor(n.cfg.Timing)}
	n.replica.onTouched = n.grants.touched
	n.packer = newPacker(n.Format, func(entry []byte) (applied, error) { return raftApply(n.raft, entry, n.cfg.ElectionTimeout, n.ended) })
	n.renewals = &renewals{
		every: n.cfg.RenewEvery, admit: n.grants.admit, propose: n.packer.propose, wake: make(chan struct{}, 1),
	}
	var entries raft.LogStore = cache
	if n.pipes != nil {
		entries = wakingLog{cache, n.pipes}
	}
	n.raft, err = raft.NewRaft(conf, &fsm{n.replica, n.fatal}, entries, logs, n.stores.snaps, n.trans)
	if err != nil {
		if p := n.fault.Load(); p != nil {
			err = *p // more specific than Raft's error
		}
		return errors.Join(fmt.Errorf("metastore: start raft: %w", err), n.trans.Close())
	}
	n.running.Store(n.raft)
	if p := n.fault.Load(); p != nil { // fatal ran before n.running was set, and could not stop Raft
		return errors.Join(*p, n.raft.Shutdown().Error(), n.trans.Close())
	}
	return nil
}

func (n *Node) openTransport(logger hclog.Logger, s splice) error {
	if n.cfg.Stream == nil {
		_, t := raft.NewInmemTransport(raft.ServerAddress(n.selfAddr()))
		n.trans = t
		return nil
	}
	n.stream = newRaftStream(n.cfg.Stream, &n.cluster)
	n.pipes = newNetTransport(s, &raft.NetworkTransportConfig{
		Stream: n.stream, MaxPool: 3, Timeout: max(2*n.cfg.ElectionTimeout, time.Second), Logger: logger,
	})
	n.trans = n.pipes
	return nil
}

func (n *Node) selfAddr() string {
	if n.cfg.Addr == "" {
		return n.cfg.ID
	}
	return n.cfg.Addr
}

// bootstrap writes the first configuration. The caller checked that there is
// no local state.
func (n *Node) bootstrap(conf *raft.Config, logs watchedStore, b *Bootstrap) error {
	if own := *n.cluster.Load(); own != (core.ClusterID{}) {
		// The identity is written before the log. So this is either a crash between the two writes,
		// or the log was lost.
		n.log.Warn("metastore: bootstrapping with an identity but no log")
	}
	if err := n.adopt(b.Cluster); err != nil {
		return err
	}
	var c raft.Configuration
	for _, s := range b.Servers {
		addr := s.Addr
		if s.ID == n.cfg.ID && addr == "" {
			addr = n.selfAddr()
		}
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(s.ID), Address: raft.ServerAddress(addr)})
	}
	if err := raft.BootstrapCluster(conf, logs, logs, n.stores.snaps, n.trans, c); err != nil {
		return fmt.Errorf("metastore: bootstrap: %w", err)
	}
	return nil
}

// fatal halts the node and calls Config.OnFatal. The node immediately stops serving requests and
// taking part in Raft, so that the others elect another leader. Only the first call has an effect.
func (n *Node) fatal(err error) {
	if !n.fault.CompareAndSwap(nil, &err) {
		return
	}
	n.log.Error("metastore: halted", "node", n.cfg.ID, "err", err)
	n.shutStream()
	n.cancel()
	if r := n.running.Load(); r != nil {
		r.Shutdown() // do not wait: Raft may be blocked on the disk
	}
	go n.cfg.OnFatal(err)
}

// shutStream closes the connections to the other voters. Some of Raft's goroutines would otherwise
// block on them forever.
func (n *Node) shutStream() {
	if n.stream != nil {
		n.stream.shut()
		n.pipes.shut()
	}
}

// Close stops the node and waits for its goroutines. A session that is still
// open is not closed: close it before, or let it expire. A leader hands
// leadership over first, for up to two election timeouts. With a hanging disk
// Close waits for the disk.
func (n *Node) Close() error {
	n.bridge.closing.Store(true)
	n.handOver()
	n.life.Lock()
	n.cancel()
	n.life.Unlock()
	var err error
	if n.raft != nil {
		n.shutStream()
		if e := n.raft.Shutdown().Error(); e != nil {
			err = fmt.Errorf("metastore: stop raft: %w", e)
		}
		n.end()
		err = errors.Join(err, n.trans.Close())
	}
	n.wg.Wait()
	if e := n.stores.log.Close(); e != nil {
		err = errors.Join(err, fmt.Errorf("metastore: close store: %w", e))
	}
	return err
}
