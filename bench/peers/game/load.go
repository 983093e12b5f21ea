// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/troupe-go/troupe/bench/compare"
)

const (
	// withoutPauses is the rate at which each player calls again as soon as it has the reply.
	withoutPauses = 0
	callTimeout   = time.Minute
	warmUpTime    = time.Second
	steadyTime    = 3 * time.Second
	rushTime      = 2 * time.Second
	// latencyTime is the time of a case whose p99 is published. In 3 s, one pause of 30 ms decides the p99.
	latencyTime = time.Minute
)

// An operation is one checked call of player number i.
type operation func(ctx context.Context, i int) error

func expect[T comparable](what string, got, want T) error {
	if got != want {
		return fmt.Errorf("%s: got %v, want %v", what, got, want)
	}
	return nil
}

// fixedRandom returns the same numbers for all contenders.
func fixedRandom() *rand.Rand { return rand.New(rand.NewPCG(1, 2)) }

// forEach calls op once for each number below count, width at a time, until the first error.
func forEach(ctx context.Context, count, width int, op operation) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(width)
	for i := 0; i < count && ctx.Err() == nil; i++ {
		group.Go(func() error { return withTimeout(ctx, op, i) })
	}
	return group.Wait()
}

func withTimeout(ctx context.Context, op operation, i int) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return op(ctx, i)
}

// drive lets the players call op for a duration, at a total rate per second, until the first error.
// Each player has its own phase. A player that is behind its schedule calls without pauses.
func drive(ctx context.Context, players int, rate float64, d time.Duration, op operation) error {
	var interval time.Duration
	if rate != withoutPauses {
		interval = time.Duration(float64(players) / rate * float64(time.Second))
	}
	group, ctx := errgroup.WithContext(ctx)
	began, phases := time.Now(), fixedRandom()
	for i := range players {
		phase := time.Duration(phases.Float64() * float64(interval))
		group.Go(func() error {
			for due := phase; due < d; due += interval {
				time.Sleep(due - time.Since(began))
				if err := withTimeout(ctx, op, i); err != nil {
					return err
				}
				if rate == withoutPauses {
					due = time.Since(began)
				}
			}
			return nil
		})
	}
	return group.Wait()
}

// measureCalls warms the server up, and then measures op at a total rate per second.
func (w *world) measureCalls(ctx context.Context, players int, rate float64, op operation) error {
	d := steadyTime
	if rate == withoutPauses {
		d = rushTime
	}
	return w.measureCallsFor(ctx, players, rate, d, op)
}

// measureCallsFor is measureCalls with a stated duration, which excludes the warm-up.
func (w *world) measureCallsFor(ctx context.Context, players int, rate float64, d time.Duration, op operation) error {
	// The calls without pauses fill the server's connection pool, and let Node.js compile the code.
	if err := drive(ctx, players, withoutPauses, w.scaled(warmUpTime), op); err != nil {
		return err
	}
	return w.measure(ctx, func() (float64, error) {
		var took latencies
		began := time.Now()
		err := drive(ctx, players, rate*w.scale(), w.scaled(d), took.of(op))
		w.b.Report("per_second", took.count()/time.Since(began).Seconds())
		took.report(w.b)
		return took.count(), err
	})
}

// latencies collects durations. Its methods may be called concurrently.
type latencies struct {
	mu  sync.Mutex
	all []time.Duration
}

// of returns an operation that adds the time of op.
func (l *latencies) of(op operation) operation {
	return func(ctx context.Context, i int) error {
		began := time.Now()
		err := op(ctx, i)
		l.add(time.Since(began))
		return err
	}
}

func (l *latencies) add(d time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, d)
}

func (l *latencies) count() float64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return float64(len(l.all))
}

func (l *latencies) report(b *compare.B) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.all) == 0 {
		return
	}
	slices.Sort(l.all)
	b.Report("p50_ms", 1e3*compare.Quantile(l.all, 0.5))
	b.Report("p99_ms", 1e3*compare.Quantile(l.all, 0.99))
}
