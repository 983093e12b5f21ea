// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/gate/room"
)

const (
	// topSpeed is in units per second; a client that is faster is put back.
	topSpeed = 80
	// speedSlack is the distance that a player may move at once after entering. maxStride is that distance
	// after standing for 2 s. The allowance is for moves that the network has delayed.
	speedSlack = 48
	maxStride  = speedSlack + 2*topSpeed
	// correctionInterval is how long a client may keep sending its old position after a correction, before the line
	// repeats the correction.
	correctionInterval = 500 * time.Millisecond
)

// stride is a token bucket for the distance that a player may move.
type stride struct {
	left float32
	at   time.Time
}

func newStride() stride { return stride{left: speedSlack, at: time.Now()} }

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

// Placed tells a client where its hero stands: at the arrival, and after a correction.
//
//troupe:live 4 event
type Placed struct {
	Zone int64   `live:"all"`
	X, Y float32 `live:"all"`
}

// Move applies a hero's new position, in 1/32 units.
//
//troupe:client
func (l *Line) Move(_ context.Context, seat room.Seat, x, y int32) error {
	if x < 0 || y < 0 || x >= ZoneSize*Scale || y >= ZoneSize*Scale {
		return nil // an invalid position is ignored
	}
	l.moves++
	h, now := l.Doc.Data.Heroes[seat], time.Now()
	nx, ny := float32(x)/Scale, float32(y)/Scale
	if !h.stride.take(distance(nx, ny, h.X(), h.Y()), now) {
		if now.Sub(h.told) >= correctionInterval {
			l.tellPlace(h)
		}
		return nil
	}
	h.Pos = [2]float32{nx, ny}
	l.crossBorder(h)
	return nil
}

func (l *Line) tellPlace(h *Hero) {
	h.told = time.Now()
	l.EmitTo(h.Seat, &Placed{Zone: l.Doc.Data.Map.Zone, X: h.X(), Y: h.Y()})
}

// crossBorder ends the stay of a hero who stands at the border to another zone.
func (l *Line) crossBorder(h *Hero) {
	zone, pos := l.Doc.Data.Map.crossing(h.X(), h.Y())
	if zone != 0 {
		h.Destination, h.Pos = zone, pos
		l.RemovePlayer(h.Seat) // Rules.Result follows
	}
}

// A hero within edge units of the border to another zone crosses it, and appears arrival units inside that
// zone.
const (
	edge    = 8
	arrival = 24
)

// crossing returns the zone behind the border at a position, and the position there.
func (m *Map) crossing(x, y float32) (zone int64, pos [2]float32) {
	north, east, south, west := m.Neighbours[0], m.Neighbours[1], m.Neighbours[2], m.Neighbours[3]
	switch {
	case x < edge && west != 0:
		return west, [2]float32{ZoneSize - arrival, y}
	case x > ZoneSize-edge && east != 0:
		return east, [2]float32{arrival, y}
	case y < edge && north != 0:
		return north, [2]float32{x, ZoneSize - arrival}
	case y > ZoneSize-edge && south != 0:
		return south, [2]float32{x, arrival}
	}
	return 0, pos
}
