// SPDX-License-Identifier: MIT

// A node's membership in a cluster: joining, the node lease, and leaving.
//
// Start opens the transport and the metadata store, and then a session, which is the lease under
// which the node owns actors. The lease is in one of three states (core.Gate). While it is live,
// actors run. While it is in doubt (hold), their messages wait. Once it has ended (fenced), other
// nodes may own the actors.
//
// Shortly before the lease expires, the node saves its documents (finalSave). When the lease is
// lost, the node drops every activation and opens a new session (runSession).

package troupe

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metarpc"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/shutdown"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/transport"
)

// cluster is a node's cluster state: its connections, its copy of the metadata, and its session.
type cluster struct {
	node *Node
	cfg  ClusterConfig
	log  *slog.Logger

	ep         *transport.Endpoint
	meta       *metastore.Node
	openedMeta atomic.Pointer[metastore.Node] // equals meta once that is open; for readers that may run during Start
	rpc        *metarpc.RPC
	session    atomic.Pointer[metastore.Session]
	byHash     map[uint32]*kind

	view     atomic.Pointer[view] // the members, as of the last change
	changed  chan struct{}        // capacity 1; requests a refreshView
	watchers watchList

	claims    claimQueue
	releases  releaseQueue
	topics    clusterTopics
	watches   clusterWatches
	fences    fenceTable
	unused    unusedClaims
	reserved  reservations
	pins      pins
	backlog   startBacklog
	lastRoute atomic.Uint64 // the latest route number; see D9
	held      atomic.Int64  // the bytes that wait in cells for all other nodes

	endedBy sessionIndexes // for each ended session, a log index at which it had ended
	synced  sessionIndexes // for each member, a log index that it has applied

	mu    sync.Mutex
	links map[uint64]*peerLink        // by session
	up    map[transport.Link]struct{} // links whose message connection is up
	// closing are connections that closeDeadLinks is about to close.
	closing      map[transport.Link]struct{}
	leaseWaiters []*cell // cells that wait while the lease is in doubt
	ids          []*idLease
	ended        bool // spawn starts no more goroutines

	forwarded sync.Mutex // see onForwarded

	buffers sync.Pool // of *frameBuffer
	streaks sync.Pool // of *streak

	refresh     sync.Mutex    // one refreshView at a time
	updating    chan struct{} // capacity 1; serializes updateInfo
	incarnation uint64        // of the process, on the transport

	ctx          context.Context
	cancel       context.CancelFunc
	wg           sync.WaitGroup
	lost         lostPeers
	noRouteTo    atomic.Value // string, for Health
	noQuorum     atomic.Bool  // the node stops without a quorum, and lets its lease expire
	unsaved      shutdown.Losses
	finalSave    finalSave
	draining     atomic.Bool
	firstBytes   atomic.Int64 // see admitFirst
	heldGivenUp  bool         // sendHeld has given up; only Stop accesses it
	leaving      atomic.Bool
	updateFailed atomic.Bool // updateInfo failed, but the update may still commit
}

func newCluster(n *Node, cfg ClusterConfig) (*cluster, error) {
	cfg, err := cfg.withDefaults()
	if err == nil {
		err = cfg.checkNode(n.name)
	}
	if err != nil {
		return nil, err
	}
	cl := &cluster{
		updating: make(chan struct{}, 1),
		node:     n, cfg: cfg, log: n.log,
		byHash:  make(map[uint32]*kind),
		links:   make(map[uint64]*peerLink),
		up:      make(map[transport.Link]struct{}),
		closing: make(map[transport.Link]struct{}),
		changed: make(chan struct{}, 1),
	}
	cl.claims.init(cl)
	cl.releases.init(cl)
	cl.reserved.init(cl)
	cl.topics.init(cl)
	Provide(cl.node, &cl.unsaved)
	cl.ctx, cl.cancel = context.WithCancel(context.Background())
	cl.view.Store(&view{})
	return cl, nil
}

// addKinds must run before the node accepts messages, because byHash is read without a lock.
func (cl *cluster) addKinds() error {
	for _, k := range cl.node.sortedKinds() {
		if err := cl.addKind(k); err != nil {
			return err
		}
	}
	return nil
}

// addKind makes a kind reachable from other nodes.
func (cl *cluster) addKind(k *kind) error {
	k.hash = kindHash(k.name)
	if other := cl.byHash[k.hash]; other != nil {
		return fmt.Errorf("%w: kinds %q and %q have the same hash; rename one", ErrBadConfig, k.name, other.name)
	}
	cl.byHash[k.hash] = k
	k.hosted.Store(!k.disabled && cl.hasRole(k))
	if k.clustered {
		k.warnUnencodable()
	}
	return nil
}

// warnUnencodable logs the handlers that work only if caller and actor are on the same node.
func (k *kind) warnUnencodable() {
	for _, m := range k.methods {
		if err := m.unencodable(); err != nil {
			k.node.log.Warn("troupe: handler is not serializable, other nodes cannot call it",
				"kind", k.name, "method", m.Info().Name, "err", err)
		}
	}
}

// start joins the cluster: it returns when the node has a session. It calls accepted when the cluster has
// accepted the node, before the node hosts an actor.
func (cl *cluster) start(ctx context.Context, accepted func(context.Context) error) error {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, cl.cfg.StartTimeout)
		defer cancel()
	}
	ids := cl.idLeases() // sources that are created later lease their own numbers
	if err := cl.open(ctx); err != nil {
		return err
	}
	err := cl.enter(ctx)
	switch slow := cl.latencyError(); {
	case slow != nil && err != nil:
		return fmt.Errorf("%w; %w", err, slow)
	case err != nil:
		return err
	case slow != nil:
		cl.log.Warn("troupe: high network latency to a voter", "err", slow)
	}
	if err := cl.checkTerms(); err != nil {
		return err
	}
	if err := accepted(ctx); err != nil {
		return err
	}
	for _, l := range ids {
		cl.wg.Go(l.run)
	}
	cl.wg.Go(cl.runSession)
	cl.wg.Go(cl.runView)
	cl.wg.Go(cl.claims.run)
	cl.wg.Go(cl.releases.run)
	cl.wg.Go(cl.runShards)
	cl.wg.Go(cl.topics.run)
	cl.wg.Go(cl.runRebalance)
	cl.wg.Go(cl.runSweep)
	cl.wg.Go(cl.runSavers)
	cl.wg.Go(cl.runReachability)
	cl.wg.Go(func() { cl.backlog.release(func(f heldFrame) { cl.onFrame(f.from, f.b, nil) }) })
	return nil
}

// enter finds the cluster and opens a session.
func (cl *cluster) enter(ctx context.Context) error {
	// Join first: a voter receives no log entries until the other voters have added it.
	if err := cl.join(ctx); err != nil {
		return err
	}
	if err := cl.meta.WaitReady(ctx); err != nil {
		return fmt.Errorf("wait for the cluster: %w", cl.startError(err))
	}
	if err := cl.checkListed(); err != nil {
		return err
	}
	return cl.openSession(ctx)
}

// latencyError returns an error if the network is too slow for a cluster, or may be.
func (cl *cluster) latencyError() error {
	const limit = metastore.MaxRoundTrip
	if addr, roundTrip := cl.rpc.Farthest(); roundTrip > limit+limit/10 {
		return fmt.Errorf("network latency is too high: the round trip to %s takes %v, and the limit is %v; run the nodes closer together",
			addr, roundTrip.Round(10*time.Millisecond), limit)
	}
	if err := cl.rpc.Refused(); errors.Is(err, os.ErrDeadlineExceeded) && !errors.Is(err, transport.ErrPeerUnreachable) {
		return fmt.Errorf("a handshake timed out: the peer hangs, or network latency is far above the limit of %v per round trip", limit)
	}
	return nil
}

// startError explains why the node could not join: a version mismatch, an expired certificate, or
// no quorum.
func (cl *cluster) startError(err error) error {
	refused := cl.rpc.Refused()
	switch {
	case errors.Is(err, core.ErrFormat):
		return metaError(err)
	case cl.certificateExpired():
		return fmt.Errorf("%w: %w on %s; renew this node's certificate (%w)",
			ErrNoQuorum, transport.ErrCertExpired, cl.cfg.Credentials.NotAfter().Format(time.RFC3339), err)
	case refused == nil:
		return fmt.Errorf("%w: %w", ErrNoQuorum, err)
	case errors.Is(refused, transport.ErrVersion):
		return fmt.Errorf("%w: %w; run the cluster's release of troupe on this node, or stop all nodes and upgrade them together", metaError(refused), err)
	}
	return fmt.Errorf("%w: %w (%w)", ErrNoQuorum, refused, err)
}

// open starts the transport and the metadata store.
func (cl *cluster) open(ctx context.Context) error {
	cfg := cl.cfg
	roles := append([]string(nil), cfg.Roles...)
	if cfg.Voter {
		roles = append(roles, roleVoter)
	}
	var err error
	cl.incarnation = newIncarnation()
	tc := transport.Config{
		Self: transport.Peer{
			NodeID: cl.node.name, ClusterID: cfg.Name, Roles: roles, Addr: cfg.Advertise,
			Incarnation: cl.incarnation,
		},
		Listen: cfg.Listen, Credentials: cfg.Credentials, Dev: cfg.Dev,
		Services:      map[string][]string{"rpc": nil, "meta": nil, "raft": {roleVoter}},
		Versions:      transport.Versions{Min: uint16(cfg.versions.Min), Max: uint16(cfg.versions.Max)},
		MaxFrameBytes: 2*cl.node.cfg.MaxMessageBytes + 64<<10,
		Logger:        cl.log,
		OnCertExpiring: func(end time.Time) {
			if time.Now().Before(end) { // see logExpiry
				cl.log.Warn("troupe: node certificate expires soon", "end", end)
			}
		},
		Relay: cl.relay(),
	}
	if cfg.Transport != nil && !cl.node.guard("ClusterConfig.Transport", func() { tc = cfg.Transport(tc) }) {
		return fmt.Errorf("%w: ClusterConfig.Transport: %w", ErrBadConfig, ErrPanic)
	}
	if tc.Self.Addr == "" && isEverywhere(tc.Listen) {
		return fmt.Errorf("%w: ClusterConfig.Advertise: must be set: others cannot dial %q", ErrBadConfig, tc.Listen)
	}
	cl.ep, err = transport.New(tc)
	if err != nil {
		return err
	}
	if err := cl.openMeta(ctx); err != nil {
		return err // close releases what is already open
	}
	if err := cl.ep.Start(cl); err != nil {
		return err
	}
	cl.rpc.Start()
	return nil
}

// newIncarnation returns the identifier of this start of the node on the transport. A later start
// has a greater value, so its connections immediately replace those of the previous start. If the
// clock was set back in between, peers wait until the old connections end, for up to
// transport.Config.IdleTimeout. The random bits distinguish two starts with the same clock reading.
// Ownership depends only on sessions, never on this value.
func newIncarnation() uint64 {
	const random = 20 // bits: about a millisecond
	return uint64(time.Now().UnixNano())>>random<<random | rand.Uint64N(1<<random)
}

func (cl *cluster) openMeta(ctx context.Context) error {
	cfg := cl.cfg
	metaLn, metaDial, err := cl.ep.Stream("meta")
	if err != nil {
		return err
	}
	raftLn, raftDial, err := cl.ep.Stream("raft")
	if err != nil {
		return err
	}
	cl.rpc = metarpc.New(metaLn, metaDial, cl.log)
	cl.rpc.NodeAt = cl.nodeAt
	mc := metastore.Config{
		ID: cl.node.name, Addr: cl.ep.Self().Addr, DataDir: cfg.DataDir, Voter: cfg.Voter,
		Peers: cl.rpc, TTL: cfg.TTL, Logger: cl.log, Clock: cfg.Clock, Seeds: cl.seeds(ctx), FindSeeds: cl.findSeeds,
		Formats: cfg.versions, HoldsFormat: holdsVersion, LowDisk: cfg.LowDisk, Ballast: cfg.Ballast,
		OnFatal: cl.onFatal, AuthorizeMember: authorizeMember, AuthorizeInfo: cl.authorizeInfo,
		AuthorizeClaim: cl.authorizeClaim, AuthorizeKey: authorizeKey,
	}
	if cfg.Voter {
		mc.Stream = metarpc.Stream{Listener: raftLn, Connect: raftDial, Note: cl.rpc.Note}
	}
	if len(cfg.Bootstrap) > 0 {
		b := &metastore.Bootstrap{Cluster: cfg.clusterID()}
		for _, s := range cfg.Bootstrap {
			b.Servers = append(b.Servers, metastore.Server{ID: s.Name, Addr: s.Addr})
		}
		mc.Bootstrap = b
	}
	cl.meta, err = metastore.Open(mc)
	if errors.Is(err, metastore.ErrBootstrapped) || errors.Is(err, metastore.ErrStaleLog) {
		err = fmt.Errorf("%w: %w", ErrBadConfig, err)
	}
	if err != nil {
		return err
	}
	cl.openedMeta.Store(cl.meta)
	cl.rpc.Handle = cl.meta.Handle
	cl.meta.Subscribe(cl.onChanges)
	cl.topics.reload() // the store may have restored a snapshot or applied entries already
	return nil
}

// nodeAt returns the name of the member or voter that has an address, or "".
func (cl *cluster) nodeAt(addr string) string {
	for _, m := range cl.view.Load().members {
		if m.Addr == addr {
			return m.Name
		}
	}
	meta := cl.openedMeta.Load()
	if meta == nil {
		return ""
	}
	for _, v := range meta.Voters() {
		if v.Dialable() == addr {
			return v.ID
		}
	}
	return ""
}

// seeds returns the configured and discovered addresses.
func (cl *cluster) seeds(ctx context.Context) []string {
	seeds := append([]string(nil), cl.cfg.Join...)
	if cl.cfg.Discover != nil {
		var found []string
		err := ErrPanic
		cl.node.guard("ClusterConfig.Discover", func() { found, err = cl.cfg.Discover(ctx) })
		if err != nil {
			cl.node.repeats.Warn(cl.log, "troupe: discovery failed", "err", err)
		}
		seeds = append(seeds, found...)
	}
	return seeds
}

// findSeeds runs discovery again. It is called when no known node responds.
func (cl *cluster) findSeeds(ctx context.Context) []string {
	if cl.cfg.Discover == nil {
		return nil
	}
	return cl.seeds(ctx)
}

// join adds this node as a voter if it is new, or updates its address if that has changed.
func (cl *cluster) join(ctx context.Context) error {
	if !cl.cfg.Voter {
		return nil
	}
	upToDate := !cl.meta.MustJoin() && !cl.moved(ctx)
	if upToDate {
		return nil
	}
	if err := cl.meta.Join(ctx); err != nil {
		if ctx.Err() != nil {
			err = cl.startError(err)
		}
		return fmt.Errorf("join the cluster: %w", metaError(err))
	}
	return nil
}

// moved reports whether the address that the other voters have for this voter no longer reaches it.
// A different address is not proof: it may be a DNS name for the advertised address.
func (cl *cluster) moved(ctx context.Context) bool {
	known := cl.meta.KnownAt()
	if known == "" || known == cl.ep.Self().Addr {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, 4*metastore.MaxRoundTrip) // ErrWrongPeer takes three round trips
	defer cancel()
	conn, err := cl.rpc.Dial(ctx, known)
	if err == nil {
		_ = conn.Close()
	}
	return !errors.Is(err, transport.ErrWrongPeer) // this error means that the node has dialed itself
}

func (cl *cluster) info() core.Info {
	info := core.Info{Roles: cl.cfg.Roles, Meta: cl.announcement().encode()}
	for _, k := range cl.node.sortedKinds() {
		if k.hosted.Load() && k.clustered {
			info.Kinds = append(info.Kinds, k.name)
		}
	}
	return info
}

// updateInfo commits the kinds that this node hosts, and its load. If also is not nil, the node
// hosts that kind from now on, unless the update fails.
func (cl *cluster) updateInfo(ctx context.Context, also *kind) error {
	cl.updating <- struct{}{} // not a mutex, because it is held during network requests
	defer func() { <-cl.updating }()
	if also != nil && also.hosted.Swap(true) {
		return nil
	}
	err := cl.session.Load().Update(ctx, cl.info())
	if err != nil {
		cl.updateFailed.Store(true)
		if also != nil {
			also.hosted.Store(false)
		}
	}
	return err
}

// openSession opens a session, and leases the worker numbers before it announces the
// node's kinds, so that no handler runs without ids.
func (cl *cluster) openSession(ctx context.Context) error {
	ids, info := cl.idLeases(), cl.info()
	announceLater := len(ids) > 0 || cl.node.databases.unverified()
	if announceLater {
		info.Kinds = nil
	}
	s, err := cl.meta.OpenSession(ctx, info)
	if err != nil {
		return fmt.Errorf("acquire node lease: %w", metaError(err))
	}
	if announceLater {
		if err := cl.announceWithIDs(ctx, s, ids); err != nil {
			cl.session.CompareAndSwap(nil, s) // a failed Start closes it
			return err
		}
	}
	cl.unsaved.NewLease(s.Epoch())
	cl.session.Store(s)
	if cl.node.databases.superseded() != "" {
		s.Abandon()
	}
	cl.refreshView()
	return nil
}

// announceWithIDs checks the databases, leases a number for each source under s, and then announces the kinds.
func (cl *cluster) announceWithIDs(ctx context.Context, s *metastore.Session, ids []*idLease) error {
	if err := cl.claimDatabases(ctx, s); err != nil {
		return err
	}
	errs := make([]error, len(ids))
	var all sync.WaitGroup
	for i, l := range ids {
		all.Go(func() { errs[i] = l.await(ctx, s) })
	}
	all.Wait()
	if err := errors.Join(errs...); err != nil {
		if cl.session.Load() == nil || s.Gate() == core.GateFenced {
			return err
		}
		// One exhausted pool must not keep a running node out of the cluster.
		cl.log.Warn("troupe: failed to lease a worker number for an ID source, retrying", "err", err)
	}
	if err := s.Announce(ctx, cl.info()); err != nil {
		return fmt.Errorf("announce kinds: %w", metaError(err))
	}
	return nil
}

func (cl *cluster) idLeases() []*idLease {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	return slices.Clone(cl.ids)
}

// runSession checks the lease periodically. If the lease is lost, it drops the activations and
// opens a new session, unless the node is leaving. An activation also detects the loss itself, at
// its next message or timer.
func (cl *cluster) runSession() {
	ticker := time.NewTicker(leaseCheckPeriod)
	defer ticker.Stop()
	s := cl.session.Load()
	lost := s.Done()
	for {
		select {
		case <-cl.ctx.Done():
			return
		case <-ticker.C:
			cl.saveBeforeExpiry(s)
			cl.wakeLeaseWaiters(s)
			continue
		case <-lost:
		}
		if cl.leaving.Load() {
			return
		}
		cl.log.Warn("troupe: node lease lost, dropping all activations", "session", s.Epoch())
		cl.fenceAll(s)
		s = cl.reopenSession(s)
		if lost = s.Done(); s.Gate() == core.GateFenced && cl.draining.Load() {
			lost = nil // a draining node opens no further session
		}
		cl.wakeLeaseWaiters(s)
		ticker.Reset(leaseCheckPeriod) // drops the tick that came due meanwhile
	}
}

// reopenSession retries until it has a new session, and returns it. It returns old if the node
// drains or stops first.
func (cl *cluster) reopenSession(old *metastore.Session) *metastore.Session {
	for cl.ctx.Err() == nil && !cl.draining.Load() {
		if err := cl.openSession(cl.ctx); err == nil {
			cl.topics.reannounce()
			cl.watches.askAgain(cl)
			cl.node.actorTopics.reviewSoon()
			return cl.session.Load()
		}
		cl.sleep(100 * time.Millisecond)
	}
	return old
}

// spawn runs f on a goroutine that close waits for. After close, it does nothing.
func (cl *cluster) spawn(f func()) {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	if !cl.ended {
		cl.wg.Go(f)
	}
}

// leaseCheckPeriod is how often runSession checks the state of the lease.
const leaseCheckPeriod = 50 * time.Millisecond

// sleep reports false if the cluster stops first.
func (cl *cluster) sleep(d time.Duration) bool { return sleep.Unless(cl.ctx.Done(), d) }

// fenceAll ends the activations of session s. Their unhandled messages go to the next owners.
func (cl *cluster) fenceAll(s *metastore.Session) {
	for _, k := range cl.node.sortedKinds() {
		if !k.clustered {
			continue
		}
		k.registry.each(func(c *cell) {
			c.pushSystem(func(c *cell) {
				if x := c.extra(); x.session == s {
					c.loseOwnership()
				}
			})
		})
	}
}

// addLeaseWaiter registers a cell that waits until the lease is renewed or lost.
func (cl *cluster) addLeaseWaiter(c *cell) {
	cl.mu.Lock()
	cl.leaseWaiters = append(cl.leaseWaiters, c)
	cl.mu.Unlock()
}

func (cl *cluster) wakeLeaseWaiters(s *metastore.Session) {
	if s.Gate() == core.GateHold {
		return
	}
	cl.mu.Lock()
	held := cl.leaseWaiters
	cl.leaseWaiters = nil
	cl.mu.Unlock()
	for _, c := range held {
		c.pushSystem((*cell).endLeaseWait)
	}
}

func (cl *cluster) onFatal(err error) {
	cl.log.Error("troupe: metadata store failed, node no longer hosts actors", "err", err)
	if cl.cfg.OnFatal != nil {
		cl.node.guard("ClusterConfig.OnFatal", func() { cl.cfg.OnFatal(err) })
	}
}

// minLeaveTime is how long a node tries to release its lease even if Stop has no time left. Without
// the release, other nodes must wait for the lease to expire.
const minLeaveTime = 500 * time.Millisecond

// stop releases the node lease and closes the cluster. The hand-over has finished by then.
func (cl *cluster) stop(ctx context.Context) error {
	var err error
	cl.leaving.Store(true)
	if s := cl.session.Load(); s != nil && !cl.node.aborted.Load() {
		cl.emptySendQueues(ctx)
		lost := s.Gate() == core.GateFenced // a failure to close a lost session is not an error
		deadline, hasDeadline := ctx.Deadline()
		endsSoon := hasDeadline && time.Until(deadline) < minLeaveTime
		if endsSoon || ctx.Err() != nil {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), minLeaveTime)
			defer cancel()
		}
		hadOthers := len(cl.view.Load().members) > 1
		closing, cancel := context.WithTimeout(ctx, 2*time.Second)
		switch e := s.Close(closing); {
		case e == nil, lost, cl.noQuorum.Load(), errors.Is(e, metastore.ErrClosed):
		case errors.Is(e, metastore.ErrNoQuorum), errors.Is(e, metastore.ErrInDoubt):
			// The other voters are stopping too, or are unreachable. The actors are saved, so this
			// only delays the takeover.
			cl.log.Warn("troupe: failed to release the node lease, takeover waits for its expiry", "err", e)
		default:
			err = fmt.Errorf("release node lease: %w", metaError(e))
		}
		cancel()
		cl.linger(ctx, hadOthers)
	}
	return errors.Join(err, cl.close())
}

// close ends all goroutines and connections.
func (cl *cluster) close() error {
	cl.cancel()
	cl.backlog.release(cl.refuseHeld) // after a failed start
	var err error
	if cl.rpc != nil {
		cl.rpc.Close()
	}
	if cl.meta != nil {
		err = cl.meta.Close()
	}
	if cl.ep != nil {
		err = errors.Join(err, cl.ep.Close())
	}
	cl.mu.Lock()
	cl.ended = true
	cl.mu.Unlock()
	cl.wg.Wait()
	return err
}

// All nodes must register a kind in the same way (U12). If a stub had 8 shards on one node and 4 on
// another, a key would map to two shards, and no message would report an error. Each member
// therefore lists its kinds in its announcement, and a node that differs from an earlier member
// does not start.

// disagreement returns an error if this node and m have registered a kind differently.
func (cl *cluster) disagreement(m *Member) error {
	for _, theirs := range m.kindTerms {
		if k := cl.byHash[theirs.hash]; k != nil && k.clustered && k.term() != theirs {
			return fmt.Errorf("%w: kind %q is %s on this node and %s on %q: register it identically on all nodes; to change it, stop all nodes first",
				ErrBadConfig, k.name, k.term().describe(), theirs.describe(), m.Name)
		}
	}
	return nil
}

// checkTerms compares the kinds of this node with those of all members that came
// before it.
func (cl *cluster) checkTerms() error {
	own, v := cl.session.Load().Epoch(), cl.view.Load()
	for i := range v.members {
		if m := &v.members[i]; m.Session < own {
			if err := cl.disagreement(m); err != nil {
				return err
			}
		}
	}
	return nil
}
