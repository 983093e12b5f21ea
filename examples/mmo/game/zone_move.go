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
	// speedSlack is the distance that a player may move at once after entering. maxStride is that distance
	// after standing for 2 s. The allowance is for moves that the network has delayed.
	speedSlack = 48
	maxStride  = speedSlack + 2*topSpeed
	// correctionInterval is how long a client may keep sending its old position after a correction, before the zone
	// repeats the correction.
	correctionInterval = 500 * time.Millisecond
)

// stride is a token bucket for the distance that a player may move.
type stride struct {
	left float32
	at   time.Time
}

// take consumes d units, or reports false if the bucket has fewer.
func (s *stride) take(d float32, now time.Time) bool {
	s.left = min(s.left+topSpeed*float32(now.Sub(s.at).Seconds()), maxStride)
	s.at = now
	if d > s.left {
		return false
	}
	s.left -= d
	return true
}

// Move applies a player's new position, in 1/32 units. A player who reaches the border to another zone gets
// Cross.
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
		if z.now.Sub(v.told) < correctionInterval {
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

// putBack sends a player the position that the zone has for it.
func (z *Zone) putBack(v *visitor) {
	v.told = z.now
	_ = PlayerOf(z, v.ID).SendPlaced(v.c.X(), v.c.Y())
	if !v.Viewer.IsZero() {
		_ = v.Viewer.Session.Push(z, EventPlace, encodeEvent(PlaceEvent{X: v.c.X(), Y: v.c.Y()}))
	}
}

// A player within edge units of the border to another zone crosses it, and appears arrival units inside that
// zone.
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
