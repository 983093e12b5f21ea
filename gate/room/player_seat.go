// SPDX-License-Identifier: MIT

// A player's seat, from its reservation to its result.
//
// A connected member sends a heartbeat every 3 s. It shows the room to the client, proves the
// player's presence, and repairs every lost message. A player gives a seat up only for a result, or
// after a call in which the room has written to the database and then denied the pass. That write
// excludes a late save by an earlier activation.

package room

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/userjson"
)

// Spectate shows a room to a player without a seat in it, until Leave or the room's deletion. The
// kind and key of a room are in the State of its players. A spectator sees the fields tagged all.
//
// Spectate fails with ErrNotFree, ErrNoRoom, ErrFull, ErrBanned or ErrTooManyAttempts.
//
//troupe:ignore
func (p *Player[D, T, R]) Spectate(ctx context.Context, room troupe.Ref) error {
	return p.core().Spectate(ctx, room)
}

func (p *playerCore) Spectate(ctx context.Context, room troupe.Ref) error {
	err := p.requireFree()
	if err != nil {
		return err
	}
	valid := p.service.rooms[room.Kind] && isKey(room.Name)
	room = troupe.Name(room.Kind, room.Name)
	err = p.lookUp(ctx, room, valid, ErrNoRoom)
	if err != nil {
		return err
	}
	p.viewer = gate.Viewer{}
	viewer := p.currentViewer()
	reply, err := call[watchReply](ctx, p, room, watchRequest{From: p.Ref(), Viewer: viewer, Name: p.name()})
	if err != nil {
		return err
	}
	p.setRoom(room)
	p.viewer = viewer
	p.state.Kind, p.state.Room, p.state.Seat = room.Kind, room.Name, Spectator
	p.state.Paused, p.state.Stored.Spectates = reply.Paused, p.opts.Location != nil
	p.scheduleBeat()
	return nil
}

// requireFree returns ErrNotFree if the player has a seat, a search or a journey. It also asks the room about
// the seat, which an offline player would otherwise not do.
func (p *playerCore) requireFree() error {
	if p.state == nil {
		return errPlayerNotStarted
	}
	if p.state.isFree() {
		return nil
	}
	p.beat()
	return ErrNotFree
}

// setRoom replaces the room of a player without a seat. The client receives the new room after the next heartbeat.
func (p *playerCore) setRoom(room troupe.Ref) {
	s := p.state
	if !s.Stored.Room.IsZero() && s.Stored.Room != room && !p.viewer.IsZero() {
		send(p, p.service.addressOf(s.Stored.Room), hideRequest{From: p.Ref()}) // or else the viewer expires
	}
	s.Stored.Room, s.Kind, s.Room, s.Seat, s.Paused = room, "", "", 0, false
	s.Stored.Spectates = false
	p.viewer = gate.Viewer{}
}

func (p *playerCore) serveReservation(ctx context.Context, m reserveRequest) (reserveReply, error) {
	if m.Party != "" && m.Party != p.state.Party.Code {
		return reserveReply{}, p.denyParty(m.Party)
	}
	e, err := p.reserveInvited(ctx, Entry{Room: m.From, Mode: m.Mode, Matched: m.Matched}, cmp.Or(m.Pass, newPass()))
	if m.From == p.state.Stored.Room {
		p.attempt = m.Attempt
	}
	if errors.Is(err, errMatchRefused) {
		return reserveReply{Refusal: &troupe.UserError{Code: ErrNotOpened.Code, Text: err.Error()}}, nil
	}
	return reserveReply{Entries: []entry{e}}, err
}

// reserve saves a pass for a room that is about to open, or has a hold. A repetition returns the first pass.
func (p *playerCore) reserve(ctx context.Context, e Entry, pass int64) (entry, error) {
	if p.state == nil {
		return entry{}, errPlayerNotStarted
	}
	if troupe.InStep(p) {
		return entry{}, errSeatInStep
	}
	s := &p.state.Stored
	repeated := s.Pass != 0 && s.Room == e.Room
	offered := s.Pass == 0 && s.Search.Offer == e.Room.Name
	isForJourney := s.Pass == 0 && s.Journey != nil && s.Journey.Arriving == pass
	switch {
	case repeated, e.Matched && offered, isForJourney:
	case e.Matched:
		return entry{}, ErrNotFree
	default:
		err := p.requireFree()
		if err != nil {
			return entry{}, err
		}
	}
	ticket, err := p.encodedTicket(e)
	if err != nil {
		return entry{}, err
	}
	p.attempt = 0
	if repeated {
		err = p.save(ctx)
	} else {
		err = p.enter(ctx, e, pass)
	}
	return entry{Player: p.Ref(), Pass: s.Pass, Name: p.name(), Ticket: ticket, Stake: s.Stake}, err
}

// errMatchRefused marks a failure of Options.Enter or Options.Ticket in a match. The room names that player, which ends its search.
var errMatchRefused = errors.New("the player refused its seat")

// enter calls Options.Enter, and saves its changes together with a new pass.
func (p *playerCore) enter(ctx context.Context, e Entry, pass int64) error {
	defer p.scheduleBeat()
	refused := false
	err := troupe.RunAtomic(ctx, p, func(ctx context.Context) error {
		err := p.callEnter(ctx, e)
		refused = err != nil
		if refused {
			return err
		}
		p.setRoom(e.Room)
		s := &p.state.Stored
		s.Pass, s.Entered, s.Mode = pass, p.opts.Enter != nil, e.Mode
		return nil
	})
	if refused && e.Matched {
		return fmt.Errorf("%w: %w", errMatchRefused, err)
	}
	return err
}

func (p *playerCore) encodedTicket(e Entry) (json.RawMessage, error) {
	searched := p.state.Stored.Search.Ticket
	if e.Matched && searched != "" {
		return json.RawMessage(searched), nil
	}
	var ticket any
	err := recovered(func() error {
		ticket = p.game.ticket(e.Mode)
		return nil
	})
	if err == nil {
		return userjson.Marshal(ticket)
	}
	p.enterFailed = true
	p.Logger().Error("room: Ticket panicked", "room", e.Room, "error", err)
	if e.Matched {
		return nil, fmt.Errorf("%w: %w", errMatchRefused, err)
	}
	return nil, err
}

func (p *playerCore) noteSeated(m seatedNotice) {
	switch s := &p.state.Stored; {
	case s.owing(m.Pass) >= 0: // the player may have left while the room could not run
		p.repeatLeaves()
	case !s.isAt(m.From, m.Pass):
	case p.state.isReserved():
		p.takeSeat(m.Seat, m.Code)
	case p.client.Online(): // a new instance of the room has no viewers
		p.viewer = gate.Viewer{}
		p.beat()
	}
}

// takeSeat records that the reserved room has opened.
func (p *playerCore) takeSeat(seat Seat, code string) {
	s := p.state
	if !s.isReserved() {
		return
	}
	s.Kind, s.Room, s.Seat, s.Code = s.Stored.Room.Kind, s.Stored.Room.Name, seat, code
	s.Playing, s.Searching, s.Expired = true, false, false
	p.noteArrival()
	p.beat()
}

// doubtRoom handles a room's message that it does not know the player. The refusal of an attempt to
// open is final for that attempt. Another message can be outdated, so a player with a seat asks again.
func (p *playerCore) doubtRoom(ctx context.Context, m unknownNotice) error {
	switch {
	case !p.state.Stored.isAt(m.From, m.Pass):
		return nil
	case p.state.Stored.Pass == 0:
		p.forgetRoom()
		return nil
	case m.Attempt == 0 || p.attempt == 0:
		return p.checkSeat(ctx)
	case m.Attempt == p.attempt:
		return p.dropSeat(ctx)
	}
	return nil // a later attempt has reserved the seat again
}

// forgetRoom is setRoom for a room that has no viewer to remove.
func (p *playerCore) forgetRoom() {
	p.state.Stored.Room = troupe.Ref{}
	p.setRoom(troupe.Ref{})
}

func (p *playerCore) passRequest(pass int64) passRequest {
	return passRequest{From: p.Ref(), Pass: pass}
}

// checkSeat asks the room for the player's seat, and frees a seat that does not exist.
func (p *playerCore) checkSeat(ctx context.Context) error {
	s := &p.state.Stored
	reply, err := ask[seatReply](ctx, p, p.service.addressOf(s.Room), checkRequest{p.passRequest(s.Pass)})
	if err != nil {
		return err
	}
	if reply.Seated {
		p.takeSeat(reply.Seat, reply.Code)
		return nil
	}
	return p.dropSeat(ctx)
}

// dropSeat frees a seat for which no room will send a result. If the aborted result for
// Options.Enter fails, the seat stays, and the next heartbeat leads here again.
func (p *playerCore) dropSeat(ctx context.Context) error {
	s := p.state
	room, pass, refund := s.Stored.Room, s.Stored.Pass, s.refund()
	if s.Playing {
		p.Logger().Warn("room: seat freed, its room does not know it", "room", room)
	}
	defer p.beatParty()
	return troupe.RunAtomic(ctx, p, func(ctx context.Context) error {
		s.clearSeat()
		p.forgetRoom()
		p.searchChanged()
		// A player that still holds the offer returns to the queue, or the match opens the room again.
		if s.Stored.Search.Match == room.Name {
			p.endSearch(room.Name)
		}
		if refund == nil {
			return nil
		}
		err := p.callResult(ctx, resultOrigin{room: room, id: resultID(pass)}, refund)
		if err != nil {
			p.Logger().Error("room: result keeps failing, retrying", "room", room, "error", err)
		}
		return err
	})
}

// callEnter runs Options.Enter, and returns its panic as an error.
func (p *playerCore) callEnter(ctx context.Context, e Entry) error {
	p.state.Stored.Stake = 0
	if p.opts.Enter == nil {
		return nil
	}
	p.doc.Because("seat in " + e.Room.String())
	p.entering = true
	err := recovered(func() error { return p.opts.Enter(ctx, e) })
	p.entering, p.enterFailed = false, err != nil
	if errors.Is(err, troupe.ErrPanic) {
		p.Logger().Error("room: Enter panicked", "room", e.Room, "error", err)
	}
	return err
}

// freeSeat makes the player free, and keeps its pass for the result. It does not save.
func (p *playerCore) freeSeat() {
	s := &p.state.Stored
	for _, lost := range s.remember(stay{Room: s.Room, Pass: s.Pass}) {
		p.Logger().Error("room: result dropped", "room", lost.Room, "error", "the player has failed to apply too many results")
	}
	p.state.clearSeat()
	p.announceSeat()
	p.endSearch(s.Room.Name)
	p.askedForResults = time.Now()
}

// AbortRoom aborts the player's room; see Room.AbortRoom. Operators call it in the console. If the
// room fails, AbortRoom still frees this player's seat, and returns the room's error. A seat with a
// stake is freed only if the database has that seat.
//
//troupe:support
func (p *Player[D, T, R]) AbortRoom(ctx context.Context) error { return p.core().AbortRoom(ctx) }

func (p *playerCore) AbortRoom(ctx context.Context) error {
	if p.state == nil {
		return errPlayerNotStarted
	}
	s := &p.state.Stored
	room := s.Room
	if s.Pass == 0 {
		i := slices.IndexFunc(s.Past, func(past stay) bool { return p.waitsForStoppedRoom(ctx, past) })
		if i < 0 {
			return ErrNoSeat
		}
		room = s.Past[i].Room
	}
	limited, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	err := troupe.CallFrom(limited, p, p.service.addressOf(room), "AbortRoom", nil)
	if err == nil || s.Pass == 0 {
		return err
	}
	failure := p.abandonSeat(ctx, errors.Is(err, ErrNoRoom))
	if failure != nil {
		return fmt.Errorf("%v was not aborted: %w; the player's seat was not freed: %w", room, err, failure)
	}
	return fmt.Errorf("the player's seat is free, but %v was not aborted: %w", room, err)
}

// waitsForStoppedRoom reports whether the result of a past stay needs a room that cannot run. A hold alone is no reason for an abort.
func (p *playerCore) waitsForStoppedRoom(ctx context.Context, past stay) bool {
	if !past.isOwed() {
		return false
	}
	if past.Leaving || !p.service.isHosted(past.Room.Kind) {
		return true
	}
	var stored record
	_, err := p.service.db.Read(ctx, past.Room, &stored)
	return err == nil && stored.isPaused()
}

// abandonSeat frees a seat without its room. A room that has opened can still send the result later.
func (p *playerCore) abandonSeat(ctx context.Context, roomIsMissing bool) error {
	if roomIsMissing {
		return p.leaveSeat(ctx)
	}
	s := p.state
	var stored record
	_, err := p.service.db.Read(ctx, s.Stored.Room, &stored)
	seatIsSaved := stored.holder(s.Stored.Pass) != nil
	switch {
	case seatIsSaved:
	case s.Stored.Stake > 0: // the room may or may not save the seat
		return errors.Join(errors.New("its stake is in doubt until the room responds"), err)
	case s.isReserved():
		return p.dropSeat(ctx)
	}
	p.leaveWithoutResult(seatIsSaved)
	p.forgetRoom()
	return p.save(ctx)
}
