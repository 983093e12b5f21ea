// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/wakeup"
)

// isInstance reports whether a is embedded in the instance that is active.
func (c *cell) isInstance(a *Actor) bool {
	return c.state == stateActive && c.actor != nil && c.actor.actorBase() == a
}

// fenced ends an activation that was overtaken, if it has not ended otherwise.
func (c *cell) fenced() {
	if c.actor == nil {
		return
	}
	c.endActivation()
	c.terminateCell(CountDropStale, ErrFenced)
	c.notifyWatchers(ErrFenced)
	if k := c.kind; k.class == classStub && !k.clustered { // in a cluster, runShards does this
		k.restartShard(c.id, shardPeriod)
	}
}

// Spawn creates an actor of a kind declared with Local and returns its Ref. init may be nil. It
// sets up the instance before OnActivate, at creation and after each restart.
//
// If from is an actor, it becomes the parent. The child escalates failures to its parent, and
// stops when the parent stops, is passivated or moves. Spawn from the node if the actor has to
// outlive its creator. The ID is never reused, even after a restart of the process, so an old
// Ref fails with ErrNoActor and never reaches another actor.
//
// Spawn waits for OnActivate. If that fails, Spawn returns its error and no actor exists.
func Spawn[T any, P ActorPtr[T]](from Caller, kindName string, init func(P)) (Ref, error) {
	n, parent := callerNode(from)
	if n == nil {
		return Ref{}, errNoSender
	}
	var c *cell
	var err error
	switch k := n.kindOf(kindName); {
	case k == nil:
		err = n.unknownKind(kindName)
	case k.class != classLocal:
		err = k.cannotSpawn()
	case k.typ != reflect.TypeFor[P]():
		err = fmt.Errorf("%w: %q is registered for %v, not for %v", ErrBadArguments, kindName, k.typ, reflect.TypeFor[P]())
	default:
		c, err = k.spawn(parent, *(*initFunc)(unsafe.Pointer(&init)))
	}
	if err != nil {
		return Ref{}, &CallError{To: Ref{Kind: kindName, Node: n.name}, Method: "Spawn", Err: err}
	}
	return c.ref(), nil
}

// spawn makes the instance on the caller's goroutine: nobody else can know the
// actor yet.
func (k *kind) spawn(parent *cell, init initFunc) (*cell, error) {
	n := k.node
	if err := n.admit(parent != nil); err != nil {
		return nil, err
	}
	c := k.newCell(n.nextLocal.Add(1), "")
	c.init = init
	if parent != nil {
		c.extra().parent = parent
		px := parent.extra()
		px.mu.Lock()
		if px.children == nil {
			px.children = make(map[*cell]struct{})
		}
		px.children[c] = struct{}{}
		px.mu.Unlock()
	}
	c.tryAcquire()
	k.registry.add(c)
	t := n.turns.Get().(*runner)
	defer n.putRunner(t)
	c.turn = t
	if parent != nil && parent.turn != nil {
		t.meta = &meta{chain: &chainLink{ref: parent.ref(), cell: parent, epoch: parent.epoch.Load()}}
		if m := parent.turn.meta; m != nil {
			t.meta.chain.next = m.chain
		}
		t.meta.trace = parent.turnSpan().context()
	}
	var cause error
	if !c.activateSpawned(&cause) {
		return nil, cause
	}
	c.leaveTurn()
	return c, nil
}

func (c *cell) activateSpawned(cause *error) bool {
	c.create()
	if err := c.runActivate(); err != nil {
		*cause = &activationError{err}
		c.kind.count(CountActivationErrors, 1)
		c.endInstance()
		for _, child := range c.takeChildren() {
			child.stop(ErrActorStopped)
		}
		c.actor = nil
		c.terminateCell(CountDropActivation, *cause)
		return false
	}
	c.kind.count(CountActivations, 1)
	return true
}

// activationError is the error of a call whose target could not be activated.
type activationError struct{ cause error }

func (e *activationError) Error() string { return fmt.Sprintf("%v: %v", ErrActivation, e.cause) }

func (e *activationError) Unwrap() []error { return []error{ErrActivation, e.cause} }

// activate makes the instance. It reports false when that failed or has to
// wait; the message in t.env is then answered or kept.
func (c *cell) activate(t *runner) bool {
	k := c.kind
	if k.node.stopping.Load() && k.class != classLocal {
		c.refuseFresh(t, CountDropStopped, ErrStopped)
		return false
	}
	if c.handledWithoutInstance(t) {
		return false
	}
	c.create()
	// OnActivate works for the message that waits: its calls have that chain.
	t.meta = t.env.meta
	err := c.runActivate()
	t.meta = nil
	if err != nil {
		c.kind.count(CountActivationErrors, 1)
		k.node.repeats.Log(k.node.log, slog.LevelWarn, "activation of "+k.name, "troupe: activation failed", "actor", c.ref(), "err", err)
		c.dropInstance()
		t.failure = &activationError{err}
		c.refuseFresh(t, CountDropActivation, t.failure)
		c.notifyWatchers(t.failure)
		return false
	}
	k.count(CountActivations, 1)
	if k.tracked() {
		k.lru.add(c)
	}
	if x := c.ext.Load(); x != nil && x.stopping != nil && x.stopping.visited {
		x.stopping = nil // it was meant for the previous instance
	}
	if isVisit(t.env.m) && c.extra().stopping == nil {
		c.extra().stopping = &stopRequest{passive: true, visited: true} // J6
	}
	return true
}

// create makes the instance and ties it to the cell.
func (c *cell) create() {
	c.actor = c.kind.create()
	c.actor.actorBase().cell = c
	c.state = stateActive
	if c.kind.clustered {
		c.since = uint32(c.kind.node.now() / int64(time.Second))
	} else {
		c.epoch.Store(c.kind.node.nextEpoch())
	}
}

func (c *cell) runActivate() (err error) {
	t := c.turn
	defer func() {
		if v := recover(); v != nil {
			err = newPanicError(c, "OnActivate", v)
		}
		t.endSpan(err)
	}()
	defer c.endTurn(c.beginTurn())
	defer attribute(c, attribute(c, doing{kind: cause.Activate}))
	if c.init != nil {
		c.kind.setUp(c.actor, c.init)
	}
	a, ok := c.actor.(Activator)
	if !ok {
		return nil
	}
	ctx, cancel := c.hookContext()
	defer cancel()
	visit := wakeupFor(c, &t.env)
	if visit != nil {
		ctx = wakeup.With(ctx, visit)
	}
	if m := t.meta; m != nil && m.trace != nil && !cause.IsAction(*m.trace) { // OnActivate is the game's own work
		ctx = t.enter(ctx, c.kind.node.beginSpan(&SpanInfo{Kind: SpanActivate, To: c.ref(), Parent: *m.trace}))
	}
	if err := a.OnActivate(ctx); err != nil {
		return err
	}
	if x := c.ext.Load(); x != nil {
		for _, att := range x.attachments {
			if s, ok := att.(Starter); ok {
				s.Activated()
			}
		}
		observe(c, cause.TurnEnd)
	}
	if visit.Provisional() {
		c.extra().wakeup = visit
	}
	return nil
}

// refuseFresh answers the message in t.env, if there is one, and everything
// queued behind it, and ends the cell. Messages that come later get a new one.
func (c *cell) refuseFresh(t *runner, reason Counter, err error) {
	if t.env.m != nil {
		c.discard(&t.env, reason, err)
		t.env = envelope{}
	}
	c.terminateCell(reason, err)
}

// stopRequest is a stop that waits for the mailbox to be empty.
type stopRequest struct {
	cause   error
	passive bool // passivation: keep the actor if more messages come
	idle    bool // a passivation of one that had nothing to do for IdleAfter
	visited bool // a passivation of an actor that a job has activated; any other message cancels it
	done    []func()
}

// stop asks the actor to stop once it has handled what is in its mailbox. Any
// goroutine may call it.
func (c *cell) stop(cause error) { c.stopThen(cause, nil) }

// stopThen calls done when the actor is gone.
func (c *cell) stopThen(cause error, done func()) {
	ok := c.pushSystem(func(c *cell) {
		if c.state == stateGone { // ended by an entry before this one
			if done != nil {
				done()
			}
			return
		}
		x := c.extra()
		if x.stopping == nil || x.stopping.passive {
			old := x.stopping
			x.stopping = &stopRequest{cause: cause}
			if old != nil {
				x.stopping.done = old.done
			}
		}
		if done != nil {
			x.stopping.done = append(x.stopping.done, done)
		}
		if c.kind.node.aborted.Load() {
			c.terminate(cause, false)
		}
	})
	if !ok && done != nil {
		done()
	}
}

// passivate asks the actor to leave if it has nothing to do.
func (c *cell) passivate() {
	c.pushSystem(func(c *cell) {
		if x := c.extra(); x.stopping == nil || x.stopping.visited {
			x.stopping = &stopRequest{passive: true}
		}
	})
}

// passivateIdle is passivate for an actor that nobody uses, see stopRequest.idle. One that
// has promised itself something for later, with After, stays.
func (c *cell) passivateIdle() {
	c.pushSystem(func(c *cell) {
		if x := c.extra(); x.stopping == nil && (c.state != stateActive || c.actor.actorBase().pendingTimers.Load() == 0) {
			x.stopping = &stopRequest{passive: true, idle: true}
		}
	})
}

// finishStop is called with an empty mailbox, and whether the run that has emptied it
// has handled something. It reports whether it changed the state of the cell.
func (c *cell) finishStop(worked bool) bool {
	x := c.ext.Load()
	if x == nil || x.stopping == nil {
		return false
	}
	req := x.stopping
	if !req.passive {
		c.terminate(req.cause, true)
		return true
	}
	x.stopping = nil
	if req.idle && worked {
		return false // a message was faster
	}
	if c.state != stateActive {
		if c.state != stateFresh {
			return false
		}
		if c.kind.clustered && c.owned() {
			c.startRelease()
			return true
		}
		return c.leaveOrRetry()
	}
	if x.pending > 0 {
		return false
	}
	if c.leaseOver() {
		c.loseOwnership()
		return true
	}
	if err := c.runDeactivate(true); err != nil {
		c.kind.node.repeats.Warn(c.kind.node.log, "troupe: deactivation failed, actor stays in memory", "actor", c.ref(), "err", err)
		return false
	}
	c.endInstance()
	c.kind.count(CountDeactivations, 1)
	if req.idle {
		c.kind.count(CountPassivations, 1)
	}
	if c.kind.tracked() {
		c.kind.lru.remove(c)
	}
	for _, child := range c.takeChildren() {
		child.stop(ErrActorStopped)
	}
	c.actor, c.state = nil, stateFresh
	if c.kind.clustered && c.owned() {
		c.startRelease()
		return true
	}
	c.leaveOrRetry()
	return true
}

// leaveOrRetry is leave. If a system entry, such as an inspection, is in the way, the cell tries again
// after it: a cell without an instance is not swept, and would stay in the registry.
// It is a method of cell because it is a transition of the cell's own state.
func (c *cell) leaveOrRetry() bool {
	left := c.leave()
	if !left && c.sys.Load() != nil {
		c.extra().stopping = &stopRequest{passive: true, idle: true}
	}
	return left
}

// leave takes a fresh cell out of the registry if no message has come; a
// message that has keeps the cell and activates it again, so nothing is lost.
func (c *cell) leave() bool {
	if c.sys.Load() != nil {
		return false
	}
	if !c.kind.registry.removeIf(c, c.tryClose) {
		return false
	}
	c.state = stateGone
	c.endMove()
	c.closeLane()
	c.notifyWatchers(nil)
	c.forget()
	return true
}

// forget ends what others still do with a cell that is gone.
func (c *cell) forget() {
	if c.ext.Load() != nil && c.kind.tracked() {
		c.kind.lru.remove(c) // it may have been left there by a restart
	}
}

// terminate stops the actor now: messages that are still queued are refused.
func (c *cell) terminate(cause error, graceful bool) {
	if c.state == stateGone {
		return
	}
	if c.actor != nil {
		if c.state == waitsLease {
			c.state = stateActive // leaseOver decides now
		}
		switch {
		case !graceful || c.state != stateActive || c.kind.node.aborted.Load():
		case c.leaseOver():
			c.noteDropped()
		default:
			if err := c.runDeactivate(false); err != nil {
				c.notDeactivated(err)
			}
		}
		c.endActivation()
	}
	c.terminateCell(CountDropStopped, stopError(c.kind.node))
	c.notifyWatchers(cause)
}

// notDeactivated tells of an actor that ends though its last hook has failed. A node that
// stops may have many of them, and returns their number from Stop.
func (c *cell) notDeactivated(err error) {
	n := c.kind.node
	if n.stopping.Load() {
		n.unsaved.add(c, err)
		if !n.callbacks.mayLog("deactivation", time.Duration(n.now())) {
			return
		}
	}
	n.log.Error("troupe: deactivation failed", "actor", c.ref(), "err", err)
}

func stopError(n *Node) error {
	if n.stopping.Load() {
		return ErrStopped
	}
	return ErrActorStopped
}

// terminateCell takes the cell out of the registry, so that new messages get a
// new one, and answers what it still holds.
func (c *cell) terminateCell(reason Counter, err error) {
	if c.kind.clustered {
		c.leaveClaim()
	}
	c.kind.registry.removeIf(c, nil)
	c.endMove()
	c.close(reason, err)
	c.forget()
	x := c.ext.Load()
	if x == nil {
		return
	}
	if p := x.parent; p != nil {
		px := p.extra()
		px.mu.Lock()
		delete(px.children, c)
		px.mu.Unlock()
	}
}

// runDeactivate runs the hook and the attachments, and returns all errors. An actor that
// may stay does so for any of them: after one of the hook, nothing else is asked.
func (c *cell) runDeactivate(mayStay bool) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = errors.Join(err, newPanicError(c, "OnDeactivate", v))
		}
	}()
	ctx, cancel := c.hookContext()
	defer cancel()
	defer attribute(c, attribute(c, doing{kind: cause.Deactivate}))
	if d, ok := c.actor.(Deactivator); ok {
		err = d.OnDeactivate(ctx)
		if observe(c, cause.TurnEnd); err != nil && mayStay {
			return err
		}
	}
	if x := c.ext.Load(); x != nil {
		for _, a := range x.attachments {
			err = errors.Join(err, a.Deactivate(ctx))
		}
	}
	return err
}

func defaultPoolSize() int { return runtime.GOMAXPROCS(0) }

// lru keeps the active virtual actors of a kind in the order of their use, for
// IdleAfter, MaxActive and MaxActiveBytes.
//
// For an idle limit alone, order is kept roughly: a run only sets a flag, and
// the sweep moves flagged actors to the young end (the CLOCK algorithm). With
// MaxActive or MaxActiveBytes each run moves its actor.
type lru struct {
	mu    sync.Mutex
	head  *cell // least recently used
	tail  *cell
	count int
	bytes int64
	armed bool // the sweep
}

// tracked reports whether the kind needs its lru.
func (k *kind) tracked() bool {
	return k.class == classVirtual && (k.idleAfter > 0 || k.bounded())
}

func (k *kind) bounded() bool { return k.maxActive > 0 || k.maxBytes > 0 }

// add puts an activated cell at the young end, and asks others to leave if the
// kind is over a bound.
func (l *lru) add(c *cell) {
	k, x := c.kind, c.extra()
	var leave []*cell
	size := c.stateBytes(x)
	l.mu.Lock()
	if !x.lruIn {
		l.linkLocked(c, x)
	}
	x.lastRun = time.Duration(k.node.now())
	l.resizeLocked(x, size)
	leave = l.overLocked(k, c)
	if k.idleAfter > 0 && !l.armed {
		l.armed = true
		l.sweepLater(k)
	}
	l.mu.Unlock()
	for _, old := range leave {
		old.passivateIdle()
	}
}

// touch notes that the cell ran.
func (l *lru) touch(c *cell, x *cellExt) {
	if !c.kind.bounded() {
		if !x.ran.Load() {
			x.ran.Store(true)
		}
		return
	}
	size := c.stateBytes(x)
	l.mu.Lock()
	if !x.lruIn {
		l.mu.Unlock()
		return
	}
	l.unlinkLocked(x)
	l.linkLocked(c, x)
	x.lastRun = time.Duration(c.kind.node.now())
	l.resizeLocked(x, size)
	leave := l.overLocked(c.kind, c)
	l.mu.Unlock()
	for _, old := range leave {
		old.passivateIdle()
	}
}

// touchAfterRun is touch, unless the run only served an Inspector or Housekeep: neither may
// keep an actor in memory.
func (l *lru) touchAfterRun(c *cell, x *cellExt, turns int) {
	x.housekeeping = x.housekeeping && turns == 0
	if turns > 0 || !x.housekeeping && (!x.inspected || x.systemRuns > 0) {
		l.touch(c, x)
	}
	x.inspected, x.systemRuns = false, 0
}

// remove takes out a cell whose instance is gone.
func (l *lru) remove(c *cell) {
	x := c.extra()
	l.mu.Lock()
	defer l.mu.Unlock()
	if x.lruIn {
		l.unlinkLocked(x)
		l.bytes -= x.bytesHeld
		x.bytesHeld = 0
	}
}

func (l *lru) linkLocked(c *cell, x *cellExt) {
	x.lruIn = true
	x.lruPrev, x.lruNext = l.tail, nil
	if l.tail != nil {
		l.tail.ext.Load().lruNext = c
	} else {
		l.head = c
	}
	l.tail = c
	l.count++
}

func (l *lru) unlinkLocked(x *cellExt) {
	if x.lruPrev != nil {
		x.lruPrev.ext.Load().lruNext = x.lruNext
	} else {
		l.head = x.lruNext
	}
	if x.lruNext != nil {
		x.lruNext.ext.Load().lruPrev = x.lruPrev
	} else {
		l.tail = x.lruPrev
	}
	x.lruNext, x.lruPrev, x.lruIn = nil, nil, false
	l.count--
}

func (l *lru) resizeLocked(x *cellExt, size int64) {
	l.bytes += size - x.bytesHeld
	x.bytesHeld = size
}

// stateBytes asks the actor for its size. If that panics, the last one counts.
func (c *cell) stateBytes(x *cellExt) (size int64) {
	if !c.kind.measured {
		return 0
	}
	size = x.bytesHeld
	defer func() {
		if v := recover(); v != nil {
			_ = newPanicError(c, "StateBytes", v) // logged, and counted
		}
	}()
	if s, ok := c.actor.(stateSizer); ok {
		size = s.StateBytes()
	}
	return size
}

// overLocked returns the least recently used cells, other than the one that
// runs, whose leaving brings the kind back under its bounds.
func (l *lru) overLocked(k *kind, running *cell) []*cell {
	if !k.bounded() {
		return nil
	}
	var leave []*cell
	count, bytes := l.count, l.bytes
	for c := l.head; c != nil; {
		if (k.maxActive <= 0 || count <= k.maxActive) && (k.maxBytes <= 0 || bytes <= k.maxBytes) {
			break
		}
		x := c.ext.Load()
		if c != running {
			leave = append(leave, c)
			count--
			bytes -= x.bytesHeld
		}
		c = x.lruNext
	}
	return leave
}

// sweepPeriod is how often idle actors are looked for.
func (k *kind) sweepPeriod() time.Duration {
	return min(max(k.idleAfter/8, k.node.cfg.WheelTick), 10*time.Second)
}

// sweepLater makes the next sweep begin in a while. It has a goroutine of its own, since
// the timers of all actors wait for whatever theirs does.
func (l *lru) sweepLater(k *kind) {
	work := &k.node.offTurn
	k.node.afterFunc(k.sweepPeriod(), 0, func() {
		if work.enter() {
			go work.run(func() { l.sweep(k) })
		}
	})
}

// sweep asks actors that were idle for long enough to leave. There is none while the kind
// has no actors.
func (l *lru) sweep(k *kind) {
	l.passivateAll(k.node.offTurn.ctx, l.idle(k))
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.armed = l.count > 0; l.armed {
		l.sweepLater(k)
	}
}

// idle returns the actors that had nothing to do for IdleAfter. One that works has not
// begun to be idle yet, however long it takes.
func (l *lru) idle(k *kind) (leave []*cell) {
	now := time.Duration(k.node.now())
	l.mu.Lock()
	defer l.mu.Unlock()
	young := l.tail // those that are moved behind it have been looked at
	for c, last := l.head, false; c != nil && !last; {
		x := c.ext.Load()
		next := x.lruNext
		last = c == young
		switch {
		case x.ran.Swap(false), !c.quiet() && x.inspectors.Load() == 0:
			x.lastRun = now
			l.unlinkLocked(x)
			l.linkLocked(c, x)
		case now-x.lastRun >= k.idleAfter:
			leave = append(leave, c)
		}
		c = next
	}
	return leave
}

// Idle actors leave in groups: each has a worker while it does, and something to save
// perhaps. The next group is asked when half of the last one is gone, or after
// leaveTimeout, since some may stay.
const (
	leaveGroup   = 512
	leaveTimeout = 100 * time.Millisecond
)

func (l *lru) passivateAll(ctx context.Context, leave []*cell) {
	for group := range slices.Chunk(leave, leaveGroup) {
		for _, c := range group {
			c.passivateIdle()
		}
		for waited := time.Duration(0); waited < leaveTimeout && l.countIn(group) > len(group)/2; waited += time.Millisecond {
			time.Sleep(time.Millisecond)
		}
		if ctx.Err() != nil {
			return // the node stops
		}
	}
}

// quiet reports whether the cell has neither mail nor a consumer. Any goroutine may call it.
func (c *cell) quiet() bool {
	if c.kind.overflow == DropOldest { // not c.ext: a cache miss for each cell of a Lookout's walk
		return asRing(c.ext.Load().ring).Idle()
	}
	return asQueue(&c.queue).Idle()
}

// countIn returns how many of some cells are still active, or again.
func (l *lru) countIn(group []*cell) (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range group {
		if c.ext.Load().lruIn {
			n++
		}
	}
	return n
}

// lifeExt belongs to the turn.
type lifeExt struct {
	// wakeup is nil unless the instance began as a provisional visit, or was erased.
	wakeup *wakeup.Visit

	attachments []Attachment
	parent      *cell
	pending     int // off-turn work whose done has not run
	stopping    *stopRequest
	restarts    restartState
	// housekeeping: there was no message and no ordinary timer since a turn of Housekeep.
	housekeeping bool
	// metLock: a row of the actor may be locked; see transaction_locked.go.
	metLock bool
	// inStep: a step of a transaction is running. Any goroutine may read it.
	inStep atomic.Bool
}

// useExt is owned by the kind's lru, under its lock.
type useExt struct {
	lruNext, lruPrev *cell
	lruIn            bool
	bytesHeld        int64
	lastRun          time.Duration
	ran              atomic.Bool
	inspectors       atomic.Int32 // inspections and taps that are under way
	inspected        bool         // turn; since the last touch
	systemRuns       int32        // turn; entries of the system lane since then, other than inspections
}
