// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// Tellers order random transfers, and record the answers for the audit.
type Tellers struct {
	Options
	// Node returns the node for the next call.
	Node func() *troupe.Node

	mu      sync.Mutex
	ordered int64
	counts  Counts
	changes map[int64]int64 // by account
}

// Counts is what the tellers have seen.
type Counts struct {
	Paid, Refused int64
	// Conflicts and Errors count the attempts that had to be repeated.
	Conflicts, Errors int64
}

// Run orders Options.Transfers transfers, or fewer if stop is closed.
func (ts *Tellers) Run(ctx context.Context, stop <-chan struct{}) error {
	errs := make([]error, ts.Tellers)
	var all sync.WaitGroup
	for teller := range errs {
		all.Go(func() {
			for errs[teller] == nil {
				select {
				case <-stop:
					return
				case <-time.After(max(ts.Pause, time.Nanosecond)): // 0 can crash -race: go.dev/issue/78156
				}
				t, ok := ts.next(int32(teller))
				if !ok {
					return
				}
				errs[teller] = ts.pay(ctx, t)
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

func (ts *Tellers) next(teller int32) (Transfer, bool) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	ts.ordered++
	accounts := int64(ts.Accounts)
	from := rand.Int64N(accounts)
	to := (from + 1 + rand.Int64N(accounts-1)) % accounts
	return Transfer{teller, ts.ordered, from, to, 1 + rand.Int64N(1+ts.Initial/4)}, ts.ordered <= int64(ts.Transfers)
}

// maxAttempts limits how often one transfer is tried.
const maxAttempts = 1000

// pay repeats a transfer until it has an answer. The receipt makes that safe after any error.
//
// If two accounts pay each other at the same moment, one of them gets troupe.ErrConflict. The retry
// belongs here and not into Account.Pay, because the other transfer is waiting for that turn to end.
func (ts *Tellers) pay(ctx context.Context, t Transfer) error {
	for attempt := 1; ; attempt++ {
		paid, err := AccountOf(ts.Node(), t.From).Pay(ctx, t)
		ts.record(t, paid, err)
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil || attempt == maxAttempts:
			return fmt.Errorf("transfer %d after %d attempts: %w", t.Number, attempt, err)
		}
		time.Sleep(rand.N(time.Duration(attempt) * 5 * time.Millisecond))
	}
}

func (ts *Tellers) record(t Transfer, paid bool, err error) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	switch {
	case errors.Is(err, troupe.ErrConflict):
		ts.counts.Conflicts++
	case err != nil:
		ts.counts.Errors++
	case !paid:
		ts.counts.Refused++
	default:
		if ts.changes == nil {
			ts.changes = make(map[int64]int64)
		}
		ts.counts.Paid++
		ts.changes[t.From] -= t.Amount
		ts.changes[t.To] += t.Amount
	}
}

// Counts returns the counts so far.
func (ts *Tellers) Counts() Counts {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	return ts.counts
}

// Audit checks that each account holds exactly what the answers imply, so that no money was created
// or lost. Call it after Run.
func (ts *Tellers) Audit(ctx context.Context) error {
	for id := range int64(ts.Accounts) {
		balance, err := AccountOf(ts.Node(), id).Balance(ctx)
		if err != nil {
			return err
		}
		if want := ts.Initial + ts.changes[id]; balance != want || balance < 0 {
			return fmt.Errorf("account %d holds %d, the answers to the tellers imply %d", id, balance, want)
		}
	}
	return nil
}
