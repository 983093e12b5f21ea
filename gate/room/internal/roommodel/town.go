// SPDX-License-Identifier: MIT

// The game of TestPictures: a town whose players see an area, a space, the room's view and their own view.

package roommodel

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
)

const (
	townTick = 100 * time.Millisecond
	// The map has townCells cells in a row. Its first cell is the square.
	townCells, cellSize = 4, 100
	carts               = 5
)

// TownLife is the service by which a test sets the size of a town, and lets its state change. All nodes share it.
type TownLife struct {
	TownSize
	Changes atomic.Bool
}

// TownSize determines the size of the snapshots.
type TownSize struct {
	Residents int
	// NameBytes is the size of each figure's name, and NoticeBytes that of the room's view.
	NameBytes, NoticeBytes int
	// IsCrowded keeps all figures on the square.
	IsCrowded bool
}

// A Figure is the hero of a player, or a resident with a negative ID.
//
//troupe:live 3 space
type Figure struct {
	ID   int64  `live:"all"`
	X    int32  `live:"all"`
	Y    int32  `live:"all"`
	Mood int64  `live:"all"`
	Name string `live:"all"`
}

// A Cart is visible to all players.
//
//troupe:live 4 space
type Cart struct {
	ID   int64 `live:"all"`
	Load int64 `live:"all"`
}

// TownState is the state of a town.
//
//troupe:live 5
type TownState struct {
	Notice string          `live:"all"`
	Prices map[int64]int64 `live:"all"`

	Heroes, Residents []*Figure
	Carts             []*Cart
	LastID            int64
}

// Town is a room with an area and a space.
//
//troupe:kind town
type Town struct {
	room.Room[TownState, Ticket, Prize]
	area room.Area[Figure]
	life *TownLife
}

// OnActivate continues the saved town.
func (t *Town) OnActivate(ctx context.Context) error {
	t.life, _ = troupe.Service[*TownLife](t)
	d := &t.Doc.Data
	t.area = room.Area[Figure]{
		Grid: live.Grid{Size: townCells * cellSize, Cell: cellSize},
		Values: func(yield func(*Figure) bool) {
			for _, f := range slices.Concat(d.Heroes, d.Residents) {
				if !yield(f) {
					return
				}
			}
		},
		At:     func(f *Figure) (x, y float32) { return float32(f.X), float32(f.Y) },
		Center: func(seat room.Seat) *Figure { return d.Heroes[seat] },
	}
	return t.Start(ctx, room.Rules[Ticket, Prize]{
		MaxPlayers: 1024, Grace: time.Hour, Every: townTick, Spaces: []room.Space{&t.area, room.SpaceOf(&d.Carts)},
		Open: t.open, Join: t.join, Tick: t.tick,
	})
}

func (t *Town) open(context.Context, room.Opening[Ticket]) error {
	d := &t.Doc.Data
	d.Notice, d.Prices = strings.Repeat("x", t.life.NoticeBytes), map[int64]int64{}
	for range t.life.Residents {
		d.Residents = append(d.Residents, t.newFigure(-t.newID()))
	}
	for range carts {
		d.Carts = append(d.Carts, &Cart{ID: t.newID()})
	}
	return nil
}

func (t *Town) join(_ room.Seat, e room.Entrant[Ticket]) error {
	t.Doc.Data.Heroes = append(t.Doc.Data.Heroes, t.newFigure(e.Player.ID))
	return nil
}

func (t *Town) newID() int64 {
	t.Doc.Data.LastID++
	return t.Doc.Data.LastID
}

func (t *Town) newFigure(id int64) *Figure {
	f := &Figure{ID: id, Name: strings.Repeat("x", t.life.NameBytes)}
	t.walk(f)
	return f
}

func (t *Town) walk(f *Figure) {
	size := int32(townCells * cellSize)
	if t.life.IsCrowded {
		size = cellSize
	}
	f.X, f.Y = rand.Int32N(size), rand.Int32N(size)
}

// tick changes few values, so that later frames rarely make up for a lost one.
func (t *Town) tick() {
	if !t.life.Changes.Load() {
		return
	}
	d := &t.Doc.Data
	t.walk(d.Heroes[rand.IntN(len(d.Heroes))])
	d.Residents[rand.IntN(len(d.Residents))].Mood++
	d.Residents[rand.IntN(len(d.Residents))] = t.newFigure(-t.newID())
	d.Carts[rand.IntN(carts)].Load++
	d.Carts[rand.IntN(carts)] = &Cart{ID: t.newID()}
	if rand.IntN(10) == 0 {
		d.Prices[rand.Int64N(100)]++
	}
}

// Copy returns the whole state.
func (t *Town) Copy(context.Context) (TownState, error) {
	d := t.Doc.Data
	d.Heroes, d.Residents, d.Carts = copies(d.Heroes), copies(d.Residents), copies(d.Carts)
	d.Prices = maps.Clone(d.Prices)
	return d, nil
}

func copies[T any](values []*T) (copied []*T) {
	for _, v := range values {
		copied = append(copied, new(*v))
	}
	return copied
}
