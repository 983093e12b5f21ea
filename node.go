// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"reflect"
	"runtime"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/core/mpsc"
	"github.com/troupe-go/troupe/internal/core/pending"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/overload"
	"github.com/troupe-go/troupe/internal/serving"
	"github.com/troupe-go/troupe/internal/shutdown"
	"github.com/troupe-go/troupe/internal/txn"
)

// Node hosts actors in a process. Its lifecycle is New, Register, Start, Stop. Several nodes
// can run in one process, and they share nothing.
//
// Any goroutine may use Send, Call, Spawn and the typed references.
type Node struct {
	cfg     Config
	name    string
	log     *slog.Logger
	metrics Metrics
	begin   time.Time        // zero of node time; keeps its monotonic reading
	wall    func() time.Time // the wall clock; tests replace it

	kinds     map[string]*kind                     // written before Start only
	kindCache [256]*kind                           // like kinds
	services  atomic.Pointer[map[reflect.Type]any] // copied on write

	segments  *mpsc.Pool[envelope]
	turns     sync.Pool // of *runner, for turns on callers' goroutines
	sched     pointer   // see schedulerOf
	sampler   sampler
	calls     *pending.Table
	monitor   overload.Monitor
	timers    *nodeTimers
	topics    topicTable
	offTurn   offTurnWork
	callbacks callbacks
	repeats   loglimit.Limiter // for the log lines of lasting conditions
	leases    localLeases
	ids       idPools
	serving   serving.Monitor
	savers    []Saver // constant after Start
	unsaved   unsaved // actors that could not be saved during Stop

	clientMeta meta // shared by the one-way messages of clients; constant

	transactions transactionTable
	actorTopics  actorTopics
	databases    databases

	// hooksUntil is the node time until which hooks may run while the node stops, if that is later
	// than HookTimeout allows.
	hooksUntil atomic.Int64

	stripes   []nodeStripe
	state     atomic.Uint32
	draining  atomic.Bool // external messages are refused
	traced    atomic.Bool // a turn has had a span, so sends look for the span of their sender
	stopping  atomic.Bool // all messages are refused
	frozen    atomic.Bool // actors handle no messages, because they cannot be saved
	aborted   atomic.Bool // no actor is saved any more
	base      context.Context
	cancel    context.CancelFunc
	lifecycle chan struct{}                      // holds a token during Register, Start and Stop; waiting for a mutex would stop virtual time
	endStart  atomic.Pointer[context.CancelFunc] // cancels a Start that is under way
	begun     chan struct{}                      // closed when Start has taken the lifecycle token
	stopped   chan struct{}

	cluster *cluster // nil on a standalone node

	localBlocks atomic.Int64 // see nextLocal; apart from the fields that each send reads
}

// The states of a node, in this order.
const (
	nodeNew uint32 = iota
	nodeRunning
	nodeStopping
	nodeStopped
)

// New returns a node that is not running. It starts nothing.
func New(cfg Config) (*Node, error) {
	wheelTick := cfg.WheelTick
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	n := &Node{
		lifecycle: make(chan struct{}, 1), clientMeta: meta{client: true},
		cfg: cfg, name: cfg.Name, metrics: cfg.Metrics,
		log:      recorded(cfg.Logger).With("node", cfg.Name),
		begin:    time.Now(),
		wall:     time.Now,
		kinds:    make(map[string]*kind),
		segments: mpsc.NewPool[envelope](segmentsKept),
		begun:    make(chan struct{}),
		stopped:  make(chan struct{}),
	}
	n.services.Store(&map[reflect.Type]any{})
	Provide[txn.Visitor[Ref, Step]](n, visitService{n})
	Provide[instance.Resolver[Caller, Actor]](n, instanceResolver{})
	Provide[memlimit.Unloader](n, (*unloader)(n))
	Provide[memlimit.Wakeups[Ref]](n, (*wakeups)(n))
	n.turns.New = func() any { return new(runner) }
	n.base, n.cancel = context.WithCancel(context.Background())
	n.offTurn.ctx, n.offTurn.cancel = context.WithCancel(n.base)
	n.initStripes()
	n.sched = newScheduler(cfg.MaxParked)
	_, off := cfg.Metrics.(noMetrics)
	if !off {
		n.metrics = &guardedMetrics{cfg.Metrics, n}
	}
	n.sampler.on, n.sampler.now = !off, func() time.Duration { return time.Duration(n.now()) }
	n.sampler.watch(nil)
	n.calls = newCallTable(n)
	n.monitor.SetThresholds(cfg.Late, cfg.FullAt)
	n.timers = newNodeTimers(n, wheelTick)
	n.topics.init(n)
	n.actorTopics.node = n
	Provide(n, &n.serving)
	Provide(n, &n.repeats) // for the packages that have no part of their own on the node
	if cfg.Cluster == nil {
		Provide(n, identity.NewProcess())
		return n, nil
	}
	n.cluster, err = newCluster(n, *cfg.Cluster)
	if err != nil {
		return nil, err
	}
	return n, nil
}

// segmentsKept is how many free mailbox segments a node keeps, 4 KiB each.
const segmentsKept = 1024

// now returns the node time: monotonic nanoseconds since New.
func (n *Node) now() int64 { return int64(time.Since(n.begin)) }

// Name returns Config.Name.
func (n *Node) Name() string { return n.name }

// Logger returns the node's logger.
func (n *Node) Logger() *slog.Logger { return n.log }

func (n *Node) callerOf() (*Node, *cell) { return n, nil }

// Register registers kinds. Call it before Start, so that the node never refuses a message for
// a kind that is not registered yet. After an error, none of the kinds is registered.
func (n *Node) Register(kinds ...Kind) error {
	tooLate := fmt.Errorf("register: %w: kinds are registered before Start", ErrStarted)
	select {
	case n.lifecycle <- struct{}{}:
	case <-n.begun: // Start keeps the token while it waits for other voters or for the database
		return tooLate
	}
	defer func() { <-n.lifecycle }()
	if n.state.Load() != nodeNew {
		return tooLate
	}
	added := make(map[string]*kind)
	for _, k := range kinds {
		if _, ok := n.kinds[k.name]; ok || added[k.name] != nil {
			return fmt.Errorf("%w: %q", ErrDuplicateKind, k.name)
		}
		kd, err := newKindOf(n, k)
		if err != nil {
			return err
		}
		added[k.name] = kd
	}
	for name, kd := range added {
		n.kinds[name] = kd
		n.cacheKind(kd)
	}
	return nil
}

// Start starts the node's timers, pools and stub shards. In a cluster, the shards are activated
// after Start has returned. Start returns when the node can handle messages. If it fails, it
// first stops everything that it started. ctx limits only the start. Stop cancels a Start in
// progress.
//
// Start fails if an *orm.DB that was passed to Provide belongs to another cluster; see docs/incidents/recovery.md.
// It also fails if this build would serve zeros in place of stored values; see docs/reference/migration.md.
// A standalone node waits while another standalone node uses that database; see docs/reference/standalone.md.
func (n *Node) Start(ctx context.Context) error {
	starting, cancel := context.WithCancel(ctx)
	defer cancel()
	n.lifecycle <- struct{}{}
	defer func() { <-n.lifecycle }()
	if n.state.Load() != nodeNew {
		return fmt.Errorf("start: %w: a node can start only once, create another with New", ErrStarted)
	}
	close(n.begun)
	n.endStart.Store(&cancel)
	if n.draining.Load() { // Stop was called before endStart was set
		cancel()
	}
	if err := n.startLocked(starting); err != nil {
		if starting.Err() != nil && ctx.Err() == nil {
			err = fmt.Errorf("%w: Stop was called: %w", ErrStopped, err)
		}
		err = errors.Join(err, n.stopLocked(ctx))
		return fmt.Errorf("start node %q: %w", n.name, err)
	}
	return nil
}

func (n *Node) startLocked(ctx context.Context) (err error) {
	if err := checkOutboxes(n); err != nil {
		return err
	}
	recordSchemas, err := n.checkSchemas(ctx)
	if err != nil {
		return err
	}
	n.findDatabases()
	n.findSavers()
	if n.cluster != nil {
		err = n.cluster.addKinds()
	} else if err := n.acquireDatabases(ctx); err != nil {
		return err
	} else if err := recordSchemas(ctx); err != nil {
		return err
	}
	n.state.Store(nodeRunning)
	n.calls.Start()
	n.timers.start()
	if err == nil && n.cluster != nil {
		err = n.cluster.start(ctx, recordSchemas)
	}
	if err != nil {
		return err
	}
	n.watchDatabases()
	return n.startKinds(ctx)
}

// sortedKinds returns the kinds in the order of their names.
func (n *Node) sortedKinds() []*kind {
	kinds := make([]*kind, 0, len(n.kinds))
	for _, k := range n.kinds {
		kinds = append(kinds, k)
	}
	sort.Slice(kinds, func(i, j int) bool { return kinds[i].name < kinds[j].name })
	return kinds
}

func (n *Node) startKinds(ctx context.Context) error {
	for _, k := range n.sortedKinds() {
		switch k.class {
		case classPool:
			k.startPool()
		case classStub:
			if k.clustered {
				continue // runShards activates them on their hosts
			}
			if err := k.startShards(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// Stop shuts the node down gracefully. External messages are refused with ErrStopped, and
// timers no longer fire. Actors handle their queued messages and the messages that they send
// each other meanwhile. Calls and work of Go that keep waiting are canceled, and their
// continuations run. Then every actor is deactivated, which flushes its documents. Stop
// waits for unfinished work, such as a blocked handler, for half of its timeout and at most 10
// s, so that the other actors still have time to save.
//
// If ctx ends first, the remaining queued messages are refused. The error reports how many
// actors were not saved, because of the timeout or a failed OnDeactivate, and wraps the first
// cause. In a cluster, an actor that cannot be saved blocks Stop until ctx ends, so give ctx a
// deadline. Close the database after the node, with another context. Stop may be called more
// than once; all calls return when the node has stopped.
//
// Stop fails with ErrLeaseLost if the node lease has expired while actors had unsaved changes or
// an OnDeactivate. That includes an expiry before the call, unless the node has a new lease since.
//
// Stop waits for the node's actors, so no actor may wait for Stop. Called from a handler, the
// work of Go or a callback of WatchMembers, it does nothing, logs an error and returns
// ErrCallCycle. In those places, call it in a new goroutine with a new context. A handler may
// stop another node of the process if it passes its own context. Stop cannot detect a handler
// that waits for a goroutine that calls Stop; that deadlock lasts until ctx ends.
func (n *Node) Stop(ctx context.Context) error {
	if err := n.waitsFor(ctx); err != nil {
		n.log.Error("troupe: Stop refused, the node keeps running", "err", err) // many callers ignore the error
		return err
	}
	return n.stop(ctx)
}

// waitsFor returns an error if Stop would wait for its own caller.
func (n *Node) waitsFor(ctx context.Context) error {
	who := "its caller"
	if c := n.inherit(ctx).cell; c != nil {
		if c.kind.node != n {
			return nil
		}
		who = fmt.Sprintf("the handler of %v", c.ref())
	} else if !inside() {
		return nil
	}
	return fmt.Errorf("stop node %q: %w: it would wait for %s; call Stop in a new goroutine with a new context", n.name, ErrCallCycle, who)
}

func (n *Node) stop(ctx context.Context) error {
	n.draining.Store(true)
	if end := n.endStart.Load(); end != nil {
		(*end)() // a running Start holds the lifecycle token until it is canceled
	}
	n.lifecycle <- struct{}{}
	defer func() { <-n.lifecycle }()
	return n.stopLocked(ctx)
}

func (n *Node) stopLocked(ctx context.Context) error {
	switch n.state.Load() {
	case nodeNew:
		n.state.Store(nodeStopped)
		n.stopping.Store(true)
		n.cancel()
		n.releaseDatabases(ctx)
		close(n.stopped)
		return nil
	case nodeStopped:
		return nil
	}
	n.draining.Store(true)
	n.state.Store(nodeStopping)
	if n.cluster != nil {
		n.cluster.unsaved.Begin()
	}
	endGrace := n.beginGrace(ctx)
	err := n.finishWork(ctx)
	if n.cluster != nil {
		n.cluster.sendLastHeld(ctx)
	}
	n.stopping.Store(true)
	err = errors.Join(err, n.stopCells(ctx))
	endGrace()
	if n.cluster != nil {
		err = errors.Join(err, n.cluster.unsavedError())
	}
	n.cancel()
	n.endAllCalls()
	n.calls.Stop()
	err = errors.Join(err, n.offTurn.close(ctx))
	n.leases.endAll()
	if n.cluster != nil {
		err = errors.Join(err, n.cluster.stop(ctx))
	}
	n.databases.watching.Wait()
	if e := closeScheduler(ctx, n); err == nil {
		err = e
	}
	n.endReportPauses()
	n.releaseDatabases(ctx)
	n.state.Store(nodeStopped)
	close(n.stopped)
	return err
}

// Stop has one context for all its phases, and the early phases must leave time for saving. A
// blocked handler, or actors that keep messaging each other, therefore get only a share of it.
const (
	handOverShare   = 2.0 / 3 // for the hand-over to other nodes
	finishShare     = 1.0 / 2 // of the rest, for the actors to become idle; at most maxFinishTime
	maxFinishTime   = 10 * time.Second
	leaveShare      = 1.0 / 10 // of the rest, reserved for leaving the cluster; at most maxLeaveReserve
	maxLeaveReserve = time.Second
)

// shareOf returns a context that ends after the given share of ctx's remaining time. If ctx has no
// deadline, neither has the result.
func shareOf(ctx context.Context, share float64) (context.Context, context.CancelFunc) {
	d, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Duration(float64(time.Until(d))*share))
}

// finishWork waits until all actors are idle and have run their continuations, or its share of the time is over. In a
// cluster it hands the actors over first.
func (n *Node) finishWork(ctx context.Context) (err error) {
	hasTime := true
	if n.cluster != nil {
		hasTime, err = n.leaveCluster(ctx)
	}
	n.timers.stop() // first, because the timers of many actors would never let the node become idle
	if n.aborted.Load() {
		return err
	}
	share, cancel := shareOf(ctx, finishShare)
	defer cancel()
	if !hasTime { // the rest of the lease or of the timeout is for saving
		short, cancel := context.WithTimeout(share, shortCallTime)
		defer cancel()
		if n.closeActors(short, shortCallTime) {
			n.awaitQuiet(short, nil)
		}
		return err
	}
	share, cancel = context.WithTimeout(share, maxFinishTime)
	defer cancel()
	n.awaitQuiet(share, n.offTurn.ctx.Done())
	n.awaitShortCalls(share)
	n.closeActors(share, canceledWorkTime)
	if !n.awaitQuiet(share, nil) && !n.aborted.Load() {
		n.log.Warn("troupe: actors still busy during shutdown, refusing their further messages")
	}
	return nil
}

// awaitQuiet waits until no actor runs, ctx ends or stop is closed. It reports whether no actor runs. stop may be nil.
func (n *Node) awaitQuiet(ctx context.Context, stop <-chan struct{}) bool {
	replies := time.NewTicker(deferredReplyGrace)
	defer replies.Stop()
	for quiet := schedulerOf(n).Quiet(); ; {
		select {
		case <-quiet:
			return true
		case <-replies.C:
			n.failAllReplies()
		case <-stop:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// deferredReplyGrace is how long a stopping node with busy actors waits for deferred replies.
const deferredReplyGrace = time.Second

// stopCells stops all actors and waits for them.
func (n *Node) stopCells(ctx context.Context) error {
	saving, cancel := ctx, context.CancelFunc(func() {})
	if d, ok := ctx.Deadline(); ok {
		if n.cluster != nil {
			left := time.Until(d)
			saving, cancel = context.WithTimeout(ctx, left-min(time.Duration(float64(left)*leaveShare), maxLeaveReserve))
			d, _ = saving.Deadline()
		}
		n.hooksUntil.Store(int64(d.Sub(n.begin)))
	}
	defer cancel()
	defer n.dropAfterShare(saving, messagesShare, (*cell).dropMessages)()
	defer n.dropAfterShare(saving, functionsShare, (*cell).dropFunctions)()
	r := newCellStopper(n)
	if r.run(saving) {
		if err := n.unsaved.error(); err != nil {
			return fmt.Errorf("stop node %q: %w", n.name, err)
		}
		return nil
	}
	// The time is up. End the calls, then cancel the contexts, and abandon the handlers that react
	// to neither. In the opposite order, a canceled handler would return and the next queued call
	// would start.
	n.endAllCalls()
	n.cancel()
	n.endAllCalls() // calls that were made meanwhile
	grace, cancelGrace := context.WithTimeout(context.Background(), stopGrace)
	defer cancelGrace()
	r.run(grace)
	err := saving.Err()
	if left := r.drop(); left > 0 {
		err = fmt.Errorf("%s did not finish and save before the deadline: %w", plural(int(left), "actor"), err)
	}
	if unsaved := n.unsaved.error(); unsaved != nil {
		err = fmt.Errorf("%w; %w", unsaved, err)
	}
	return fmt.Errorf("stop node %q: %w", n.name, err)
}

// stopGrace is how long handlers get to notice that their context ended.
const stopGrace = 100 * time.Millisecond

// admit returns an error if the node does not accept messages in its current state. whileDraining
// is true for messages that a draining node still accepts, such as those of actors.
func (n *Node) admit(whileDraining bool) error {
	if !whileDraining && n.draining.Load() || n.stopping.Load() || n.state.Load() == nodeNew {
		return n.notRunning()
	}
	return nil
}

func (n *Node) notRunning() error {
	if n.state.Load() == nodeNew {
		return errNotStarted
	}
	return ErrStopped
}

// kindOf returns a registered kind, or nil. Each new reference needs it, so it tries kindCache before the map.
func (n *Node) kindOf(name string) *kind {
	for i := kindCacheIndex(name); n.kindCache[i] != nil; i++ {
		if k := n.kindCache[i]; k.name == name {
			return k
		}
	}
	return n.kinds[name]
}

// cacheKind puts k into the first free entry from its index on. Half of the entries stay free, which ends each search.
func (n *Node) cacheKind(k *kind) {
	if len(n.kinds) > len(n.kindCache)/2 {
		return
	}
	i := kindCacheIndex(k.name)
	for n.kindCache[i] != nil {
		i++
	}
	n.kindCache[i] = k
}

func kindCacheIndex(name string) uint8 {
	if name == "" {
		return 0
	}
	return uint8(len(name))*31 + name[0]*7 + name[len(name)/2]*13 + name[len(name)-1]
}

// Provide registers a dependency, such as a database or a configuration, that the node's actors
// look up with Service. Call it before Start: the first actor then finds the value, and a Saver
// takes effect. A second value of the same type replaces the first. Any goroutine may call it.
func Provide[T any](n *Node, v T) {
	for {
		old := n.services.Load()
		services := maps.Clone(*old)
		services[reflect.TypeFor[T]()] = v
		if n.services.CompareAndSwap(old, &services) {
			return
		}
	}
}

// Service returns the value of type T that was registered with Provide.
func Service[T any](from Caller) (T, bool) {
	var zero T
	n, _ := callerNode(from)
	if n == nil {
		return zero, false
	}
	v, ok := (*n.services.Load())[reflect.TypeFor[T]()].(T)
	return v, ok
}

// Kinds describes the registered kinds, by name.
func (n *Node) Kinds() []KindInfo {
	var infos []KindInfo
	for _, k := range n.sortedKinds() {
		info := KindInfo{Name: k.name, Class: classNames[k.class], Type: k.typ}
		for _, m := range k.methods {
			info.Methods = append(info.Methods, m)
		}
		if k.class == classStub {
			info.Shards = k.shards
		}
		infos = append(infos, info)
	}
	return infos
}

// Count returns a counter of a kind, counted since the node was created. With an empty name,
// CountPanics counts the panics of callbacks that belong to no actor; see Config.
func (n *Node) Count(kindName string, c Counter) int64 {
	if kindName == "" && c == CountPanics {
		return n.callbacks.panics.Load()
	}
	k := n.kindOf(kindName)
	if k == nil || c >= numCounters {
		return 0
	}
	return k.total(c)
}

// Active returns the number of actors of a kind on this node, including those that are being
// activated or deactivated.
func (n *Node) Active(kindName string) int {
	k := n.kindOf(kindName)
	if k == nil {
		return 0
	}
	if k.clustered { // the registry also has the cells of actors on other nodes
		return int(k.instances())
	}
	return k.registry.Len()
}

// fenceOf returns the token of c's activation. Generation 0 belongs to standalone nodes, whose
// epochs depend on their clocks. A cluster's generations start at 1.
func (n *Node) fenceOf(c *cell) Fence {
	f := Fence{Epoch: c.epoch.Load()}
	if n.cluster != nil {
		f.Generation = n.cluster.meta.Generation() + 1
	}
	return f
}

// leaveCluster hands the actors over, and then keeps forwarding messages until the other nodes know
// the new owners. It reports whether the hand-over was completed.
func (n *Node) leaveCluster(ctx context.Context) (over bool, err error) {
	s := n.cluster.session.Load()
	if s == nil || n.aborted.Load() || s.Gate() == core.GateFenced {
		return false, nil // there is nothing to hand over
	}
	share, cancel := shareOf(ctx, handOverShare)
	defer cancel()
	if over, err = n.handOver(ctx, share); !over || len(n.cluster.view.Load().members) <= 1 {
		return over, err
	}
	if finisher, ok := Service[shutdown.Finisher](n); ok {
		finisher.Finish(share)
	}
	for {
		n.cluster.finishForwarding(share)
		if share.Err() != nil || !n.cluster.hasActorsToMove() {
			return true, nil
		}
		if over, err = n.handOver(ctx, share); !over {
			return false, err
		}
	}
}

// handOver is one drain of leaveCluster, within share.
func (n *Node) handOver(ctx, share context.Context) (over bool, err error) {
	if err := n.cluster.drain(share); err != nil {
		if share.Err() == nil || ctx.Err() != nil {
			return false, err
		}
		n.log.Warn("troupe: stopping busy actors without hand-over", "err", err)
		return false, nil
	}
	return !n.cluster.noQuorum.Load(), nil
}

// Abort ends the node as a crash would. No further handler starts, nothing is saved or handed
// over, and other nodes are not notified. They take over when the node lease expires. Running
// handlers get a short time to notice that their context was canceled. Use Abort in tests, and
// when the program's state cannot be trusted, such as in ClusterConfig.OnFatal. Use Stop for a
// healthy node. Called from a handler, or from another function that the node waits for, Abort
// returns immediately and finishes in the background.
func (n *Node) Abort() {
	n.aborted.Store(true)
	n.draining.Store(true)
	if n.cluster != nil {
		n.cluster.abort()
	}
	n.cancel()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	end := func() { _ = n.stop(ctx) } // the error is that things were left behind
	if inside() {
		go end() // it does not wait for long: ctx has ended
		return
	}
	end()
}

// abort gives up the lease locally, without releasing it in the log.
func (cl *cluster) abort() {
	cl.leaving.Store(true)
	if s := cl.session.Load(); s != nil {
		s.Abandon()
	}
}

// drainingCaller is the node as a Caller until it has handed everything over.
type drainingCaller struct{ node *Node }

func (d drainingCaller) callerOf() (*Node, *cell) { return d.node, nil }

// WhileDraining returns a Caller that sends as the node and keeps working during a graceful
// shutdown, until the node has handed over all actors. Messages from the Node itself are
// refused with ErrStopped as soon as Stop begins. Use it for components that have to finish
// their work, such as a gateway. HandleOf, Publish and the functions built on them accept it.
// Any goroutine may use it at any time, and creating it costs nothing.
//
// Used by package gate and other entry points; game logic does not need it.
func (n *Node) WhileDraining() Caller { return drainingCaller{n} }

// takenWhileDraining reports whether a draining node accepts messages from a Caller. It does for
// actors, which must be able to finish their work, and for WhileDraining.
func takenWhileDraining(from Caller, c *cell) bool {
	if c != nil {
		return true
	}
	_, late := from.(drainingCaller)
	return late
}

// callbacks tracks the program's functions other than actors: those in Config and ClusterConfig,
// and those of WatchMembers. The node calls them during its own work, which must continue if one of
// them panics.
type callbacks struct {
	panics      atomic.Int64
	deadLetters atomic.Int32 // running calls of Config.DeadLetter

	mu     sync.Mutex
	logged map[string]time.Duration // node time of the last log line, by function name or other log key
}

const (
	// callbackLogEvery limits the log rate per key. A method of Metrics may be called a million
	// times per second.
	callbackLogEvery = time.Second
	// maxDeadLetterCalls limits the running calls of Config.DeadLetter. Normally there is at most
	// one per CPU. There are more if the function blocks, or if it causes further dead letters,
	// which would overflow the stack.
	maxDeadLetterCalls = 1000
)

// guard calls f, which calls the program's function with the given name. If f panics, guard logs
// the panic with the attributes about, and reports false.
func (n *Node) guard(name string, f func(), about ...any) (returned bool) {
	defer func() {
		if v := recover(); v != nil {
			n.callbackPanicked(name, v, about...)
			n.metrics.Add(CountPanics, "", 1)
		}
	}()
	f()
	return true
}

// callbackPanicked counts a panic and logs it with its stack. It must be called by the deferred
// function that recovered the panic.
func (n *Node) callbackPanicked(name string, value any, about ...any) {
	panics := n.callbacks.panics.Add(1)
	if n.callbacks.mayLog(name, time.Duration(n.now())) {
		n.log.Error("troupe: panic in "+name, append(about, "panic", fmt.Sprint(value), "panics", panics, "stack", stack())...)
	}
}

func (g *callbacks) mayLog(name string, now time.Duration) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if last, ok := g.logged[name]; ok && now-last < callbackLogEvery {
		return false
	}
	if g.logged == nil {
		g.logged = make(map[string]time.Duration)
	}
	g.logged[name] = now
	return true
}

// stack returns the beginning of the calling goroutine's stack.
func stack() string {
	b := make([]byte, 8<<10)
	return string(b[:runtime.Stack(b, false)])
}

// deadLetter passes d to Config.DeadLetter, and logs it at debug level.
func (n *Node) deadLetter(d DeadLetter) {
	if n.cfg.DeadLetter != nil {
		n.reportDeadLetter(d)
	}
	if n.log.Enabled(context.Background(), slog.LevelDebug) {
		n.log.Debug("troupe: dead letter", "to", d.To, "method", d.Method, "from", d.From, "reason", d.Reason)
	}
}

func (n *Node) reportDeadLetter(d DeadLetter) {
	defer n.callbacks.deadLetters.Add(-1)
	if n.callbacks.deadLetters.Add(1) <= maxDeadLetterCalls {
		n.guard("Config.DeadLetter", func() { n.cfg.DeadLetter(d) }, "to", d.To, "method", d.Method, "reason", d.Reason)
	} else if n.callbacks.mayLog("letters", time.Duration(n.now())) {
		n.log.Error("troupe: Config.DeadLetter skipped, it blocks or causes more dead letters",
			"calls", maxDeadLetterCalls, "to", d.To, "method", d.Method, "reason", d.Reason)
	}
}

// guardedMetrics wraps Config.Metrics and recovers its panics. Metrics are reported at the end of a
// run, where no other function would recover them.
type guardedMetrics struct {
	Metrics
	node *Node
}

func (g *guardedMetrics) Add(c Counter, kind string, n int64) {
	defer g.guard()
	g.Metrics.Add(c, kind, n)
}

func (g *guardedMetrics) Observe(s Sample, kind string, value float64) {
	defer g.guard()
	g.Metrics.Observe(s, kind, value)
}

// guard recovers and logs a panic. It must be deferred.
func (g *guardedMetrics) guard() {
	if v := recover(); v != nil {
		g.node.callbackPanicked("Config.Metrics", v)
	}
}

// inside reports whether the current goroutine runs code that Stop would wait for, on any node of
// the process: a handler, the work of Go, a WatchMembers callback or Discover. It inspects the
// stack, which is slow. Use it only if no context identifies the handler, and only before a long
// wait.
func inside() bool {
	return insideTurn() || calledBy((*offTurnWork).run, (*watchList).notify, (*cluster).seeds)
}

// insideTurn reports whether the current goroutine is running an actor's turn.
func insideTurn() bool { return calledBy((*workerRunner).Run, (*cell).invoke) }

// calledBy reports whether one of functions is on the stack.
func calledBy(functions ...any) bool {
	var callers []string
	for _, f := range functions {
		callers = append(callers, runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name())
	}
	pcs := make([]uintptr, 64)
	count := runtime.Callers(2, pcs)
	for count == len(pcs) {
		pcs = make([]uintptr, 2*len(pcs))
		count = runtime.Callers(2, pcs)
	}
	frames := runtime.CallersFrames(pcs[:count])
	for {
		frame, more := frames.Next()
		if slices.Contains(callers, frame.Function) {
			return true
		}
		if !more {
			return false
		}
	}
}

// cellStopper stops the actors of a stopping node, a few thousand at a time. Each actor occupies a
// goroutine while it saves, and the database limits the throughput anyway. The cellStopper is
// created after the node refuses all messages, so no actor is added later.
type cellStopper struct {
	node  *Node
	cells []*cell       // not yet asked to stop
	room  int64         // the limit of concurrent stops
	asked int64         // stops requested so far
	gone  atomic.Int64  // stops completed so far
	ended chan struct{} // capacity 1; signals that gone has increased
}

const (
	// stopAtOnce is how many actors are deactivated at the same time.
	stopAtOnce = 4096
	// stopMore is how much the limit rises when no stop has completed for a while. The running ones
	// may be blocked on something that the other actors do not need.
	stopMore = 1024
	// stopStallShare: that while is 1/10 of the available time, and at most HookTimeout.
	stopStallShare = 10
)

func newCellStopper(n *Node) *cellStopper {
	r := &cellStopper{node: n, room: stopAtOnce, ended: make(chan struct{}, 1)}
	for _, k := range n.sortedKinds() {
		k.registry.each(func(c *cell) { r.cells = append(r.cells, c) })
	}
	return r
}

// run stops the actors that are left, and reports whether all are gone. It gives up when
// ctx ends.
func (r *cellStopper) run(ctx context.Context) bool {
	stallTimeout := r.node.cfg.HookTimeout
	if d, ok := ctx.Deadline(); ok {
		stallTimeout = max(time.Millisecond, min(stallTimeout, time.Until(d)/stopStallShare))
	}
	stall := time.NewTicker(stallTimeout)
	defer stall.Stop()
	for {
		for len(r.cells) > 0 && r.asked-r.gone.Load() < r.room {
			r.asked++
			r.next().stopThen(nil, r.oneGone)
		}
		if len(r.cells) == 0 && r.gone.Load() == r.asked {
			return true
		}
		select {
		case <-r.ended:
			stall.Reset(stallTimeout)
		case <-stall.C:
			r.room += stopMore
		case <-ctx.Done():
			return false
		}
	}
}

func (r *cellStopper) next() *cell {
	last := len(r.cells) - 1
	c := r.cells[last]
	r.cells[last], r.cells = nil, r.cells[:last]
	return c
}

// oneGone counts a completed stop. Any goroutine may call it.
func (r *cellStopper) oneGone() {
	r.gone.Add(1)
	select {
	case r.ended <- struct{}{}:
	default:
	}
}

// drop ends, without saving, the actors that there was no time to stop, so that their callers get
// an error. It returns the number of actors that did not stop cleanly.
func (r *cellStopper) drop() int64 {
	left := r.asked - r.gone.Load() + int64(len(r.cells))
	for len(r.cells) > 0 {
		r.next().pushSystem(func(c *cell) { c.terminate(nil, false) })
		runtime.Gosched() // let it run, so that few workers are needed
	}
	return left
}

// unsaved counts the actors that a node could not deactivate while it stopped.
type unsaved struct {
	count atomic.Int64
	mu    sync.Mutex
	first error
}

// add is called on the turn of an actor whose deactivation has failed.
func (u *unsaved) add(c *cell, err error) {
	u.count.Add(1)
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.first == nil {
		u.first = fmt.Errorf("%v: %w", c.ref(), err)
	}
}

// error describes the unsaved actors. It returns nil if there are none.
func (u *unsaved) error() error {
	count := u.count.Load()
	if count == 0 {
		return nil
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	return fmt.Errorf("%s could not be deactivated and unsaved state is lost; the first was %w", plural(int(count), "actor"), u.first)
}
