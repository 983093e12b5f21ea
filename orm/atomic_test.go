// SPDX-License-Identifier: MIT

// Atomic handlers on a standalone node. Package internal/tests/txtest tests them in a cluster.

package orm_test

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

type buyer struct {
	troupe.Actor
	doc orm.Doc[player]
	bag orm.Doc[items]
}

var buyerRef = troupe.ID("buyer", 1)

func (b *buyer) OnActivate(ctx context.Context) error {
	return errors.Join(b.doc.Load(ctx, b), b.bag.Load(ctx, b))
}

func (b *buyer) change() {
	b.doc.Data.Gold++
	if b.bag.Data.Bag == nil {
		b.bag.Data.Bag = map[int32]int64{}
	}
	b.bag.Data.Bag[int32(b.doc.Data.Gold%20)]++
}

func (b *buyer) Gold(context.Context) (int64, error) { return b.doc.Data.Gold, nil }

func (b *buyer) BuyAndSave(ctx context.Context) error {
	b.change()
	return b.doc.Save(ctx)
}

func (b *buyer) Buy(ctx context.Context) error { return troupe.RunAtomic(ctx, b, b.BuyAndSave) }

// Ask has another buyer call this one back.
func (b *buyer) Ask(ctx context.Context, other troupe.Ref) error {
	return troupe.CallFrom(ctx, b, other, "CallBack", nil, b.Ref())
}

func (b *buyer) CallBack(ctx context.Context, to troupe.Ref) error {
	return troupe.CallFrom(ctx, b, to, "Gold", nil)
}

func (b *buyer) BuyAndAsk(ctx context.Context, other troupe.Ref) error {
	return troupe.RunAtomic(ctx, b, func(ctx context.Context) error {
		b.change()
		return b.Ask(ctx, other)
	})
}

// BuyAfterPanic panics in its first attempt.
func (b *buyer) BuyAfterPanic(ctx context.Context) error {
	attempts, _ := troupe.Service[*atomic.Int64](b)
	return troupe.RunAtomic(ctx, b, func(ctx context.Context) error {
		err := b.BuyAndSave(ctx)
		if attempts.Add(1) == 1 {
			panic("first attempt")
		}
		return err
	})
}

func provideDB(t testing.TB, node *troupe.Node, store orm.Store) *orm.DB {
	db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{playerType, itemsType}, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	troupe.Provide(node, db)
	return db
}

func startKind(t testing.TB, store orm.Store, kind troupe.Kind) *troupe.Node {
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))})
	require.NoError(t, err)
	db := provideDB(t, node, store)
	troupe.Provide(node, new(atomic.Int64))
	require.NoError(t, errors.Join(node.Register(kind), node.Start(t.Context())))
	t.Cleanup(func() {
		require.NoError(t, errors.Join(node.Stop(context.Background()), db.Close(context.Background())))
	})
	return node
}

func requireBuyerGold(t *testing.T, node *troupe.Node, want int64) {
	t.Helper()
	var gold int64
	require.NoError(t, node.Call(t.Context(), buyerRef, "Gold", &gold))
	require.Equal(t, want, gold)
}

func TestAtomicHandlerWithOptionsOfItsKind(t *testing.T) {
	for name, option := range map[string]troupe.Option{"Inline": troupe.Inline(), "Reentrant": troupe.Reentrant(), "Retries": troupe.Retries(1)} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := ormtest.NewMemory()
				node := startKind(t, store, troupe.Virtual[buyer]("buyer", option))
				requireBuyerGold(t, node, 0)
				err := node.Call(t.Context(), buyerRef, "BuyAfterPanic", nil)
				if name != "Retries" {
					require.ErrorIs(t, err, troupe.ErrPanic)
					requireBuyerGold(t, node, 0)
					err = node.Call(t.Context(), buyerRef, "BuyAfterPanic", nil)
				}
				require.NoError(t, err)
				require.Contains(t, store.Documents("player")["buyer/1"], `"Gold":1`)
			})
		})
	}
}

func TestAtomicHandlerIsNotCalledBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{
			Nodes: 2,
			Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[buyer]("buyer", troupe.Reentrant())} },
			Setup: func(_ int, n *troupe.Node) {
				db := provideDB(t, n, ormtest.NewMemory())
				t.Cleanup(func() { require.NoError(t, db.Close(context.Background())) })
			},
		})
		for id := range int64(12) { // on both nodes
			other, start := troupe.ID("buyer", 2+id), time.Now()
			require.ErrorIs(t, c.Node(0).Call(t.Context(), buyerRef, "BuyAndAsk", nil, other), troupe.ErrCallCycle)
			require.Less(t, time.Since(start), time.Second)
			require.NoError(t, c.Node(0).Call(t.Context(), buyerRef, "Ask", nil, other))
		}
		requireBuyerGold(t, c.Node(0), 0)
	})
}

func BenchmarkAtomicHandler(b *testing.B) {
	for _, storeName := range []string{"memory", "bolt"} {
		for _, method := range []string{"BuyAndSave", "Buy"} {
			b.Run(storeName+"/"+method, func(b *testing.B) {
				var store orm.Store = ormtest.NewMemory()
				if storeName == "bolt" {
					var err error
					store, err = bolt.Open(filepath.Join(b.TempDir(), "game.db"), bolt.Options{})
					require.NoError(b, err)
				}
				node := startKind(b, store, troupe.Virtual[buyer]("buyer"))
				b.ReportAllocs()
				for b.Loop() {
					if err := node.Call(context.Background(), buyerRef, method, nil); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
