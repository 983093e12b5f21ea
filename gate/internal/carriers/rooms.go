// SPDX-License-Identifier: MIT

package carriers

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/hardvalues"
)

// GuestData is the document of a Guest.
//
//troupe:live 2
type GuestData struct {
	At room.State `live:"owner"`
}

// A Guest brings a ticket to a Booth, and gets a result.
type Guest struct {
	room.Player[GuestData, hardvalues.Value, hardvalues.Value]
}

// The modes of a table say which value it carries.
const ticketMode, resultMode, settlementMode, commandMode = "ticket", "result", "settlement", "command"

// OnActivate starts the player.
func (p *Guest) OnActivate(ctx context.Context) error {
	probe := probeOf(p)
	return p.Start(ctx, room.Options[hardvalues.Value, hardvalues.Value]{
		Ticket: func(mode string) (ticket hardvalues.Value) {
			if mode == ticketMode {
				ticket = probe.current()
			}
			return ticket
		},
		Result: func(_ context.Context, r room.Result[hardvalues.Value]) error {
			switch {
			case r.Interim:
				probe.arrive(r.Value)
			case r.Mode != resultMode:
			case r.Aborted:
				probe.locked(func() { probe.outcome.Err = errors.New("the result is aborted") })
			default:
				probe.arrive(r.Value)
			}
			return nil
		},
	})
}

// Frame lets an attached client log in.
func (p *Guest) Frame(context.Context, gate.Frame) error { return nil }

// Pass passes the value of the Probe to the player's seat.
func (p *Guest) Pass(ctx context.Context, oneWay bool) error {
	if oneWay {
		return BoothOfSeat(p).SendTake(probeOf(p).current())
	}
	return BoothOfSeat(p).Take(ctx, probeOf(p).current())
}

// BoothData is the document of a Booth.
//
//troupe:live 3
type BoothData struct {
	Room room.Info `live:"all"`
}

// Seen is the event of a Booth.
//
//troupe:live 4 event
type Seen struct {
	Flat Flat `live:"all"`
}

// A Booth is a room that ends soon.
type Booth struct {
	room.Room[BoothData, hardvalues.Value, hardvalues.Value]
}

// OnActivate starts the room.
func (t *Booth) OnActivate(ctx context.Context) error {
	return t.Start(ctx, room.Rules[hardvalues.Value, hardvalues.Value]{
		Open: func(_ context.Context, o room.Opening[hardvalues.Value]) error {
			if o.Mode == ticketMode {
				probeOf(t).arrive(o.Players[0].Ticket)
			}
			t.SetTimeout(100 * time.Millisecond)
			if o.Mode == settlementMode {
				return t.Settle(0, probeOf(t).current())
			}
			return nil
		},
		Timeout: t.End,
		Result:  func(room.Seat) hardvalues.Value { return probeOf(t).current() },
	})
}

// Take receives a value from a player.
//
//troupe:client
func (t *Booth) Take(_ context.Context, _ room.Seat, v hardvalues.Value) error {
	probeOf(t).arrive(v)
	return nil
}

// Announce emits an event.
func (t *Booth) Announce(context.Context) error {
	v := probeOf(t).current()
	t.Emit(&Seen{Flat{v.Text, v.List, v.Map, v.Float, v.Int, v.Uint, v.Time}})
	return nil
}

// Tell pushes a message with an ID to attached clients.
func (t *Booth) Tell(_ context.Context, id uint32) error {
	return gate.Protobuf.Push(t, t, id, probeOf(t).current().Message)
}
