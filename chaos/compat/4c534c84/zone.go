// SPDX-License-Identifier: MIT

package harbor

import (
	"context"
	"slices"

	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
)

// ZoneData is the state of a zone.
//
//troupe:live 2
type ZoneData struct {
	Room room.Info `live:"all"`
	// Creatures begins with the hero of the only seat.
	Creatures []*Creature
}

// A Creature is a value of the zone's area.
//
//troupe:live 3 space
type Creature struct {
	Name string     `live:"all"`
	Pos  [2]float32 `live:"all"`
}

// Zone is an endless room whose player sees the creatures within one cell of its hero. A cell is 100 wide.
type Zone struct {
	room.Room[ZoneData, struct{}, struct{}]
	area room.Area[Creature]
}

// OnActivate implements troupe.Activator.
func (z *Zone) OnActivate(ctx context.Context) error {
	d := &z.Doc.Data
	z.area = room.Area[Creature]{
		Grid:   live.Grid{Size: 1000, Cell: 100},
		Values: func(yield func(*Creature) bool) { slices.Values(d.Creatures)(yield) },
		At:     func(c *Creature) (x, y float32) { return c.Pos[0], c.Pos[1] },
		Center: func(room.Seat) *Creature { return d.Creatures[0] },
	}
	return z.Start(ctx, room.Rules[struct{}, struct{}]{
		MaxPlayers: 1, Endless: true, NoCommandPause: true, Grace: retention,
		Spaces: []room.Space{&z.area}, Tick: func() {},
		Open: func(context.Context, room.Opening[struct{}]) error {
			d.Creatures = []*Creature{{Name: "hero"}}
			return nil
		},
	})
}

// Place moves the creature of that name, or adds it.
func (z *Zone) Place(_ context.Context, creature Creature) error {
	d := &z.Doc.Data
	i := slices.IndexFunc(d.Creatures, func(c *Creature) bool { return c.Name == creature.Name })
	if i < 0 {
		d.Creatures = append(d.Creatures, &creature)
	} else {
		*d.Creatures[i] = creature
	}
	return nil
}
