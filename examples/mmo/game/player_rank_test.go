// SPDX-License-Identifier: MIT

package game

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
)

func TestEachPlayerHasAPlace(t *testing.T) {
	w := newWorld(t)
	const players = rankPlaces + 3
	var ids []int64
	for i := range players {
		id := w.hero(fmt.Sprint("Hero", i))
		ids = append(ids, id)
		xp := troupe.Text(strconv.Itoa(players - i))
		require.NoError(t, w.node.Inspect().Edit(t.Context(), troupe.ID(KindPlayer, id), "XP", []byte("0"), xp))
		_, err := PlayerOf(w.node, id).Ranking(t.Context())
		require.NoError(t, err)
	}
	for i, id := range ids {
		place, err := PlayerOf(w.node, id).RankPlace(t.Context())
		require.NoError(t, err)
		require.EqualValues(t, i+1, place)
	}
}
