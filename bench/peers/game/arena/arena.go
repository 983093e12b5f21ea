// SPDX-License-Identifier: MIT

package arena

import (
	"context"
	"math"
	"math/rand/v2"

	"github.com/troupe-go/troupe/gate/room"
)

// The peers repeat these rules in ../../nakama/arena.go and ../../colyseus/arena.mjs.
const (
	coins          = 8
	size           = 480
	ticksPerSecond = 20 // the default of room.Rules.Every
	matchTicks     = 180 * ticksPerSecond
	speed          = 8 // per tick
	reach          = 18
)

// ArenaData is the state of a match.
//
//troupe:live 2
type ArenaData struct {
	Room    room.Info `live:"all"`
	Scores  []int32   `live:"all"` // by seat
	Coins   []Coin    `live:"all"`
	Seconds int32     `live:"all"` // left
	Ticks   int32     // left
	Runners []*Runner // by seat
}

// Coin is a coin on the floor.
type Coin struct{ X, Y int32 }

func newCoin() Coin { return Coin{20 + rand.Int32N(size-40), 20 + rand.Int32N(size-40)} }

// Runner is a moving player.
//
//troupe:live 3 space
type Runner struct {
	Pos  [2]float32 `live:"all,step=1/32,pack=16"`
	Seat room.Seat  `live:"all"`
	Dir  [2]float32 `orm:"-"`
}

// Arena is a match in which runners collect coins.
//
//troupe:kind arena
type Arena struct {
	room.Room[ArenaData, Ticket, Prize]
}

// OnActivate continues the saved match.
func (a *Arena) OnActivate(ctx context.Context) error {
	d := &a.Doc.Data
	return a.Start(ctx, room.Rules[Ticket, Prize]{
		Open:   a.open,
		Tick:   a.step,
		Spaces: []room.Space{room.SpaceOf(&d.Runners)},
		Status: func(seat room.Seat, _ room.Status) { d.Runners[seat].Dir = [2]float32{} },
		Result: func(seat room.Seat) Prize { return Prize{Coins: d.Scores[seat]} },
	})
}

func (a *Arena) open(_ context.Context, o room.Opening[Ticket]) error {
	d := &a.Doc.Data
	d.Ticks, d.Scores = matchTicks, make([]int32, len(o.Players))
	for i := range o.Players {
		d.Runners = append(d.Runners, &Runner{Seat: room.Seat(i), Pos: [2]float32{float32(40 + i%2*400), float32(40 + i/2*400)}})
	}
	for range coins {
		d.Coins = append(d.Coins, newCoin())
	}
	return nil
}

// Steer sets the direction of the caller's runner.
//
//troupe:client
func (a *Arena) Steer(_ context.Context, seat room.Seat, x, y float32) error {
	length := float32(max(math.Hypot(float64(x), float64(y)), 1))
	if length < math.MaxFloat32 { // also false for NaN
		a.Doc.Data.Runners[seat].Dir = [2]float32{x / length, y / length}
	}
	return nil
}

func (a *Arena) step() {
	d := &a.Doc.Data
	for seat, r := range d.Runners {
		for axis := range r.Pos {
			r.Pos[axis] = min(max(r.Pos[axis]+speed*r.Dir[axis], 0), size)
		}
		for c, coin := range d.Coins {
			dx, dy := r.Pos[0]-float32(coin.X), r.Pos[1]-float32(coin.Y)
			if dx*dx+dy*dy < reach*reach {
				d.Scores[seat]++
				d.Coins[c] = newCoin()
			}
		}
	}
	d.Ticks--
	d.Seconds = (d.Ticks + ticksPerSecond - 1) / ticksPerSecond
	if d.Ticks == 0 {
		a.End()
	}
}
