// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
)

type (
	widePurse   struct{ Gold *wrapperspb.Int64Value }
	narrowPurse struct{ Gold *wrapperspb.Int32Value }
)

type wideOwner struct {
	troupe.Actor
	doc orm.Doc[widePurse]
}

func (o *wideOwner) OnActivate(ctx context.Context) error { return o.doc.Load(ctx, o) }

func (o *wideOwner) Set(ctx context.Context, gold int64) error {
	o.doc.Data.Gold = wrapperspb.Int64(gold)
	return o.doc.Save(ctx)
}

func TestOlderVersionRefusesAWiderProtobufNumber(t *testing.T) {
	ctx, store, owner := t.Context(), storetest.New(), troupe.ID("owner", 1)
	open := func(purse *orm.Type) *orm.DB {
		db, err := orm.Open(ctx, store, orm.Config{Types: []*orm.Type{purse}})
		require.NoError(t, err)
		t.Cleanup(func() { db.Close(context.Background()) })
		return db
	}
	newer, older := open(orm.Document[widePurse]("purse")), open(orm.Document[narrowPurse]("purse"))
	node, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	troupe.Provide(node, newer)
	require.NoError(t, node.Register(troupe.Virtual[wideOwner]("owner")))
	require.NoError(t, node.Start(ctx))
	defer node.Stop(ctx)

	var got narrowPurse
	require.NoError(t, node.Call(ctx, owner, "Set", nil, 3))
	_, err = older.Read(ctx, owner, &got)
	require.NoError(t, err)
	require.EqualValues(t, 3, got.Gold.GetValue())

	require.NoError(t, node.Call(ctx, owner, "Set", nil, int64(3_000_000_000)))
	_, err = older.Read(ctx, owner, &got)
	require.ErrorIs(t, err, orm.ErrData)
}
