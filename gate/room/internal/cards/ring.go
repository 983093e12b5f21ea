// SPDX-License-Identifier: MIT

package cards

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
)

// A Script is a service with which a test supplies the rules and commands of a Ring.
type Script struct {
	// Rules is optional.
	Rules func(r *Ring) room.Rules[Ticket, Prize]
	// Command runs for all commands.
	Command func(ctx context.Context, r *Ring, n int32) error
}

// RingData is the state of a Ring.
//
//troupe:live 7
type RingData struct {
	Count    int32    `live:"all"`
	Chat     []string `live:"all"`
	Fighters []*Fighter
	Outbox   orm.Outbox
	// Reserves is a slice whose elements a space must refuse.
	Reserves []Fighter `orm:"-"`
}

// Fighter is a value of a space.
//
//troupe:live 8 space
type Fighter struct {
	Count int32 `live:"all"`
	// The other fields are for an area.
	ID     int64      `live:"all"`
	Pos    [2]float32 `live:"all,step=1/32,pack=16"`
	Hidden bool
	SeenBy []troupe.Ref
}

// Hit is an event.
//
//troupe:live 9 event
type Hit struct {
	Count int32  `live:"all"`
	Text  string `live:"all"`
}

// Ring is a room that follows the Script. The tests in this folder use it for commands, events and snapshots.
//
//troupe:kind ring
type Ring struct {
	room.Room[RingData, Ticket, Prize]
	script *Script
	// Area is for the rules of the Script.
	Area room.Area[Fighter]
}

// OnActivate continues the saved game.
func (r *Ring) OnActivate(ctx context.Context) error {
	r.script, _ = troupe.Service[*Script](r)
	if r.script.Rules == nil {
		return r.Start(ctx, room.Rules[Ticket, Prize]{})
	}
	return r.Start(ctx, r.script.Rules(r))
}

// Punch is an ordinary command.
//
//troupe:client
func (r *Ring) Punch(ctx context.Context, _ room.Seat, n int32) error {
	return r.script.Command(ctx, r, n)
}

// Kick is another one.
//
//troupe:client
func (r *Ring) Kick(ctx context.Context, _ room.Seat, n int32) error {
	return r.script.Command(ctx, r, n)
}

// Throw is an atomic command.
//
//troupe:client
//troupe:atomic
func (r *Ring) Throw(ctx context.Context, _ room.Seat, n int32) error {
	return r.script.Command(ctx, r, n)
}

// Cheer is a durable message.
//
//troupe:durable
func (r *Ring) Cheer(_ context.Context, n int32) error {
	r.Doc.Data.Count += n
	return nil
}
