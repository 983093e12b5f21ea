// SPDX-License-Identifier: MIT

// One-time events. They follow the state: a rollback drops them, and clients receive them after it.

package room

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/private"
)

const (
	// keepEventsFor is how long an event waits for a client that is not a viewer yet. It exceeds a heartbeat.
	keepEventsFor = 5 * time.Second
	// maxKeptEventBytes bounds those events. Each counts keptEventOverhead in addition to its push.
	maxKeptEventBytes = 256 << 10
	keptEventOverhead = 128
)

// An Event is a pointer to a struct with a directive such as "//troupe:live 5 event". The generator writes its methods.
type Event interface {
	live.Numbered
	// LiveEvent tells an event from a state.
	LiveEvent()
}

// Emit sends a one-time event, such as a hit, to all players and spectators. Clients receive it with the room's next
// update, after the state. A rollback of the state drops the event. Events are not stored, so a reload or a crash
// can lose them. Emit copies the event. It logs an error for nil, and above Rules.MaxSnapshotBytes.
//
//troupe:ignore
func (r *Room[S, T, R]) Emit(event Event) { r.core().Emit(event) }

func (r *roomCore) Emit(event Event) { r.emit(event, troupe.Ref{}) }

// EmitTo is Emit for the player who has a seat now. It does nothing once the seat's result is fixed, or its player is free during a hold.
//
//troupe:ignore
func (r *Room[S, T, R]) EmitTo(seat Seat, event Event) { r.core().EmitTo(seat, event) }

func (r *roomCore) EmitTo(seat Seat, event Event) {
	if player := r.addresseeAt(seat); !player.IsZero() {
		r.emit(event, player)
	}
}

// addresseeAt returns the player who receives what is sent to a seat, or the zero Ref.
func (r *roomCore) addresseeAt(seat Seat) troupe.Ref {
	m := r.record.Data.memberAt(seat)
	if m == nil || m.isDecided() || m.Freed {
		return troupe.Ref{}
	}
	return m.Player
}

func (r *roomCore) emit(event Event, player troupe.Ref) {
	q := &r.events
	if q.view == nil { // the room has not started
		return
	}
	push, err := private.Of(q.view).Encode(event)
	if err != nil {
		r.logUnsent(fmt.Sprintf("%T", event), err)
		return
	}
	q.add(emittedEvent{player: player, event: live.Event, push: push})
}

// logUnsent logs the first such error of an instance.
func (r *roomCore) logUnsent(what string, err error) {
	if !r.events.hasLogged {
		r.events.hasLogged = true
		r.Logger().Error("room: event not sent", "type", what, "error", err)
	}
}

// showState starts the synchronization of Doc and of the events.
func (r *roomCore) showState() error {
	r.Attach(&r.events) // before the view, which then sends the events at the end of the same turn
	err := r.view.Show(r, r.doc, live.Every(r.rules.Every), live.MaxBytes(r.rules.MaxSnapshotBytes))
	if err != nil {
		return err
	}
	r.events = eventQueue{room: r, view: &r.view, record: &r.record.Data, hasSpaces: len(r.rules.Spaces) > 0}
	if r.record.Data.exists() {
		r.events.returnBy = time.Now().Add(keepEventsFor)
	}
	return nil
}

// addressees select viewers. The zero value selects all.
type addressees struct {
	player         troupe.Ref
	onlySpectators bool
	isSnapshot     bool // for the present viewer of player, so a later viewer does not get it
}

// An emittedEvent is an event, or a message of Audience.Push.
type emittedEvent struct {
	addressees
	event  int32
	push   []byte
	at     time.Time
	serial int // eventQueue.released before this event
}

// An eventQueue is the attachment that passes a room's events to its view. The zero value has no events.
type eventQueue struct {
	room      troupe.Caller
	view      *live.View
	record    *record
	hasSpaces bool
	hasLogged bool

	// pending waits for the end of the turn. Only the first record.emitted events count, because a rollback restores that number.
	pending []emittedEvent
	// synced is the number of pending events whose state the spaces have sent.
	synced int

	kept      []emittedEvent
	keptBytes int
	released  int // counts the events
	// left has the value of released at which a player has last stopped viewing.
	left map[troupe.Ref]int
	// Until returnBy, a new viewer may be one of the previous instance.
	returnBy time.Time
}

func (q *eventQueue) dropRolledBack() {
	if len(q.pending) > 0 {
		q.pending = slices.Delete(q.pending, min(q.record.emitted, len(q.pending)), len(q.pending))
		q.synced = min(q.synced, len(q.pending))
	}
}

func (q *eventQueue) add(e emittedEvent) {
	q.dropRolledBack()
	e.at = time.Now()
	q.pending = append(q.pending, e)
	q.record.emitted = len(q.pending)
}

// TurnEnd implements troupe.Attachment.
func (q *eventQueue) TurnEnd() {
	if len(q.pending) == 0 || troupe.InStep(q.room) {
		return
	}
	q.dropRolledBack()
	awaitsTick := q.hasSpaces && !q.record.ended()
	if awaitsTick {
		q.release(q.synced)
	} else {
		q.release(len(q.pending))
	}
}

// Deactivate implements troupe.Attachment.
func (q *eventQueue) Deactivate(context.Context) error {
	q.dropRolledBack()
	if len(q.pending) > 0 {
		q.release(len(q.pending))
	}
	return nil
}

// release sends the first pending events, and keeps them for the viewers that are missing.
func (q *eventQueue) release(count int) {
	for _, e := range q.pending[:count] {
		q.send(e)
		e.serial = q.released
		q.released++
		if !e.isSnapshot {
			q.kept = append(q.kept, e)
			q.keptBytes += len(e.push) + keptEventOverhead
		}
	}
	q.pending = slices.Delete(q.pending, 0, count)
	q.record.emitted, q.synced = len(q.pending), 0
	q.expire()
}

func (q *eventQueue) send(e emittedEvent) {
	queued := roomlink.Event{Event: e.event, Data: e.push, Player: e.player}
	if e.onlySpectators {
		queued.Except = q.record.playing()
	}
	private.Of(q.view).Send(queued)
}

func (q *eventQueue) expire() {
	oldest := time.Now().Add(-keepEventsFor)
	for len(q.kept) > 0 {
		isFull, hasExpired := q.keptBytes > maxKeptEventBytes, q.kept[0].at.Before(oldest)
		if !isFull && !hasExpired {
			break
		}
		q.keptBytes -= len(q.kept[0].push) + keptEventOverhead
		q.kept[0] = emittedEvent{}
		q.kept = q.kept[1:]
	}
}

// exclude is called when a player stops viewing, so that it gets no event twice if it returns.
func (q *eventQueue) exclude(player troupe.Ref) {
	q.expire()
	if len(q.kept) == 0 {
		q.left = nil
		return
	}
	if q.left == nil {
		q.left = map[troupe.Ref]int{}
	}
	maps.DeleteFunc(q.left, func(_ troupe.Ref, at int) bool { return at <= q.kept[0].serial })
	q.left[player] = q.released
}

// missedBy returns the kept events that were meant for a player who was no viewer.
func (q *eventQueue) missedBy(player troupe.Ref) (missed []emittedEvent) {
	q.expire()
	i, mayBeReturning := q.record.indexOf(player), time.Now().Before(q.returnBy)
	for _, e := range q.kept {
		hadSeat := i >= 0 && !e.at.Before(q.record.Members[i].Since)
		wasInRoom := hadSeat || mayBeReturning
		isForRole := !e.onlySpectators || q.record.spectates(player)
		isForGroup := e.player.IsZero() && wasInRoom && isForRole
		isAddressed := e.player == player || isForGroup
		if isAddressed && e.serial >= q.left[player] {
			missed = append(missed, e)
		}
	}
	return missed
}

// addViewer shows the state to a client. isNew reports that its player has had no viewer.
func (r *roomCore) addViewer(who gate.Viewer, isNew bool) {
	if !isNew || len(r.events.kept) == 0 {
		r.view.Add(who)
		return
	}
	r.view.Now() // the events that wait in the view are for the earlier viewers
	r.view.Add(who)
	for _, e := range r.events.missedBy(who.Player) {
		e.addressees = addressees{player: who.Player}
		r.events.send(e)
	}
}
