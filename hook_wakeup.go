// SPDX-License-Identifier: MIT

// Activations that the library causes. They must not create a deleted actor again; see orm/actor.go.

package troupe

import (
	"context"
	"reflect"

	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/wakeup"
)

// wakeups implements memlimit.Wakeups without adding a method to Node.
type wakeups Node

func (w *wakeups) Admit(ctx context.Context, actor Ref) (done func(), err error) {
	n := (*Node)(w)
	pacer, limited := Service[*memlimit.Pacer](n)
	if !limited {
		return func() {}, nil
	}
	work := memlimit.Wakeup
	if known, _ := n.cellOf(actor); known != nil { // it is active, or on another node
		work = memlimit.Call
	}
	if err := pacer.Begin(ctx, work); err != nil {
		return nil, err
	}
	return func() { pacer.End(work) }, nil
}

// wakeupFor describes the activation for a message of the library, or for one that must not create the actor.
// It returns nil for other messages.
func wakeupFor(c *cell, e *envelope) *wakeup.Visit {
	if c.kind.class != classVirtual {
		return nil
	}
	var why wakeup.Cause
	var letters []Arrival
	switch e.m {
	case &visitMethod.core, &visitAllMethod.core:
		why = wakeup.Job
	case &takeMethod.core:
		why, letters = wakeup.Queue, argsOf(takeMethod, e).Letters
	case &takePartitionMethod.core:
		why, letters = wakeup.Queue, argsOf(takePartitionMethod, e).Letters
	case &topicControlMethod.core:
		why = wakeup.Move
		if c.extra().restarts.count > 0 {
			why = wakeup.Restart
		}
	default:
		switch {
		case e.m != nil && e.m.Info().Existing:
			why = wakeup.Message
		case isLogout(c.kind.node, e):
			why = wakeup.Logout
		default:
			return nil
		}
	}
	return &wakeup.Visit{Cause: why, Actor: c.ref(), Letters: letters, NeedsStored: c.kind.needsStored, Documents: c.kind.documentTypes}
}

// isLogout reports whether e is the Closed event of an interrupted session, which can arrive after its player's erasure.
func isLogout(n *Node, e *envelope) bool {
	if e.m == nil || e.m.Info().Name != wakeup.SessionHandler {
		return false
	}
	matches, hasGates := Service[wakeup.IsLogout](n)
	method, readable := e.m.(interface{ argsIn(*envelope) reflect.Value })
	if !hasGates || !readable {
		return false
	}
	args := method.argsIn(e)
	hasEvent := args.Kind() == reflect.Struct && args.NumField() == 1 && args.Field(0).CanInterface()
	return hasEvent && matches(args.Field(0).Interface())
}

// activateForVisit runs OnActivate. It ignores the error or panic with which an interrupted one ends.
func activateForVisit(ctx context.Context, a Activator, visit *wakeup.Visit) (err error) {
	completed := false
	defer func() {
		if visit.Interrupted && !completed {
			_ = recover() // the game has turned the error of the load into a panic
			visit.Incomplete, err = true, nil
		}
	}()
	err = a.OnActivate(ctx)
	completed = err == nil
	return err
}

// isIncomplete reports whether the OnActivate of the cell's instance was interrupted.
func isIncomplete(c *cell) bool {
	x := c.ext.Load()
	return x != nil && x.wakeup != nil && x.wakeup.Incomplete
}

// endProvisional ends an instance whose changes are not saved, after the message that has activated
// it. The next message gets a new instance.
func endProvisional(c *cell) {
	x := c.ext.Load()
	if x == nil || !x.wakeup.Provisional() || c.state != stateActive {
		return
	}
	if c.leaseOver() {
		c.loseOwnership()
		return
	}
	if err := c.runDeactivate(false); err != nil {
		c.notDeactivated(err)
	}
	c.endActivation()
	c.state = stateFresh
	if x.stopping == nil {
		x.stopping = &stopRequest{passive: true, visited: true}
	}
}
