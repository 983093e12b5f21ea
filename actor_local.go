// SPDX-License-Identifier: MIT

package troupe

import (
	"fmt"
	"reflect"
	"unsafe"

	"github.com/troupe-go/troupe/internal/instance"
)

// Local declares actors that Spawn creates. They stay on the node that created them until they
// stop.
func Local[T any, P ActorPtr[T]](name string, options ...Option) Kind {
	return newKind[T, P](name, classLocal, options)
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

// spawn creates and activates the instance on the caller's goroutine. That is safe because no other
// goroutine has the actor's Ref yet.
func (k *kind) spawn(parent *cell, init initFunc) (*cell, error) {
	n := k.node
	if err := n.admit(parent != nil); err != nil {
		return nil, err
	}
	c := k.newSpawned(n.nextLocal(parent), parent)
	c.init = init
	c.tryAcquire()
	k.registry.Add(&c.key)
	t := n.turns.Get().(*runner)
	defer n.putRunner(t)
	c.turn, t.callersWorker = t, parent.busyWorker()
	if parent != nil && parent.turn != nil {
		t.inline.chain = &chainLink{ref: parent.ref(), cell: parent, epoch: parent.epoch.Load()}
		if m := parent.turn.meta; m != nil {
			t.inline.chain.next = m.chain
		}
		t.inline.trace = parent.turnSpan().context()
		t.meta = &t.inline
	}
	var cause error
	if !c.activateSpawned(&cause) {
		return nil, cause
	}
	c.leaveTurn()
	return c, nil
}

// newSpawned returns the cell of a Local actor. parent may be nil.
func (k *kind) newSpawned(id int64, parent *cell) *cell {
	if parent == nil {
		return k.newCell(id, "")
	}
	both := &struct {
		cell   cell
		family family
	}{family: family{parent: parent}}
	c := &both.cell
	k.initCell(c, id, "")
	c.family = pointer(&both.family)
	parent.addChild(c)
	return c
}

func (c *cell) activateSpawned(cause *error) bool {
	c.create()
	if err := c.runActivate(); err != nil {
		*cause = &activationError{err}
		c.kind.count(CountActivationErrors, 1)
		announceFailure(c, instance.FailedActivation)
		c.endInstance()
		c.stopChildren()
		c.actor = nil
		c.terminateCell(CountDropActivation, *cause)
		return false
	}
	c.kind.count(CountActivations, 1)
	return true
}
