// SPDX-License-Identifier: MIT

// How a player applies settlements and results, each exactly once.

package room

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strconv"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/userjson"
)

// serveSettlement returns a failure in its reply, because the room also needs to know what has succeeded.
func (p *playerCore) serveSettlement(ctx context.Context, m settleRequest) (settleReply, error) {
	err := p.applyDelivery(ctx, m)
	reply := settleReply{Applied: p.state.Stored.settledFor(m.Pass)}
	if m.Settlements != nil && !p.state.Stored.expects(m.Pass) {
		reply.Applied = m.Settlements.last()
	}
	if err == nil {
		return reply, nil
	}
	reply.Failure = cut(err.Error(), maxCauseBytes)
	return reply, p.save(ctx)
}

// applyResult is applyDelivery without settlements.
func (p *playerCore) applyResult(ctx context.Context, m resultRequest) error {
	return p.applyDelivery(ctx, settleRequest{resultRequest: m})
}

// applyDelivery frees the seat if the stay has ended, and applies each settlement and the result. It returns nil once
// all that is saved. A repetition only saves again.
func (p *playerCore) applyDelivery(ctx context.Context, m settleRequest) error {
	s := &p.state.Stored
	if !s.expects(m.Pass) {
		return p.save(ctx)
	}
	if m.Outcome != nil || m.Held != nil {
		defer p.beatParty()
		p.endStay(m)
	}
	err := p.applySettlements(ctx, m)
	if err != nil {
		return err
	}
	if m.Outcome == nil {
		return p.save(ctx)
	}
	return troupe.RunAtomic(ctx, p, func(ctx context.Context) error {
		origin := resultOrigin{room: m.From, id: resultID(m.Pass), isLate: s.hasMovedOn(m.Pass)}
		s.Past[s.owing(m.Pass)] = stay{Room: m.From}
		s.forgetSettlements()
		p.state.sumOwed()
		return p.callResult(ctx, origin, m.Outcome)
	})
}

// endStay frees the seat, and notes the payout that is owed. It does not save.
func (p *playerCore) endStay(m settleRequest) {
	s, o := &p.state.Stored, m.Outcome
	if o == nil {
		o = m.Held
	}
	if s.Pass == m.Pass {
		p.takeSeat(o.Seat, "") // a short game can end before the player knows its seat
		p.freeSeat()
		if o.Vacated {
			p.state.Seat = Spectator
		}
		if o.Banned {
			p.forgetRoom()
		}
	}
	if m.Outcome != nil {
		s.Past[s.owing(m.Pass)].Payout = o.Payout
		p.state.sumOwed()
	}
}

// applySettlements applies and saves those settlements that are new.
func (p *playerCore) applySettlements(ctx context.Context, m settleRequest) error {
	s, list := &p.state.Stored, m.Settlements
	if list == nil {
		return nil
	}
	for number := max(list.First, s.settledFor(m.Pass)+1); number <= list.last(); number++ {
		o := &outcome{Seat: list.Seat, Mode: list.Mode, Value: list.Values[number-list.First], interim: true}
		err := troupe.RunAtomic(ctx, p, func(ctx context.Context) error {
			s.noteSettlement(m.Pass, number)
			origin := resultOrigin{room: m.From, id: fmt.Sprint(resultID(m.Pass), "-", number), isLate: s.hasMovedOn(m.Pass)}
			return p.callResult(ctx, origin, o)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func resultID(pass int64) string { return strconv.FormatInt(pass, 36) }

// resultOrigin has the fields of a Result that the player adds to the room's outcome.
type resultOrigin struct {
	room   troupe.Ref
	id     string
	isLate bool
}

func (p *playerCore) callResult(ctx context.Context, origin resultOrigin, o *outcome) error {
	result, value := p.game.newResult(origin, o)
	if !o.Aborted {
		err := userjson.Unmarshal([]byte(o.Value), value)
		if err != nil {
			return fmt.Errorf("room: the result does not fit %v: %w", reflect.TypeOf(value).Elem(), err)
		}
	}
	hasPrize := o.Payout > 0 || o.interim
	if !p.opts.hasResult && hasPrize {
		return errNoResult
	}
	if !p.opts.hasResult {
		return nil
	}
	p.doc.Because("result of " + origin.room.String())
	p.resultFrom = origin.room
	defer func() { p.resultFrom = troupe.Ref{} }()
	return recovered(func() error { return p.game.applyResult(ctx, result) })
}

// settledStay has the number of the last settlement that the player has applied for a pass.
type settledStay struct {
	Pass, Last int64
}

// expects reports whether the player has not applied the result of a pass yet.
func (s *stored) expects(pass int64) bool { return pass != 0 && s.Pass == pass || s.owing(pass) >= 0 }

func (s *stored) settledFor(pass int64) int64 {
	for _, settled := range s.Settled {
		if settled.Pass == pass {
			return settled.Last
		}
	}
	return 0
}

func (s *stored) noteSettlement(pass, number int64) {
	s.Settled = slices.DeleteFunc(s.Settled, func(settled settledStay) bool { return settled.Pass == pass })
	s.Settled = append(s.Settled, settledStay{Pass: pass, Last: number})
	s.forgetSettlements()
}

// forgetSettlements removes the numbers of the stays whose results are applied.
func (s *stored) forgetSettlements() {
	s.Settled = slices.DeleteFunc(s.Settled, func(settled settledStay) bool { return !s.expects(settled.Pass) })
	if len(s.Settled) == 0 {
		s.Settled = nil
	}
}

func (s *State) sumOwed() {
	s.Owed = 0
	for _, past := range s.Stored.Past {
		// Stored results of c1eded0f keep their payout after it was applied.
		if past.Pass != 0 {
			s.Owed = min(s.Owed+past.Payout, maxStake)
		}
	}
}
