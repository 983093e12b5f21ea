// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/core/running"
	"github.com/troupe-go/troupe/internal/expiry"
)

// Actor is embedded by value in every actor type, directly or through an embedded struct:
//
//	type Player struct {
//		troupe.Actor
//		gold int64
//	}
//
// The exported methods of the type are its message handlers:
//
//	func (p *Player) Buy(ctx context.Context, item int32) (Receipt, error)
//
// The first parameter is a context and the last result is an error. The other parameters and
// results are any serializable values. Handlers run one at a time and may block: only this
// actor waits. The methods of Actor and the hooks OnActivate, OnDeactivate, OnTerminated and
// StateBytes are not handlers.
//
// Unless stated otherwise, call the methods of Actor only on the actor's own turn: from its
// handlers, hooks, timers and continuations. Before OnActivate, and in a struct that a node did
// not create, the actor has no node: Ref is zero and messages are refused with ErrNoActor.
type Actor struct {
	cell *cell
	// ended is set when the instance is dropped. Its timers no longer fire.
	ended atomic.Bool
	// pendingTimers counts the timers of After that have not fired yet.
	pendingTimers atomic.Int32
}

func (a *Actor) actorBase() *Actor { return a }

func (a *Actor) callerOf() (*Node, *cell) {
	if a == nil || a.cell == nil {
		return nil, nil
	}
	return a.cell.kind.node, a.cell
}

// Ref returns the actor's address. Any goroutine may call it.
func (a *Actor) Ref() Ref {
	if a.cell == nil {
		return Ref{}
	}
	return a.cell.ref()
}

// ID returns the integer key, 0 for an actor with a string key.
func (a *Actor) ID() int64 {
	if a.cell == nil {
		return 0
	}
	return a.cell.key.ID
}

// Key returns the string key, empty for an actor with an integer key.
func (a *Actor) Key() string { return a.Ref().Name }

// Node returns the node that hosts the actor. Any goroutine may call it.
func (a *Actor) Node() *Node {
	n, _ := a.callerOf()
	return n
}

// Logger returns the node's logger with the actor's name.
func (a *Actor) Logger() *slog.Logger {
	if a.cell == nil {
		return slog.Default()
	}
	return a.cell.kind.node.log.With("actor", a.cell.ref().String())
}

// Fence is the fencing token of an activation. Later activations of the same actor have greater
// tokens. Storage that refuses smaller tokens prevents a paused or partitioned activation from
// overwriting the data of its successor.
//
// A standalone node derives tokens from its clock. If the clock was ahead, was corrected, and
// the process restarted afterwards, new tokens are smaller than earlier ones. Package orm
// tolerates this.
type Fence struct {
	// Generation is 0 on a standalone node and at least 1 in a cluster.
	Generation uint64
	Epoch      uint64
}

// Less orders tokens lexicographically.
func (f Fence) Less(g Fence) bool {
	if f.Generation != g.Generation {
		return f.Generation < g.Generation
	}
	return f.Epoch < g.Epoch
}

// Fence returns the token of this activation.
func (a *Actor) Fence() Fence {
	if a.cell == nil {
		return Fence{}
	}
	return a.cell.kind.node.fenceOf(a.cell)
}

// Undisturbed reports whether every activation of this actor since the one with the given fence
// ended cleanly and saved its state. In that case none of their writes can still be in flight,
// and storage may skip its protection against such writes. It returns false whenever the node
// cannot be sure: after a crash, after a lost lease, and on a standalone node. Call it from
// handlers and hooks.
//
// Used by packages that attach state to actors, such as orm; applications do not need it.
func (a *Actor) Undisturbed(since Fence) bool {
	if a.cell == nil || !a.cell.kind.clustered {
		return false
	}
	own, x := a.Fence(), a.cell.extra()
	isPredecessor := since.Generation == own.Generation && since.Epoch < own.Epoch
	return isPredecessor && since.Epoch > x.disturbed
}

// Stop stops the actor once its mailbox is empty, and runs OnDeactivate. Messages that arrive
// until then are still handled. The next message activates a virtual actor again. A shard starts
// again by itself. Any goroutine may call it.
func (a *Actor) Stop() {
	if a.cell != nil {
		a.cell.pushSystem((*cell).stopItself)
	}
}

// Passivate removes a virtual actor from memory once its mailbox is empty, and its futures and the work
// of Go have ended. Its timers end with it. Any goroutine may call it.
func (a *Actor) Passivate() {
	if a.cell != nil {
		a.cell.passivate()
	}
}

// Fenced ends the activation immediately because storage has seen a newer one. No hook runs and
// nothing is flushed. Queued calls fail with ErrFenced. Any goroutine may call it.
//
// Used by packages that attach state to actors, such as orm, and by actors that fence their own tables.
func (a *Actor) Fenced() {
	if c := a.cell; c != nil {
		c.pushSystem(func(c *cell) { c.fenced() })
	}
}

// Do runs fn on the actor's turn, ahead of queued messages. Any goroutine may call it,
// including the actor itself: a function without a context, such as the continuation of Go,
// uses Do to get a context for calls and saves. If such functions and continuations keep the actor
// busy for 10 ms, the messages that were queued before fn can run first.
//
// It returns ErrActorStopped, and does not call fn, if the actor has stopped. fn is also not
// called if the instance that a belongs to has been replaced, or if a stopping node has no time for it.
func (a *Actor) Do(fn func(ctx context.Context)) error {
	c := a.cell
	if c == nil {
		return errNoSender
	}
	if x := c.ext.Load(); x != nil && x.refusesDo.Load() {
		return ErrActorStopped
	}
	ok := c.pushEntry(&sysMsg{kind: orderedTurn, isDo: true, run: func(c *cell) {
		c.whenLeaseLive(func(c *cell) {
			if c.isInstance(a) {
				c.runChanges(func() { fn((*cellContext)(c)) })
			}
		})
	}})
	if !ok {
		return ErrActorStopped
	}
	return nil
}

// Attach ties att to this instance of the actor.
//
// Used by packages that attach state to actors, such as orm; applications do not need it.
func (a *Actor) Attach(att Attachment) {
	if a.cell != nil {
		x := a.cell.extra()
		x.attachments = append(x.attachments, att)
		if o, ok := att.(cause.Observer); ok {
			a.cell.observed = true
			setFlag(&a.cell.kind.hasDocuments, true)
			o.Bind((*causes)(a.cell))
		}
		if documents, ok := att.(expiry.Attachment); ok && a.cell.kind.clustered {
			a.cell.kind.node.cluster.finalSave.add(documents.BindTurns((*flushTurns)(a)))
		}
	}
}

func callerNode(from Caller) (*Node, *cell) {
	if from == nil {
		return nil, nil
	}
	return from.callerOf()
}

// Go runs work on a new goroutine, and then runs done on the actor's turn, ahead of queued
// messages. Use it for blocking work that must not delay the actor's other messages.
//
// work must not access the actor, and the messages that it sends come from the node. If work panics,
// done receives an error that matches ErrPanic. done is not called if the actor was restarted, or
// stopped by Actor.Stop, in the meantime. An actor with work in progress is neither passivated nor moved until done has run.
//
// A stopping node cancels the context of work after 5 s or a third of the timeout of Stop. A standalone node does so
// soon after its actors are idle, and then waits up to 1 s for work. done runs before the actor's last save. Go then fails with ErrStopped.
func Go[T any](a ActorHolder, work func(ctx context.Context) (T, error), done func(T, error)) error {
	base := a.actorBase()
	c := base.cell
	if c == nil {
		return errNoSender
	}
	n := c.kind.node
	if !c.beginWork() {
		return ErrStopped
	}
	span := c.turnSpan()
	go n.offTurn.run(func() {
		var v T
		err := errWorkExited
		defer func() {
			c.pushEntry(&sysMsg{kind: workResult, run: func(c *cell) {
				c.endWork(err)
				c.whenLeaseLive(func(c *cell) {
					if c.isInstance(base) {
						c.continueSpan(span, func() { done(v, err) })
					}
				})
			}})
		}()
		v, err = protect(span.in(n.offTurn.ctx), n, c.ref(), work)
	})
	return nil
}

// beginWork counts the work of Go, unless the actor may begin no more.
func (c *cell) beginWork() bool {
	x := c.extra()
	if x.closing || x.workWasCanceled || !c.kind.node.offTurn.enter() {
		return false
	}
	x.addPending()
	return true
}

// endWork is called on the turn after the work of Go has returned err.
func (c *cell) endWork(err error) {
	x := c.extra()
	x.pending--
	if err != nil && c.kind.node.isGraceOver() {
		x.workWasCanceled = true // each retry would fail at once
	}
}

// addPending counts a call or the work of Go that the actor begins.
func (x *cellExt) addPending() {
	x.pending++
	x.noteWaiting()
	if m := x.moving; m != nil && m.isDue() {
		m.overlaps = true
	}
}

func (x *cellExt) noteWaiting() {
	if !x.mayWait.Load() {
		x.mayWait.Store(true)
	}
}

// errWorkExited is the error that done receives if work ended without returning.
var errWorkExited = fmt.Errorf("%w: off-turn work ended its goroutine (runtime.Goexit)", ErrPanic)

// ActorHolder is implemented by every actor.
type ActorHolder interface{ actorBase() *Actor }

// offTurnWork tracks the goroutines that Go starts, so that Stop can wait for them.
type offTurnWork struct {
	ctx    context.Context // passed to the work
	cancel context.CancelFunc

	mu     sync.Mutex
	closed bool
	work   running.Group
}

func (o *offTurnWork) enter() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.closed {
		return false
	}
	o.work.Add()
	return true
}

// run is the body of a goroutine that enter has accepted.
func (o *offTurnWork) run(work func()) {
	defer o.work.Done()
	work()
}

// close refuses new work and waits for the running work, whose context is already canceled. It
// waits until ctx ends, and then for another stopGrace.
func (o *offTurnWork) close(ctx context.Context) error {
	o.mu.Lock()
	o.closed = true
	o.mu.Unlock()
	if waitWithGrace(ctx, &o.work) {
		return nil
	}
	return fmt.Errorf("off-turn work is still running: %w", ctx.Err())
}

// protect runs work and turns a panic into an error.
func protect[T any](ctx context.Context, n *Node, ref Ref, work func(ctx context.Context) (T, error)) (v T, err error) {
	defer func() {
		if r := recover(); r != nil {
			n.log.Error("troupe: panic in off-turn work", "actor", ref, "panic", fmt.Sprint(r), "stack", stack())
			err = fmt.Errorf("%w: off-turn work: %v", ErrPanic, r)
		}
	}()
	return work(ctx)
}

// waitWithGrace waits until ctx ends, and then for another stopGrace. It reports whether the group became empty.
func waitWithGrace(ctx context.Context, group *running.Group) bool {
	if group.Wait(ctx) {
		return true
	}
	grace, cancel := context.WithTimeout(context.Background(), stopGrace)
	defer cancel()
	return group.Wait(grace)
}

// Activator is implemented by actors that need setup before their first message. An error fails
// the activation: every waiting caller receives it, and the next message tries again with a new
// instance.
type Activator interface {
	OnActivate(ctx context.Context) error
}

// Deactivator is implemented by actors that need cleanup after their last message. An error is
// logged. During a passivation, an error also keeps the actor in memory.
type Deactivator interface {
	OnDeactivate(ctx context.Context) error
}

// Attachment is an object, such as a document, that shares the lifetime of an actor's instance
// and is notified of its turns. Its methods are called on the actor's turn.
//
// Used by packages that attach state to actors, such as orm; applications do not need it.
type Attachment interface {
	// TurnEnd is called after each batch of turns. It must return quickly.
	TurnEnd()
	// Deactivate is called after OnDeactivate, before the instance is dropped. During a
	// passivation, an error keeps the instance in memory, so that unsaved state is not lost.
	Deactivate(ctx context.Context) error
}

// Starter is implemented by attachments that have work to do before the actor's first message.
// Activated is called on the actor's turn, after OnActivate has succeeded.
//
// Used by packages that attach state to actors, such as flow; applications do not need it.
type Starter interface{ Activated() }

// Ender is implemented by attachments that need to know when the instance has ended, whether by
// deactivation, a panic, a failed OnActivate or an expired lease. InstanceEnded is called on
// the actor's turn and must return quickly.
//
// Used by packages that attach state to actors, such as orm; applications do not need it.
type Ender interface{ InstanceEnded() }

// TerminationWatcher is implemented by actors that call Watch. cause is nil after a normal
// stop, a passivation or a move. It is ErrUnreachable when the watched actor's node has left
// the cluster; after a crash, that happens when the node lease expires.
type TerminationWatcher interface {
	OnTerminated(ctx context.Context, ref Ref, cause error)
}
