// SPDX-License-Identifier: MIT

// Package accounts has the actor of the cases orm/transfer.
package accounts

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// Run "make generate" in the root of the repository, which builds that program.
//go:generate ../../../../bin/troupe gen

// Data is a document of about 1 KiB.
type Data struct {
	Gold  int64
	Items []Item
}

// Item is a part of the document that transfers do not change.
type Item struct{ ID, Count int32 }

// Account is a virtual actor with one document.
type Account struct {
	troupe.Actor
	doc orm.Doc[Data]
}

// Kind returns the kind of accounts.
func Kind() troupe.Kind { return troupe.Virtual[Account]("account") }

// OnActivate loads the document and resets it, because the table outlives a run.
func (a *Account) OnActivate(ctx context.Context) error {
	err := a.doc.Load(ctx, a)
	a.doc.Data = Data{}
	for i := range int32(44) {
		a.doc.Data.Items = append(a.doc.Data.Items, Item{10_000 + i, i})
	}
	return err
}

// Add is one side of a transaction.
//
//troupe:step
func (a *Account) Add(_ context.Context, gold int64) error {
	a.doc.Data.Gold += gold
	return nil
}

// AddAndSave returns the new balance when it is durable.
func (a *Account) AddAndSave(ctx context.Context, gold int64) (int64, error) {
	a.doc.Data.Gold += gold
	return a.doc.Data.Gold, a.doc.Save(ctx)
}
