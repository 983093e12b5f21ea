// SPDX-License-Identifier: MIT

package game

import (
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAcknowledgedPurchaseSurvivesACrash(t *testing.T) {
	w := newWorld(t)
	id := w.hero("Ann")
	receipt, err := PlayerOf(w.node, id).Buy(t.Context(), 1, 2, 77, 0)
	require.NoError(t, err)
	require.Equal(t, int64(startGold-24), receipt.Gold)

	w.crash()
	w.start()
	self := w.sheet(id)
	require.Equal(t, receipt.Gold, self.Gold)
	require.Equal(t, int32(2), count(self.Bag, 1))
}

func TestSameNumberBuysOnce(t *testing.T) {
	w := newWorld(t)
	id := w.hero("Ann")
	first, err := PlayerOf(w.node, id).Buy(t.Context(), 1, 1, 5, 0)
	require.NoError(t, err)
	again, err := PlayerOf(w.node, id).Buy(t.Context(), 1, 1, 5, 0)
	require.NoError(t, err)
	require.Equal(t, first, again)

	w.crash()
	w.start()
	after, err := PlayerOf(w.node, id).Buy(t.Context(), 1, 1, 5, 0)
	require.NoError(t, err)
	require.Equal(t, first, after)
	require.Equal(t, int32(1), count(w.sheet(id).Bag, 1))
}

func TestChangedPriceIsRefused(t *testing.T) {
	w := newWorld(t)
	id := w.hero("Ann")
	player := PlayerOf(w.node, id)
	_, err := player.Buy(t.Context(), potion, 1, 1, 11)
	require.ErrorIs(t, err, ErrPrice)
	_, err = player.Sell(t.Context(), bread, 1, 2, 8)
	require.ErrorIs(t, err, ErrPrice)
	require.EqualValues(t, startGold, w.sheet(id).Gold)

	_, err = player.Buy(t.Context(), potion, 1, 1, 12)
	require.NoError(t, err)
	_, err = player.Sell(t.Context(), bread, 1, 2, 5)
	require.NoError(t, err)
	require.EqualValues(t, startGold-12+2, w.sheet(id).Gold)
}

func TestSameNumberSellsAndWritesOnce(t *testing.T) {
	w := newWorld(t)
	id := w.hero("Ann")
	w.hero("Bob")
	for range 2 {
		player := PlayerOf(w.node, id)
		_, err := player.Sell(t.Context(), bread, 1, 1, 0)
		require.NoError(t, err)
		require.NoError(t, player.Write(t.Context(), "Bob", "", "", 100, 0, 0, 2))
		w.crash()
		w.start()
	}
	require.EqualValues(t, startGold+2-100, w.sheet(id).Gold)
}

func TestShopRefuses(t *testing.T) {
	w := newWorld(t)
	player := PlayerOf(w.node, w.hero("Ann"))
	for name, c := range map[string]struct {
		item, count int32
		want        error
	}{
		"unknown item":      {99, 1, ErrNoItem},
		"not for sale":      {6, 1, ErrNoItem},
		"none":              {1, 0, ErrCount},
		"less than none":    {1, -5, ErrCount},
		"too many":          {1, 1 << 30, ErrCount},
		"more than we have": {5, 3, ErrPoor},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := player.Buy(t.Context(), c.item, c.count, 1, 0)
			require.ErrorIs(t, err, c.want)
		})
	}
	self, err := player.Sheet(t.Context())
	require.NoError(t, err)
	require.Equal(t, int64(startGold), self.Gold)
}

func TestNamesAreUnique(t *testing.T) {
	w := newWorld(t)
	const rivals = 8
	var wg sync.WaitGroup
	ids := make([]int64, rivals)
	errs := make([]error, rivals)
	for i := range rivals {
		wg.Add(1)
		go func() {
			defer wg.Done()
			name := []string{"Robin", "ROBIN", "robin", " Robin "}[i%4]
			ids[i], errs[i] = ReserveName(t.Context(), w.node, name, string(rune('a'+i)))
		}()
	}
	wg.Wait()
	winners := 0
	for i := range rivals {
		if errs[i] == nil {
			winners++
			require.NotZero(t, ids[i])
		} else {
			require.ErrorIs(t, errs[i], ErrSecret)
		}
	}
	require.Equal(t, 1, winners)

	w.crash()
	w.start()
	_, err := ReserveName(t.Context(), w.node, "robin", "somebody new")
	require.ErrorIs(t, err, ErrSecret, "the reservation is durable")
	for _, bad := range []string{"", "ab", "seventeen-letters", "a b c", "<b>x</b>", "\u0410nn", "Ann\u3164", "Ann\ufe0f", "\u0301Ann", "Ann\xff"} {
		_, err := ReserveName(t.Context(), w.node, bad, "s")
		require.ErrorIs(t, err, ErrName, "%q", bad)
	}
}

func TestNamesHaveLettersOfAnyAlphabet(t *testing.T) {
	w := newWorld(t)
	for name, sameName := range map[string]string{
		"Jürgen": "JU\u0308RGEN", "Дмитрий-Иванович": "дмитрий-иванович", "诸葛亮": "诸葛亮", "अर्जुन": "अर्जुन", "Robin": "Ｒｏｂｉｎ",
	} {
		require.Equal(t, w.hero(name), mustFind(t, w, sameName), name)
	}
}

// TestFullShardKeepsItsNames: a name too many is refused, and those that are there
// can still log in.
func TestFullShardKeepsItsNames(t *testing.T) {
	w := newSmallWorld(t, 1000)
	names := 0
	for ; ; names++ {
		_, err := ReserveName(t.Context(), w.node, fmt.Sprintf("hero-%d", names), "secret")
		if err != nil {
			require.ErrorIs(t, err, ErrFull)
			break
		}
	}
	require.Greater(t, names, 10)
	for i := range names {
		_, err := ReserveName(t.Context(), w.node, fmt.Sprintf("hero-%d", i), "secret")
		require.NoError(t, err)
	}
}
