// SPDX-License-Identifier: MIT

package room

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
)

type areaUnit struct {
	Pos    [2]float32 `live:"all,step=1/32,pack=16"`
	HP     int32      `live:"all"`
	Name   string     `live:"all"`
	ID     int64      `live:"all"`
	Owners []troupe.Ref
}

func (*areaUnit) LiveView() int32 { return 1 }

// BenchmarkAreaTick is one tick of an area with 5,000 values and no viewers. With churn, each tick replaces the first value.
func BenchmarkAreaTick(b *testing.B) {
	const count = 5000
	for _, c := range []struct {
		percentMoving int
		churn         bool
	}{{1, false}, {10, false}, {100, false}, {1, true}} {
		b.Run(fmt.Sprintf("moving=%d%%/churn=%t", c.percentMoving, c.churn), func(b *testing.B) {
			random := rand.New(rand.NewPCG(1, 0))
			newUnit := func() *areaUnit {
				return &areaUnit{Pos: [2]float32{1000 * random.Float32(), 1000 * random.Float32()}, HP: 100, Name: "wolf"}
			}
			var units []*areaUnit
			for range count {
				units = append(units, newUnit())
			}
			a := Area[areaUnit]{
				Values: func(yield func(*areaUnit) bool) { slices.Values(units)(yield) },
				Hidden: func(u *areaUnit) ([]troupe.Ref, bool) { return u.Owners, len(u.Owners) > 0 },
				room:   new(roomCore),
			}
			at := func(u *areaUnit) (x, y float32) { return u.Pos[0], u.Pos[1] }
			a.values.byPointer = map[*areaUnit]*shownValue[areaUnit]{}
			require.NoError(b, a.values.space.Open(nil, live.Grid{Size: 1024, Cell: 64}, at))
			a.sendChanges(nil)
			step := float32(0.5)
			for b.Loop() {
				step = -step
				for i := 0; i < count; i += 100 / c.percentMoving {
					units[i].Pos[0] += step
				}
				if c.churn {
					units = append(slices.Delete(units, 0, 1), newUnit())
				}
				a.sendChanges(nil)
			}
		})
	}
}
