// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
)

// Room is embedded in a game's room, in place of troupe.Actor. S is the room's state: a document
// type with the directive //troupe:live. T and R are the game's types of tickets and results.
//
// A method of the game's room with the directive //troupe:client is a command. Its first parameter
// after the context is a Seat, which the server fills in. Only the players of a running room can call it.
//
// Use the methods of Room only on the actor's turn.
//
//troupe:ignore
type Room[S, T, R any] struct {
	troupe.Actor
	// Doc is the game's state. Players and spectators see its fields with a live tag.
	Doc orm.Doc[S]

	service *service // nil until Start has succeeded
	rules   Rules[T, R]
	record  orm.Doc[record]
	info    *Info // in Doc.Data, or nil

	view    live.View
	viewers map[troupe.Ref]*viewer

	ticker, maintenance, alarm troupe.Timer

	failureSerial       int       // of the last failure that noteFailures has seen
	responded           time.Time // when the nodes of all present players were last known to run
	reconnected         time.Time // when they first responded again after a failed check
	pinging, pingFailed bool

	recalling  bool          // ticks wait for the players who were present in the previous instance
	advancing  bool          // a turn for advance is queued
	delivering map[Seat]bool // the results that are in transit
	checks     int           // of this instance
	idle       int           // checks since the last message
	written    bool          // this instance has written to the database, which has fenced all earlier ones
	discarded  bool          // the database has refused the state
	lastPanic  time.Time     // of a command that was logged
}

// OnActivate fails. The game's room declares its own OnActivate, which calls Start.
func (r *Room[S, T, R]) OnActivate(context.Context) error { return errRoomNotStarted }

// Start loads the room, and continues it if it is open. Call it in OnActivate. The actor is also
// activated before its opening and after its deletion, so set up the state in Rules.Open.
//
//troupe:ignore
func (r *Room[S, T, R]) Start(ctx context.Context, rules Rules[T, R]) error {
	svc, err := serviceOf(r)
	if err != nil {
		return err
	}
	r.rules, err = rules.withDefaults()
	if err != nil {
		return err
	}
	err = r.load(ctx)
	if err != nil {
		return err
	}
	r.service, r.info = svc, fieldOf[Info](svc, &r.Doc.Data)
	r.viewers, r.delivering = map[troupe.Ref]*viewer{}, map[Seat]bool{}
	if !r.record.Data.exists() {
		return nil
	}
	r.takeOver()
	if svc.panics.take(r.Ref()) {
		r.abort("its rules keep panicking")
	}
	if r.record.Data.Timeout > 0 {
		svc.monitor.want() // for Info.Deadline
	}
	r.recallPlayers()
	return r.run()
}

func (r *Room[S, T, R]) load(ctx context.Context) error {
	r.Attach(departure{&r.record.Data})
	err := r.record.Load(ctx, r)
	if err != nil {
		return err
	}
	err = r.Doc.Load(ctx, r)
	if err != nil {
		return err
	}
	for _, s := range r.rules.Spaces {
		err = s.open(r)
		if err != nil {
			return err
		}
	}
	return r.view.Show(r, &r.Doc, live.Every(r.rules.Every))
}

// run starts the timers of an open room.
func (r *Room[S, T, R]) run() (err error) {
	r.changed()
	if r.rules.Tick != nil && !r.record.Data.ended() {
		r.ticker, err = r.Every(r.rules.Every, r.tick)
		if err != nil {
			return err
		}
	}
	r.maintenance, err = r.Every(maintainEvery, r.maintain)
	return err
}

func (r *Room[S, T, R]) tick(context.Context) {
	if r.record.Data.ended() || r.recalling && slices.ContainsFunc(r.record.Data.Members, r.lacksView) {
		return
	}
	r.guard(r.rules.Tick)
	r.syncSpaces()
}

// Seats returns the number of seats, including those whose players are Gone.
//
//troupe:ignore
func (r *Room[S, T, R]) Seats() int { return len(r.record.Data.Members) }

// PlayerAt returns the player of a seat, or the zero Ref if the room has no such seat. The ID of
// the player is its key in a map that is tagged live:"each".
//
//troupe:ignore
func (r *Room[S, T, R]) PlayerAt(seat Seat) troupe.Ref {
	if seat < 0 || int(seat) >= r.Seats() {
		return troupe.Ref{}
	}
	return r.record.Data.Members[seat].Player
}

// StatusAt returns the presence of a seat's player. It returns Gone if the room has no such seat.
// The statuses do not change after the room has ended.
//
//troupe:ignore
func (r *Room[S, T, R]) StatusAt(seat Seat) Status {
	if seat < 0 || int(seat) >= r.Seats() {
		return Gone
	}
	return r.record.Data.Members[seat].Status
}

// End ends the game. Commands, ticks and the timeout stop. After this turn, each player gets its
// result and is free. The room is deleted after Rules.Keep. A room also ends when all its players are Gone.
//
//troupe:ignore
func (r *Room[S, T, R]) End() {
	d := &r.record.Data
	if !d.exists() || d.ended() {
		return
	}
	d.Ended, d.Timeout = time.Now(), 0
	r.changed()
}

// RemovePlayer makes a player Gone, for example after its elimination. Rules.Status is called at
// once. After this turn, the player gets its result and is free, and watches the room until it leaves.
//
//troupe:ignore
func (r *Room[S, T, R]) RemovePlayer(seat Seat) { r.setStatus(seat, Gone) }

// SetTimeout calls Rules.Timeout after d, for example to limit the time of a move. It replaces the
// previous timeout, and 0 cancels it. A negative d is due at once. Unlike a timer, the timeout is stored with the state, and an
// outage extends it. Without Rules.Timeout, the timeout ends the room.
//
//troupe:ignore
func (r *Room[S, T, R]) SetTimeout(d time.Duration) {
	data := &r.record.Data
	if !data.exists() || data.ended() {
		return
	}
	if d < 0 {
		d = time.Nanosecond
	}
	data.TimeoutSet, data.Timeout = time.Now(), d
	r.changed()
}

// AbortRoom ends the game without results: each player that has none yet gets a Result with
// Aborted. Operators call it in the console, and the game may call it too. It does nothing after
// the room has ended.
//
//troupe:support
func (r *Room[S, T, R]) AbortRoom(ctx context.Context) error {
	if r.service == nil {
		return errRoomNotStarted
	}
	if !r.record.Data.exists() {
		return ErrNoRoom
	}
	if !r.record.Data.ended() {
		r.record.Data.Aborted = true
		r.End()
	}
	return r.save(ctx)
}

// abort ends a room that cannot continue, and tells the operator.
func (r *Room[S, T, R]) abort(cause string) {
	r.Logger().Error("room: aborted", "cause", cause)
	r.record.Data.Aborted = true
	r.End()
	r.changed()
}

// RoomMessage receives the messages of this package. Games do not call it.
func (r *Room[S, T, R]) RoomMessage(ctx context.Context, data []byte) (reply []byte, err error) {
	if r.service == nil {
		return nil, errRoomNotStarted
	}
	r.idle = 0
	return serve(ctx, data, r.handle)
}

func (r *Room[S, T, R]) handle(ctx context.Context, m message) (*message, error) {
	if !r.record.Data.exists() {
		defer r.passivateSoon()
	}
	switch m.Op {
	case opWake:
		return nil, r.wake(ctx)
	case opOpen:
		return r.open(ctx, m)
	case opBeat:
		r.beat(m)
		return nil, nil
	case opWatch:
		return nil, r.show(m.From, m.Viewer)
	case opHide:
		r.hide(m.From)
		return nil, nil
	case opCheck:
		return r.check(ctx, m.Pass)
	case opLeave:
		return r.leave(ctx, m.Pass)
	case opErase:
		return nil, r.erase(ctx, m.From)
	default:
		return nil, unknownOperation(m)
	}
}

// changed follows each change of the record. It starts nothing but a turn that reads the record
// again, so the rollback of an atomic command undoes the whole change.
func (r *Room[S, T, R]) changed() {
	r.record.Data.renewLease(time.Now())
	r.publish()
	if r.advancing {
		return
	}
	err := r.Do(func(ctx context.Context) {
		r.advancing = false
		r.advance(ctx)
	})
	r.advancing = err == nil // or else the next instance continues
}

// publish copies the record to the Info of the game's state.
func (r *Room[S, T, R]) publish() {
	if r.info == nil {
		return
	}
	d, members := &r.record.Data, r.info.Members[:0]
	for _, m := range d.Members {
		members = append(members, Member{Name: m.Name, Status: m.Status})
	}
	*r.info = Info{Members: members, Mode: d.Mode, Over: d.ended(), Aborted: d.Aborted, Key: r.Key()}
	if d.Timeout > 0 {
		r.info.Deadline = r.timeoutEnd()
	}
}

// guard runs a function of the rules, and counts its panic.
func (r *Room[S, T, R]) guard(rule func()) {
	completed := false
	defer func() {
		if !completed {
			r.service.panics.add(r.Ref())
		}
	}()
	rule()
	completed = true
}

// save saves both documents. A room whose state the database refuses could never end, so it is aborted.
func (r *Room[S, T, R]) save(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	err := r.record.Save(ctx)
	if isRefusedDocument(err) && !r.discarded {
		return r.discardState(ctx, err)
	}
	return err
}

// discardState aborts the room, and drops all that may be too large: the game's state, and the
// results that no player has been sent.
func (r *Room[S, T, R]) discardState(ctx context.Context, cause error) error {
	r.discarded = true
	r.abort(fmt.Sprintf("its state or its results cannot be saved: %v", cause))
	for i := range r.record.Data.Members {
		m := &r.record.Data.Members[i]
		if m.Failures == 0 && !r.delivering[Seat(i)] {
			m.Outcome = nil
		}
	}
	r.decide()
	err := r.Doc.Delete(ctx)
	r.publish()
	return err
}
