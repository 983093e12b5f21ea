// SPDX-License-Identifier: MIT

// Range queries in an area.

package room

import (
	"iter"
	"math"
	"slices"
)

// Near yields the values within radius of a position, also hidden ones. The loop may add and remove values,
// and may call Near again.
//
// In a command, Near reads all of Values. In Rules.Tick, it reads only the nearby cells, and uses the values and
// cells as they were at the tick's first query. It can then yield a value that this tick has already removed,
// and can miss one that this tick has added or moved to another cell.
func (a *Area[V]) Near(x, y, radius float32) iter.Seq[*V] {
	return func(yield func(*V) bool) {
		if a.room == nil || !a.room.ticking {
			for _, v := range a.allWithin(x, y, radius) {
				if !yield(v) {
					return
				}
			}
			return
		}
		index := a.builtIndex()
		for row := index.axis(y - radius); row <= index.axis(y+radius); row++ {
			for column := index.axis(x - radius); column <= index.axis(x+radius); column++ {
				for _, v := range index.cells[row*index.side+column] {
					if a.isWithin(v, x, y, radius) && !yield(v) {
						return
					}
				}
			}
		}
	}
}

// allWithin returns a list, so that the caller can change the state that Values iterates over.
func (a *Area[V]) allWithin(x, y, radius float32) (found []*V) {
	for v := range a.Values {
		if v != nil && a.isWithin(v, x, y, radius) {
			found = append(found, v)
		}
	}
	return found
}

func (a *Area[V]) isWithin(value *V, x, y, radius float32) bool {
	valueX, valueY := a.At(value)
	dx, dy := float64(valueX)-float64(x), float64(valueY)-float64(y)
	return radius >= 0 && dx*dx+dy*dy <= float64(radius)*float64(radius)
}

// A cellIndex has the values of an area by cell, for the queries of one tick.
type cellIndex[V any] struct {
	isBuilt  bool
	side     int // cells in a row
	cellSize float32
	cells    [][]*V
	used     []int // the cells with values
}

func (a *Area[V]) builtIndex() *cellIndex[V] {
	index := &a.index
	if index.isBuilt {
		return index
	}
	if index.cells == nil {
		index.side, index.cellSize = int(math.Ceil(float64(a.Grid.Size/a.Grid.Cell))), a.Grid.Cell
		index.cells = make([][]*V, index.side*index.side)
	}
	for _, cell := range index.used {
		index.cells[cell] = slices.Delete(index.cells[cell], 0, len(index.cells[cell]))
	}
	index.used, index.isBuilt = index.used[:0], true
	for v := range a.Values {
		if v == nil {
			continue
		}
		x, y := a.At(v)
		cell := index.axis(y)*index.side + index.axis(x)
		if len(index.cells[cell]) == 0 {
			index.used = append(index.used, cell)
		}
		index.cells[cell] = append(index.cells[cell], v)
	}
	return index
}

// axis returns the row or column of a coordinate. Coordinates outside the grid belong to the nearest one.
func (c *cellIndex[V]) axis(coordinate float32) int {
	if cell := coordinate / c.cellSize; cell > 0 { // not NaN
		return int(min(cell, float32(c.side-1)))
	}
	return 0
}
