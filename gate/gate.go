// SPDX-License-Identifier: MIT

// On Linux, an idle session of ServeTCP or ServeWebSocket needs no goroutine, with or
// without TLS. Other sessions need one goroutine each. Writer and worker goroutines run
// only while there is work. docs/reference/benchmarks/clients.md lists the memory per session.

package gate

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/admission"
	"github.com/troupe-go/troupe/gate/internal/poll"
	"github.com/troupe-go/troupe/gate/internal/quota"
	"github.com/troupe-go/troupe/gate/internal/websock"
	"github.com/troupe-go/troupe/gate/lane"
	"github.com/troupe-go/troupe/internal/forwarded"
	"github.com/troupe-go/troupe/internal/loglimit"
)

// A Gate is a client gateway: it serves sessions between clients and the cluster. Create
// it with Cluster.NewGate or New, give it listeners with ServeTCP and ServeWebSocket, and
// shut it down with Drain and Stop. All methods may be called from any goroutine.
type Gate struct {
	cfg     Config
	begun   time.Time
	log     *slog.Logger
	metrics Metrics

	// ctx ends with Stop; every backend call and hook runs under it.
	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup // every goroutine the gate started
	work   workCount      // see gate_stop.go
	exited signal         // after Stop, when wg is done

	draining atomic.Bool
	stopped  atomic.Bool
	alone    atomic.Bool  // cut off from the cluster
	open     atomic.Int64 // accepted connections
	pending  atomic.Int64 // connections that have not logged in
	inflight atomic.Int64 // requests in the backend
	expected atomic.Int64 // len(arriving), readable without the lock
	behind   atomic.Int64 // bytes of all sessions' backlogs
	writers  writerPool
	readers  poll.Pool
	watchdog watchdog
	buffers  sync.Pool // *[]byte, for readers that write
	spare    sync.Pool // of frame.Reader, for connections that are silent

	websockets *websock.Config
	clients    forwarded.Resolver
	ips        quota.Table // the gate's connections
	logins     quota.Table // requests to the login of Part
	httpConns  quota.Table // connections to the HTTP listener of Part's server
	refusals   refusalLog
	failures   loglimit.Limiter // in an outage, every request fails
	loginQueue admission.Queue
	retries    admission.RetrySchedule
	sessionCap admission.SessionCap
	fences     fenceTable

	budgets     budgetTable // of Limits.BytesPerSecond
	interrupted interruptions

	// mu guards the tables below. It is never held during a call to the backend
	// or a hook. roomLocked takes a session's lock while it holds mu, so never
	// take mu while holding a session's lock.
	mu           sync.RWMutex
	sessions     map[uint64]*session
	players      map[troupe.Ref]*session // the current session of each player
	entered      uint64                  // counts the sessions that were admitted or expected; orders logins
	moved        map[uint64]movedTo      // where released sessions went
	movedPlayers map[troupe.Ref]uint64   // the last of these sessions of each player
	arriving     map[uint64]*arrival     // sessions being fetched
	listeners    map[*limitedListener]struct{}
	conns        map[transport]struct{} // every open connection, for Stop
}

// New returns a gate that serves nothing yet. It starts one goroutine, which
// ends with Stop.
func New(cfg Config) (*Gate, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	g := &Gate{
		cfg:          cfg,
		begun:        time.Now(),
		log:          cfg.Logger.With("gate", cfg.Name),
		metrics:      cfg.Metrics,
		exited:       newSignal(),
		sessions:     make(map[uint64]*session),
		players:      make(map[troupe.Ref]*session),
		moved:        make(map[uint64]movedTo),
		movedPlayers: make(map[troupe.Ref]uint64),
		listeners:    make(map[*limitedListener]struct{}),
		conns:        make(map[transport]struct{}),
	}
	g.clients.Proxies, g.clients.Log = cfg.Proxies, g.log
	g.ips.Quota, g.logins.Quota, g.httpConns.Quota = cfg.Limits.gateQuota(), cfg.Limits.loginQuota(), cfg.Limits.httpQuota()
	g.loginQueue.Init(cfg.Limits.Pending, g.overloaded)
	g.writers.init(g)
	g.readers.Init(poll.Config{ReadInterval: cfg.ReadInterval, CheckInterval: replaceReaderAfter, Open: &g.wg})
	g.websockets = g.webSocketConfig()
	g.watchdog.readers = &g.readers
	if g.cfg.Authenticate == nil {
		g.cfg.Authenticate = g.verifyLogin
	}
	g.ctx, g.cancel = context.WithCancel(context.Background())
	g.goWork(g.runUpkeep)
	return g, nil
}

// Name returns the gate's name.
func (g *Gate) Name() string { return g.cfg.Name }

// Info returns the gate's description with its present load.
func (g *Gate) Info() Info {
	return Info{
		Name: g.cfg.Name, TCP: g.cfg.TCPAddr, WebSocket: g.cfg.WebSocketURL,
		Sessions: int32(g.Sessions()), Draining: g.closed(), Clock: g.clock().UnixMilli(),
	}
}

// clock returns the wall time of the gate's start plus the monotonic time
// since. It does not jump when the machine's clock is set.
func (g *Gate) clock() time.Time { return g.begun.Add(time.Since(g.begun)) }

// closed reports whether the gate takes no new clients.
func (g *Gate) closed() bool { return g.draining.Load() || g.stopped.Load() || g.alone.Load() }

// Sessions returns the number of sessions, connected or waiting for a resume.
func (g *Gate) Sessions() int {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return len(g.sessions)
}

// Stop ends every session and connection, and waits until all goroutines of the gate have
// exited or ctx ends. Clients are told to retry later. Call Drain first to move them to
// other gates instead. Further calls only wait.
//
// For a gate from Cluster.NewGate, the sessions are interrupted; see SessionEvent.Interrupted.
// Stop it before its node and its database. Stop waits up to twice Timeouts.Linger for clients that
// do not read or close. A gate of Part does that only after the players are saved.
func (g *Gate) Stop(ctx context.Context) error {
	if err := g.endSessions(ctx); err != nil {
		return err
	}
	return g.awaitConnections(ctx)
}

// endSessions returns when the gate no longer needs its node. It waits for no client.
func (g *Gate) endSessions(ctx context.Context) error {
	first := g.stopped.CompareAndSwap(false, true)
	for _, l := range g.openListeners() {
		if !l.sharesSocket() { // the others are closed after the goodbyes
			_ = l.Close()
		}
	}
	if first {
		g.beginStop()
		select {
		case <-g.work.idle():
		case <-ctx.Done():
		}
	}
	err := ctx.Err()
	if err != nil {
		g.cutConnections()
	}
	if first {
		g.handOverInterrupted(ctx) // after the logins that were running have failed
	}
	return err
}

func (g *Gate) openListeners() (all []*limitedListener) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for l := range g.listeners {
		all = append(all, l)
	}
	return all
}

func (g *Gate) openConns() (all []transport) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for c := range g.conns {
		all = append(all, c)
	}
	return all
}

// snapshot returns all sessions.
func (g *Gate) snapshot() []*session {
	g.mu.RLock()
	defer g.mu.RUnlock()
	all := make([]*session, 0, len(g.sessions))
	for _, s := range g.sessions {
		all = append(all, s)
	}
	return all
}

// find returns the session with that number, or nil.
func (g *Gate) find(id uint64) *session {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.sessions[id]
}

// runUpkeep does the periodic work of all sessions, so that a session needs no
// timer of its own.
func (g *Gate) runUpkeep() {
	g.announce()
	tick := time.NewTicker(infoInterval)
	defer tick.Stop()
	var lanes lane.Stats
	for {
		select {
		case <-g.ctx.Done():
			return
		case now := <-tick.C:
			g.keepSessions(now)
			lanes = g.reportLanes(lanes)
			g.forgetMoved(now)
			g.checkAlone()
			g.reportLostLease(now)
			g.watchInterrupted(now)
			g.updateDirectory()
			g.sessionCap.Note(time.Since(g.begun), g.loginQueue.Refusing(), g.Sessions())
			g.announce()
			g.ips.Forget(now)
			g.logins.Forget(now)
			g.httpConns.Forget(now)
		}
	}
}

// alivesPerYield is well below the node's default MaxParked.
const alivesPerYield = 32

// keepSessions runs the upkeep of all sessions. It yields between Alive events, so that the node's workers
// are reused instead of a new one starting for each event. On a busy CPU it soon stops yielding.
func (g *Gate) keepSessions(now time.Time) {
	alives := 0
	for _, s := range g.snapshot() {
		if s.upkeep(now) {
			alives++
		}
		if alives == alivesPerYield && time.Since(now) < infoInterval/10 {
			alives = 0
			runtime.Gosched()
		}
	}
}

// announce tells other nodes about this gate.
func (g *Gate) announce() {
	if g.cfg.announce != nil {
		g.cfg.announce(g.Info())
	}
}

// newSessionID returns a random number other than zero.
func newSessionID() uint64 {
	var b [8]byte
	for {
		_, _ = rand.Read(b[:]) // never fails, see crypto/rand
		if id := binary.LittleEndian.Uint64(b[:]); id != 0 {
			return id
		}
	}
}

// enter counts the calling goroutine among those that Stop waits for, until
// wg.Done. It reports false after Stop.
func (g *Gate) enter() bool {
	g.mu.RLock() // Stop takes the lock after it has set stopped and before it waits
	defer g.mu.RUnlock()
	if g.stopped.Load() {
		return false
	}
	g.wg.Add(1)
	return true
}

// goUnlessStopped runs f on a goroutine of the gate. f may wait for a client, so the node may stop before it; see workUnlessStopped.
func (g *Gate) goUnlessStopped(f func()) {
	if g.enter() {
		go func() {
			defer g.wg.Done()
			f()
		}()
	}
}

// track and untrack keep the table of open connections. track reports false
// after Stop.
func (g *Gate) track(c transport) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.stopped.Load() {
		return false
	}
	g.conns[c] = struct{}{}
	return true
}

func (g *Gate) untrack(c transport) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.conns, c)
}
