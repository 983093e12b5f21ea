// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
	"github.com/troupe-go/troupe/orm"
)

// There are so many actors of each kind.
const (
	payers = 200
	purses = 50
)

// paying is the workers that tell payers to pay.
type paying struct {
	paid   atomic.Int64
	end    context.CancelFunc
	last   context.Context // ends when nobody waits for answers any more
	giveUp context.CancelFunc
	work   sync.WaitGroup
	// patience is how long payments may take to be certain after the end.
	patience time.Duration
}

// lastAnswer is how many leases after the end payments may take to be certain.
const lastAnswer = 12

func startPaying(c *cluster, o options) *paying {
	ctx, end := context.WithCancel(context.Background())
	p := &paying{end: end, patience: lastAnswer * o.ttl}
	p.last, p.giveUp = context.WithCancel(context.Background())
	for w := range o.workers {
		rng := rand.New(rand.NewPCG(o.seed, uint64(w)))
		p.work.Go(func() {
			numbers := make(map[int64]int64)
			for i := 0; ctx.Err() == nil; i++ {
				id := int64(w + 1 + o.workers*(i%(payers/o.workers))) // its own ones
				numbers[id]++
				p.pay(c, id, numbers[id], 1+rng.Int64N(purses), 1+rng.Int64N(16))
				testbed.Pause(ctx, time.Duration(rng.Int64N(int64(2*o.pause)+1)))
			}
		})
	}
	return p
}

// pay repeats a payment until it is certain.
func (p *paying) pay(c *cluster, id, number, to, gold int64) {
	for p.last.Err() == nil {
		ctx, cancel := context.WithTimeout(p.last, 3*time.Second)
		err := payerOf(c.driver, id).Pay(ctx, number, to, gold)
		cancel()
		if err == nil {
			p.paid.Add(1)
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// stop returns how many payments there were.
func (p *paying) stop() int64 {
	p.end()
	defer time.AfterFunc(p.patience, p.giveUp).Stop()
	p.work.Wait()
	return p.paid.Load()
}

// books are what all documents say.
type books struct {
	Taken    int64 `json:"taken"`
	Returned int64 `json:"returned"`
	Reminded int64 `json:"reminded"`
	Wrong    int64 `json:"lost_doubled_or_out_of_order"`
	Gold     int64 `json:"gold_made_or_lost"`
	Waiting  int64 `json:"in_outboxes"`
	asked    int64
	returned int64 // given back, and on its way or there
}

// settle waits until all letters have arrived, and counts.
func (c *cluster) settle(ctx context.Context, paid int64) (b books, err error) {
	limit := 36 * c.o.ttl
	told := time.Now()
	for begin := told; time.Since(begin) < limit; testbed.Pause(ctx, 200*time.Millisecond) {
		if b, err = c.read(ctx); err != nil {
			return b, err
		}
		if time.Since(told) > 10*time.Second {
			told = time.Now()
			fmt.Fprintf(os.Stderr, "of %d payments: %+v\n", paid, b)
		}
		if b.Taken == paid && b.Waiting == 0 && b.Gold == 0 && b.Reminded == b.asked && b.Returned == b.returned {
			break
		}
	}
	switch {
	case b.Wrong != 0:
		return b, fmt.Errorf("%w: %d were not the ones that were expected", errWrong, b.Wrong)
	case b.Taken != paid || b.Waiting != 0 || b.Gold != 0 || b.Reminded != b.asked || b.Returned != b.returned:
		return b, fmt.Errorf("%w: %d were sent: %+v", errWrong, paid, b)
	}
	return b, nil
}

func (c *cluster) read(ctx context.Context) (b books, err error) {
	err = each(ctx, c.db, func(d *payerData) {
		b.Gold += d.Gold
		b.Wrong += d.Wrong
		b.asked += d.Asked
		b.Reminded += d.Reminded
		b.Waiting += int64(len(d.Outbox.Out))
		for _, n := range d.Back {
			b.Returned += n
		}
	})
	if err != nil {
		return b, err
	}
	return b, each(ctx, c.db, func(d *purseData) {
		b.Gold += d.Gold
		b.Wrong += d.Wrong
		b.Taken += d.Taken
		b.Waiting += int64(len(d.Outbox.Out))
		for _, n := range d.Sent {
			b.returned += n
		}
	})
}

// each reads all documents of a type.
func each[T any](ctx context.Context, db *orm.DB, f func(*T)) error {
	var after *orm.Position
	for {
		page, err := orm.Find[T](ctx, db, orm.Limit(500), orm.After(after))
		if err != nil {
			return err
		}
		for _, d := range page.Items {
			f(&d.Data)
		}
		if after = page.Next; after == nil {
			return nil
		}
	}
}
