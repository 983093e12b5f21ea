// SPDX-License-Identifier: MIT

// The messages of a game's own protocol, for attached clients. They share the queue of the room's events.

package room

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// An Audience is a part of a room's clients, as the recipient of gate.MessageIDs.Push or gate.Codec.Push.
// The room itself is the recipient for all of its players and spectators. Use an Audience only in the turn
// that has got it. The zero value has no clients.
//
// Attached clients receive a room's messages in the order of the pushes, with the room's next update. A rollback of
// the state drops the message. Messages are not stored, so a new login or a crash can lose them; see Rules.Show.
// A push fails with troupe.ErrTooLarge above Rules.MaxSnapshotBytes. For a gate on another node, a message must also
// fit into troupe.Config.MaxMessageBytes, or else it is logged and lost.
type Audience struct {
	room *roomCore
	addressees
}

// To returns the player who has a seat now, as in EmitTo. For the seat Spectator, it returns all who
// watch the room and do not play, as in Spectators.
//
//troupe:ignore
func (r *Room[S, T, R]) To(seat Seat) Audience { return r.core().To(seat) }

func (r *roomCore) To(seat Seat) Audience {
	if seat == Spectator {
		return Audience{r, addressees{onlySpectators: true}}
	}
	player := r.addresseeAt(seat)
	if player.IsZero() {
		return Audience{}
	}
	return Audience{r, addressees{player: player}}
}

// Push makes the room a recipient for all of its players and spectators; see Audience. Games do not call it directly.
//
//troupe:ignore
func (r *Room[S, T, R]) Push(from troupe.Caller, event int32, data []byte) error {
	return Audience{room: r.core()}.Push(from, event, data)
}

// Push is called by gate.MessageIDs.Push and gate.Codec.Push. It keeps data.
func (a Audience) Push(_ troupe.Caller, event int32, data []byte) error {
	r := a.room
	switch {
	case r == nil || r.events.view == nil: // the room has not started
		return nil
	case len(data) > r.rules.MaxSnapshotBytes:
		return fmt.Errorf("room: %w: the message has %d bytes, Rules.MaxSnapshotBytes is %d", troupe.ErrTooLarge, len(data), r.rules.MaxSnapshotBytes)
	}
	if len(r.events.pending) == 0 {
		// A live.Tracker reports after the queue's TurnEnd, so its messages need another turn.
		_ = r.Do(func(context.Context) {}) // it fails only if the actor has stopped
	}
	r.events.add(emittedEvent{addressees: a.addressees, event: event, push: data})
	return nil
}

// AddTracker implements roomlink.Rooms.
func (*router) AddTracker(actor troupe.Caller, now func()) {
	if room, isRoom := private.ActorAs[interface{ core() *roomCore }](actor); isRoom {
		r := room.core()
		r.trackers = append(r.trackers, now)
	}
}

// reportLastChanges runs the trackers of a room that is about to finish, so that their messages precede those of Rules.Finish.
func (r *roomCore) reportLastChanges() {
	d := &r.record.Data
	if !d.ended() || d.Finished {
		return
	}
	for _, now := range r.trackers {
		err := recovered(func() error { // a panic must not keep the room from ending
			now()
			return nil
		})
		if err != nil {
			r.logUnsent("live.Tracker", err)
		}
	}
}

// callShow runs Rules.Show for a new viewer. A panic affects only that viewer, because Show changes no state.
func (r *roomCore) callShow(player troupe.Ref) {
	if r.rules.Show == nil || r.unloaded {
		return
	}
	seat := Spectator
	if !r.record.Data.spectates(player) {
		seat = Seat(r.record.Data.indexOf(player))
	}
	err := recovered(func() error {
		r.rules.Show(seat, Audience{r, addressees{player: player, isSnapshot: true}})
		return nil
	})
	if err != nil {
		r.logUnsent("Rules.Show", err)
	}
}

// spectates reports whether a viewer has no seat, or is Gone.
func (r *record) spectates(viewer troupe.Ref) bool {
	i := r.indexOf(viewer)
	return i < 0 || r.Members[i].Status == Gone
}

// playing returns the players who are not Gone.
func (r *record) playing() (players []troupe.Ref) {
	for i := range r.Members {
		if m := &r.Members[i]; m.Status != Gone {
			players = append(players, m.Player)
		}
	}
	return players
}
