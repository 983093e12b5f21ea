// SPDX-License-Identifier: MIT

// One actor in the cluster wakes the boards that have work. It finds them by the indexed fields of their heads.

package leaderboard

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/due"
	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	schedulerKind = kindName + "_scheduler"
	// pollEvery is the longest pause between two rounds. A board reports a time that is sooner.
	pollEvery = time.Minute
	// retryEvery is the pause before a board is woken again.
	retryEvery = 5 * time.Second
	// minPause lets a board that has reported its work finish it without the scheduler.
	minPause = time.Second
	// wakeTimeout is how long the scheduler waits for one board, which continues its work afterward.
	wakeTimeout = 5 * time.Second
	wakeAtOnce  = 128
)

type scheduler struct {
	troupe.Actor
	rounds *due.Scheduler
}

type remindArgs struct{ Wait time.Duration }

var remindMethod = &troupe.Method[remindArgs, struct{}]{
	Name: "Remind", Number: 1, ArgNames: []string{"wait"},
	Invoke: func(_ context.Context, self any, args *remindArgs, _ *struct{}) error {
		self.(*scheduler).rounds.Within(max(args.Wait, minPause))
		return nil
	},
}

var schedulerMethods = []troupe.AnyMethod{remindMethod}

// TroupeMethods implements troupe.Dispatcher.
func (*scheduler) TroupeMethods() []troupe.AnyMethod { return schedulerMethods }

func remindScheduler(from troupe.Caller, wait time.Duration) {
	_ = troupe.Post(troupe.StubFor(from, schedulerKind, 0), remindMethod, remindArgs{wait}) // the next poll finds the board too
}

// OnActivate implements troupe.Activator.
func (s *scheduler) OnActivate(context.Context) error {
	v, err := serviceOf(s)
	if err != nil {
		return err
	}
	s.rounds = &due.Scheduler{Name: "leaderboards", OneKind: true, Every: pollEvery, Find: v.findDue, Wake: v.wake, Timeout: wakeTimeout, AtOnce: wakeAtOnce}
	s.rounds.Within(minPause)
	s.rounds.Start(&s.Actor)
	return nil
}

func (v *service) findDue(ctx context.Context, r *due.Round) error {
	return errors.Join(
		v.indexOf("Due", func(h *head) moment { return h.Due }).Reached(ctx, r),
		v.indexOf("Expires", func(h *head) moment { return h.Expires }).Confirmed(ctx, r),
		v.indexOf("Planned", func(h *head) moment { return h.Planned }).Misdated(ctx, r),
	)
}

func (v *service) indexOf(field string, value func(*head) moment) due.Index[head] {
	return due.Index[head]{
		DB: v.db, Field: field,
		Time:  func(h *head) time.Time { return time.UnixMilli(int64(value(h))) },
		Value: func(t time.Time) any { return momentOf(t) },
	}
}

// wake waits for a board's work until ctx ends. The board stays due until that work is done.
func (v *service) wake(ctx context.Context, board troupe.Ref) error {
	_, err := callKnown(ctx, v.node, Board(board.Name), wakeMethod, wakeArgs{Await: true})
	if errors.Is(err, errLoading) {
		return nil
	}
	return err
}

// wakeDeclared wakes each board of Config.Boards once after the start, so that it exists and has the current rules.
func (v *service) wakeDeclared(ctx context.Context) error {
	workers := newWorkers(wakeAtOnce)
	for pending := slices.Collect(maps.Keys(v.boards)); len(pending) > 0 && sleep.For(ctx, retryEvery); {
		for i, board := range pending {
			workers.run(func() {
				ctx, cancel := context.WithTimeout(ctx, wakeTimeout)
				defer cancel()
				if v.wake(ctx, board.ref()) == nil {
					pending[i] = ""
				}
			})
		}
		workers.wait()
		pending = slices.DeleteFunc(pending, func(b Board) bool { return b == "" })
	}
	return nil
}

// workers runs a limited number of functions at once.
type workers struct {
	slots   chan struct{}
	running sync.WaitGroup
}

func newWorkers(limit int) *workers { return &workers{slots: make(chan struct{}, limit)} }

// run blocks while the limit is reached.
func (w *workers) run(f func()) {
	w.slots <- struct{}{}
	w.running.Go(func() {
		defer func() { <-w.slots }()
		f()
	})
}

func (w *workers) wait() { w.running.Wait() }
