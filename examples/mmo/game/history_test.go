// SPDX-License-Identifier: MIT

package game

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/orm"
)

func TestHistoryOfATrade(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	ann, bob, trade := w.trading()
	require.NoError(t, ann.OfferTrade(ctx, trade, Goods{Gold: 30}))
	require.NoError(t, bob.OfferTrade(ctx, trade, Goods{Items: []Stack{{2, 3}}}))
	require.NoError(t, bob.ConfirmTrade(ctx, trade, 2))
	require.NoError(t, ann.ConfirmTrade(ctx, trade, 2))

	db, _ := troupe.Service[*orm.DB](w.node)
	page, err := history.Read(ctx, db, ann.Ref(), history.Query{Text: bob.Ref().String()})
	require.NoError(t, err)
	require.Len(t, page.Entries, 1)
	require.Equal(t, []history.Change{
		{Path: "Gold", Before: []byte("500"), After: []byte("470")}, {Path: "Bag[2]", Before: []byte("3"), After: []byte("6")},
	}, page.Entries[0].Changes)
}
