// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/chaos/bank"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// The bank makes transfers by transactions across actors. A transfer is never repeated, so every
// answer can be compared with the accounts. After a round the accounts are closed and audited, and
// the next round has new accounts.
const (
	accounts    = bank.GuildEvery // the first of a round is a guild
	viewed      = 4               // accounts of a round that have a client at a gate
	tellers     = 6
	perTeller   = 80 // turns in a round
	rushEvery   = 10 // turns
	rushSize    = 8  // transfers with the guild that a teller makes at once, so that they form batches
	tellerPause = 80 * time.Millisecond
)

// BankCounts are the results of the bank.
type BankCounts struct {
	Committed    int `json:"committed"`
	NotCommitted int `json:"not_committed"`
	Unknown      int `json:"unknown"`
	// UnknownBooked is how many of the unknown transfers were committed.
	UnknownBooked int `json:"unknown_committed"`
	// Resolved counts the participants that had to ask the database for an outcome.
	Resolved int `json:"resolved"`
	// Batched counts the transfers that a guild has committed together with others.
	Batched int `json:"batched"`
	// Peeks and Pushes count the balances that clients saw, by calls and by state synchronization.
	Peeks  int `json:"peeks"`
	Pushes int `json:"pushes"`
	// Totals counts the sums over all accounts that PostgreSQL returned during the run.
	Totals int `json:"totals"`
	// Replayed counts the history entries that were compared with the accounts.
	Replayed int `json:"replayed"`
}

// missing reports checks that had nothing to check.
func (c BankCounts) missing(db string) (found []error) {
	if c.Committed == 0 || c.NotCommitted == 0 || c.Batched == 0 || c.Peeks == 0 || c.Pushes == 0 || c.Replayed == 0 || db == "postgres" && c.Totals == 0 {
		found = append(found, errorf("a part of the bank was not tested: %+v", c))
	}
	return found
}

// bankLog is the state of the bank. Totals belongs to watchTotal, and all else to runBank.
type bankLog struct {
	BankCounts
	rounds, transfers int64
	closed            map[int64]bank.Closing
}

// runBank makes rounds until ctx ends, and audits the last round before last ends.
func (w *workload) runBank(ctx, last context.Context) {
	w.bank.closed = make(map[int64]bank.Closing)
	for ctx.Err() == nil {
		w.bank.rounds++
		base := accountBase + w.bank.rounds*accounts
		r := new(round)
		viewing, stop := context.WithCancel(ctx)
		var users, viewers sync.WaitGroup
		for i := range int64(viewed) {
			viewers.Go(func() { w.viewAccount(viewing, r, base+i*accounts/viewed) })
		}
		for i := range int64(tellers) {
			users.Go(func() { w.teller(ctx, r, base, i) })
		}
		users.Wait()
		closings := w.closeAccounts(last, base)
		stop()
		viewers.Wait()
		w.bank.transfers += int64(len(r.orders))
		if closings == nil {
			continue
		}
		for _, err := range r.audit(closings, &w.bank.BankCounts) {
			w.violate(err)
		}
		for id, c := range closings {
			w.bank.closed[id] = c
		}
	}
}

// teller makes transfers and reads balances until its share is done or ctx ends.
func (w *workload) teller(ctx context.Context, r *round, base, number int64) {
	rng := rand.New(rand.NewPCG(w.seed, uint64(base+number)))
	for n := int64(1); n <= perTeller && ctx.Err() == nil; n++ {
		first, count := (number*perTeller+n)*rushSize, int64(1)
		if n%rushEvery == 0 {
			count = rushSize
		}
		var rush sync.WaitGroup
		for i := range count {
			t, node := randomTransfer(rng, base, first+i, count > 1), w.pick(rng, -1)
			rush.Go(func() { r.order(w.transfer(ctx, node, t)) })
		}
		rush.Wait()
		s := sighting{account: base + rng.Int64N(accounts)}
		limited, cancel := context.WithTimeout(ctx, firstTry)
		if w.post(limited, w.pick(rng, -1), fmt.Sprint("/peek/", s.account), nil, &s.balance) == nil {
			r.see(s)
		}
		cancel()
		testbed.Pause(ctx, time.Duration(rng.Int64N(int64(2*tellerPause))))
	}
}

// transfer sends a transfer to a node, once.
func (w *workload) transfer(ctx context.Context, node int, t bank.Transfer) order {
	o := order{Transfer: t}
	body, err := json.Marshal(t)
	w.violate(err)
	ctx, cancel := context.WithTimeout(ctx, laterTry)
	defer cancel()
	if o.answered = w.post(ctx, node, "/transfer", bytes.NewReader(body), &o.committed) == nil; o.answered {
		w.answered.Add(1)
		w.tally.add("transfer", Outcome{OK: 1})
	} else {
		w.tally.add("transfer", Outcome{Unknown: 1})
	}
	return o
}

// randomTransfer has one payer, and one or two receivers. With guild, one of them is the round's guild.
func randomTransfer(rng *rand.Rand, base, number int64, guild bool) bank.Transfer {
	t := bank.Transfer{Number: number, InHandler: rng.IntN(2) == 0}
	parties := rng.Perm(accounts)[:2+rng.IntN(2)]
	if guild && !slices.Contains(parties, 0) {
		parties[rng.IntN(2)] = 0
	}
	for i, account := range parties {
		t.Legs = append(t.Legs, bank.Leg{Account: base + int64(account)})
		if i > 0 {
			t.Legs[i].Amount = 1 + rng.Int64N(9)
			t.Legs[0].Amount -= t.Legs[i].Amount
		}
	}
	return t
}

// viewAccount records every balance that a client of the account receives, until ctx ends.
func (w *workload) viewAccount(ctx context.Context, r *round, account int64) {
	for n := uint64(0); ctx.Err() == nil; n++ {
		var mirror live.Mirror[bank.Balance]
		c, err := client.Dial(ctx, client.Config{
			Login:      w.login(rand.New(rand.NewPCG(w.seed+n, uint64(account))), bank.Ref(account)),
			BackoffMax: 500 * time.Millisecond,
			OnPush: func(p client.Push) {
				changed, err := mirror.Take(p.Event, p.Data)
				w.violate(err)
				if changed && mirror.Shown() {
					r.see(sighting{account: account, balance: mirror.State, pushed: true})
				}
			},
		})
		if err != nil {
			testbed.Pause(ctx, 100*time.Millisecond)
			continue
		}
		select {
		case <-ctx.Done():
		case <-c.Done():
		}
		_ = c.Close()
	}
}

// closeAccounts returns the final state of a round's accounts, or nil if one does not answer. A closed
// account refuses transfers that are still under way, so the states fit together.
func (w *workload) closeAccounts(ctx context.Context, base int64) map[int64]bank.Closing {
	rng := rand.New(rand.NewPCG(w.seed, uint64(base)))
	closings := make(map[int64]bank.Closing)
	for id := base; id < base+accounts; id++ {
		var c bank.Closing
		if !w.askAccount(ctx, rng, "close", id, &c) {
			return nil
		}
		closings[id] = c
	}
	return closings
}

// askAccount repeats a request until it is answered. It is a violation if ctx ends first.
func (w *workload) askAccount(ctx context.Context, rng *rand.Rand, request string, id int64, answer any) bool {
	path := fmt.Sprintf("/%s/%d", request, id)
	_, ok := w.repeat(ctx, rng, "account", path, func(ctx context.Context, node int) error { return w.post(ctx, node, path, nil, answer) })
	if !ok {
		w.violate(errorf("I13: account %d does not answer", id))
	}
	return ok
}

// verifyBank checks that no late write has changed an account since its audit, and that the
// account's history has exactly the transfers of its statement.
func (w *workload) verifyBank(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, verifyFor)
	defer cancel()
	rng := rand.New(rand.NewPCG(w.seed, 0xba2c))
	for id, want := range w.bank.closed {
		var got bank.Balance
		if !w.askAccount(ctx, rng, "peek", id, &got) {
			return
		}
		if got != want.Balance {
			w.violate(errorf("X2: account %d was closed with %+v, and has %+v at the end", id, want.Balance, got))
		}
		var replayed bank.Replayed
		if !w.askAccount(ctx, rng, "replay", id, &replayed) {
			return
		}
		if replayed.Problem != "" || replayed.Balance != got || !slices.Equal(replayed.Entries, want.Entries) {
			w.violate(errorf("H1/H2: account %d has %+v, but its history gives %+v", id, want, replayed))
		}
		w.bank.Replayed += len(replayed.Entries)
	}
}

// watchTotal checks X1 in PostgreSQL until ctx ends or it fails: in every snapshot, the balances add
// up to zero.
func (w *workload) watchTotal(ctx context.Context) {
	for ; ctx.Err() == nil; testbed.Pause(ctx, 500*time.Millisecond) {
		total, err := w.total(ctx)
		if err != nil {
			continue // the database is one of the targets of faults
		}
		w.bank.Totals++
		if total != 0 {
			w.violate(errorf("X1: the balances in the database add up to %d", total))
			return
		}
	}
}

func (w *workload) total(ctx context.Context) (total int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, laterTry)
	defer cancel()
	conn, err := pgx.Connect(ctx, w.c.dbURL())
	if err != nil {
		return 0, err
	}
	defer conn.Close(ctx)
	err = conn.QueryRow(ctx, "SELECT coalesce(sum((data::json->>'Gold')::bigint), 0)::bigint FROM doc_balance").Scan(&total)
	return total, err
}
