// SPDX-License-Identifier: MIT

package zone

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
)

// Start is the middle of the cell in which heroes enter a zone.
const Start = 96

// Data is the state of a zone.
//
//troupe:live 2
type Data struct {
	Map    string  `live:"all"`
	Heroes []*Hero // by seat; nil for a vacant one
}

// Hero is a player's figure. It is also the ticket and the result.
//
//troupe:live 3 space
type Hero struct {
	Pos      [2]float32 `live:"all,step=1/32,pack=16"`
	ID       int64      `live:"all"`
	HP       int32      `live:"all"`
	Journeys int32
	To       string // the map that the hero is in, or travels to
}

// Zone is one line of a map.
//
//troupe:kind zone
type Zone struct {
	room.Room[Data, Hero, Hero]
	area room.Area[Hero]
}

// OnActivate continues the saved zone.
func (z *Zone) OnActivate(ctx context.Context) error {
	d := &z.Doc.Data
	z.area = room.Area[Hero]{
		Grid:   live.Grid{Size: 1024, Cell: 64},
		Values: func(yield func(*Hero) bool) { slices.Values(d.Heroes)(yield) }, // d.Heroes changes
		At:     func(h *Hero) (x, y float32) { return h.Pos[0], h.Pos[1] },
		Center: func(seat room.Seat) *Hero { return d.Heroes[seat] },
	}
	return z.Start(ctx, room.Rules[Hero, Hero]{
		MaxPlayers: 1024, Endless: true, NoCommandPause: true, Every: 100 * time.Millisecond,
		Open: z.open, Join: z.join, Result: z.result, Tick: func() {}, Spaces: []room.Space{&z.area},
	})
}

func (z *Zone) open(_ context.Context, o room.Opening[Hero]) error {
	z.Doc.Data.Map = o.Mode
	z.SetKeepEmpty(time.Hour)
	return nil
}

func (z *Zone) join(seat room.Seat, e room.Entrant[Hero]) error {
	d := &z.Doc.Data
	if int(seat) == len(d.Heroes) {
		d.Heroes = append(d.Heroes, nil)
	}
	d.Heroes[seat] = &e.Ticket
	return nil
}

func (z *Zone) result(seat room.Seat) Hero {
	hero := *z.Doc.Data.Heroes[seat]
	z.Doc.Data.Heroes[seat] = nil
	return hero
}

// Move sets the position of the caller's hero.
//
//troupe:client
func (z *Zone) Move(_ context.Context, seat room.Seat, x, y float32) error {
	z.Doc.Data.Heroes[seat].Pos = [2]float32{x, y}
	return nil
}

// Travel takes the portal to a map.
//
//troupe:client
func (z *Zone) Travel(_ context.Context, seat room.Seat, to string) error {
	hero := z.Doc.Data.Heroes[seat]
	hero.To = to
	hero.Journeys++
	z.RemovePlayer(seat)
	return nil
}
