// SPDX-License-Identifier: MIT

// Activations that must not create an actor: those that the library causes (see orm/actor.go), and handlers with
// the directive //troupe:existing (see orm/existing.go).

package troupe

import (
	"context"
	"fmt"
	"reflect"
	"slices"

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
	case &topicControlMethod.core:
		why = wakeup.Move
		if c.extra().restarts.count > 0 {
			why = wakeup.Restart
		}
	default:
		switch {
		case e.m != nil && e.m.Info().Existing, isForStoredPlayer(c.kind, e):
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
	event, isEvent := onlyArgument(e, wakeup.SessionHandler)
	if !isEvent {
		return false
	}
	matches, hasGates := Service[wakeup.IsLogout](n)
	return hasGates && matches(event)
}

// isForStoredPlayer reports whether e is a message of a room, a party or a match, which can arrive after its player's erasure.
func isForStoredPlayer(k *kind, e *envelope) bool {
	message, isMessage := onlyArgument(e, wakeup.RoomHandler, wakeup.MatchmakingHandler, wakeup.SessionHandler)
	if !isMessage {
		return false
	}
	matches, hasRooms := Service[wakeup.IsForStoredPlayer](k.node)
	return hasRooms && matches(k.name, message)
}

// onlyArgument returns the argument of a message, if it is for a handler with one of the names, and one parameter.
func onlyArgument(e *envelope, handlers ...string) (argument any, ok bool) {
	if e.m == nil || !slices.Contains(handlers, e.m.Info().Name) {
		return nil, false
	}
	method, readable := e.m.(interface{ argsIn(*envelope) reflect.Value })
	if !readable {
		return nil, false
	}
	args := method.argsIn(e)
	hasOne := args.Kind() == reflect.Struct && args.NumField() == 1 && args.Field(0).CanInterface()
	if !hasOne {
		return nil, false
	}
	return args.Field(0).Interface(), true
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

var errNotStored = fmt.Errorf("%w: it has no stored document, and the handler does not create one", ErrNoActor)

// isUndeliverable reports whether a handler has not run because its receiver is missing.
func isUndeliverable(err error) bool {
	return err == errNotStored || err == errBounces //nolint:errorlint // a wrapped one is the result of a call that the handler has made
}

// RunIfStored runs handler on the actor's turn if the actor is stored, or will be with its next save.
// Otherwise it runs fallback. Without a fallback, a call fails with ErrNoActor, and any other message
// becomes a dead letter. RunIfStored implements the directive //troupe:existing, together with MethodInfo.Existing.
//
// The durable messages of fallback are sent, but the actor is not created. InStep is true in fallback,
// and OnActivate may have ended at its Load. After 8 fallbacks in a row, a message that still finds
// no receiver becomes a dead letter.
//
// Used by generated code; applications rarely need it.
func RunIfStored(ctx context.Context, actor ActorHolder, handler, fallback func(ctx context.Context) error) error {
	c := actor.actorBase().cell
	if c == nil {
		return errNoSender
	}
	var databases []wakeup.Existence
	for _, a := range c.extra().attachments {
		documents, ok := a.(wakeup.Existence)
		if !ok {
			continue
		}
		stored, err := documents.Stored(ctx, c.kind.documentTypes)
		if err != nil {
			return err
		}
		if stored {
			return handler(ctx)
		}
		databases = append(databases, documents)
	}
	if len(databases) == 0 {
		return fmt.Errorf("%w: %v has no document, which //troupe:existing needs: load an orm.Doc in OnActivate", ErrBadConfig, c.ref())
	}
	for _, documents := range databases {
		documents.BeginFallback()
		defer documents.EndFallback()
	}
	bounces := bouncesIn(c)
	switch {
	case fallback == nil:
		return errNotStored
	case bounces >= maxBounces:
		return errBounces
	}
	// A call back would run on an instance whose changes are discarded.
	x := c.extra()
	defer x.uncommitted.Store(x.uncommitted.Swap(uint32(byFallback) + uint32(bounces)))
	return fallback(ctx)
}

// needsStored reports whether the kind has a handler of that name which never creates its receiver.
func (k *kind) needsStored(method string) bool {
	m, known := k.byName[method]
	return known && m.Info().Existing
}

// firstCreating returns the index of the first message that may create its receiver behind one that must not, or 0.
// It needs an activation of its own, or the earlier message would find the starting values of OnActivate. k may be nil.
func (k *kind) firstCreating(letters []Arrival) int {
	followsExisting := false
	for i := 0; k != nil && i < len(letters); i++ {
		switch l := &letters[i]; {
		case k.needsStored(l.Method):
			followsExisting = true
		case followsExisting && !l.Self:
			return i
		}
	}
	return 0
}
