// SPDX-License-Identifier: MIT

package leaderboard

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

// storedRecord is the stored format, which must stay readable.
const storedRecord = "\x00\x00\x04\x01\xff\xff\xff\xff\xff\xff\xff\xfe\x00\x00\x00\x00\x00\x00\x00\x07\x00\x09\x03player\xfe42Ann"

func TestStoredFormat(t *testing.T) {
	player := keyOf(troupe.ID("player", 42))
	require.Equal(t, storedRecord, string(appendRecord(nil, 1025, &row{player: player, label: "Ann", score: -2, order: 7})))
}

func FuzzRecord(f *testing.F) {
	f.Add([]byte(storedRecord))
	f.Fuzz(func(t *testing.T, b []byte) {
		slot, r, rest, err := cutRecord(b)
		if err == nil {
			require.Equal(t, b, append(appendRecord(nil, slot, &r), rest...))
		}
	})
}

func TestSortedListMatchesSlice(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	list, want := newSortedList(cmp.Compare[int], nil), []int{}
	for _, removes := range []int{1, 10, 3} { // of 10: the list grows, empties and grows
		for range 6000 {
			item := rng.IntN(100_000)
			if len(want) > 0 && rng.IntN(10) < removes {
				i := rng.IntN(len(want))
				require.Equal(t, i, list.indexOf(want[i]))
				block, offset := list.at(i)
				require.Equal(t, want[i], list.blocks[block][offset])
				list.remove(want[i])
				want = slices.Delete(want, i, i+1)
			} else if i, found := slices.BinarySearch(want, item); !found {
				list.insert(item)
				want = slices.Insert(want, i, item)
			}
		}
		require.Equal(t, want, slices.AppendSeq([]int{}, list.from(0, 0)))
		require.Len(t, want, list.size)
	}
}
