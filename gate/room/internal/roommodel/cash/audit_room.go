// SPDX-License-Identifier: MIT

// The room's journal, and the commands that only the model needs.

package cash

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
)

// MaxPause lets a paused room try its rules once more before it is aborted.
const MaxPause = 80 * time.Second

// HeldFor bounds the hold of a player who leaves during a hand. At the end of the hand, that player adds Fine to the pot.
const (
	HeldFor = 15 * time.Second
	Fine    = 7
)

// An Event is an entry of a room's journal. It has no amount that comes from package room.
type Event struct {
	Kind   string
	Seat   room.Seat `orm:"omitzero"`
	Player int64     `orm:"omitzero"`
	Chips  int64     `orm:"omitzero"`
	// Way and Access are set for Joined. Way is ByOpening for all players of the opening.
	Way    string      `orm:"omitzero"`
	Access room.Access `orm:"omitzero"`
	// Time is set for Held and Decided, in Unix milliseconds.
	Time int64 `orm:"omitzero"`
}

// The values of Event.Kind.
const (
	Joined    = "joined"
	Wagered   = "wagered"
	Won       = "won"
	TakenBack = "taken back"
	Settled   = "settled" // Event.Chips has the points
	Held      = "held"
	Fined     = "fined"
	Banned    = "banned"
	Decided   = "decided"
	Finished  = "finished"
	// Failed precedes a panic or a refusal, so it must never be saved.
	Failed = "failed"
)

func (s *State) record(e Event) { s.Journal = append(s.Journal, e) }

// An audit runs the rules of the guide, records them in the journal, and adds the faults of the node's Build.
type audit struct {
	room    *room.Room[State, Ticket, Prize]
	state   *State
	game    room.Rules[Ticket, Prize]
	broken  string
	tracker live.Tracker
	openers int // the players of the opening for whom Rules.Join has not run yet
}

func startAudited(ctx context.Context, r *room.Room[State, Ticket, Prize], rules room.Rules[Ticket, Prize]) error {
	build, _ := troupe.Service[*Build](r)
	a := &audit{room: r, state: &r.Doc.Data, game: rules, broken: build.Broken}
	rules.Open, rules.Join, rules.Status = a.open, a.join, a.status
	rules.Timeout, rules.Finish, rules.Result = a.timeout, a.finish, a.result
	if rules.Tick != nil {
		rules.Tick = a.tick
	}
	rules.Grace, rules.Keep, rules.MaxPause = 20*time.Second, 10*time.Second, MaxPause
	rules.MaxDuration = 24 * time.Hour // MaxPause then aborts an endless table too
	if build.Zones && rules.Endless {
		rules.MaxPlayers, rules.NoCommandPause = 1024, true
	}
	if build.OwnProtocol {
		rules.Show = a.show
	}
	err := r.Start(ctx, rules)
	if err == nil && build.OwnProtocol {
		err = a.tracker.Track(r, a.state, a.pushInfo)
	}
	if err == nil && r.Seats() > 0 {
		a.panicIfBroken("OnActivate")
	}
	return err
}

func (a *audit) panicIfBroken(rule string) {
	if a.broken == rule {
		a.state.record(Event{Kind: Failed})
		panic("a fault in " + rule)
	}
}

func (a *audit) open(_ context.Context, o room.Opening[Ticket]) error {
	a.openers = len(o.Players)
	return a.room.SetMaxPlayers(Seats)
}

// join refuses some players after it has seated them.
func (a *audit) join(seat room.Seat, e room.Entrant[Ticket]) (err error) {
	way := e.Ticket.Way
	if a.openers > 0 {
		a.openers--
		way = ByOpening
	}
	a.state.record(Event{Kind: Joined, Seat: seat, Player: e.Player.ID, Way: way, Access: a.state.Room.Access})
	a.state.Bets[seat], a.state.Held[seat] = 0, false
	if a.game.Join != nil {
		err = a.game.Join(seat, e)
	}
	if rand.N(12) > 0 {
		return err
	}
	a.state.record(Event{Kind: Failed})
	if rand.N(2) == 0 {
		panic("a fault in Join")
	}
	return ErrRefused
}

func (a *audit) status(seat room.Seat, status room.Status) {
	if status == room.Gone && !a.state.Room.Deadline.IsZero() {
		a.room.HoldResult(seat, HeldFor)
		a.state.Held[seat] = true
		a.state.record(Event{Kind: Held, Seat: seat, Player: a.room.PlayerAt(seat).ID, Time: time.Now().UnixMilli()})
	}
	a.game.Status(seat, status)
	a.panicIfBroken("Status")
}

func (a *audit) tick() {
	a.game.Tick()
	a.panicIfBroken("Tick")
}

func (a *audit) timeout() {
	a.fineLeavers()
	a.recordWinner()
	a.game.Timeout()
	a.panicIfBroken("Timeout")
}

// fineLeavers ends most holds. The others expire.
func (a *audit) fineLeavers() {
	for seat := range room.Seat(Seats) {
		if !a.state.Held[seat] || rand.N(4) == 0 {
			continue
		}
		err := a.room.MoveStake(seat, room.Pot, min(Fine, a.room.StakeAt(seat)))
		if err != nil {
			a.state.record(Event{Kind: Failed})
		}
		a.room.HoldResult(seat, 0)
		a.state.Held[seat] = false
		a.state.record(Event{Kind: Fined, Seat: seat, Player: a.room.PlayerAt(seat).ID})
	}
}

func (a *audit) finish(aborted bool) {
	if a.game.Finish != nil {
		if !aborted {
			a.recordWinner()
		}
		a.game.Finish(aborted)
	}
	a.state.record(Event{Kind: Finished})
	if aborted && a.broken == "Finish" { // the room must end, so it keeps the changes
		panic("a fault in Finish")
	}
	a.panicIfBroken("Finish")
}

func (a *audit) result(seat room.Seat) Prize {
	a.state.Held[seat] = false
	a.state.record(Event{Kind: Decided, Seat: seat, Player: a.room.PlayerAt(seat).ID, Time: time.Now().UnixMilli()})
	a.panicIfBroken("Result")
	return Prize{}
}

func (a *audit) recordWinner() {
	if winner, ok := a.state.leader(); ok {
		a.state.record(Event{Kind: Won, Seat: winner})
		clear(a.state.Bets[:])
	}
}

// OnActivate continues the saved match.
func (m *Match) OnActivate(ctx context.Context) error { return startAudited(ctx, &m.Room, m.rules()) }

// OnActivate continues the saved table.
func (t *Table) OnActivate(ctx context.Context) error { return startAudited(ctx, &t.Room, t.rules()) }

// Wager is Bet with an entry in the journal. player is the sender.
//
//troupe:client
func (t *Table) Wager(ctx context.Context, seat room.Seat, player, chips int64) error {
	err := t.Bet(ctx, seat, chips)
	if err != nil {
		return err
	}
	t.Doc.Data.Bets[seat] += chips
	t.Doc.Data.record(Event{Kind: Wagered, Seat: seat, Player: player, Chips: chips})
	if build, _ := troupe.Service[*Build](t); build.Broken == "Wager" {
		t.Doc.Data.record(Event{Kind: Failed})
		panic("a fault in Wager")
	}
	return nil
}

// TakeBack returns the sender's bets of the present hand.
//
//troupe:client
func (t *Table) TakeBack(_ context.Context, seat room.Seat, player int64) error {
	d := &t.Doc.Data
	err := t.MoveStake(room.Pot, seat, d.Bets[seat])
	if err == nil {
		d.Bets[seat], d.Scores[seat] = 0, 0
		d.record(Event{Kind: TakenBack, Seat: seat, Player: player})
	}
	return err
}

// Score gives the sender points during its stay.
//
//troupe:client
func (t *Table) Score(_ context.Context, seat room.Seat, player, points int64) error {
	err := t.Settle(seat, Prize{Points: points})
	if err == nil {
		t.Doc.Data.record(Event{Kind: Settled, Seat: seat, Player: player, Chips: points})
	}
	return err
}

// Fumble creates gold, and then panics.
//
//troupe:client
func (t *Table) Fumble(_ context.Context, seat room.Seat) error {
	err := t.MoveStake(room.House, seat, 1000)
	if err != nil {
		return err
	}
	t.Doc.Data.record(Event{Kind: Failed})
	panic("a fault in a command")
}

// BanNext bans the last player of the next seat.
//
//troupe:client
func (t *Table) BanNext(_ context.Context, seat room.Seat) error {
	player := t.PlayerAt((seat + 1) % room.Seat(t.Seats()))
	t.Doc.Data.record(Event{Kind: Banned, Player: player.ID})
	t.Ban(player)
	return nil
}

// Admit sets the table's room.Access.
//
//troupe:client
func (t *Table) Admit(_ context.Context, _ room.Seat, access int32) error {
	t.SetAccess(room.Access(access))
	return nil
}

// Unseat takes a player's seat away: it removes the player, or ends the table.
func (t *Table) Unseat(_ context.Context, player int64, end bool) error {
	if end {
		t.End()
	}
	for seat := range room.Seat(t.Seats()) {
		if t.PlayerAt(seat).ID == player {
			t.RemovePlayer(seat)
		}
	}
	return nil
}
