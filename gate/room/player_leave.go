// SPDX-License-Identifier: MIT

// How a player gives its seat up, also in a room that cannot run. The player is then free at once,
// keeps its pass, and repeats the request until the room has fixed the result or has denied the seat.

package room

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// leaveSeat gives the seat up, and applies its result if the room has one.
func (p *playerCore) leaveSeat(ctx context.Context) error {
	room, pass := p.state.Stored.Room, p.state.Stored.Pass
	reply, err := ask[leaveReply](ctx, p, p.service.addressOf(room), p.leaveRequest(pass))
	switch {
	case err != nil:
		return p.leaveFailedRoom(ctx, err)
	case reply.Held:
		p.freeSeat()
		p.beatParty()
	case reply.Paused:
		p.leaveWithoutResult(true)
	case reply.Outcome == nil:
		return p.dropSeat(ctx)
	default:
		p.applyReply(ctx, room, pass, reply)
	}
	return nil
}

// leaveFailedRoom frees the seat if its room cannot run. Otherwise it returns cause, because the room may still use the seat.
func (p *playerCore) leaveFailedRoom(ctx context.Context, cause error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTimeout) // a blocked room uses up the caller's time
	defer cancel()
	room := p.state.Stored.Room
	var d record
	_, err := p.service.db.Read(ctx, room, &d)
	seatIsSaved := err == nil && d.holder(p.state.Stored.Pass) != nil
	isPaused := seatIsSaved && d.isPaused()
	if !isPaused {
		isOverdue := seatIsSaved && time.Now().After(d.Due)
		isSuspect := isOverdue || isStartFailure(cause)
		if !isSuspect || !p.failsAgain(ctx, room) {
			return cause
		}
		p.Logger().Error("room: player left a room that cannot run", "room", room, "error", cause)
	}
	p.leaveWithoutResult(seatIsSaved)
	p.setRoom(troupe.Ref{})
	return nil
}

// isStartFailure reports whether a call has failed because its room has no working instance.
func isStartFailure(err error) bool {
	causes := []error{troupe.ErrActivation, troupe.ErrUnknownKind, troupe.ErrUnknownMethod, troupe.ErrNoHost, troupe.ErrBadConfig, troupe.ErrActorStopped}
	return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
}

// failsAgain reports whether a room also fails while the database works.
func (p *playerCore) failsAgain(ctx context.Context, room troupe.Ref) bool {
	if !p.service.canSave() || p.service.db.CheckSave(ctx) != nil {
		return false
	}
	_, err := call[noReply](ctx, p, p.service.addressOf(room), wakeRequest{})
	if err == nil {
		return false
	}
	waitsForDelayedSaves := strings.Contains(err.Error(), orm.ErrBacklog.Error()) // from another node, only the text of that error arrives
	return !waitsForDelayedSaves
}

// leaveWithoutResult frees the seat, and starts the repetition of opLeave. It does not save.
func (p *playerCore) leaveWithoutResult(seatIsSaved bool) {
	s := &p.state.Stored
	pass, refund := s.Pass, p.state.refund()
	p.freeSeat()
	past := &s.Past[s.owing(pass)]
	past.Leaving = true
	if !seatIsSaved {
		past.Refund = refund
	}
	p.beatParty()
	p.scheduleBeat()
}

// askForResultsEvery is how often an online player asks for a result that it has failed to apply, or that is held.
const askForResultsEvery = 30 * time.Second

// repeatLeaves runs with each heartbeat. It calls off the turn, so a blocked room does not delay the player's next game.
func (p *playerCore) repeatLeaves() {
	if p.leavesInTransit > 0 {
		return
	}
	asksForAll := p.client.Online() && time.Since(p.askedForResults) >= askForResultsEvery
	if asksForAll {
		p.askedForResults = time.Now()
	}
	for _, past := range p.state.Stored.Past {
		if past.isLeaving() || past.isOwed() && asksForAll {
			p.repeatLeave(past.Room, past.Pass)
		}
	}
}

func (p *playerCore) leaveRequest(pass int64) leaveRequest {
	return leaveRequest{p.passRequest(pass)}
}

func (p *playerCore) repeatLeave(room troupe.Ref, pass int64) {
	node, address, request := p.Node(), p.service.addressOf(room), p.leaveRequest(pass)
	err := troupe.Go(p, func(ctx context.Context) (leaveReply, error) {
		ctx, cancel := context.WithTimeout(ctx, resultTimeout)
		defer cancel()
		return ask[leaveReply](ctx, node, address, request)
	}, func(reply leaveReply, err error) {
		p.leavesInTransit--
		mustRepeat := err != nil || reply.Paused && !reply.Held
		if !mustRepeat {
			_ = p.Do(func(ctx context.Context) { p.completeLeave(ctx, pass, reply) }) // or else the next instance does
		}
	})
	if err == nil {
		p.leavesInTransit++
	}
}

// completeLeave ends the repetition with each heartbeat. A room with neither a result nor a hold has never saved the seat, or has dropped the result.
func (p *playerCore) completeLeave(ctx context.Context, pass int64, reply leaveReply) {
	s := &p.state.Stored
	i := s.owing(pass)
	if i < 0 { // the result has arrived meanwhile
		return
	}
	switch past := s.Past[i]; {
	case reply.Outcome != nil || reply.Held:
		s.Past[i] = stay{Room: past.Room, Pass: pass, Payout: past.Payout}
		p.applyReply(ctx, past.Room, pass, reply)
	case past.Refund == nil:
		s.Past[i] = stay{Room: past.Room}
		p.state.sumOwed()
	default:
		err := p.applyResult(ctx, resultRequest{From: past.Room, Pass: pass, Outcome: past.Refund})
		if err != nil {
			p.Logger().Error("room: result keeps failing, retrying", "room", past.Room, "error", err)
		}
	}
}

// applyReply applies the result in a room's reply, if it has one. The room repeats a result that fails, and logs it.
func (p *playerCore) applyReply(ctx context.Context, room troupe.Ref, pass int64, reply leaveReply) {
	if reply.Outcome != nil {
		_ = p.applyDelivery(ctx, settleRequest{From: room, Pass: pass, Outcome: reply.Outcome, Settlements: reply.Settlements})
	}
}
