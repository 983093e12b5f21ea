// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/history"
	game "github.com/troupe-go/troupe/internal/compat/595afab"
	"github.com/troupe-go/troupe/orm"
)

// recordedVault is game.Vault in a later version of the game.
type recordedVault struct {
	Gold int64 `orm:"history"`
}

// vaultOwner owns a document without a node, so that it can have a fence after the stored cluster's.
type vaultOwner struct {
	ref troupe.Ref
	troupe.Actor
}

func (o *vaultOwner) Ref() troupe.Ref { return o.ref }

func (*vaultOwner) Fence() troupe.Fence { return troupe.Fence{Generation: 100} }

// deposit opens the database with one version of the vault, and adds 1 to the stored vault. It
// returns the vault's history, the newest entry first.
func deposit[T game.Vault | recordedVault](t *testing.T, open func() (orm.Store, error)) (gold int64, entries []history.Entry) {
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
	owner := &vaultOwner{ref: stored.Items[0].Ref}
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

// TestHistoryOn595afab adds history to the stored worlds of that release. Then the game without
// history changes a document, as after a rollback, which leaves a gap.
func TestHistoryOn595afab(t *testing.T) {
	types, err := game.Types()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range databases {
		t.Run(d.name, func(t *testing.T) {
			added := []*orm.Type{orm.Document[game.Vault]("vault_history"), orm.Document[game.Vault]("history_links")} // to be dropped
			address, tables := d.restore(t, "595afab/testdata/v3", slices.Concat(types, added))
			open := func() (orm.Store, error) { return d.open(t.Context(), address, tables) }
			first, entries := deposit[recordedVault](t, open)
			if first < 2 || len(entries) != 1 {
				t.Fatalf("after the upgrade: got %d gold and the entries %+v", first, entries)
			}
			deposit[game.Vault](t, open)
			last, entries := deposit[recordedVault](t, open)
			if last != first+2 || len(entries) != 3 || entries[1].Cause != history.CauseGap {
				t.Fatalf("after a rollback: got %d gold and the entries %+v", last, entries)
			}
		})
	}
}
