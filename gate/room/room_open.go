// SPDX-License-Identifier: MIT

// The opening and the deletion of a room.
//
// A room opens in one turn. It asks each player to reserve a seat, and the player saves a random
// pass. The room then saves its members with their passes. If the room does not open, the players
// learn that by their heartbeats.

package room

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/userjson"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
)

// rememberFor is how long a deleted room refuses to open again, if the game has chosen its key.
const rememberFor = 24 * time.Hour

// briefReservation is how long a room first waits for its players, if one of them has called Open. The
// others may be calling Open too, and cannot respond until the room has read their requests.
const briefReservation = 500 * time.Millisecond

// open opens the room once.
func (r *roomCore) open(ctx context.Context, m openRequest) (openReply, error) {
	if !r.record.Data.Opened.IsZero() {
		return openReply{Refusal: r.record.Data.refusalOfRepetition(m)}, r.save(ctx) // the save of the first call may have failed
	}
	attempt := newPass()
	err := r.reserveSeats(ctx, m, attempt)
	if m.Polls && errors.Is(err, troupe.ErrTimeout) {
		return openReply{Pending: true}, nil
	}
	clear(r.offers)
	if err != nil {
		return r.refuse(ctx, m.Entries, attempt, err)
	}
	rollBack := r.service.documents().Checkpoint(r) // it also withdraws the durable messages of Rules.Open
	err = r.begin(ctx, m)
	begun := err == nil
	if begun {
		err = r.record.Save(ctx)
	}
	if !begun || isRefusedDocument(err) {
		rollBack()
		return r.refuse(ctx, m.Entries, attempt, err)
	}
	r.stats().opened.Add(1)
	r.openReserve()
	err = errors.Join(err, r.run()) // after a failed save, the write continues
	if err != nil {
		return openReply{}, err
	}
	r.written = true
	r.tellSeated(m.Entries)
	return openReply{}, nil
}

// refusalOfRepetition returns the error of Open for a key that has had its opening. It is nil if that opening has given the
// caller what it has asked for: the players have their seats, or can take them with JoinRoom.
func (r *record) refusalOfRepetition(m openRequest) *troupe.UserError {
	lacksSeat := func(e entry) bool { return r.indexOf(e.Player) < 0 }
	switch {
	case !m.Remember || !slices.ContainsFunc(m.Entries, lacksSeat):
		return nil
	case !r.exists() || r.ended():
		return ErrNoRoom
	case r.Access < ByKey:
		return ErrLocked
	}
	return nil
}

// reserveSeats completes the entries that have no pass yet. It calls their players concurrently.
func (r *roomCore) reserveSeats(ctx context.Context, m openRequest, attempt int64) error {
	timeout := callTimeout
	if m.Polls {
		timeout = briefReservation
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	node, request := r.Node(), reserveRequest{From: r.self, Attempt: attempt, Mode: m.Mode, Matched: m.Matched, Party: m.Party}
	errs := make([]error, len(m.Entries))
	refusals := make([]*troupe.UserError, len(m.Entries))
	var calls sync.WaitGroup
	for i := range m.Entries {
		e := &m.Entries[i]
		if e.Pass != 0 {
			r.offers[e.Player] = *e
		}
		if offer, ok := r.offers[e.Player]; ok {
			*e = offer
			continue
		}
		calls.Go(func() {
			reply, err := call[reserveReply](ctx, node, e.Player, request)
			for _, reserved := range reply.Entries {
				e.Pass, e.Name, e.Ticket, e.Stake = reserved.Pass, reserved.Name, reserved.Ticket, reserved.Stake
			}
			errs[i], refusals[i] = err, reply.Refusal
		})
	}
	calls.Wait()
	var named matchmaking.AbortError
	for i, refusal := range refusals {
		if refusal != nil {
			errs[i], named.Players = refusal, append(named.Players, m.Entries[i].Player)
		}
	}
	if len(named.Players) > 0 {
		errs = append(errs, &named)
	}
	return errors.Join(errs...)
}

// begin creates the record, and lets the game set up its state and its seats.
func (r *roomCore) begin(ctx context.Context, m openRequest) (err error) {
	switch limit := r.rules.MaxPlayers; {
	case r.unloaded:
		return errors.New("the previous room with this key is being deleted")
	case !m.place && !m.Matched && r.service.linesOf(r.self.Kind, m.Mode) > 0:
		return fmt.Errorf("its mode %q is the name of a place; choose another mode", m.Mode)
	case limit > 0 && len(m.Entries) > limit:
		return fmt.Errorf("it has %d players, but Rules.MaxPlayers is %d", len(m.Entries), limit)
	}
	now := time.Now()
	d := record{
		Due: now.Add(lease), Opened: now, Mode: m.Mode, Matched: m.Matched, Remember: m.Remember, Access: m.Access, Code: m.Code,
		MaxPlayers: r.rules.MaxPlayers, MaxPause: r.rules.MaxPause, Place: m.place,
	}
	players := make([]entrant, len(m.Entries))
	for i, e := range m.Entries {
		players[i], err = r.entrantOf(e)
		if err != nil {
			return err
		}
		d.Members = append(d.Members, memberOf(e))
	}
	r.record.Data = d
	r.noteEndless()
	r.noteSize()
	r.takeOver()
	r.publish()
	err = recovered(func() error { return r.game.open(ctx, &m, players) })
	r.publish() // Rules.Open may have replaced the state
	if err == nil && r.size() > 0 && len(players) > r.size() {
		return ErrPartyTooLarge
	}
	for seat := 0; err == nil && seat < len(players); seat++ {
		err = r.callJoin(Seat(seat), players[seat])
	}
	return err
}

func (r *roomCore) entrantOf(e entry) (entrant, error) {
	decoded, ticket := r.game.newEntrant(&e)
	err := userjson.Unmarshal(e.Ticket, ticket)
	if err != nil {
		return nil, fmt.Errorf("the ticket of %v: %w", e.Player, err)
	}
	return decoded, nil
}

func memberOf(e entry) member {
	return member{Player: e.Player, Name: e.Name, Pass: e.Pass, Status: Absent, Since: time.Now(), Stake: e.Stake, Paid: e.Stake}
}

// refuse undoes an opening, and frees the seats.
func (r *roomCore) refuse(ctx context.Context, entries []entry, attempt int64, cause error) (openReply, error) {
	r.record.Data = record{}
	err := r.deleteDocuments(ctx)
	if err != nil { // an earlier activation may still open the room
		attempt = 0
	}
	for _, e := range entries {
		if e.Pass != 0 {
			send(r, e.Player, unknownNotice{From: r.self, Pass: e.Pass, Attempt: attempt})
		}
	}
	r.stats().refused.Add(1)
	reply := openReply{Refusal: ErrNotOpened, NotOpened: true}
	if named, ok := errors.AsType[*matchmaking.AbortError](cause); ok {
		reply.Players = named.Players
	}
	if coded := codedError(cause); coded != nil {
		reply.Refusal = coded
		return reply, err
	}
	if errors.Is(cause, troupe.ErrPanic) || isRefusedDocument(cause) {
		r.Logger().Error("room: not opened", "error", cause)
	} else {
		r.Logger().Warn("room: not opened", "error", cause)
	}
	return reply, err
}

// codedError returns the part of an error that is meant for clients, or nil.
func codedError(err error) *troupe.UserError {
	var coded troupe.Coder
	if !errors.As(err, &coded) || coded.ErrorCode() == 0 {
		return nil
	}
	return &troupe.UserError{Code: coded.ErrorCode(), Text: fmt.Sprint(coded)}
}

// isRefusedDocument reports whether a save would fail again with the same state.
func isRefusedDocument(err error) bool {
	return errors.Is(err, orm.ErrTooLarge) || errors.Is(err, orm.ErrValue)
}

// delete removes a room that has ended and has delivered its results.
func (r *roomCore) delete(ctx context.Context) error {
	for player := range r.viewers {
		r.dismiss(player)
	}
	err := r.deleteDocuments(ctx)
	if !r.record.Data.exists() { // after an error, the write continues
		r.maintenance.Stop()
		r.Passivate()
	}
	return err
}

// deleteDocuments removes the record last, so that the watchdog finds a deletion that was interrupted.
func (r *roomCore) deleteDocuments(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTimeout)
	defer cancel()
	err := r.deleteState(ctx)
	hasListing := r.listing.Exists() || r.listing.Dirty()
	if err == nil && hasListing {
		err = r.listing.Delete(ctx)
	}
	if err == nil && (r.place.Exists() || r.place.Dirty()) {
		err = r.place.Delete(ctx)
	}
	if err != nil {
		return err
	}
	d := &r.record.Data
	if d.exists() && (d.Remember || r.isOrphan()) {
		now := time.Now()
		*d = record{Opened: d.Opened, Deleted: now, Due: now.Add(rememberFor), Remember: d.Remember, HasState: r.isOrphan()}
		if d.HasState {
			d.Due = d.nextStateDeletion()
		}
		err = r.record.Save(ctx)
	} else {
		err = r.record.Delete(ctx)
	}
	r.written = r.written || err == nil
	return err
}

// deleteState deletes the game's document, also one that cannot be decoded.
func (r *roomCore) deleteState(ctx context.Context) error {
	if r.isOrphan() {
		return nil
	}
	if r.unloaded {
		err := r.doc.Load(private.SkipData(ctx), r)
		if err != nil && !errors.Is(err, orm.ErrLoaded) {
			return err
		}
	} else if !r.doc.Exists() && !r.doc.Dirty() {
		return nil
	}
	return r.doc.Delete(ctx)
}

// wake deletes the record of a deleted room when it is due. For an open room, Start has done the work.
func (r *roomCore) wake(ctx context.Context) error {
	d := &r.record.Data
	if d.exists() || time.Now().Before(d.Due) {
		return nil
	}
	if r.awaitsKind() {
		d.Due = d.nextStateDeletion()
		return nil
	}
	if d.HasState && d.Remember {
		err := r.deleteState(ctx)
		if err != nil {
			return err
		}
		d.HasState = false
	}
	isRemembered := !d.Deleted.IsZero() && !d.HasState
	if isRemembered && !r.service.monitor.reached(r.phaseEnd) {
		d.Due = r.phaseEnd()
		return nil
	}
	return r.deleteDocuments(ctx)
}

// passivateSoon removes an actor without a room from memory, after the players of a refused opening
// have checked their seats.
func (r *roomCore) passivateSoon() {
	r.After(maxSampleGap-reportTime, func(ctx context.Context) {
		if !r.record.Data.Deleted.IsZero() {
			_ = r.wake(ctx) // the report has arrived; after an error, the watchdog wakes the room again
		}
		r.expireHolds()
		r.report()
		switch {
		case r.record.Data.exists():
		case len(r.holds) > 0:
			r.passivateSoon()
		default:
			r.Passivate()
		}
	})
}
