// SPDX-License-Identifier: MIT

package space

import (
	"errors"
	"fmt"
	"math"
)

// ErrGrid: a grid has no cells, or too many.
var ErrGrid = errors.New("space: bad grid")

// MaxCells bounds the cells of a grid.
const MaxCells = 1 << 16

// grid finds cells. They are numbered by rows.
type grid struct {
	side  int // cells in a row, and rows
	sight int // cells that are seen to each side
	size  float32
	per   float32 // cells per unit
}

// newGrid makes a grid over a square from 0, 0 to size, size.
func newGrid(size, cell float32, sight int) (grid, error) {
	if !(cell > 0 && size >= cell) || sight < 0 || float64(size/cell) > math.Sqrt(MaxCells) {
		return grid{}, fmt.Errorf("%w: size %v in cells of %v, sight %d; a grid must have 1 to %d cells", ErrGrid, size, cell, sight, MaxCells)
	}
	side := int(math.Ceil(float64(size / cell)))
	return grid{side: side, sight: min(sight, side), size: size, per: 1 / cell}, nil
}

// cell returns the cell at a point. Points outside belong to the nearest one.
func (g *grid) cell(x, y float32) int { return g.axis(y)*g.side + g.axis(x) }

func (g *grid) axis(v float32) int {
	switch {
	case v >= g.size:
		return g.side - 1
	case v > 0:
		return min(int(v*g.per), g.side-1)
	}
	return 0 // NaN, too
}

// sees reports whether a watcher in cell a sees cell b.
func (g *grid) sees(a, b int) bool {
	return abs(a%g.side-b%g.side) <= g.sight && abs(a/g.side-b/g.side) <= g.sight
}

func abs(n int) int { return max(n, -n) }

// block appends the cells that a watcher in cell sees, in ascending order.
func (g *grid) block(dst []int, cell int) []int {
	cx, cy := cell%g.side, cell/g.side
	for y := max(cy-g.sight, 0); y <= min(cy+g.sight, g.side-1); y++ {
		for x := max(cx-g.sight, 0); x <= min(cx+g.sight, g.side-1); x++ {
			dst = append(dst, y*g.side+x)
		}
	}
	return dst
}
