// SPDX-License-Identifier: MIT

package space

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/shadow"
)

type walker struct {
	Kind uint8 `live:"all"`
	Mood uint8
	Pos  [2]float32 `live:"all,step=1/32,pack=16"`
	Aim  [2]float32 `live:"all,step=1/32,pack=16"`
	Name string     `live:"all"`
	HP   uint16     `live:"all"`
}

// transcript is all that a tick has told.
type transcript []string

func (t *transcript) add(what ...any)              { *t = append(*t, fmt.Sprint(what...)) }
func (t *transcript) Group(who, from, to int)      { t.add("group", who, from, to) }
func (t *transcript) Everything(who int, f []byte) { t.add("everything", who, f) }
func (t *transcript) Changes(who int, f []byte)    { t.add("changes", who, f) }
func (t *transcript) Shared(group int, f []byte)   { t.add("shared", group, f) }

// discard is an Out that drops all frames.
type discard struct{}

func (discard) Group(int, int, int)    {}
func (discard) Everything(int, []byte) {}
func (discard) Changes(int, []byte)    {}
func (discard) Shared(int, []byte)     {}

func newWalkerArea(t testing.TB, size, cell float32) *Area[walker, int] {
	sight, err := shadow.CompileSight(reflect.TypeFor[walker]())
	require.NoError(t, err)
	a, err := New[walker, int](sight, size, cell, 1, func(w *walker) (x, y float32) { return w.Pos[0], w.Pos[1] }, nil)
	require.NoError(t, err)
	return a
}

// TestShortWayWritesTheSame: frames do not show whether places were compared by shadow.Place.
func TestShortWayWritesTheSame(t *testing.T) {
	walkers := make([]walker, 150)
	rng := rand.New(rand.NewPCG(1, 2))
	var areas [2]*Area[walker, int]
	for i := range areas {
		a := newWalkerArea(t, 400, 100)
		for who := range walkers {
			a.Watch(a.Add(&walkers[who]), who%8)
		}
		areas[i] = a
	}
	short, long := areas[0], areas[1]
	require.NotNil(t, short.place)
	long.place = nil
	for tick := range 300 {
		for range rng.IntN(300) {
			i := rng.IntN(len(walkers))
			w, handle := &walkers[i], int32(i+1)
			switch rng.IntN(24) {
			case 0:
				w.Kind++
			case 1:
				w.Mood++
			case 2:
				w.HP += 256
			case 3:
				w.Name = strconv.Itoa(100 + rng.IntN(2))
			case 4:
				w.Aim[1]++
			case 5:
				w.Pos[0] = []float32{-1, 1e9, float32(math.NaN())}[rng.IntN(3)]
			case 6, 7:
				w.Pos = [2]float32{400 * rng.Float32(), 400 * rng.Float32()}
			case 8:
				short.Emit(handle, 1, []byte{7})
				long.Emit(handle, 1, []byte{7})
			case 9:
				short.Only(handle, 1)
				long.Only(handle, 1)
			case 10, 11, 12:
				short.Everybody(handle)
				long.Everybody(handle)
			case 13, 14, 15:
				w.Pos[1] += 0.01 // less than a step
			default:
				w.Pos[rng.IntN(2)] += 10*rng.Float32() - 5
			}
		}
		var got, want transcript
		short.Tick(nil, &got)
		long.Tick(nil, &want)
		require.Equal(t, want, got, "tick %d", tick)
	}
}

// A soldier has one field for each buffer of a shadow.Look, so the order of its encoded fields is fixed.
type soldier struct {
	Aim  [2]float32 `live:"team,step=1/32,pack=16"`
	Pos  [2]float32 `live:"all,step=1/32,pack=16"`
	Team int64
}

func TestShortWayKeepsTeamsApart(t *testing.T) {
	sight, err := shadow.CompileSight(reflect.TypeFor[soldier]())
	require.NoError(t, err)
	soldiers := make([]soldier, 20)
	var areas [2]*Area[soldier, int]
	for i := range areas {
		at, team := func(s *soldier) (x, y float32) { return s.Pos[0], s.Pos[1] }, func(s *soldier) int64 { return s.Team }
		areas[i], err = New[soldier, int](sight, 40, 10, 1, at, team)
		require.NoError(t, err)
		for who := range soldiers {
			areas[i].Watch(areas[i].Add(&soldiers[who]), who%4)
		}
		areas[i].WatchCircles(1, []Circle{{5, 5, 6}}, 4)
	}
	short, long := areas[0], areas[1]
	require.NotNil(t, short.place)
	long.place = nil
	rng := rand.New(rand.NewPCG(1, 2))
	for tick := range 200 {
		for range 5 {
			switch s := &soldiers[rng.IntN(len(soldiers))]; rng.IntN(4) {
			case 0:
				s.Team = rng.Int64N(3)
			case 1:
				s.Aim[0]++
			default:
				s.Pos[rng.IntN(2)] += rng.Float32()
			}
		}
		var got, want transcript
		short.Tick(nil, &got)
		long.Tick(nil, &want)
		require.Equal(t, want, got, "tick %d", tick)
	}
}
