// SPDX-License-Identifier: MIT

package room

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/private"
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

	roomFields
	typed typedRules[T, R]
}

// roomFields is a roomCore without its methods; see typed.go.
type roomFields roomCore

func (r *Room[S, T, R]) core() *roomCore { return (*roomCore)(&r.roomFields) }

// roomCore has the logic of a Room. Start sets its first five fields.
type roomCore struct {
	*troupe.Actor
	self troupe.Ref // the room, which is not the actor in an orphan
	doc  document   // Room.Doc, or nil in an orphan
	data any        // points to Doc.Data, or is nil in an orphan
	game gameRules
	private.OwnRollbacks

	service *service // nil until Start has succeeded
	rules   plainRules
	record  orm.Doc[record]
	info    *Info // in Doc.Data, or nil

	unloaded bool // Doc is not loaded, because of a fault of the game's build
	frozen   bool // the node has stopped the room, because it cannot save
	resuming bool // this turn tries to end a pause
	resumeAt int  // the check at which a paused room tries its rules again
	deciding int  // the running calls of reportStatus and fixResults
	aborting bool // Rules.Finish(true) is running
	// owesPayIn is true from the start of a purchase's step until it calls PayIn.
	owesPayIn bool

	holds  map[int64]hold       // by pass
	offers map[troupe.Ref]entry // of the players who are calling Open themselves
	saves  saves
	large  *largeRoom // nil unless the room is large
	// sizeGuard is nil unless the room lasts.
	sizeGuard *sizeGuard
	// trackers has Now of each live.Tracker of the room.
	trackers []func()
	// delivering has the players whose results are in transit, by pass. The Ref is zero while the result is being saved.
	delivering map[int64]troupe.Ref

	booking                  bool // a booking is being saved, or is in transit
	bookedAt, retryBookingAt int  // in checks
	// These are the times of the last log lines.
	refusedSettlement, refusedCommand, delayedBooking, cutLabel time.Time

	listing     orm.Doc[storedListing]
	listable    bool   // listing is loaded
	directory   string // the key of the directory that gets reports, or empty
	plannedCode string // with which that directory sends players to open this room
	reported    *storedListing
	refusedAt   time.Time // when Rules.Join has refused the last party; zero if it has accepted that party

	place orm.Doc[storedPlace] // loaded only in a place

	view       live.View
	viewers    map[troupe.Ref]*viewer
	events     eventQueue
	nearEvents nearEvents

	ticker, maintenance, alarm troupe.Timer

	advanced            time.Time // when advance has last run
	failureSerial       int       // of the last failure that noteFailures has seen
	responded           time.Time // when the nodes of all present players were last known to run
	reconnected         time.Time // when they first responded again after a failed check
	pinging, pingFailed bool

	ticking   bool // Rules.Tick is running
	resting   bool // the room leaves memory until its next deadline
	recalling bool // ticks wait for the players who were present in the previous instance
	advancing bool // a turn for advance is queued
	checks    int  // of this instance
	idle      int  // checks since the last message
	written   bool // this instance has written to the database, which has fenced all earlier ones
	discarded bool // the database has refused the state
	commands  commandGuard
}

// OnActivate fails. The game's room declares its own OnActivate, which calls Start.
func (r *Room[S, T, R]) OnActivate(context.Context) error { return errRoomNotStarted }

// Start loads the room, and continues it if it is open. Call it in OnActivate. The actor is also
// activated before its opening and after its deletion, so set up the state in Rules.Open.
//
//troupe:ignore
func (r *Room[S, T, R]) Start(ctx context.Context, rules Rules[T, R]) error {
	r.typed = typedRules[T, R]{onOpen: rules.Open, onJoin: rules.Join, onResult: rules.Result}
	core := r.core()
	core.Actor, core.doc, core.game = &r.Actor, &r.Doc, &r.typed
	return core.start(ctx, rules.plain(), &r.Doc.Data)
}

// start is Room.Start. data points to Doc.Data.
func (r *roomCore) start(ctx context.Context, rules plainRules, data any) error {
	svc, err := serviceOf(r)
	if err != nil {
		return err
	}
	r.self, r.data = r.Ref(), data
	err = r.loadRecord(ctx, svc, &rules)
	if err != nil {
		return err
	}
	fault := r.load(ctx, rules)
	switch {
	case fault == nil:
		r.info = fieldOf[Info](svc, data)
	case r.record.Data.exists() && isFaultOfBuild(fault):
		r.unload()
	default:
		return fault
	}
	return r.continueRoom(ctx, svc, fault)
}

// unload makes the room run on its record alone.
func (r *roomCore) unload() {
	r.unloaded, r.rules.Tick, r.rules.Spaces, r.rules.Finish = true, nil, nil, nil
	if stored := r.record.Data.MaxPause; r.isOrphan() && stored > 0 {
		r.rules.MaxPause = stored
	}
}

// continueRoom follows the loads. fault is why the state is not loaded, or nil.
func (r *roomCore) continueRoom(ctx context.Context, svc *service, fault error) error {
	r.service = svc
	r.viewers, r.delivering = map[troupe.Ref]*viewer{}, map[int64]troupe.Ref{}
	r.holds, r.offers, r.saves.replies = map[int64]hold{}, map[troupe.Ref]entry{}, map[fact]*pendingReply{}
	r.noteSize()
	if !r.record.Data.exists() {
		if name := svc.placeOf(r.self); name != "" {
			return r.openPlace(ctx, name)
		}
		return nil
	}
	if r.record.Data.Discarded {
		r.dropRules()
	}
	r.noteEndless()
	r.notePlaceTicks()
	r.openReserve()
	r.loadFailures()
	r.takeOver()
	r.record.Data.MaxPlayers = cmp.Or(r.rules.MaxPlayers, r.record.Data.MaxPlayers)
	r.record.Data.MaxPause = r.rules.MaxPause
	err := r.watchActivation(ctx)
	if err != nil || !r.record.Data.exists() {
		return err
	}
	r.pauseIfBroken(fault)
	if r.record.Data.Timeout > 0 {
		svc.monitor.want() // for Info.Deadline
	}
	return r.run()
}

func (r *roomCore) loadRecord(ctx context.Context, svc *service, rules *plainRules) error {
	r.Attach(departure{r})
	r.Attach(handlerGuard{r})
	r.Attach(freezeWatch{r.freezing})
	err := r.loadOwn(ctx, svc, &r.record)
	if err == nil {
		err = r.loadPlace(ctx, svc, rules)
	}
	r.listable = svc.cfg.PublicRooms && max(rules.MaxPlayers, r.record.Data.MaxPlayers) > 0
	if err != nil || !r.listable {
		return err
	}
	err = r.loadOwn(ctx, svc, &r.listing)
	r.directory = r.listing.Data.Directory
	return err
}

// ownDocument is the record, the listing or the storedPlace.
type ownDocument interface {
	Load(ctx context.Context, owner orm.Owner) error
	LoadKey(ctx context.Context, owner orm.Owner, key string) error
}

func (r *roomCore) loadOwn(ctx context.Context, svc *service, doc ownDocument) error {
	if !r.isOrphan() {
		return doc.Load(ctx, r)
	}
	_, storedKind := svc.db.KindNames(r.self.Kind)
	key, err := orm.Key(troupe.Name(storedKind, r.self.Name))
	if err != nil {
		return err
	}
	return doc.LoadKey(ctx, r, key)
}

// load applies the game's rules, and loads its state.
func (r *roomCore) load(ctx context.Context, rules plainRules) (err error) {
	r.rules, err = rules.withDefaults()
	if err != nil {
		r.rules, _ = plainRules{Endless: rules.Endless && !rules.hasMaxDuration}.withDefaults() // the defaults are valid
		return err
	}
	err = recovered(func() error { return r.doc.Load(ctx, r) }) // it runs the game's upgrades
	if err != nil {
		return err
	}
	for _, s := range r.rules.Spaces {
		err = s.open(r)
		if err != nil {
			return err
		}
	}
	return r.showState()
}

// run starts the timers of an open room.
func (r *roomCore) run() (err error) {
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

func (r *roomCore) tick(context.Context) {
	d := &r.record.Data
	awaitsViewers := r.recalling && slices.ContainsFunc(d.Members, r.lacksView)
	if d.ended() || d.isPaused() || awaitsViewers {
		return
	}
	r.ticking = true
	r.guard(r.rules.Tick) // a panic ends the instance
	r.ticking = false
	r.syncSpaces()
}

// Seats returns the number of seats, including those whose players are Gone. It grows when players join.
//
//troupe:ignore
func (r *Room[S, T, R]) Seats() int { return r.core().Seats() }

func (r *roomCore) Seats() int { return len(r.record.Data.Members) }

// PlayerAt returns the player of a seat, or the zero Ref if the room has no such seat. The ID of
// the player is its key in a map that is tagged live:"each".
//
//troupe:ignore
func (r *Room[S, T, R]) PlayerAt(seat Seat) troupe.Ref { return r.core().PlayerAt(seat) }

func (r *roomCore) PlayerAt(seat Seat) troupe.Ref {
	if seat < 0 || int(seat) >= r.Seats() {
		return troupe.Ref{}
	}
	return r.record.Data.Members[seat].Player
}

// StatusAt returns the presence of a seat's player. It returns Gone if the room has no such seat.
// The statuses do not change after the room has ended. Only in Rules.Finish(true), a leaver is Absent if
// it gets an aborted result although its result was not held.
//
//troupe:ignore
func (r *Room[S, T, R]) StatusAt(seat Seat) Status { return r.core().StatusAt(seat) }

func (r *roomCore) StatusAt(seat Seat) Status {
	if seat < 0 || int(seat) >= r.Seats() {
		return Gone
	}
	return r.statusForRules(&r.record.Data.Members[seat])
}

// End ends the game. Commands, ticks and the timeout stop. After this turn, each player gets its
// result and is free. The room is deleted after Rules.Keep. A room also ends when all its players are Gone; see SetKeepEmpty.
// In a place, End only logs an error; see DeleteRoom.
//
//troupe:ignore
func (r *Room[S, T, R]) End() { r.core().End() }

func (r *roomCore) End() {
	if r.record.Data.Place {
		_ = r.service.reportConfig(r.Logger(), errEndOfPlace) // the place continues
		return
	}
	r.end()
}

func (r *roomCore) end() {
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
func (r *Room[S, T, R]) RemovePlayer(seat Seat) { r.core().RemovePlayer(seat) }

func (r *roomCore) RemovePlayer(seat Seat) { r.setStatus(seat, Gone) }

// SetTimeout calls Rules.Timeout after d, for example to limit the time of a move. It replaces the
// previous timeout, and 0 cancels it. A negative d is due at once. Unlike a timer, the timeout is stored with the state, and an
// outage extends it. Without Rules.Timeout, the timeout ends a room that is no place.
//
//troupe:ignore
func (r *Room[S, T, R]) SetTimeout(d time.Duration) { r.core().SetTimeout(d) }

func (r *roomCore) SetTimeout(d time.Duration) {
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
// Aborted, and with its stake. Operators call it in the console, and the game may call it too. It does
// nothing after the room has ended, unless the room is paused.
//
// A working room with Rules.Endless and Rules.Result gives ordinary results instead, unless it has Rules.Finish or is a match.
// A place, and an endless room with SetKeepEmpty, only remove their players, and keep their state; see DeleteRoom.
//
//troupe:support
func (r *Room[S, T, R]) AbortRoom(ctx context.Context) error { return r.core().AbortRoom(ctx) }

func (r *roomCore) AbortRoom(ctx context.Context) error {
	if r.service == nil || !r.record.Data.outlastsPlayers() {
		return r.DeleteRoom(ctx)
	}
	r.releaseAll()
	return r.save(ctx)
}

// abort ends a room that cannot continue, and tells the operator.
func (r *roomCore) abort(cause string) {
	r.endByAbort()
	if r.record.Data.Aborted {
		r.Logger().Error("room: aborted", "cause", cause)
	}
}

func (r *roomCore) endByAbort() {
	d, hasResults := &r.record.Data, r.hasResultsForAbort()
	hasEnded := r.decideLeavers()
	if hasEnded {
		return
	}
	d.Aborted, d.AbortHasResults = true, hasResults
	if d.isPaused() {
		r.endPause()
	}
	r.end()
	r.changed()
}

// hasResultsForAbort reports whether Rules.Result only returns what a player has already won. Rules.Finish may
// pay the same prizes for an abort, and the result of a match may change a rating.
func (r *roomCore) hasResultsForAbort() bool {
	d := &r.record.Data
	works := !d.isPaused() && !r.unloaded && !r.discarded
	isEndless := r.rules.Endless || d.Place
	collectsPrizes := isEndless && r.rules.hasResult && r.rules.Finish == nil
	return works && collectsPrizes && !d.Matched
}

// RoomMessage receives the messages of this package. Games do not call it.
func (r *Room[S, T, R]) RoomMessage(ctx context.Context, data []byte) (reply []byte, err error) {
	return r.core().RoomMessage(ctx, data)
}

func (r *roomCore) RoomMessage(ctx context.Context, data []byte) (reply []byte, err error) {
	if r.service == nil {
		return nil, errRoomNotStarted
	}
	r.idle = 0
	if !r.record.Data.exists() {
		defer r.passivateSoon()
	}
	switch operationOf(data) {
	case opWake:
		return nil, r.wake(ctx)
	case opOpen:
		return serve(ctx, data, r.open)
	case opBeat:
		return note(data, r.beat)
	case opWatch:
		return serve(ctx, data, r.watch)
	case opHide:
		return note(data, func(m hideRequest) { r.hide(m.From) })
	case opCheck:
		return serve(ctx, data, r.check)
	case opLeave:
		return serve(ctx, data, r.leave)
	case opHold:
		return serve(ctx, data, r.hold)
	case opRelease:
		defer r.report()
		return note(data, func(m releaseRequest) { r.release(m.Entries) })
	case opSit:
		return serve(ctx, data, r.sit)
	case opSize:
		return json.Marshal(sizeReply{MaxPlayers: r.size()})
	case opErase:
		return receive(ctx, data, r.erase)
	default:
		return nil, unknownOperation(data)
	}
}

// changed follows each change of the record. It starts nothing but a turn that reads the record
// again, so the rollback of an atomic command undoes the whole change.
func (r *roomCore) changed() {
	r.record.Data.renewLease(time.Now())
	r.publish()
	r.advanceSoon()
}

// advanceSoon is the part of changed that suffices for a change which neither clients nor the directory see.
func (r *roomCore) advanceSoon() {
	if r.advancing {
		return
	}
	err := r.Do(func(ctx context.Context) {
		r.advancing = false
		r.advance(ctx)
	})
	r.advancing = err == nil // or else the next instance continues
}

// publish copies the record to the listing, and to the Info of the game's state.
func (r *roomCore) publish() {
	r.updateListing()
	if r.info == nil {
		return
	}
	d, members := &r.record.Data, r.info.Members[:0]
	for _, m := range d.Members {
		if m.Left {
			m.Status = Gone
		}
		members = append(members, Member{Name: m.Name, Status: r.statusForRules(&m), Stake: m.Stake})
	}
	*r.info = Info{Members: members, Mode: d.Mode, Over: d.ended(), Aborted: d.Aborted, Key: r.self.Name, Access: d.Access, Pot: d.Pot}
	if d.Timeout > 0 && !d.isPaused() && !r.frozen {
		r.info.Deadline = r.timeoutEnd()
	}
}

// stats returns counters that no metric shows for an orphan.
func (r *roomCore) stats() *stats {
	if r.isOrphan() {
		return &stats{}
	}
	return r.service.stats[r.self.Kind]
}

// guard runs a function of the rules, and counts its panic.
func (r *roomCore) guard(rule func()) {
	completed := false
	defer func() {
		if !completed {
			r.service.panics.add(r.self)
			send(r, r.self, wakeRequest{}) // without viewers, the restart would wait for the watchdog
		}
	}()
	rule()
	completed = true
}
