// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
)

const (
	turnTime = 20 * time.Second
	awayTime = time.Second      // for the computer, and for players who have missed two turns
	keepTime = 10 * time.Minute // after the end of a game
)

// Room is a game.
type Room struct {
	troupe.Actor
	doc  orm.Doc[RoomData]
	view live.View
}

// OnActivate continues the saved game.
func (r *Room) OnActivate(ctx context.Context) error {
	if err := r.doc.Load(ctx, r); err != nil {
		return err
	}
	if _, err := r.Every(time.Second, r.tick); err != nil {
		return err
	}
	return r.view.Show(r, &r.doc)
}

// Wake activates the room, which starts its timer.
func (r *Room) Wake(context.Context) error { return nil }

// Open begins the game. A repeated call changes nothing.
func (r *Room) Open(ctx context.Context, guests []Guest) error {
	d := &r.doc.Data
	if len(d.Guests) > 0 {
		return r.doc.Save(ctx) // the save of the first call may have failed
	}
	d.Guests, d.Board = slices.Clone(guests), newBoard(len(guests))
	for _, g := range d.Guests {
		d.Seats = append(d.Seats, Seat{Name: g.Name})
	}
	return r.next(ctx, rand.IntN(len(guests)))
}

// next gives the turn to a seat, or ends the game. It then saves.
func (r *Room) next(ctx context.Context, turn int) error {
	d := &r.doc.Data
	for i := range d.Seats {
		d.Seats[i].Fields = int32(d.Board.fields(i))
	}
	d.Turn = int32(turn % len(d.Seats))
	d.Over = d.Board.fields(-1) == 0 || int(d.Idle) >= 2*len(d.Seats)
	now, timeout := time.Now(), turnTime
	if d.Guests[d.Turn].Player == "" || d.Seats[d.Turn].Missed >= 2 {
		timeout = awayTime
	}
	if d.Over {
		timeout = keepTime
		for i := range d.Seats {
			d.Seats[i].Points = d.beaten(i)
		}
	}
	d.Due, d.Left = now.Add(timeout), int32(timeout/time.Second)
	return r.doc.Save(ctx)
}

// beaten returns the number of seats that have fewer fields than the given one.
func (d *RoomData) beaten(seat int) (n int32) {
	for _, s := range d.Seats {
		if s.Fields < d.Seats[seat].Fields {
			n++
		}
	}
	return n
}

// tick runs every second. It repeats invitations and payments, moves for a player whose time is up, and deletes a
// finished room.
func (r *Room) tick(ctx context.Context) {
	d := &r.doc.Data
	left := time.Until(d.Due)
	d.Left = int32(math.Ceil(max(left, 0).Seconds()))
	unpaid := false
	for i := range d.Guests {
		g := &d.Guests[i]
		if g.Player == "" {
			continue
		}
		if !g.Here && !d.Over { // until the page is a viewer, and again after a crash
			_ = PlayerNamed(r, g.Player).SendInvite(r.Key())
		}
		if d.Over && !g.Paid {
			unpaid = true
			_ = PlayerNamed(r, g.Player).SendPay(r.Key(), d.Seats[i].Points)
		}
	}
	var err error
	switch {
	case len(d.Seats) == 0: // the room was never opened, or is deleted
		r.Passivate()
	case left > 0:
		if d.Over && !unpaid {
			r.Passivate() // until a player returns, or the watchdog wakes the room for its deletion
		}
	case !d.Over:
		d.Seats[d.Turn].Missed++
		err = r.move(ctx, d.Board.best(int(d.Turn), len(d.Seats)))
	case !unpaid:
		err = r.doc.Delete(ctx)
	}
	if err != nil {
		r.Logger().Warn("room: failed to save", "room", r.Key(), "error", err) // the save is retried
	}
}

func (r *Room) move(ctx context.Context, colour byte) error {
	d := &r.doc.Data
	d.Idle++
	if d.Board.take(int(d.Turn), colour) > 0 {
		d.Idle = 0
	}
	d.Moves++
	return r.next(ctx, int(d.Turn)+1)
}

// seat returns the number of a player's seat, or -1.
func (r *Room) seat(player string) int {
	return slices.IndexFunc(r.doc.Data.Guests, func(g Guest) bool { return g.Player == player })
}

// Look adds a player's page to the viewers of the room. client is zero if the player is offline.
func (r *Room) Look(_ context.Context, player string, client gate.Viewer) error {
	if i := r.seat(player); i >= 0 && !client.IsZero() {
		r.doc.Data.Guests[i].Here, r.doc.Data.Seats[i].Missed = true, 0
		r.view.Add(client)
	}
	return nil
}

// Plays reports whether a player has a seat in a running game. The response is saved, so a crash
// does not continue a game that the player has left.
func (r *Room) Plays(ctx context.Context, player string) (bool, error) {
	return r.seat(player) >= 0 && !r.doc.Data.Over, r.doc.Save(ctx)
}

// Leave gives a player's seat to the computer.
func (r *Room) Leave(ctx context.Context, player string) error {
	r.view.Remove(troupe.Name("player", player))
	if i := r.seat(player); i >= 0 && !r.doc.Data.Over {
		r.doc.Data.Guests[i].Player, r.doc.Data.Seats[i].Name = "", ""
	}
	return r.doc.Save(ctx)
}

// Paid records that a player has saved the points.
func (r *Room) Paid(_ context.Context, player string) error {
	if i := r.seat(player); i >= 0 {
		r.doc.Data.Guests[i].Paid = true
	}
	return nil
}

// Pick makes a player's move.
func (r *Room) Pick(ctx context.Context, player string, move, colour int32) error {
	d := &r.doc.Data
	switch {
	case d.Over || move != d.Moves || r.seat(player) != int(d.Turn):
		return ErrTurn
	case colour < 0 || colour >= colours || !d.Board.free(byte(colour), len(d.Seats)):
		return ErrColour
	}
	d.Seats[d.Turn].Missed = 0
	return r.move(ctx, byte(colour))
}
