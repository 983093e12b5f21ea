// SPDX-License-Identifier: MIT

package cards

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/matchmaking"
)

// RaceTicks is the length of a race, at 10 ticks a second.
const RaceTicks = 1800

// MaxRaceTime ends a race in the mode "endless".
const MaxRaceTime = 6 * time.Minute

// ErrRefused is returned by Race.Fail.
var ErrRefused = &troupe.UserError{Code: 4, Text: "refused"}

// RaceData is the state of a race.
//
//troupe:live 3
type RaceData struct {
	Room  room.Info `live:"all"`
	Ticks int32     `live:"all"`
	// Events has the calls of the rules, other than Tick and Result.
	Events  []Event `live:"all"`
	Levels  []int32 `live:"all"` // of the tickets
	Parties []int32 `live:"all"`
	Cars    []*Car
	Ballast []byte
}

// Event is a call of Rules.Status, or of Rules.Finish with the seat -1.
type Event struct {
	Seat    room.Seat
	Status  room.Status
	Aborted bool
}

// Car is a moving value.
//
//troupe:live 4 space
type Car struct {
	Seat  room.Seat `live:"all"`
	X     float32   `live:"all"`
	Speed float32
}

// Race is a second kind of room, with a tick. Its mode names a function of the rules that panics.
//
//troupe:kind race
type Race struct {
	room.Room[RaceData, Ticket, Prize]
}

// OnActivate continues the saved race.
func (r *Race) OnActivate(ctx context.Context) error {
	d := &r.Doc.Data
	return r.Start(ctx, room.Rules[Ticket, Prize]{
		Open: r.open, Tick: r.tick, Every: 100 * time.Millisecond, Spaces: []room.Space{room.SpaceOf(&d.Cars)},
		MaxSpectators: 2, MaxDuration: MaxRaceTime, MaxPause: 2 * time.Minute,
		Status: func(seat room.Seat, status room.Status) {
			r.panicIn("status")
			d.Events = append(d.Events, Event{Seat: seat, Status: status})
			if status == room.Gone {
				d.Cars = slices.DeleteFunc(d.Cars, func(c *Car) bool { return c.Seat == seat })
			}
		},
		Finish: func(aborted bool) {
			r.panicIn("finish")
			d.Events = append(d.Events, Event{Seat: -1, Aborted: aborted})
		},
		Result: func(room.Seat) Prize {
			r.panicIn("result")
			return Prize{Gold: 5, Ballast: d.Ballast}
		},
	})
}

func (r *Race) panicIn(rule string) {
	if r.Doc.Data.Room.Mode == rule {
		panic("a fault in " + rule)
	}
}

// A race in the mode "relay" refuses the players with these IDs. It names only the first.
const (
	Disqualified = 13
	Unlucky      = 14
)

func (r *Race) open(_ context.Context, o room.Opening[Ticket]) error {
	d := &r.Doc.Data
	for seat, entrant := range o.Players {
		switch {
		case o.Mode != "relay":
		case entrant.Player.ID == Disqualified:
			return &matchmaking.AbortError{Players: []troupe.Ref{entrant.Player}}
		case entrant.Player.ID == Unlucky:
			return ErrRefused
		}
		d.Cars = append(d.Cars, &Car{Seat: room.Seat(seat), X: float32(entrant.Team)})
		d.Levels, d.Parties = append(d.Levels, entrant.Ticket.Level), append(d.Parties, int32(entrant.Party))
	}
	r.panicIn("open")
	return nil
}

func (r *Race) tick() {
	d := &r.Doc.Data
	r.panicIn("tick")
	for _, car := range d.Cars {
		car.X += car.Speed
	}
	d.Ticks++
	if d.Ticks == RaceTicks && d.Room.Mode != "endless" {
		r.End()
	}
}

// Drive sets the speed of the caller's car.
//
//troupe:client
func (r *Race) Drive(_ context.Context, seat room.Seat, speed float32) error {
	for _, car := range r.Doc.Data.Cars {
		if car.Seat == seat {
			car.Speed = speed
		}
	}
	return nil
}

// Bump removes a player. It panics for a seat that does not exist.
//
//troupe:client
func (r *Race) Bump(_ context.Context, _ room.Seat, other room.Seat) error {
	r.Doc.Data.Levels[other] = 0
	r.RemovePlayer(other)
	return nil
}

// Quit ends the race.
//
//troupe:client
func (r *Race) Quit(context.Context, room.Seat) error {
	r.End()
	return nil
}

// Fail changes everything that it can, and is then rolled back.
//
//troupe:client
//troupe:atomic
func (r *Race) Fail(_ context.Context, seat room.Seat) error {
	r.Doc.Data.Levels = nil
	r.RemovePlayer(seat)
	r.SetTimeout(time.Second)
	r.End()
	return ErrRefused
}

// Load makes the state larger.
//
//troupe:client
func (r *Race) Load(_ context.Context, _ room.Seat, bytes int32) error {
	r.Doc.Data.Ballast = make([]byte, bytes)
	return nil
}
