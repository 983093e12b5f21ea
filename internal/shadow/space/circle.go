// SPDX-License-Identifier: MIT

package space

import (
	"math"
	"slices"
)

// A Circle covers the positions whose distance from (X, Y) is at most Radius.
type Circle struct{ X, Y, Radius float32 }

// isValid is false for a circle that covers nothing.
func (c Circle) isValid() bool {
	isFinite := func(v float32) bool { return math.Abs(float64(v)) <= math.MaxFloat32 }
	return c.Radius >= 0 && isFinite(c.X) && isFinite(c.Y)
}

// covers needs a valid circle. The squares of a float32 cannot overflow a float64.
func (c Circle) covers(x, y float32) bool {
	dx, dy := float64(x)-float64(c.X), float64(y)-float64(c.Y)
	return dx*dx+dy*dy <= float64(c.Radius)*float64(c.Radius)
}

func anyCovers(circles []Circle, x, y float32) bool {
	return slices.ContainsFunc(circles, func(c Circle) bool { return c.covers(x, y) })
}

// A box is a rectangle of cells. It includes its last row and column.
type box struct{ left, right, top, bottom int }

func (b box) cells() int { return (b.right - b.left + 1) * (b.bottom - b.top + 1) }

// around returns the cells of all positions that c covers.
func (g *grid) around(c Circle) box {
	return box{left: g.axis(c.X - c.Radius), right: g.axis(c.X + c.Radius), top: g.axis(c.Y - c.Radius), bottom: g.axis(c.Y + c.Radius)}
}
