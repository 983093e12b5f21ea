// SPDX-License-Identifier: MIT

package registry

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

type key struct {
	id   int64
	name string
}

func (k key) entry() *Entry {
	e := &Entry{ID: k.id}
	e.SetName(k.name)
	return e
}

var keysOf = map[string]func(int64) key{
	"small":      func(i int64) key { return key{id: i - 5} },
	"snowflakes": func(i int64) key { return key{id: (1e9+i)<<22 | 1<<12} },
	"high bits":  func(i int64) key { return key{id: i << 44} },
	"mixed": func(i int64) key {
		if i%2 == 0 {
			return key{id: i / 2}
		}
		return key{name: fmt.Sprint(i / 2)}
	},
}

func newSet() *Set {
	s := new(Set)
	s.Init()
	return s
}

func TestSetMatchesMap(t *testing.T) {
	testlevel.Landing(t, "a model")
	for name, keyOf := range keysOf {
		t.Run(name, func(t *testing.T) {
			s, model, r := newSet(), map[key]*Entry{}, rand.New(rand.NewPCG(1, 0))
			for step := range 60_000 {
				k := keyOf(r.Int64N(3000))
				shrinks := step/15_000%2 == 1
				switch e := model[k]; {
				case e == nil && !shrinks:
					model[k] = s.GetOrAdd(k.id, k.name, k.entry)
				case e != nil && r.IntN(4) == 0:
					require.False(t, s.RemoveIf(e, func() bool { return false }))
					require.False(t, s.RemoveIf(k.entry(), nil), "another entry with the same key")
					require.Same(t, e, s.GetOrAdd(k.id, k.name, k.entry))
				case e != nil:
					require.True(t, s.RemoveIf(e, func() bool { return true }))
					delete(model, k)
				}
				require.Same(t, model[k], s.Get(k.id, k.name))
				require.Same(t, model[k], s.Peek(k.id, k.name))
				require.Len(t, model, s.Len())
				if step%1000 == 0 {
					seen := map[key]*Entry{}
					s.Each(func(e *Entry) { seen[key{e.ID, e.Name()}] = e })
					require.Equal(t, model, seen)
				}
			}
		})
	}
}

func TestKeysSpreadAndTablesShrink(t *testing.T) {
	const entries = 50_000
	for name, keyOf := range keysOf {
		s := newSet()
		for i := range int64(entries) {
			s.Add(keyOf(i).entry())
		}
		displaced := 0
		for i := range s.tables {
			require.Less(t, int(s.shards[i].entries.Load()), 2*entries/len(s.shards), name)
			slots := s.tables[i].load().slots
			for j := range slots {
				if hash := slots[j].hash.Load(); hash != 0 {
					displaced += (j - int(hash>>hashFlags)) & (len(slots) - 1)
				}
			}
		}
		require.Less(t, displaced, 3*entries, name)

		s.Each(func(e *Entry) { require.True(t, s.RemoveIf(e, nil)) })
		for i := range s.tables {
			require.LessOrEqual(t, len(s.tables[i].load().slots), 16*minSlots, name)
		}
	}
}

// RG1 and RG2, while other entries come and go, and removals of the lasting ones are refused.
func TestLastingEntriesAreAlwaysFound(t *testing.T) {
	const lasting = 200
	s := newSet()
	for id := range int64(lasting) {
		s.Add(&Entry{ID: id})
	}
	var stop atomic.Bool
	var writers sync.WaitGroup
	defer writers.Wait()
	defer stop.Store(true)
	for range 3 {
		writers.Go(func() {
			for !stop.Load() {
				k := key{id: lasting + rand.Int64N(5000)}
				if e := s.GetOrAdd(k.id, "", k.entry); rand.IntN(2) == 0 {
					s.RemoveIf(e, nil)
				}
				s.RemoveIf(s.Get(rand.Int64N(lasting), ""), func() bool { runtime.Gosched(); return false })
			}
		})
	}
	for range 300 {
		var seen [lasting]int
		s.Each(func(e *Entry) {
			if e.ID < lasting {
				seen[e.ID]++
			}
		})
		for id, times := range seen {
			require.Equal(t, 1, times)
			require.NotNil(t, s.Get(int64(id), ""))
		}
	}
}

// RG4
func TestLookupWaitsForTheCondition(t *testing.T) {
	for _, removes := range []bool{false, true} {
		s, e, found := newSet(), &Entry{ID: 7}, make(chan *Entry)
		s.Add(e)
		s.RemoveIf(e, func() bool {
			assert.Nil(t, s.Peek(7, ""))
			go func() { found <- s.Get(7, "") }()
			runtime.Gosched()
			return removes
		})
		require.Equal(t, removes, <-found == nil)
	}
}

func TestShortLivedEntriesDoNotAllocate(t *testing.T) {
	s, e := newSet(), new(Entry)
	require.Zero(t, testing.AllocsPerRun(1, func() {
		for range 100_000 {
			e.ID++
			s.Add(e)
			s.RemoveIf(e, nil)
		}
	}))
}

func TestLookupDoesNotAllocate(t *testing.T) {
	s := newSet()
	s.Add(key{name: "alice"}.entry())
	require.Zero(t, testing.AllocsPerRun(100, func() { s.Get(0, "alice") }))
}
