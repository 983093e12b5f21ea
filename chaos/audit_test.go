// SPDX-License-Identifier: MIT

package main

import (
	"testing"

	"github.com/troupe-go/troupe/chaos/bank"
)

func TestAudit(t *testing.T) {
	type closings = map[int64]bank.Closing
	closing := func(entries ...bank.Entry) (c bank.Closing) {
		for _, e := range entries {
			c = bank.Closing{Balance: bank.Balance{Gold: c.Balance.Gold + e.Amount, Last: e.Transfer}, Entries: entries}
		}
		return c
	}
	debit, credit := bank.Entry{Transfer: 1, Amount: -5}, bank.Entry{Transfer: 1, Amount: 5}
	for name, c := range map[string]struct {
		plant func(r *round, c closings)
		want  string
	}{
		"correct":               {func(*round, closings) {}, ""},
		"unknown and committed": {func(r *round, _ closings) { r.orders[0].answered, r.orders[0].committed = false, false }, ""},
		"one leg":               {func(_ *round, c closings) { c[2] = closing() }, "X1"},
		"created gold":          {func(_ *round, c closings) { c[1] = closing() }, "I8"},
		"booked twice":          {func(_ *round, c closings) { c[1], c[2] = closing(debit, debit), closing(credit, credit) }, "X1"},
		"one document":          {func(_ *round, c closings) { c[2] = bank.Closing{Balance: c[2].Balance} }, "X1"},
		"false rollback":        {func(r *round, _ closings) { r.orders[0].committed = false }, "X2"},
		"false commit":          {func(r *round, _ closings) { r.orders[1].committed = true }, "X2"},
		"uncommitted value":     {func(r *round, _ closings) { r.see(sighting{account: 2, balance: bank.Balance{Gold: 10, Last: 2}}) }, "X3"},
	} {
		t.Run(name, func(t *testing.T) {
			legs := []bank.Leg{{Account: 1, Amount: -5}, {Account: 2, Amount: 5}}
			r, accounts := new(round), closings{1: closing(debit), 2: closing(credit)}
			r.order(order{bank.Transfer{Number: 1, Legs: legs}, true, true})
			r.order(order{bank.Transfer{Number: 2, Legs: legs}, true, false})
			r.see(sighting{account: 1})
			r.see(sighting{account: 2, balance: accounts[2].Balance})
			c.plant(r, accounts)
			expect(t, r.audit(accounts, new(BankCounts)), c.want)
		})
	}
}
