// SPDX-License-Identifier: MIT

// Who may join or watch a room, and its entry in the directory.

package room

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// Access says how players can join a room whose rules have MaxPlayers. Each value includes those before it.
type Access int32

// A room of Player.JoinOrOpen begins as Public, one of Player.OpenRoom as ByCode, and any other as Locked.
const (
	Locked Access = 0 // no player joins
	ByCode Access = 1 // Player.JoinByCode works; the key, which spectators know, gives no seat
	ByKey  Access = 2 // Player.JoinRoom works too
	Public Access = 3 // List, Player.JoinOrOpen and Player.JoinAny find the room; needs Config.PublicRooms
)

const (
	maxLabelBytes = 256
	maxBanned     = 1024
	// avoidFor is how long the directory prefers other rooms after a refusal by Rules.Join.
	avoidFor = time.Minute
)

// SetAccess changes how players can join. It does not affect spectators.
//
//troupe:ignore
func (r *Room[S, T, R]) SetAccess(access Access) { r.core().SetAccess(access) }

func (r *roomCore) SetAccess(access Access) {
	if !r.record.Data.exists() {
		return
	}
	switch {
	case access < Locked || access > Public:
		_ = r.service.reportConfig(r.Logger(), fmt.Errorf("%w: %d is no room.Access", troupe.ErrBadConfig, access)) // the access stays
		return
	case access > Locked && r.rules.MaxPlayers == 0:
		_ = r.service.reportConfig(r.Logger(), errNoMaxPlayers(r.self.Kind)) // joining fails with ErrLocked
	case access == ByCode && r.record.Data.Code == "":
		_ = r.service.reportConfig(r.Logger(), errNoCode) // the room works as with Locked
	case access == Public && !r.service.cfg.PublicRooms:
		_ = r.service.reportConfig(r.Logger(), errNoPublicRooms) // the room works as with ByKey
	}
	r.record.Data.Access = access
	r.changed()
}

// SetLabel sets the room's Listing.Label, such as a title or JSON. Above 256 bytes, the room logs
// a warning, and cuts the label. A JSON label becomes empty instead, because no client could parse its first part.
//
//troupe:ignore
func (r *Room[S, T, R]) SetLabel(label string) { r.core().SetLabel(label) }

func (r *roomCore) SetLabel(label string) {
	if !r.record.Data.exists() {
		return
	}
	if len(label) > maxLabelBytes {
		label = r.shortenLabel(label)
	}
	r.record.Data.Label = cut(label, maxLabelBytes)
	r.changed()
}

func (r *roomCore) shortenLabel(label string) string {
	if time.Since(r.cutLabel) >= logEvery {
		r.cutLabel = time.Now()
		r.Logger().Warn("room: label too long", "bytes", len(label), "limit", maxLabelBytes)
	}
	if json.Valid([]byte(label)) {
		return ""
	}
	return label
}

// Ban removes a player as RemovePlayer does, or a spectator. That player no longer receives the room, and gets
// ErrBanned when it tries to join or watch. A room keeps its last 1,024 bans.
//
//troupe:ignore
func (r *Room[S, T, R]) Ban(player troupe.Ref) { r.core().Ban(player) }

func (r *roomCore) Ban(player troupe.Ref) {
	d := &r.record.Data
	if !d.exists() || player.IsZero() || d.bans(player) {
		return
	}
	d.Banned = append(d.Banned[max(0, len(d.Banned)+1-maxBanned):], player)
	r.RemovePlayer(Seat(d.indexOf(player)))
	r.changed()
}

func (r *record) bans(player troupe.Ref) bool { return slices.Contains(r.Banned, player) }

// dismissBanned runs after the turn of Ban, which can be rolled back.
func (r *roomCore) dismissBanned() {
	for _, player := range r.record.Data.Banned {
		if r.viewers[player] != nil {
			r.dismiss(player)
		}
	}
}

// Spectators returns the Player and the Name of each connected viewer that is not in the game, ordered by name.
// The list is not stored, so it is incomplete for 3 s after a deploy.
//
//troupe:ignore
func (r *Room[S, T, R]) Spectators() []Entrant[T] {
	var list []Entrant[T]
	for _, e := range r.core().connectedSpectators() {
		list = append(list, Entrant[T]{Player: e.Player, Name: e.Name})
	}
	return list
}

func (r *roomCore) connectedSpectators() (list []entry) {
	for player, v := range r.viewers {
		if v.isConnected() && r.record.Data.spectates(player) {
			list = append(list, entry{Player: player, Name: v.name})
		}
	}
	slices.SortFunc(list, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Player.ID, b.Player.ID), cmp.Compare(a.Player.Name, b.Player.Name))
	})
	return list
}

// updateListing copies the record to the document by which the directory finds the room.
func (r *roomCore) updateListing() {
	if !r.listable {
		return
	}
	d := &r.record.Data
	if d.Access != Public || d.ended() || d.isPaused() {
		r.listing.Data = storedListing{}
		return
	}
	if r.directory == "" {
		r.directory = directoryKey(r.self.Kind, d.Mode)
	}
	r.listing.Data = storedListing{
		Directory: r.directory, Label: d.Label, Players: d.occupied(), Free: r.freeSeats(), MaxPlayers: r.size(), Due: d.Due,
		Avoided: d.isDeserted() || time.Since(r.refusedAt) < avoidFor,
	}
}

// report tells the directory of a change, and of the players who have arrived from it.
func (r *roomCore) report(arrived ...troupe.Ref) {
	if r.directory == "" {
		return
	}
	var next storedListing
	planned := r.plannedCode != "" && r.record.Data.Opened.IsZero()
	switch {
	case planned:
		next = storedListing{Directory: r.directory, MaxPlayers: r.rules.MaxPlayers}
	case r.record.Data.exists():
		next = r.listing.Data
	}
	if next.Directory != "" {
		next.Free = r.unheldSeats()
	}
	isUnchanged := r.reported != nil && next == *r.reported
	if isUnchanged && len(arrived) == 0 {
		return
	}
	r.reported = new(next)
	m := listingReport{From: r.self, Listing: r.reported, Players: arrived}
	if planned {
		m.Code = r.plannedCode
	}
	send(r, troupe.Name(directoryKind, r.directory), m)
}
