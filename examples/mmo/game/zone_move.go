// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/examples/mmo/content"
)

const (
	// topSpeed is in units per second; a client that is faster is put back.
	topSpeed = 80
	// speedSlack is how far a player may go at once that has just come, and maxStride
	// one that has stood for two seconds: moves may be held up on their way.
	speedSlack = 48
	maxStride  = speedSlack + 2*topSpeed
	// hearTime is how long a client may go on from an old place after it was put
	// somewhere else, before it is told again.
	hearTime = 500 * time.Millisecond
)

// stride is how far a player may go: what it has not used grows with time.
type stride struct {
	left float32
	at   time.Time
}

// take uses d units, if they are there.
func (s *stride) take(d float32, now time.Time) bool {
	s.left = min(s.left+topSpeed*float32(now.Sub(s.at).Seconds()), maxStride)
	s.at = now
	if d > s.left {
		return false
	}
	s.left -= d
	return true
}

// Move takes a player's new place, in 1/32 units. Who comes to a border with a
// neighbour is told to cross.
func (z *Zone) Move(_ context.Context, player int64, x, y, _ int32) error {
	v := z.visitors[player]
	if v == nil {
		return PlayerOf(z, player).SendUnknown(z.ID())
	}
	z.moves++
	z.now = time.Now()
	v.until = z.now.Add(visitorTTL)
	nx, ny := float32(x)/Scale, float32(y)/Scale
	if !v.stride.take(distance(nx, ny, v.c.X(), v.c.Y()), z.now) {
		if z.now.Sub(v.told) < hearTime {
			return PlayerOf(z, player).SendPlaced(v.c.X(), v.c.Y())
		}
		z.putBack(v)
		return nil
	}
	v.c.Pos = [2]float32{nx, ny}
	if to, tx, ty := crossing(&z.table, nx, ny); to != 0 {
		return PlayerOf(z, player).SendCross(z.ID(), to, tx, ty)
	}
	return nil
}

// putBack tells a player where the zone has it.
func (z *Zone) putBack(v *visitor) {
	v.told = z.now
	_ = PlayerOf(z, v.ID).SendPlaced(v.c.X(), v.c.Y())
	if !v.Viewer.IsZero() {
		_ = v.Viewer.Session.Push(z, EventPlace, encodeEvent(PlaceEvent{X: v.c.X(), Y: v.c.Y()}))
	}
}

// Borders: within edge units of a border with a neighbour a player crosses, and
// appears arrival units inside.
const (
	edge    = 8
	arrival = 24
)

// crossing returns the zone behind the border at a place, and the place there.
func crossing(z *content.Zone, x, y float32) (to int64, tx, ty float32) {
	switch {
	case x < edge && z.West != 0:
		return z.West, ZoneSize - arrival, y
	case x > ZoneSize-edge && z.East != 0:
		return z.East, arrival, y
	case y < edge && z.North != 0:
		return z.North, x, ZoneSize - arrival
	case y > ZoneSize-edge && z.South != 0:
		return z.South, x, arrival
	}
	return 0, 0, 0
}
