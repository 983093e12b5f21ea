// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/unclosed"
	"github.com/troupe-go/troupe/orm"
)

// recorded is generic and gets unnamed structs, because the schema record omits the library's own types.
type recorded[T any] struct {
	troupe.Actor
	Doc orm.Doc[T]
}

// startBuild starts and stops a node with one kind and one document type.
func startBuild[T any](ctx context.Context, store orm.Store, kind, table string) error {
	db, err := orm.Open(ctx, unclosed.Store(store), orm.Config{Types: []*orm.Type{orm.Document[T](table)}, Logger: quiet()})
	if err != nil {
		return err
	}
	node, err := troupe.New(troupe.Config{Logger: quiet()})
	if err == nil {
		troupe.Provide(node, db)
		err = errors.Join(node.Register(troupe.Virtual[recorded[T]](kind)), node.Start(ctx), node.Stop(ctx))
	}
	return errors.Join(err, db.Close(ctx))
}

// testSchemaRecord starts nodes at the same time, and then builds with renames.
func testSchemaRecord(t *testing.T, open Open) {
	type (
		first    = struct{ Gold int }
		extended = struct{ Gold, Gems, Level int }
		renamed  = struct{ Coins, Gems, Level int }
	)
	const nodes = 6
	ctx, store, name := t.Context(), open(t), "r_"+randomName()
	kind := func(i int) string { return fmt.Sprint(name, "_", i) }
	if err := errors.Join(startBuild[first](ctx, store, kind(0), name), startBuild[extended](ctx, store, kind(0), name)); err != nil {
		t.Fatal(err)
	}
	var starts sync.WaitGroup
	for i := range nodes {
		starts.Go(func() {
			if err := startBuild[extended](ctx, store, kind(i), name); err != nil {
				t.Error(err)
			}
		})
	}
	starts.Wait()
	record, err := store.LoadFence(ctx, &orm.Table{Name: identity.Table}, identity.SchemaKey, orm.FirstToken(orm.Fence{}, 1))
	for i := range nodes {
		if err != nil || !strings.Contains(string(record.Data), kind(i)) {
			t.Errorf("got the record %s, %v, want the kind %s in it", record.Data, err, kind(i))
		}
	}

	table := orm.Document[first](name).Table()
	row, err := store.LoadFence(ctx, table, kind(0)+"/7", orm.FirstToken(orm.Fence{}, 1))
	if err == nil {
		_, err = store.Save(ctx, []orm.Group{{{Table: table, Key: row.Key, Token: next(row.Token), Schema: 1, Data: []byte(`{"Gold":5}`)}}})
	}
	if err != nil {
		t.Fatal(err)
	}
	for change, err := range map[string]error{
		"field": startBuild[renamed](ctx, store, kind(0), name),
		"kind":  startBuild[extended](ctx, store, kind(nodes), name),
		"type":  startBuild[extended](ctx, store, kind(0), name+"_new"),
	} {
		if !errors.Is(err, orm.ErrSchema) {
			t.Errorf("a renamed %s: got %v, want ErrSchema", change, err)
		}
	}
	if err := startBuild[first](ctx, store, kind(0), name); err != nil {
		t.Errorf("a rollback: %v", err)
	}
}
