// SPDX-License-Identifier: MIT

// A room whose kind no node has, as after the rollback of the release that has added it. An actor of the
// package's own kind then runs that room on its record alone. The load of the record fences the other actor.

package room

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// stateWaitsFor is how long the record of a deleted room waits for its kind, which alone can delete the game's state.
const stateWaitsFor = 30 * 24 * time.Hour

var errKindIsBack = errors.New("room: the room's kind is registered again; repeat the call")

// addressOf returns the actor that runs a room or a party.
func (s *service) addressOf(room troupe.Ref) troupe.Ref {
	if room.Kind == partyKind || s.isHosted(room.Kind) {
		return room
	}
	return troupe.Name(orphanKind, room.Kind+"/"+room.Name)
}

// isHosted reports whether this node or another has a kind of room.
func (s *service) isHosted(kind string) bool {
	if s.rooms[kind] {
		return true
	}
	return slices.ContainsFunc(s.node.Members(), func(m troupe.Member) bool { return slices.Contains(m.Kinds, kind) })
}

// orphan stands in for the room that its key names.
type orphan struct {
	troupe.Actor
	room roomCore
}

// OnActivate pauses the room.
func (o *orphan) OnActivate(ctx context.Context) error {
	svc, err := serviceOf(o)
	if err != nil {
		return err
	}
	r := &o.room
	kind, key, _ := strings.Cut(o.Key(), "/")
	r.Actor, r.self = &o.Actor, troupe.Name(kind, key)
	if svc.isHosted(kind) {
		return errKindIsBack
	}
	r.rules, _ = plainRules{}.withDefaults() // the defaults are valid
	err = r.loadRecord(ctx, svc, &plainRules{})
	if err != nil {
		return err
	}
	r.unload()
	return r.continueRoom(ctx, svc, fmt.Errorf("no node has the kind %q", kind))
}

// RoomMessage receives the messages for the room.
func (o *orphan) RoomMessage(ctx context.Context, data []byte) (reply []byte, err error) {
	if o.room.yieldsToKind() {
		return nil, errKindIsBack
	}
	return o.room.RoomMessage(ctx, data)
}

// AbortRoom is Room.AbortRoom.
func (o *orphan) AbortRoom(ctx context.Context) error {
	if o.room.yieldsToKind() {
		return errKindIsBack
	}
	return o.room.AbortRoom(ctx)
}

// DeleteRoom is Room.DeleteRoom.
func (o *orphan) DeleteRoom(ctx context.Context) error {
	if o.room.yieldsToKind() {
		return errKindIsBack
	}
	return o.room.DeleteRoom(ctx)
}

func (r *roomCore) isOrphan() bool { return r.doc == nil }

// yieldsToKind stops an orphan whose kind has returned, and reports whether it has.
func (r *roomCore) yieldsToKind() bool {
	if !r.isOrphan() || !r.service.isHosted(r.self.Kind) {
		return false
	}
	r.Passivate()
	return true
}

// awaitsKind reports whether an orphan must keep the record of a deleted room.
func (r *roomCore) awaitsKind() bool {
	d := &r.record.Data
	return r.isOrphan() && d.HasState && time.Since(d.Deleted) < stateWaitsFor
}

// nextStateDeletion returns when the watchdog looks for the kind again. The pause doubles from a minute up to a day.
func (r *record) nextStateDeletion() time.Time {
	return time.Now().Add(min(max(time.Since(r.Deleted), time.Minute), 24*time.Hour))
}
