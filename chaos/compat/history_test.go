// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"testing"

	"github.com/troupe-go/troupe"
	game "github.com/troupe-go/troupe/chaos/compat/595afab"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/orm"
)

// recordedVault is game.Vault in a later version of the game.
type recordedVault struct {
	Gold int64 `orm:"history"`
}

// vaultOwner owns a document without a node, so that it can have a fence after the stored cluster's.
type vaultOwner struct {
	ref        troupe.Ref
	generation uint64
	troupe.Actor
}

func (o *vaultOwner) Ref() troupe.Ref { return o.ref }

func (o *vaultOwner) Fence() troupe.Fence { return troupe.Fence{Generation: o.generation} }

// deposit opens the database with one version of the vault, and adds 1 to the stored vault. It
// returns the vault's history, the newest entry first.
func deposit[T game.Vault | recordedVault](t *testing.T, open func() (orm.Store, error), generation uint64) (gold int64, entries []history.Entry) {
	t.Helper()
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	store, err := open()
	must(err)
	db, err := orm.Open(ctx, store, orm.Config{Types: []*orm.Type{orm.Document[T]("vault")}, Logger: slog.New(slog.DiscardHandler)})
	must(err)
	defer func() { must(db.Close(context.Background())) }()
	stored, err := orm.Find[T](ctx, db)
	if must(err); len(stored.Items) != 1 {
		t.Fatalf("got %d vaults", len(stored.Items))
	}
	owner := &vaultOwner{ref: stored.Items[0].Ref, generation: generation}
	var doc orm.Doc[T]
	doc.Use(db)
	must(doc.Load(ctx, owner))
	gold = game.Vault(doc.Data).Gold + 1
	doc.Data = T(game.Vault{Gold: gold})
	saved := doc.Save(ctx)
	page, err := history.Read(ctx, db, owner.ref, history.Query{})
	must(errors.Join(saved, err))
	return gold, page.Entries
}

// TestHistoryOn595afab adds history to the stored worlds of that commit. Then the game without
// history changes a document, as after a rollback, which leaves a gap. On the database servers,
// the world finally becomes a development copy.
func TestHistoryOn595afab(t *testing.T) {
	for _, d := range databases {
		t.Run(d.name, func(t *testing.T) {
			address, tables := d.restore(t, "595afab/testdata/v3")
			open := func() (orm.Store, error) { return d.open(t.Context(), address, tables) }
			first, entries := deposit[recordedVault](t, open, 100)
			if first < 2 || len(entries) != 1 {
				t.Fatalf("after the upgrade: got %d gold and the entries %+v", first, entries)
			}
			deposit[game.Vault](t, open, 100)
			last, entries := deposit[recordedVault](t, open, 100)
			if last != first+2 || len(entries) != 3 || entries[1].Cause != history.CauseGap {
				t.Fatalf("after a rollback: got %d gold and the entries %+v", last, entries)
			}
			if d.variable != "" {
				testDevCopy(t, open)
			}
		})
	}
}

// testDevCopy checks that new entries follow the stored ones after ClearFences (H2). In the second
// round, the tokens of the first come again.
func testDevCopy(t *testing.T, open func() (orm.Store, error)) {
	for range 2 {
		_, before := deposit[recordedVault](t, open, 100)
		store, err := open()
		if err != nil {
			t.Fatal(err)
		}
		db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[recordedVault]("vault")}})
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(db.ClearFences(t.Context()), db.Close(t.Context())); err != nil {
			t.Fatal(err)
		}
		_, after := deposit[recordedVault](t, open, 0)
		if !reflect.DeepEqual(after[1:], before) {
			t.Fatalf("got the entries %+v, want one more than %+v", after, before)
		}
	}
}
