// SPDX-License-Identifier: MIT

package roommodel

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

// The rules of the two kinds of room. A race has the shortest grace time that is allowed, and a table can leave memory.
const (
	RaceGrace  = 10 * time.Second
	TableGrace = 150 * time.Second
	MoveTime   = 2 * time.Minute

	raceSteps  = 120
	tableMoves = 5
	keep       = 10 * time.Second
)

// The modes in which a room fails.
const (
	// Refused makes Rules.Open fail.
	Refused = "refused"
	// Doomed makes the tick of a race panic from its tenth step on.
	Doomed = "doomed"
)

// ErrRefused is the error of a move with a negative number, and of a room in the mode Refused.
var ErrRefused = &troupe.UserError{Code: 1, Text: "refused"}

// State is the state of both kinds of room.
//
//troupe:live 2
type State struct {
	Room room.Info `live:"all"`
	// Opening is drawn by Rules.Open.
	Opening int64 `live:"all"`
	// Steps counts the ticks and the ordinary commands.
	Steps int            `live:"all"`
	Hands map[int64]Hand `live:"each"`

	Mode  string
	Seats []SeatState
	// Moves are the numbers of the atomic commands, and 0 for each timeout.
	Moves           []int64
	Opened, Moved   time.Time
	Finished, Abort bool
	// Instance is drawn by each activation.
	Instance int64 `orm:"-"`
}

// Hand is the secret of one player.
type Hand struct{ Owner int64 }

// SeatState is what the rules know about a seat.
type SeatState struct {
	Player  int64
	Removed bool // by a command
	Gone    bool
	Prize   int64
}

// rules are the rules that both kinds of room share.
type rules struct {
	*room.Room[State, Ticket, Prize]
	observer Observer
}

func rulesOf(r *room.Room[State, Ticket, Prize]) rules {
	observer, _ := troupe.Service[Observer](r)
	return rules{Room: r, observer: observer}
}

func (r rules) with(own room.Rules[Ticket, Prize]) room.Rules[Ticket, Prize] {
	own.Open, own.Status, own.Finish, own.Result = r.open, r.status, r.finish, r.prize
	own.Show = r.show
	own.Every, own.Keep, own.MaxSpectators = 250*time.Millisecond, keep, 2
	return own
}

func (r rules) loaded() {
	r.Doc.Data.Instance = r.observer.Draw()
	r.observer.Loaded(r.Ref(), r.Node().Name(), &r.Doc.Data)
}

func (r rules) open(_ context.Context, o room.Opening[Ticket]) error {
	d := &r.Doc.Data
	d.Opening, d.Mode, d.Opened, d.Hands = r.observer.Draw(), o.Mode, time.Now(), map[int64]Hand{}
	for _, entrant := range o.Players {
		d.Seats = append(d.Seats, SeatState{Player: entrant.Player.ID})
		d.Hands[entrant.Player.ID] = Hand{Owner: entrant.Ticket.Player}
	}
	r.startTurn()
	if o.Mode == Refused {
		return ErrRefused
	}
	return nil
}

func (r rules) startTurn() {
	if r.Ref().Kind == "table" {
		r.Doc.Data.Moved = time.Now()
		r.SetTimeout(MoveTime)
	}
}

func (r rules) status(seat room.Seat, status room.Status) {
	if status == room.Gone {
		r.Doc.Data.Seats[seat].Gone = true
		r.observer.Gone(r.Ref(), &r.Doc.Data, seat)
	}
}

func (r rules) finish(aborted bool) {
	d := &r.Doc.Data
	d.Finished, d.Abort = true, aborted
	r.push(r.Room, "over", r.picture())
	for i, seat := range d.Seats { // of the last players who become Gone together, Rules.Status reports only one
		if !seat.Gone {
			r.status(room.Seat(i), r.StatusAt(room.Seat(i)))
		}
	}
}

func (r rules) prize(seat room.Seat) Prize {
	r.Doc.Data.Seats[seat].Prize = r.observer.Draw()
	return Prize{Number: r.Doc.Data.Seats[seat].Prize}
}

func (r rules) step() {
	r.Doc.Data.Steps++
	r.push(r.Room, "step", r.picture())
	r.observer.Stepped(r.Ref(), &r.Doc.Data)
}

func (r rules) tick() {
	d := &r.Doc.Data
	if d.Mode == Doomed && d.Steps >= 10 {
		r.observer.Panics(r.Ref())
		panic("a fault in the tick")
	}
	r.step()
	if d.Steps >= raceSteps {
		r.End()
	}
}

func (r rules) timeout() {
	r.observer.TimedOut(r.Ref(), &r.Doc.Data)
	_ = r.move(0) // only a negative number fails
}

// move changes everything that it can before it fails.
func (r rules) move(number int64) error {
	d := &r.Doc.Data
	d.Moves = append(d.Moves, number)
	r.push(r.Room, "moved", number)
	r.startTurn()
	if len(d.Moves) >= tableMoves || number < 0 {
		r.End()
	}
	if number < 0 {
		return ErrRefused
	}
	return nil
}

func (r rules) removeNext(seat room.Seat) {
	next := (seat + 1) % room.Seat(r.Seats())
	r.Doc.Data.Seats[next].Removed = true
	r.RemovePlayer(next)
}

// Race is a room with a tick.
//
//troupe:kind race
type Race struct {
	room.Room[State, Ticket, Prize]
}

// OnActivate continues the saved race.
func (r *Race) OnActivate(ctx context.Context) error {
	game := rulesOf(&r.Room)
	err := r.Start(ctx, game.with(room.Rules[Ticket, Prize]{Tick: game.tick, Grace: RaceGrace, MaxPause: 20 * time.Second}))
	if err == nil {
		game.loaded()
	}
	return err
}

// Step is an ordinary command.
//
//troupe:client
func (r *Race) Step(context.Context, room.Seat) error {
	rulesOf(&r.Room).step()
	return nil
}

// Move is an atomic command. It returns State.Opening.
//
//troupe:client
//troupe:atomic
func (r *Race) Move(_ context.Context, _ room.Seat, number int64) (opening int64, err error) {
	return r.Doc.Data.Opening, rulesOf(&r.Room).move(number)
}

// Count reports the order of commands.
//
//troupe:client
func (r *Race) Count(_ context.Context, _ room.Seat, series int64, index int32) error {
	rulesOf(&r.Room).observer.Counted(series, index)
	return nil
}

// Bump removes the player of the next seat.
//
//troupe:client
func (r *Race) Bump(_ context.Context, seat room.Seat) error {
	rulesOf(&r.Room).removeNext(seat)
	return nil
}

// Table is a room without a tick.
//
//troupe:kind table
type Table struct {
	room.Room[State, Ticket, Prize]
}

// OnActivate continues the saved game.
func (t *Table) OnActivate(ctx context.Context) error {
	game := rulesOf(&t.Room)
	err := t.Start(ctx, game.with(room.Rules[Ticket, Prize]{Timeout: game.timeout, Grace: TableGrace}))
	if err == nil {
		game.loaded()
	}
	return err
}

// Step is an ordinary command.
//
//troupe:client
func (t *Table) Step(context.Context, room.Seat) error {
	rulesOf(&t.Room).step()
	return nil
}

// Move is an atomic command. It returns State.Opening.
//
//troupe:client
//troupe:atomic
func (t *Table) Move(_ context.Context, _ room.Seat, number int64) (opening int64, err error) {
	return t.Doc.Data.Opening, rulesOf(&t.Room).move(number)
}

// Count reports the order of commands.
//
//troupe:client
func (t *Table) Count(_ context.Context, _ room.Seat, series int64, index int32) error {
	rulesOf(&t.Room).observer.Counted(series, index)
	return nil
}
