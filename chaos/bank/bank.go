// SPDX-License-Identifier: MIT

// Package bank has the actors of the transaction workload, and the types that the test server and
// the driver exchange.
package bank

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Balance is the document that the account's client sees. Every account starts at zero.
//
//troupe:live 1
type Balance struct {
	Gold int64 `live:"owner" orm:"history"`
	Last int64 `live:"owner" orm:"history"` // the number of the latest transfer
}

// Entry is the part of one transfer that an account has booked.
type Entry struct{ Transfer, Amount int64 }

// Statement is the second document of an account, in another table.
type Statement struct {
	Entries []Entry
	Closed  bool // the account refuses all further transfers
}

// Closing is the final state of an account.
type Closing struct {
	Balance Balance
	Entries []Entry
}

// Leg is the amount that a transfer adds to one account.
type Leg struct{ Account, Amount int64 }

// Transfer is one transaction. Its amounts add up to zero, and its number is above zero.
type Transfer struct {
	Number int64
	Legs   []Leg
	// InHandler: the account of the first leg begins the transaction, instead of a node.
	InHandler bool
}

// overdraft is low enough that many transfers are refused.
const overdraft = 30

// payLimit is below the timeout of clients, so that they receive outcomes that were resolved.
const payLimit = 500 * time.Millisecond

var errRefused = &troupe.UserError{Code: 1, Text: "the account is closed or overdrawn"}

// Documents returns the document types of accounts.
func Documents() []*orm.Type {
	return []*orm.Type{orm.Document[Balance]("balance"), orm.Document[Statement]("statement")}
}

// Kind returns the kind of accounts, which are passivated after idle.
func Kind(idle time.Duration) troupe.Kind {
	return troupe.Virtual[Account]("account", troupe.IdleAfter(idle))
}

// GuildKind is Kind for the accounts that commit transactions in batches.
func GuildKind(idle time.Duration) troupe.Kind {
	return troupe.Virtual[Account]("guild", troupe.IdleAfter(idle), troupe.StepsLast())
}

// GuildEvery is the distance between the numbers of guilds.
const GuildEvery = 16

// Ref returns the actor of an account.
func Ref(account int64) troupe.Ref {
	if account%GuildEvery == 0 {
		return troupe.ID("guild", account)
	}
	return troupe.ID("account", account)
}

// Account changes its balance only in transactions.
//
//troupe:kind account
type Account struct {
	troupe.Actor
	balance   orm.Doc[Balance]
	statement orm.Doc[Statement]
	client    gate.Presence
	view      live.View
}

// OnActivate loads both documents.
func (a *Account) OnActivate(ctx context.Context) error {
	if err := errors.Join(a.balance.Load(ctx, a), a.statement.Load(ctx, a)); err != nil {
		return err
	}
	return a.view.Show(a, &a.balance, live.Owner(&a.client))
}

// Session receives the events of the client's connection.
func (a *Account) Session(_ context.Context, e gate.SessionEvent) error { return a.client.Handle(a, e) }

// Book checks after it has changed both documents, so that every refusal needs a rollback.
//
//troupe:step
func (a *Account) Book(_ context.Context, e Entry) error {
	b, s := &a.balance.Data, &a.statement.Data
	b.Gold, b.Last, s.Entries = b.Gold+e.Amount, e.Transfer, append(s.Entries, e)
	if s.Closed || b.Gold < -overdraft {
		return errRefused
	}
	return nil
}

// Pay begins a transaction in which the account takes part.
func (a *Account) Pay(ctx context.Context, t Transfer) (committed bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, payLimit)
	defer cancel()
	return transact(ctx, a, t)
}

// Peek returns the balance in memory, without a save.
func (a *Account) Peek(context.Context) (Balance, error) { return a.balance.Data, nil }

// Close makes the account refuse all further transfers, and returns its durable state.
func (a *Account) Close(ctx context.Context) (Closing, error) {
	a.statement.Data.Closed = true
	err := a.statement.Save(ctx)
	return Closing{a.balance.Data, slices.Clone(a.statement.Data.Entries)}, err
}

// Run makes the transfer once. After an error its outcome is unknown.
func (t Transfer) Run(ctx context.Context, n *troupe.Node) (committed bool, err error) {
	if t.InHandler && len(t.Legs) > 0 {
		return AccountAt(n, Ref(t.Legs[0].Account)).Pay(ctx, t)
	}
	return transact(ctx, n, t)
}

func transact(ctx context.Context, from troupe.Caller, t Transfer) (committed bool, err error) {
	var steps []troupe.Step
	for _, leg := range t.Legs {
		steps = append(steps, AccountAt(from, Ref(leg.Account)).StepBook(Entry{t.Number, leg.Amount}))
	}
	if err = troupe.Atomically(ctx, from, steps...); errors.Is(err, troupe.ErrNotCommitted) {
		return false, nil
	}
	return err == nil, err
}
