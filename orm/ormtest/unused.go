// SPDX-License-Identifier: MIT

// The removal of the rows of actors that were never stored.

package ormtest

import (
	"context"
	"errors"
	"testing"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/unclosed"
	"github.com/troupe-go/troupe/orm"
)

// testSchemaOfEmptyRow checks what tells the row of a deleted document from one that never had a document.
func testSchemaOfEmptyRow(t *testing.T, open Open) {
	f := newFixture(t, open)
	row := f.load("k", fence(1, 1))
	if row.Schema != 0 {
		t.Fatalf("a new row has Schema %d, want 0", row.Schema)
	}
	for _, schema := range []int{3, 0} {
		deletion := f.deletion("k", row.Token)
		deletion.Schema = schema
		f.saveOne(deletion, orm.Saved)
		row = f.load("k", fence(1, 1))
		read, err := row, error(nil)
		if later, ok := f.store.(orm.FenceLater); ok {
			read, err = later.Read(f.ctx, f.table, "k")
		}
		if err != nil || row.Schema != schema || read.Schema != schema {
			t.Fatalf("after a deletion with Schema %d, LoadFence returns %d and Read %d: %v", schema, row.Schema, read.Schema, err)
		}
	}
}

// namedActor is an actor that a client may have invented.
type namedActor struct {
	troupe.Actor
	doc orm.Doc[accountData]
}

var (
	look = &troupe.Method[struct{}, struct{}]{
		Name: "Look", Number: 1, Step: true,
		Invoke: func(context.Context, any, *struct{}, *struct{}) error { return nil },
	}
	createAndDelete = &troupe.Method[struct{}, struct{}]{
		Name: "CreateAndDelete", Number: 2,
		Invoke: func(ctx context.Context, self any, _, _ *struct{}) error {
			doc := &self.(*namedActor).doc
			doc.Data.Gold = 1
			return errors.Join(doc.Save(ctx), doc.Delete(ctx))
		},
	}
)

// TroupeMethods implements troupe.Dispatcher.
func (*namedActor) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{look, createAndDelete}
}

// OnActivate loads the document.
func (a *namedActor) OnActivate(ctx context.Context) error { return a.doc.Load(ctx, a) }

// testUnusedRows names actors that do not exist. Only the row of a deleted document may stay.
func testUnusedRows(t *testing.T, open Open) {
	f := newFixture(t, open)
	typ := orm.Document[accountData]("u_" + randomName())
	shortLived := orm.Document[struct{ N int }]("s_"+randomName(), orm.ShortLived())
	db, err := orm.Open(f.ctx, unclosed.Store(f.store), orm.Config{Types: []*orm.Type{typ, shortLived}, Logger: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	node, err := troupe.New(troupe.Config{Logger: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	troupe.Provide(node, db)
	err = errors.Join(node.Register(troupe.Virtual[namedActor]("named")), node.Start(f.ctx))
	actor := func(id int64) troupe.Handle { return troupe.HandleOf(node, troupe.ID("named", id)) }
	var none struct{}
	_, deleteErr := troupe.Invoke(f.ctx, actor(0), createAndDelete, none)
	_, callErr := troupe.Invoke(f.ctx, actor(1), look, none)
	err = errors.Join(err, deleteErr, callErr, troupe.Post(actor(2), look, none))
	err = errors.Join(err, troupe.Atomically(f.ctx, node, troupe.StepOf(actor(3), look, none), troupe.StepOf(actor(4), look, none)))
	if err := errors.Join(err, node.Stop(f.ctx), db.Close(f.ctx)); err != nil {
		t.Fatal(err)
	}
	f.table = typ.Table()
	f.expectEmptyRows(f.emptyRows(100), "named/0")
}
