// SPDX-License-Identifier: MIT

package core

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestWorkersAfterRecovery: a recovered cluster, whose log knows nothing of the
// last leases and marks, gives other numbers away than the lost one did; when
// there are none left, only with a mark beyond all ids of before.
func TestWorkersAfterRecovery(t *testing.T) {
	const floor = 5000
	index := uint64(0)
	apply := func(s *State, c Command) Result {
		t.Helper()
		index++
		done, err := s.Apply(index, 1, EncodeEntry(c))
		require.NoError(t, err)
		require.Equal(t, CodeOK, done.Results[0].Code)
		return done.Results[0]
	}
	node := byte(0)
	acquire := func(s *State, limit uint32) Result {
		t.Helper()
		node++
		by := apply(s, OpenSession{Node: string('a' + rune(node)), Incarnation: Incarnation{node}, TTL: 5e9})
		return apply(s, AcquireWorker{Session: by.Epoch, Pool: "p", Limit: limit})
	}
	for _, test := range []struct {
		limit       uint32
		others      int // numbers that the lost generation did not use
		generations int
	}{{16, 8, 1}, {16, 8, 2}, {9, 5, 1}, {4, 0, 1}} {
		s := NewState()
		used := map[uint64]bool{}
		for g := range test.generations {
			lost := s.Clone()
			clear(used)
			for range min(3, test.limit-1) {
				used[acquire(lost, test.limit).Value] = true
			}
			s.NewGeneration(floor * int64(g+1))
			s = roundTrip(t, s)
		}
		last := int64(floor * test.generations)
		for i := range int(test.limit) {
			w := acquire(s, test.limit)
			switch {
			case i < test.others:
				require.False(t, used[w.Value], "number %d of %d again in generation %d", w.Value, test.limit, s.Generation())
				require.Less(t, w.Mark, last)
			default:
				require.Equal(t, last, w.Mark, "number %d of %d", w.Value, test.limit)
			}
		}
	}
}
