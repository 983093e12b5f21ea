// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
)

// Actor is embedded by value in every type that is to be an actor, or in a struct
// that it embeds:
//
//	type Player struct {
//		troupe.Actor
//		gold int64
//	}
//
// The exported methods of the type with the shape
//
//	func (p *Player) Buy(ctx context.Context, item int32) (Receipt, error)
//
// are its message handlers: the first parameter is a context, the last result
// an error, in between are any values that can be encoded. They run one at a
// time and may block: only this actor waits. Methods of Actor, and the hooks
// OnActivate, OnDeactivate, OnTerminated and StateBytes, are not handlers.
//
// Everything here, except where it says otherwise, is to be called on the
// actor's own turn: from its handlers, hooks, timers and continuations. Before
// OnActivate, and in a struct made by hand, the actor has no node: Ref is zero
// and messages are refused with ErrNoActor.
type Actor struct {
	cell *cell
	// ended is set when the instance is dropped: its timers are void.
	ended atomic.Bool
	// later counts the timers of After that have yet to fire.
	later atomic.Int32
}

func (a *Actor) actorBase() *Actor { return a }

func (a *Actor) callerOf() (*Node, *cell) {
	if a == nil || a.cell == nil {
		return nil, nil
	}
	return a.cell.kind.node, a.cell
}

// Ref returns the actor's name. Any goroutine may call it.
func (a *Actor) Ref() Ref {
	if a.cell == nil {
		return Ref{}
	}
	return a.cell.ref()
}

// ID returns the integer key, 0 for an actor with a string key.
func (a *Actor) ID() int64 { return a.Ref().ID }

// Key returns the string key, empty for an actor with an integer key.
func (a *Actor) Key() string { return a.Ref().Name }

// Node returns the node the actor lives on. Any goroutine may call it.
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

// Fence is the fencing token of an activation. Tokens of later activations of
// the same id are greater; storage that refuses smaller tokens keeps a paused
// or partitioned predecessor from overwriting its successor.
//
// A node by itself has nothing but its clock to number them by. If that was ahead and the
// process has restarted since it was set right, tokens are smaller than before. Package orm
// does not mind.
type Fence struct {
	// Generation is 0 on a node by itself and at least 1 in a cluster.
	Generation uint64
	Epoch      uint64
}

// Less orders tokens lexicographically.
func (f Fence) Less(g Fence) bool {
	return f.Generation < g.Generation || f.Generation == g.Generation && f.Epoch < g.Epoch
}

// Fence returns the token of this activation.
func (a *Actor) Fence() Fence {
	if a.cell == nil {
		return Fence{}
	}
	return a.cell.kind.node.fenceOf(a.cell)
}

// Undisturbed reports whether every activation of this id since the one with that fence
// has ended in order, with what it had to save: nothing of theirs can be under way any
// more, and storage may leave out what it does against that. It is false whenever this
// node cannot tell, as after a crash or a lost lease, and on nodes by themselves. For
// handlers and hooks.
//
// Used by packages that attach state to actors, such as orm; applications do not need it.
func (a *Actor) Undisturbed(since Fence) bool {
	if a.cell == nil || !a.cell.kind.clustered {
		return false
	}
	own, x := a.Fence(), a.cell.extra()
	return since.Generation == own.Generation && since.Epoch < own.Epoch && since.Epoch > x.disturbed
}

// Stop stops the actor after the messages that are queued now or arrive until
// they are done. OnDeactivate runs. A virtual actor comes back with the next
// message. Any goroutine may call it.
func (a *Actor) Stop() {
	if a.cell != nil {
		a.cell.stop(nil)
	}
}

// Passivate asks a virtual actor to leave memory once its mailbox is empty, with the timers
// that it has. Any goroutine may call it.
func (a *Actor) Passivate() {
	if a.cell != nil {
		a.cell.passivate()
	}
}

// Fenced ends the activation at once because storage has seen a newer one. No
// hook runs, nothing is flushed, queued messages are refused with ErrFenced
// where their callers wait. Any goroutine may call it.
//
// Used by packages that attach state to actors, such as orm; applications do not need it.
func (a *Actor) Fenced() {
	if c := a.cell; c != nil {
		c.pushSystem(func(c *cell) { c.fenced() })
	}
}

// Do runs fn on the actor's turn, before queued messages. Any goroutine may
// call it, and so may the actor: a function that was given no context, such as the
// last one of Go, gets one for calls and saves this way. It returns ErrActorStopped
// when the actor is gone; fn is not called then, nor when the instance that a belongs
// to was replaced in the meantime.
func (a *Actor) Do(fn func(ctx context.Context)) error {
	c := a.cell
	if c == nil {
		return errNoSender
	}
	ok := c.pushSystem(func(c *cell) {
		c.whenOpen(func(c *cell) {
			if c.isInstance(a) {
				fn((*cellContext)(c))
			}
		})
	})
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
	}
}

func callerNode(from Caller) (*Node, *cell) {
	if from == nil {
		return nil, nil
	}
	return from.callerOf()
}

// Go runs work on a goroutine of its own and then done on the actor's turn,
// before queued messages: for blocking work that must not hold up the actor.
// work must not touch the actor; its context ends when the node stops (in a cluster 5 s
// later, or after half of the time that Stop has, because the actor waits for it), and it
// sends as from the node, not as from the actor. done is not called when the
// actor was restarted, passivated or stopped in the meantime. A panic in work
// arrives in done as an error that is ErrPanic.
//
// An actor with work under way is not passivated before done has run.
func Go[T any](a ActorHolder, work func(ctx context.Context) (T, error), done func(T, error)) error {
	base := a.actorBase()
	c := base.cell
	if c == nil {
		return errNoSender
	}
	n := c.kind.node
	if !n.offTurn.enter() {
		return ErrStopped
	}
	c.extra().pending++
	go n.offTurn.run(func() {
		var v T
		err := errWorkExited
		defer func() {
			c.pushSystem(func(c *cell) {
				c.extra().pending--
				c.whenOpen(func(c *cell) {
					if c.isInstance(base) {
						done(v, err)
					}
				})
			})
		}()
		v, err = protect(n, c.ref(), work)
	})
	return nil
}

// errWorkExited is what done gets from work that never returned.
var errWorkExited = fmt.Errorf("%w: off-turn work ended its goroutine (runtime.Goexit)", ErrPanic)

// ActorHolder is implemented by every actor.
type ActorHolder interface{ actorBase() *Actor }

// offTurnWork counts the goroutines of Go, for which the node waits.
type offTurnWork struct {
	ctx    context.Context // of the work
	cancel context.CancelFunc

	mu     sync.Mutex
	closed bool
	wg     sync.WaitGroup
}

func (o *offTurnWork) enter() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.closed {
		return false
	}
	o.wg.Add(1)
	return true
}

// run is the goroutine of one piece of work.
func (o *offTurnWork) run(work func()) {
	defer o.wg.Done()
	work()
}

// close refuses new work and waits, not longer than ctx and stopGrace, for what
// runs, whose context has ended.
func (o *offTurnWork) close(ctx context.Context) error {
	o.mu.Lock()
	o.closed = true
	o.mu.Unlock()
	if waitGroup(ctx, &o.wg) {
		return nil
	}
	grace, cancel := context.WithTimeout(context.Background(), stopGrace)
	defer cancel()
	if waitGroup(grace, &o.wg) {
		return nil
	}
	return fmt.Errorf("off-turn work goes on: %w", ctx.Err())
}

// protect runs work and turns a panic into an error.
func protect[T any](n *Node, ref Ref, work func(ctx context.Context) (T, error)) (v T, err error) {
	defer func() {
		if r := recover(); r != nil {
			n.log.Error("troupe: panic in off-turn work", "actor", ref, "panic", fmt.Sprint(r), "stack", stack())
			err = fmt.Errorf("%w: off-turn work: %v", ErrPanic, r)
		}
	}()
	return work(n.offTurn.ctx)
}

// waitGroup waits for wg until ctx ends, and reports whether it was done.
func waitGroup(ctx context.Context, wg *sync.WaitGroup) bool {
	done := make(chan struct{})
	go func() {
		wg.Wait()
		close(done)
	}()
	select {
	case <-done:
		return true
	case <-ctx.Done():
		return false
	}
}

// Activator is implemented by actors that have something to do before their
// first message. Returning an error fails the activation: every waiting caller
// gets it, and the next message tries again with a new instance.
type Activator interface {
	OnActivate(ctx context.Context) error
}

// Deactivator is implemented by actors that have something to do after their
// last message. An error is logged. For a passivation it means "not now": the
// actor stays.
type Deactivator interface {
	OnDeactivate(ctx context.Context) error
}

// Attachment is something that lives with an actor's instance and is told about
// its turns: documents are attached this way. Its methods are called on the
// actor's turn.
//
// Used by packages that attach state to actors, such as orm; applications do not need it.
type Attachment interface {
	// TurnEnd is called after each run of turns. It must be quick.
	TurnEnd()
	// Deactivate is called after OnDeactivate, before the instance is dropped.
	// An error keeps the instance if the reason was passivation, so that
	// nothing that was not saved is lost.
	Deactivate(ctx context.Context) error
}

// Starter is implemented by attachments that have work to do before the actor's first message.
// Activated is called on the actor's turn, after OnActivate has succeeded.
//
// Used by packages that attach state to actors, such as flow; applications do not need it.
type Starter interface{ Activated() }

// Ender is implemented by attachments that want to know when the instance is gone:
// deactivated, or lost by a panic, a failed OnActivate or the end of a lease.
// InstanceEnded is called on the actor's turn, and must be quick.
//
// Used by packages that attach state to actors, such as orm; applications do not need it.
type Ender interface{ InstanceEnded() }

// TerminationWatcher is implemented by actors that Watch others. cause is nil
// after a regular stop, a passivation or a move, and ErrUnreachable when the node
// that the actor lived on has left the cluster: after a crash, when its lease is
// over.
type TerminationWatcher interface {
	OnTerminated(ctx context.Context, ref Ref, cause error)
}
