// SPDX-License-Identifier: MIT

package actors

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

const (
	seats = 10
	tick  = 50 * time.Millisecond
)

// Join takes a seat in a room. Rooms are numbered from 1.
//
//troupe:client
func (p *Player) Join(_ context.Context, room int64, seat int32) error {
	if room < 1 || seat < 0 || seat >= seats {
		return ErrNoSeat
	}
	p.room, p.seat = room, seat
	return p.enterRoom()
}

// Move passes a move to the room.
//
//troupe:client
func (p *Player) Move(_ context.Context, x, y float32) error {
	return RoomOf(p, p.room).SendMove(p.seat, x, y)
}

func (p *Player) enterRoom() error { return RoomOf(p, p.room).SendEnter(p.client.Viewer(p)) }

func (p *Player) leaveRoom() error {
	room := p.room
	p.room = 0
	return RoomOf(p, room).SendLeave(p.Ref())
}

// Avatar is a player in a room.
type Avatar struct{ X, Y float32 }

// RoomData is what the players of a room see.
//
//troupe:live 2
type RoomData struct {
	Tick    uint32   `live:"all"`
	Players []Avatar `live:"all"` // by seat
}

// Room follows docs/guides/players/shared-state.md.
type Room struct {
	troupe.Actor
	state   live.Value[RoomData]
	view    live.View
	present map[troupe.Ref]bool
	timer   troupe.Timer
}

// OnActivate starts the ticks.
func (r *Room) OnActivate(context.Context) (err error) {
	r.state.Data.Players = make([]Avatar, seats)
	r.present = map[troupe.Ref]bool{}
	r.timer, err = r.Every(tick, func(context.Context) { r.state.Data.Tick++ })
	if err != nil {
		return err
	}
	return r.view.Show(r, &r.state)
}

// Enter adds a viewer.
func (r *Room) Enter(_ context.Context, who gate.Viewer) error {
	if !who.IsZero() {
		r.present[who.Player] = true
		r.view.Add(who)
	}
	return nil
}

// Leave removes a viewer. The last one ends the room.
func (r *Room) Leave(_ context.Context, who troupe.Ref) error {
	r.view.Remove(who)
	delete(r.present, who)
	if len(r.present) == 0 {
		r.timer.Stop()
		r.Passivate()
	}
	return nil
}

// Move sets a position.
func (r *Room) Move(_ context.Context, seat int32, x, y float32) error {
	r.state.Data.Players[seat] = Avatar{x, y}
	return nil
}
