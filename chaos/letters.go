// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/chaos/letters"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// With -letters, clerks order payments, which actors send to each other as durable messages.
// Each clerk has its own payers, and repeats an order until it is confirmed.
const (
	clerks         = 32
	payersPerClerk = 6
	purses         = 50
	clerkPause     = 20 * time.Millisecond // the mean
	// growAfter is the time for which the cluster has only one node.
	growAfter = 3 * time.Second
	// growFor bounds the payments that begin while the cluster grows.
	growFor = 4 * time.Minute
)

// LetterCounts are the results of the durable messages.
type LetterCounts struct {
	Payments int64 `json:"payments"`
	letters.Books
	// Settled is the time that the audit has waited for messages, in seconds.
	Settled float64 `json:"settled_s"`
}

// letterLog is the state of the clerks.
type letterLog struct {
	paid    atomic.Int64
	numbers [clerks * payersPerClerk]int64 // of each payer's last order; only its clerk uses it
	counts  *LetterCounts                  // set by verifyLetters
}

// runClerks orders payments until ctx ends. An open order may take until last ends.
func (w *workload) runClerks(ctx, last context.Context) {
	var users sync.WaitGroup
	for clerk := range clerks {
		rng := rand.New(rand.NewPCG(w.seed, uint64(0xc1e2c+clerk)))
		users.Go(func() {
			for ctx.Err() == nil {
				payer := clerk*payersPerClerk + rng.IntN(payersPerClerk)
				w.letters.numbers[payer]++
				order := letters.Order{Payer: int64(payer + 1), Number: w.letters.numbers[payer], Purse: 1 + rng.Int64N(purses), Gold: 1 + rng.Int64N(16)}
				w.violate(w.pay(last, rng, order))
				testbed.Pause(ctx, time.Duration(rng.Int64N(int64(2*clerkPause))))
			}
		})
	}
	users.Wait()
}

func (w *workload) pay(ctx context.Context, rng *rand.Rand, order letters.Order) error {
	body, err := json.Marshal(order)
	if err != nil {
		return err
	}
	_, ok := w.repeat(ctx, rng, "payment", fmt.Sprintf("%+v", order), func(ctx context.Context, node int) error {
		return w.post(ctx, node, "/pay", bytes.NewReader(body), new(any))
	})
	if !ok {
		return errorf("I13: the order %+v has no answer", order)
	}
	w.letters.paid.Add(1)
	return nil
}

// grow starts the other nodes beside the first one during payments.
func (w *workload) grow(ctx context.Context) error {
	for i := 1; i < nodes; i++ {
		w.leaving[i].Store(true)
		defer w.leaving[i].Store(false)
	}
	work, stop := context.WithCancel(ctx)
	last, finish := context.WithTimeout(ctx, growFor)
	defer finish()
	var paying sync.WaitGroup
	defer paying.Wait()
	defer stop()
	paying.Go(func() { w.runClerks(work, last) })
	testbed.Pause(ctx, growAfter)
	for i := range nodes {
		w.c.late[i] = true
	}
	return w.c.startNodes(ctx, 1, nodes)
}

// verifyLetters waits until all messages have taken effect, and audits the books.
func (w *workload) verifyLetters(ctx context.Context) {
	counts := &LetterCounts{Payments: w.letters.paid.Load()}
	w.letters.counts = counts
	if counts.Payments == 0 {
		w.violate(errorf("no payment was confirmed"))
	}
	for begin := time.Now(); ; testbed.Pause(ctx, 200*time.Millisecond) {
		err := proctest.RequestJSON(ctx, http.MethodPost, w.c.http(0)+"/books", &counts.Books)
		if err == nil {
			err = counts.Check(counts.Payments)
		}
		counts.Settled = time.Since(begin).Round(time.Millisecond).Seconds()
		if err == nil || ctx.Err() != nil || time.Since(begin) > verifyFor {
			w.violate(err)
			return
		}
	}
}
