// SPDX-License-Identifier: MIT

// Package txtest tests transactions across actors in virtual time, with generated code. It has no
// other use.
package txtest

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Data is the first document of an account.
type Data struct {
	Gold int64 `orm:"index"`
	// Doomed is set only by transactions that never commit.
	Doomed bool
	// Transfers is the set of committed transfers.
	Transfers map[int64]bool
	Walked    int
	Note      string
	Loop      *Loop
	Outbox    orm.Outbox
}

// Loop can form a cycle, which cannot be saved.
type Loop struct{ Next *Loop }

// Side is a second document, whose gold has to equal that of the first.
type Side struct{ Gold int64 }

// Script is code that a test runs on the turn of an account.
type Script func(ctx context.Context, a *Account) error

// Shared is a service of all nodes.
type Shared struct {
	scripts sync.Map // int64 -> Script
	last    atomic.Int64
	// Doomed counts how often a watcher has seen Data.Doomed.
	Doomed atomic.Int64
}

// Add returns the number by which handlers find a script.
func (s *Shared) Add(script Script) int64 {
	n := s.last.Add(1)
	s.scripts.Store(n, script)
	return n
}

// Account has two documents, and runs scripts in all kinds of handlers.
type Account struct {
	troupe.Actor
	shared *Shared
	doc    orm.Doc[Data]
	side   orm.Doc[Side]
	view   view
}

// view stands in for a live.View, which is in another module.
type view struct {
	account *Account
	gold    int64 // as seen last
}

func (v *view) Look() {
	if v.account.doc.Data.Doomed {
		v.account.shared.Doomed.Add(1)
	}
	v.gold = v.account.doc.Data.Gold
}

func (v *view) Gone() {}

func (v *view) TurnEnd() { v.Look() }

func (v *view) Deactivate(context.Context) error { return nil }

// OnActivate loads the documents. Accounts with a negative ID have none.
func (a *Account) OnActivate(ctx context.Context) (err error) {
	a.shared, _ = troupe.Service[*Shared](a)
	if a.ID() < 0 {
		return nil
	}
	if err := errors.Join(a.doc.Load(ctx, a), a.side.Load(ctx, a)); err != nil {
		return err
	}
	a.view.account = a
	a.Attach(&a.view)
	_, err = a.doc.Watch(&a.view)
	return err
}

// Run runs a script in an ordinary handler.
func (a *Account) Run(ctx context.Context, script int64) error {
	s, _ := a.shared.scripts.Load(script)
	return s.(Script)(ctx, a)
}

// Apply runs a script as a step.
//
//troupe:step
func (a *Account) Apply(ctx context.Context, script int64) error { return a.Run(ctx, script) }

// Deliver runs a script for a durable message.
//
//troupe:durable
func (a *Account) Deliver(ctx context.Context, script int64) error { return a.Run(ctx, script) }

// Keep is a step with a secret.
//
//troupe:step
//troupe:secret note
func (a *Account) Keep(_ context.Context, note string) error {
	a.doc.Data.Note = note
	return nil
}
