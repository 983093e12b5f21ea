// SPDX-License-Identifier: MIT

package room

import (
	"bytes"
	"log/slog"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/live"
	"pgregory.net/rapid"
)

// Whatever the game does to its list, a value keeps its handle for as long as the list has it.
func TestValuesKeepTheirHandles(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := shownValues[areaUnit]{byPointer: map[*areaUnit]*shownValue[areaUnit]{}}
		require.NoError(t, s.space.Open(nil, live.Grid{Size: 1, Cell: 1}, func(*areaUnit) (x, y float32) { return 0, 0 }))
		var list, synced []*areaUnit
		handles := map[*areaUnit]int32{}
		index := func(t *rapid.T) int {
			if len(list) == 0 {
				t.Skip("no value")
			}
			return rapid.IntRange(0, len(list)-1).Draw(t, "index")
		}
		t.Repeat(map[string]func(*rapid.T){
			"append":         func(*rapid.T) { list = append(slices.Clip(list), new(areaUnit), new(areaUnit)) },
			"insert":         func(t *rapid.T) { list = slices.Insert(list, index(t), new(areaUnit)) },
			"repeat":         func(t *rapid.T) { list = slices.Insert(list, index(t), list[index(t)]) },
			"set to nil":     func(t *rapid.T) { list[index(t)] = nil },
			"shift":          func(t *rapid.T) { i := index(t); list = slices.Delete(list, i, i+1) },
			"swap with last": func(t *rapid.T) { i, last := index(t), len(list)-1; list[i], list = list[last], list[:last] },
			"reverse":        func(*rapid.T) { slices.Reverse(list) },
			"roll back":      func(*rapid.T) { list = slices.Clone(synced) },
			"sync": func(t *rapid.T) {
				s.addNew(slices.Values(list))
				s.removeMissing()
				synced = slices.Clone(list)
				maps.DeleteFunc(handles, func(u *areaUnit, _ int32) bool { return !slices.Contains(list, u) })
				for _, u := range list {
					if _, isKnown := handles[u]; !isKnown && u != nil {
						handles[u] = s.handleOf(u)
					}
				}
				for u, handle := range handles {
					require.Equal(t, handle, s.handleOf(u))
					require.Same(t, u, s.space.Get(handle))
				}
				require.Equal(t, len(handles), s.space.Len())
				require.Len(t, s.present, len(handles))
			},
		})
	})
}

func TestGuardFindsElementsOfSlices(t *testing.T) {
	type monster struct {
		Anger int
		areaUnit
	}
	type camp struct {
		Chief  areaUnit
		Guards []areaUnit
		Next   *camp
	}
	type state struct {
		Hero     areaUnit
		Seats    [2]areaUnit
		Pointers []*monster
		Units    []areaUnit
		Monsters []monster
		Rows     [][]areaUnit
		Camps    map[int]*camp
		summons  []areaUnit `orm:"-"`
	}
	ring := &camp{Guards: make([]areaUnit, 1)}
	ring.Next = ring
	d := state{
		Pointers: []*monster{{}}, Units: make([]areaUnit, 3), Monsters: make([]monster, 2), Rows: [][]areaUnit{nil, {{}}},
		Camps: map[int]*camp{1: ring, 2: nil}, summons: make([]areaUnit, 1),
	}
	var log bytes.Buffer
	g := guardSlicesOf(reflect.ValueOf(&d).Elem(), reflect.TypeFor[areaUnit](), slog.New(slog.NewTextHandler(&log, nil)))
	for _, stable := range []*areaUnit{&d.Hero, &d.Seats[1], &d.Pointers[0].areaUnit, &ring.Chief} {
		require.True(t, g.admits(unsafe.Pointer(stable)))
	}
	require.Empty(t, log.String())
	for field, element := range map[string]*areaUnit{
		"state.Units": &d.Units[2], "state.Monsters": &d.Monsters[1].areaUnit, "state.Rows": &d.Rows[1][0],
		"camp.Guards": &ring.Guards[0], "state.summons": &d.summons[0],
	} {
		require.False(t, g.admits(unsafe.Pointer(element)), field)
		require.Contains(t, log.String(), "field="+field)
	}
	require.Contains(t, log.String(), "replace []room.monster with []*room.monster")

	d.Units = append(d.Units, areaUnit{}) // it moves
	g.forgetSlices()
	require.False(t, g.admits(unsafe.Pointer(&d.Units[0])))
	require.Equal(t, 1, strings.Count(log.String(), "field=state.Units"))
}
