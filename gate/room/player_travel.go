// SPDX-License-Identifier: MIT

// A player's journey from one room to another.
//
// A journey has four steps:
//
//  1. The destination holds a place. A refusal has changed nothing so far.
//  2. The player saves the journey, and leaves its room.
//  3. The player applies that room's result.
//  4. The player saves its new pass, and takes the held place.
//
// Steps 1 and 4 are those of each join; see room_join.go. A hold is not stored and expires, so a crash leaks none.
// The player has one pass at a time, so it is never in two rooms. After an interruption, the stored journey
// begins again with a new hold; see player_travel_pending.go. If the destination refuses after step 2, the journey
// turns back to its origin.

package room

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/troupe-go/troupe"
)

var (
	errAwaitsResult    = errors.New("room: the journey waits for the result of the last stay")
	errJourneyReplaced = fmt.Errorf("%w: the result of the last stay has begun another journey", ErrNotFree)
	errTravelInEnter   = fmt.Errorf("%w: a player cannot call Travel in room.Options.Enter", troupe.ErrBadConfig)
)

// Travel moves the player to another room. It secures a place there, leaves the present room, applies that room's
// result, and takes the new seat. Options.Ticket therefore sees what Options.Result has stored, such as a hero's body.
// A player without a seat only enters. The player travels without its party.
//
// After nil, the player has its new seat, or the journey is saved and continues by itself, also after a deploy, a crash
// or the next login. It continues later if a room does not respond, or if the result is held or keeps failing.
// Meanwhile the player is not free for other rooms, and Destination returns to. Another call of Travel
// replaces the journey, and Leave cancels it while the client is connected.
//
// A destination that is missing, full, locked or paused, or has banned the player, refuses before the player
// leaves. Travel then fails as JoinRoom does, and has changed nothing. Options.Enter, Rules.Open and Rules.Join need the
// result, so they run after the departure. If they refuse, or the destination has ended meanwhile, the player
// returns to its old room with a new seat, or else to its Options.Location. To keep the seat, check fees and levels before Travel.
//
// In Options.Result, an atomic handler or a step, Travel only stores the journey together with the other changes, and
// the journey begins after that turn. So a room starts a journey with a result that names the destination. If the room sends
// it with Room.Settle, the player keeps its seat after a refusal.
//
// Travel does nothing if the player already has a seat in a room that suits to; see SkipLastRoom. A paused
// room cannot compute a result, so the player leaves without it, and gets it later with Result.Late.
// During a search, Travel fails with ErrNotFree. After an error without a code, repeat the call.
//
//troupe:ignore
func (p *Player[D, T, R]) Travel(ctx context.Context, to Destination) error {
	return p.core().Travel(ctx, to)
}

func (p *playerCore) Travel(ctx context.Context, to Destination) error {
	err := p.requireTravel(to)
	if err != nil {
		return err
	}
	s, next := &p.state.Stored, p.planJourney(to)
	switch {
	case s.isBoundFor(to):
		return p.save(ctx)
	case troupe.InStep(p):
		p.setJourney(&next)
		return nil
	}
	return p.travel(ctx, &trip{player: p, journey: next})
}

// Destination returns the destination of the player's journey, or the zero value without a journey.
// It is also set while a journey calls Options.Ticket and Options.Enter.
//
//troupe:ignore
func (p *Player[D, T, R]) Destination() Destination { return p.core().Destination() }

func (p *playerCore) Destination() Destination {
	if p.state == nil || p.state.Stored.Journey == nil {
		return Destination{}
	}
	return p.state.Stored.Journey.To
}

func (p *playerCore) requireTravel(to Destination) error {
	isFromRoom := !p.resultFrom.IsZero() // an error would only repeat the result
	switch {
	case p.state == nil:
		return errPlayerNotStarted
	case p.entering:
		return p.service.reportConfig(p.Logger(), errTravelInEnter)
	case isFromRoom:
	case p.state.Stored.Search.Waiting():
		return ErrNotFree
	case !p.limitOf(to).allows():
		return ErrTooManyAttempts
	}
	return p.service.reportConfig(p.Logger(), p.service.checkDestination(to))
}

func (p *playerCore) limitOf(to Destination) *attemptLimit {
	if to.Key == "" {
		return &p.refusedPublicJoins
	}
	return &p.attempts
}

// planJourney returns a journey that begins at the player's seat, or where its present journey has begun.
func (p *playerCore) planJourney(to Destination) journey {
	s, next := &p.state.Stored, journey{To: to}
	switch {
	case s.Pass != 0 && !s.isLeaving():
		next.Origin = s.Room
	case s.Journey != nil:
		next.Origin, next.Leaving = s.Journey.Origin, s.Journey.Leaving
	default:
		next.Origin = p.resultFrom
	}
	if p.skipped.Kind == to.Kind {
		next.Skipped = p.skipped.Name
	}
	p.skipped = troupe.Ref{}
	return next
}

// travel makes one attempt, and returns the error of Travel.
func (p *playerCore) travel(ctx context.Context, t *trip) error {
	defer p.beatParty()
	p.enterFailed = false
	err := t.run(ctx)
	switch {
	case err == nil || !t.hasBegun:
		return p.service.reportConfig(p.Logger(), err)
	case t.isReplaced():
		return errJourneyReplaced
	case errors.Is(err, errAwaitsResult):
		return p.save(ctx)
	case p.state.Stored.isArriving(): // the next heartbeat learns the outcome
		return nil
	case p.enterFailed || isRefusal(err) || !p.mayRetryJourney():
		p.turnBack(ctx, err)
		return p.service.reportConfig(p.Logger(), err)
	}
	p.Logger().Warn("room: journey delayed, retrying", "destination", t.journey.To, "error", err)
	return p.save(ctx)
}

// isRefusal reports whether a repetition of a join would fail again.
func isRefusal(err error) bool {
	return codedError(err) != nil || errors.Is(err, troupe.ErrBadConfig) || errors.Is(err, troupe.ErrBadArguments)
}

// turnBack ends a journey that has failed, and returns the player to its origin.
func (p *playerCore) turnBack(ctx context.Context, cause error) {
	s := &p.state.Stored
	p.Logger().Info("room: journey refused", "destination", s.Journey.To, "error", cause)
	p.noteRefusal(s.Journey.To, cause)
	p.setJourney(s.Journey.back())
	if s.Journey != nil {
		p.continueJourney(ctx)
	}
	_ = p.save(ctx) // the write continues, and package orm logs the cause
}

// A trip is one attempt to complete a journey, in one turn.
type trip struct {
	player  *playerCore
	journey journey
	// hasBegun reports that the player's document has the journey.
	hasBegun bool
}

// isReplaced reports whether Options.Result has begun another journey during the attempt.
func (t *trip) isReplaced() bool {
	return t.hasBegun && !t.player.state.Stored.isBoundFor(t.journey.To)
}

func (t *trip) run(ctx context.Context) error {
	p, to := t.player, t.journey.To
	if p.state.Stored.isLeaving() { // the seat may have ended, so the player cannot keep it
		err := t.leave(ctx)
		if err != nil {
			return err
		}
	}
	if p.state.hasReached(&t.journey) {
		p.setJourney(nil)
		return nil
	}
	countRefusal := sync.OnceFunc(p.limitOf(to).count)
	enter := func(room troupe.Ref, setup roomSetup) (tryNext bool, err error) {
		return repeatIfHoldLost(func() (bool, error) { return t.enter(ctx, room, setup, countRefusal) })
	}
	if to.Key != "" {
		_, err := enter(to.room(), t.journey.setup())
		if errors.Is(err, ErrNoRoom) {
			countRefusal()
		}
		return err
	}
	wanted := roomRequest{Kind: to.Kind, Seats: 1, MayOpen: true}
	if t.journey.Skipped != "" {
		wanted.Tried, wanted.Skipped = []string{t.journey.Skipped}, t.journey.Skipped
	}
	return p.tryPublicRooms(ctx, to.Mode, wanted, enter)
}

// enter is joinOnce, with the departure between the hold and the seat.
func (t *trip) enter(ctx context.Context, room troupe.Ref, setup roomSetup, countRefusal func()) (tryNext bool, err error) {
	if t.isReplaced() {
		return false, errJourneyReplaced
	}
	p, mode := t.player, t.journey.To.Mode
	held, err := p.holdPlaces(ctx, room, holdRequest{roomSetup: setup, Players: []troupe.Ref{p.Ref()}})
	if err != nil {
		return true, err
	}
	if mode != "" && held.Mode != mode {
		send(p, room, releaseRequest{Entries: held.Entries})
		return true, ErrNoRoom
	}
	err = t.depart(ctx)
	if err != nil {
		if t.isReplaced() { // or else the hold serves the next attempt, until it expires
			send(p, room, releaseRequest{Entries: held.Entries})
		}
		return false, err
	}
	p.state.Stored.Journey.Arriving = held.Entries[0].Pass
	return p.takeHeld(ctx, room, setup, held, countRefusal)
}

// depart stores the journey, and gives the seat up. It returns nil once the next ticket has that seat's result.
func (t *trip) depart(ctx context.Context) error {
	p := t.player
	s := &p.state.Stored
	if !t.hasBegun {
		t.hasBegun = true
		p.setJourney(new(t.journey))
	}
	if s.Pass != 0 {
		s.Journey.Leaving = s.Pass
		err := p.save(ctx)
		if err == nil {
			err = t.leave(ctx)
		}
		if err != nil {
			return err
		}
	}
	if s.awaitsResult() {
		return errAwaitsResult
	}
	return nil
}

// leave gives the seat up for the stored journey.
func (t *trip) leave(ctx context.Context) error {
	p := t.player
	to := p.Destination()
	err := p.leaveSeat(ctx)
	if !p.state.Stored.isBoundFor(to) {
		return errJourneyReplaced
	}
	if err == nil {
		p.setRoom(troupe.Ref{})
	}
	return err
}
