// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// The codes of these errors let callers on any node use errors.Is.
var (
	ErrPoor    = &troupe.UserError{Code: 1, Text: "not enough money"}
	ErrFrozen  = &troupe.UserError{Code: 2, Text: "the account is frozen"}
	ErrInvalid = &troupe.UserError{Code: 3, Text: "invalid transfer"}
)

// Transfer is an order to move money. A teller numbers its transfers, and repeats each one until it
// has an answer.
type Transfer struct {
	Teller   int32
	Number   int64
	From, To int64
	Amount   int64
}

// Receipt is the answer to a transfer.
type Receipt struct {
	Number int64
	Paid   bool // false: refused
}

// AccountData is the persistent state of an account.
type AccountData struct {
	Balance int64
	// Receipts has the last receipt for each teller, so that a repeated transfer has no effect.
	Receipts map[int32]Receipt
}

// Account is one account. Every tenth account is frozen and takes no deposits.
type Account struct {
	troupe.Actor
	doc   orm.Doc[AccountData]
	chaos float64
}

// OnActivate loads the account, or opens it.
func (a *Account) OnActivate(ctx context.Context) error {
	o, _ := troupe.Service[Options](a)
	a.chaos = o.Chaos
	if err := a.doc.Load(ctx, a); err != nil {
		return err
	}
	if !a.doc.Exists() {
		a.doc.Data = AccountData{Balance: o.Initial, Receipts: map[int32]Receipt{}}
	}
	return nil
}

// Pay makes a transfer from this account, and reports whether it was paid or refused. The answer is
// durable. After an error, call Pay again with the same transfer.
func (a *Account) Pay(ctx context.Context, t Transfer) (paid bool, err error) {
	if t.Amount <= 0 || t.From != a.ID() {
		return false, ErrInvalid
	}
	if last := a.doc.Data.Receipts[t.Teller]; last.Number >= t.Number {
		return last.Paid, a.doc.Save(ctx)
	}
	err = troupe.Atomically(ctx, a, AccountOf(a, t.From).StepWithdraw(t), AccountOf(a, t.To).StepDeposit(t.Amount))
	a.maybePanic()
	if errors.Is(err, ErrPoor) || errors.Is(err, ErrFrozen) {
		a.doc.Data.Receipts[t.Teller] = Receipt{Number: t.Number}
		return false, a.doc.Save(ctx)
	}
	return err == nil, err
}

// Withdraw takes the money and writes the receipt. Both are undone if the deposit fails.
//
//troupe:step
func (a *Account) Withdraw(_ context.Context, t Transfer) error {
	d := &a.doc.Data
	if d.Balance < t.Amount {
		return ErrPoor
	}
	d.Balance -= t.Amount
	a.maybePanic()
	d.Receipts[t.Teller] = Receipt{Number: t.Number, Paid: true}
	return nil
}

// Deposit adds the money.
//
//troupe:step
func (a *Account) Deposit(_ context.Context, amount int64) error {
	if a.ID()%10 == 9 {
		return ErrFrozen
	}
	a.doc.Data.Balance += amount
	a.maybePanic()
	return nil
}

// Balance returns what the account holds.
func (a *Account) Balance(context.Context) (int64, error) { return a.doc.Data.Balance, nil }

func (a *Account) maybePanic() {
	if rand.Float64() < a.chaos {
		panic("chaos")
	}
}
