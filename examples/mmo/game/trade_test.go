// SPDX-License-Identifier: MIT

package game

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

// trading returns two players with an open trade, and its ID.
func (w *world) trading() (ann, bob PlayerRef, trade int64) {
	ann, bob = PlayerOf(w.node, w.hero("Ann")), PlayerOf(w.node, w.hero("Bob"))
	for _, p := range []PlayerRef{ann, bob} {
		require.ErrorIs(w.t, ann.OpenTrade(w.t.Context(), "bob"), ErrPartner, "a player is offline")
		_, err := p.Join(w.t.Context())
		require.NoError(w.t, err)
	}
	require.ErrorIs(w.t, ann.OpenTrade(w.t.Context(), "ann"), ErrPartner)
	require.NoError(w.t, ann.OpenTrade(w.t.Context(), "bob"))
	require.ErrorIs(w.t, bob.OpenTrade(w.t.Context(), "ann"), ErrPartner)
	info, err := w.node.Inspect().Actor(w.t.Context(), ann.Ref())
	require.NoError(w.t, err)
	var data struct{ Trade struct{ ID json.Number } }
	require.NoError(w.t, json.Unmarshal(info.Documents[0].Data, &data))
	trade, err = data.Trade.ID.Int64()
	require.NoError(w.t, err)
	return ann, bob, trade
}

func TestTradeNeedsBothConfirmationsOfOneRevision(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	ann, bob, trade := w.trading()
	require.NoError(t, ann.OfferTrade(ctx, trade, Goods{Gold: 30}))
	require.NoError(t, bob.OfferTrade(ctx, trade, Goods{Items: []Stack{{2, 3}}}))
	require.NoError(t, bob.ConfirmTrade(ctx, trade, 2))
	require.NoError(t, ann.OfferTrade(ctx, trade, Goods{Gold: 10}))
	require.ErrorIs(t, bob.ConfirmTrade(ctx, trade, 2), ErrOfferChanged)
	require.NoError(t, ann.ConfirmTrade(ctx, trade, 3))
	require.EqualValues(t, startGold, w.sheet(ann.Ref().ID).Gold)
	for range 2 {
		require.NoError(t, bob.ConfirmTrade(ctx, trade, 3))
	}
	w.crash()
	w.start()
	a, b := w.sheet(ann.Ref().ID), w.sheet(bob.Ref().ID)
	require.Equal(t, []int64{startGold - 10, startGold + 10}, []int64{a.Gold, b.Gold})
	require.Equal(t, []Stack{{2, 6}}, a.Bag)
	require.Empty(t, b.Bag)
}

func TestTradeRefuses(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	ann, bob, trade := w.trading()
	for _, c := range []struct {
		offer Goods
		want  error
	}{
		{Goods{Gold: -1}, ErrCount},
		{Goods{Gold: startGold + 1}, ErrPoor},
		{Goods{Items: []Stack{{2, -1}}}, ErrCount},
		{Goods{Items: []Stack{{2, 2}, {2, 2}}}, ErrCount},
		{Goods{Items: []Stack{{2, 4}}}, ErrNoItem},
	} {
		require.ErrorIs(t, ann.OfferTrade(ctx, trade, c.offer), c.want)
	}
	require.NoError(t, bob.OfferTrade(ctx, trade, Goods{Items: []Stack{{2, 3}}}))
	require.NoError(t, bob.ConfirmTrade(ctx, trade, 1))
	require.NoError(t, bob.Use(ctx, 2))
	require.ErrorIs(t, ann.ConfirmTrade(ctx, trade, 1), ErrGoodsGone)
	require.Equal(t, []Stack{{2, 3}}, w.sheet(ann.Ref().ID).Bag)
	require.NoError(t, bob.CancelTrade(ctx, trade))
	require.ErrorIs(t, ann.ConfirmTrade(ctx, trade, 1), ErrNoTrade)
}
