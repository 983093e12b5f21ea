// SPDX-License-Identifier: MIT

package space

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWhatACircleCovers(t *testing.T) {
	nan, infinite := float32(math.NaN()), float32(math.Inf(1))
	positions := [][2]float32{{100, 100}, {103, 104}, {103, 104.01}, {-5000, 100}, {nan, 100}}
	for _, c := range []struct {
		name    string
		circles []Circle
		want    []int // indexes of positions
	}{
		{"no circle", nil, nil},
		{"the edge", []Circle{{100, 100, 5}}, []int{0, 1}},
		{"a point", []Circle{{100, 100, 0}}, []int{0}},
		{"overlapping", []Circle{{100, 100, 5}, {100, 100, 5}, {103, 104, 1}}, []int{0, 1, 2}},
		{"outside the grid", []Circle{{-5000, 90, 10}}, []int{3}},
		{"negative", []Circle{{100, 100, -5}, {100, 100, -infinite}}, nil},
		{"NaN", []Circle{{100, 100, nan}, {nan, 100, 5}, {100, nan, infinite}}, nil},
		{"infinitely far", []Circle{{infinite, 100, infinite}}, nil},
		{"huge", []Circle{{0, 0, math.MaxFloat32}}, []int{0, 1, 2, 3}},
		{"infinite", []Circle{{0, 0, infinite}}, []int{0, 1, 2, 3}},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := newWalkerArea(t, 400, 100)
			for _, position := range positions {
				a.Add(&walker{Pos: position})
			}
			a.WatchCircles(0, c.circles, 1)
			a.Tick(nil, discard{})
			var got []int
			for i := range positions {
				if a.visions[1].shown.has(int32(i + 1)) {
					got = append(got, i)
				}
			}
			require.Equal(t, c.want, got)
		})
	}
}

// A crowd is an area with walkers at random positions. Watcher i has the circles around the walkers from i*circles on.
type crowd struct {
	area              *Area[walker, int]
	walkers           []walker
	watchers, circles int
	step              float32
	buffer            []Circle
}

func newCrowd(t testing.TB, walkers, watchers, circles int) *crowd {
	c := &crowd{area: newWalkerArea(t, 1024, 64), walkers: make([]walker, walkers), watchers: watchers, circles: circles, step: 1}
	random := rand.New(rand.NewPCG(1, 0))
	for i := range c.walkers {
		c.walkers[i].Pos = [2]float32{1000 * random.Float32(), 1000 * random.Float32()}
		c.area.Add(&c.walkers[i])
	}
	return c
}

// tick moves every nth walker.
func (c *crowd) tick(nth int) {
	c.step = -c.step
	for i := 0; i < len(c.walkers); i += nth {
		c.walkers[i].Pos[0] += c.step
	}
	for who := range c.watchers {
		c.buffer = c.buffer[:0]
		for _, w := range c.walkers[who*c.circles:][:c.circles] {
			c.buffer = append(c.buffer, Circle{w.Pos[0], w.Pos[1], 64})
		}
		c.area.WatchCircles(0, c.buffer, who)
	}
	c.area.Tick(nil, discard{})
}

func TestTicksWithCirclesDoNotAllocate(t *testing.T) {
	c := newCrowd(t, 500, 10, 3)
	for range 4 {
		c.tick(1)
	}
	require.Zero(t, testing.AllocsPerRun(20, func() { c.tick(1) }))
}

// BenchmarkCircles is one tick of 5,000 values. A circle has about 60 of them.
func BenchmarkCircles(b *testing.B) {
	for _, size := range [][2]int{{100, 3}, {10, 300}} {
		for _, percent := range []int{1, 100} {
			b.Run(fmt.Sprintf("watchers=%d/circles=%d/moving=%d%%", size[0], size[1], percent), func(b *testing.B) {
				c := newCrowd(b, 5000, size[0], size[1])
				c.tick(1)
				for b.Loop() {
					c.tick(100 / percent)
				}
			})
		}
	}
}
