// SPDX-License-Identifier: MIT

package ormtest_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

type purseData struct{ Gold int64 }

type purse struct {
	troupe.Actor
	doc orm.Doc[purseData]
}

func (p *purse) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

func (p *purse) Home(context.Context) (string, error) { return p.Node().Name(), nil }

func (p *purse) Earn(ctx context.Context, gold int64) (int64, error) {
	p.doc.Data.Gold += gold
	return p.doc.Data.Gold, p.doc.Save(ctx)
}

// TestInCluster shows how to test actors with documents; see docs/guides/actors/testing.md.
func TestInCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		dbs := make([]*orm.DB, 3)
		for i := range dbs {
			db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[purseData]("purse")}})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = db.Close(context.Background()) })
			dbs[i] = db
		}
		c := troupetest.Start(t, troupetest.Config{
			Nodes: len(dbs),
			Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[purse]("purse")} },
			Setup: func(i int, n *troupe.Node) { troupe.Provide(n, dbs[i]) },
		})

		ref, gold, home := troupe.ID("purse", 42), int64(0), ""
		call := func(node int, method string, reply any, args ...any) error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			return c.Node(node).Call(ctx, ref, method, reply, args...)
		}
		if err := call(0, "Earn", &gold, int64(100)); err != nil {
			t.Fatal(err)
		}
		if err := call(0, "Home", &home); err != nil {
			t.Fatal(err)
		}
		other := 0
		for i := range dbs {
			if c.Name(i) == home {
				c.Crash(i)
				other = (i + 1) % len(dbs)
			}
		}
		time.Sleep(10 * time.Second) // its lease
		if err := call(other, "Earn", &gold, int64(1)); err != nil || gold != 101 {
			t.Errorf("after the crash: %d gold, %v, want 101", gold, err)
		}
		if got := store.Documents("purse")["purse/42"]; got != `{"Gold":101}` {
			t.Errorf("stored: %s", got)
		}
	})
}
