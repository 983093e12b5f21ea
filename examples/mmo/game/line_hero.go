// SPDX-License-Identifier: MIT

package game

import (
	"cmp"
	"context"
	"time"

	"github.com/troupe-go/troupe/gate/room"
)

// Body is the part of a character that a line owns during a stay. The ticket
// brings it, and the result returns it.
type Body struct {
	Zone   int64
	X, Y   float32
	HP     int32
	Healed int64 // the part of Stats.Drunk that HP includes
}

// Stats are the attributes that the player's actor owns. A line has a copy.
type Stats struct {
	Level, MaxHP    int32
	Attack, Defense int32
	Drunk           int64 // the hit points of all potions that it has ever used
}

// Ticket is what a line gets when a player joins.
type Ticket struct {
	Name  string
	Look  int32
	Body  Body
	Stats Stats
}

// Prize is what a player gets from a line. A settlement has no Body.
type Prize struct {
	Gain Gain  `json:",omitzero"`
	Body *Body `json:",omitzero"`
}

// Hero is a player's character in a line.
type Hero struct {
	Creature
	Attack, Defense int32
	Healed          int64
	Gain            Gain  `orm:"omitzero"` // not settled yet
	Destination     int64 `orm:"omitzero"` // the zone for which it has left

	stride stride    `orm:"-"`
	told   time.Time `orm:"-"` // when the client was last sent its position
	struck time.Time `orm:"-"`
}

// heroes omits those who have left. Rules.Result removes them from the state,
// but does not run for a player who leaves a broken line.
func (l *Line) heroes(yield func(*Hero) bool) {
	for _, h := range l.Doc.Data.Heroes {
		if h != nil && l.StatusAt(h.Seat) != room.Gone && !yield(h) {
			return
		}
	}
}

func (l *Line) join(seat room.Seat, e room.Entrant[Ticket]) error {
	d, body := &l.Doc.Data, e.Ticket.Body
	h := &Hero{Healed: body.Healed, stride: newStride()}
	h.Creature = Creature{
		Kind: KindHero, ID: e.Player.ID, Serial: l.nextSerial(), Seat: seat,
		Name: e.Ticket.Name, Look: e.Ticket.Look,
		Pos: [2]float32{body.X, body.Y}, HP: max(body.HP, 1),
	}
	h.apply(e.Ticket.Stats)
	if int(seat) == len(d.Heroes) {
		d.Heroes = append(d.Heroes, nil)
	}
	d.Heroes[seat] = h
	return nil
}

// status tells a client where its hero stands, when the client begins to receive the line.
func (l *Line) status(seat room.Seat, status room.Status) {
	if status == room.Present {
		l.tellPlace(l.Doc.Data.Heroes[seat])
	}
}

func (l *Line) result(seat room.Seat) Prize {
	d := &l.Doc.Data
	h := d.Heroes[seat]
	d.Heroes[seat] = nil
	body := Body{X: h.X(), Y: h.Y(), HP: h.HP, Healed: h.Healed}
	if !d.Dungeon.Cleared { // or else the hero has no zone, and goes home
		body.Zone = cmp.Or(h.Destination, d.Map.Zone)
	}
	return Prize{Gain: h.Gain, Body: &body}
}

// Equip updates a hero's stats. Its player repeats the message, so a loss or a
// crash only delays the change.
func (l *Line) Equip(_ context.Context, player int64, stats Stats) error {
	for h := range l.heroes {
		if h.ID == player {
			h.apply(stats)
		}
	}
	return nil
}

// apply is idempotent, so each potion heals once.
func (h *Hero) apply(s Stats) {
	if h.Level != 0 && s.Level > h.Level {
		h.HP = s.MaxHP
	}
	h.Level, h.MaxHP = s.Level, s.MaxHP
	h.Attack, h.Defense = s.Attack, s.Defense
	if s.Drunk > h.Healed {
		h.HP = int32(min(int64(h.HP)+s.Drunk-h.Healed, int64(h.MaxHP)))
		h.Healed = s.Drunk
	}
}
