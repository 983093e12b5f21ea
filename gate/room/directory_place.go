// SPDX-License-Identifier: MIT

// How a directory chooses among the lines of a place.

package room

import (
	"context"
	"slices"

	"github.com/troupe-go/troupe"
)

// pickLine follows a search that has found no line with free seats which the player has not tried. A line never
// ends, so another opens only while all are full, except for a skipped one. Otherwise the player returns to a line, which
// tells why it refuses.
func (d *directory) pickLine(ctx context.Context, m pickRequest, name string, lines int) (pickReply, error) {
	wanted := m.Wanted
	hasRefused := func(room *indexedRoom) bool {
		return room.key != wanted.Skipped && slices.Contains(wanted.Tried, room.key)
	}
	line := d.index.fullest(wanted.Seats, hasRefused)
	for number := 1; line == nil && number <= lines; number++ {
		key := lineKey(name, number)
		if d.index.rooms[key] != nil || slices.Contains(wanted.Tried, key) {
			continue
		}
		if d.maxPlayers > 0 && wanted.Seats > d.maxPlayers {
			break
		}
		err := d.askSize(ctx, troupe.Name(wanted.Kind, key)) // the line opens
		if err != nil {
			return pickReply{}, err
		}
		line = d.index.update(key, storedListing{Directory: d.Key(), Free: d.maxPlayers, MaxPlayers: d.maxPlayers}, "", nil)
	}
	switch {
	case d.maxPlayers > 0 && wanted.Seats > d.maxPlayers:
		return pickReply{Refusal: ErrPartyTooLarge}, nil
	case line != nil:
		d.index.expect(line, m.From, wanted.Seats)
		return pickReply{From: troupe.Name(wanted.Kind, line.key)}, nil
	case len(wanted.Tried) > 0:
		return pickReply{From: troupe.Name(wanted.Kind, wanted.Tried[len(wanted.Tried)-1])}, nil
	default:
		return pickReply{Refusal: ErrFull}, nil
	}
}
