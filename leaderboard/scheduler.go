// SPDX-License-Identifier: MIT

// One actor in the cluster wakes the boards that have work. It finds them by the indexed fields of their heads.

package leaderboard

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
)

const (
	schedulerKind = kindName + "_scheduler"
	// pollEvery is the longest pause between two rounds. A board reports a time that is sooner.
	pollEvery = time.Minute
	// retryEvery follows a round that has woken boards, or has failed.
	retryEvery = 5 * time.Second
	minPause   = time.Second
	// wakeTimeout is how long the scheduler waits for one board, which continues its work afterward.
	wakeTimeout = 5 * time.Second
	wakeAtOnce  = 128
)

type scheduler struct {
	troupe.Actor
	*service
	next    time.Time // of the next round; zero while one runs and no board has reported
	running bool
	timer   troupe.Timer
	// checked is the clock at the last search for times that a wrong clock has left.
	checked time.Time
}

type remindArgs struct{ Wait time.Duration }

var remindMethod = &troupe.Method[remindArgs, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "Remind", Number: 1, ArgNames: []string{"wait"}},
	Invoke: func(_ context.Context, self any, args *remindArgs, _ *struct{}) error {
		self.(interface{ runWithin(time.Duration) }).runWithin(max(args.Wait, minPause)) // *scheduler would be an initialization cycle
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
func (s *scheduler) OnActivate(context.Context) (err error) {
	s.service, err = serviceOf(s)
	if err != nil {
		return err
	}
	s.runWithin(minPause)
	return nil
}

func (s *scheduler) runWithin(wait time.Duration) {
	if at := time.Now().Add(wait); s.next.IsZero() || at.Before(s.next) {
		s.next = at
	}
	if !s.running {
		s.timer.Stop()
		s.timer = s.After(max(time.Until(s.next), 0), s.run)
	}
}

func (s *scheduler) run(context.Context) {
	now := s.clock.Due()
	r := &round{service: s.service, findsPlanned: s.checked.IsZero() || now.Before(s.checked)}
	s.next = time.Time{}
	err := troupe.Go(s, r.run, func(pause time.Duration, err error) {
		s.running = false
		switch {
		case err != nil:
			s.Logger().Warn("leaderboard: failed to find the boards that are due, will retry", "err", err)
			pause = retryEvery
		case !r.findsPlanned || r.misplanned == 0:
			s.checked = now
		}
		s.runWithin(max(pause, minPause))
	})
	s.running = err == nil
	if err != nil {
		s.runWithin(retryEvery)
	}
}

// round wakes all boards that are due.
type round struct {
	*service
	findsPlanned bool
	misplanned   int

	pause time.Duration // until the next round
}

func (r *round) run(ctx context.Context) (pause time.Duration, err error) {
	r.pause = pollEvery
	if err := r.wakeBy(ctx, "Due", r.clock.Due, func(h *head) moment { return h.Due }); err != nil {
		return 0, err
	}
	if !r.clock.Confirmed().IsZero() {
		if err := r.wakeBy(ctx, "Expires", r.clock.Confirmed, func(h *head) moment { return h.Expires }); err != nil {
			return 0, err
		}
	}
	if r.findsPlanned {
		ahead := orm.Where("Planned", orm.Gt, momentOf(r.clock.Due().Add(clockTolerance)))
		r.misplanned, err = r.wakeAll(ctx, "Planned", ahead, func(*head) bool { return true })
		if err != nil {
			return 0, err
		}
	}
	return r.pause, r.reportHeld(ctx)
}

// wakeBy wakes the boards whose indexed field has been reached by a clock, and notes when the next one follows.
func (r *round) wakeBy(ctx context.Context, field string, clock func() time.Time, value func(*head) moment) error {
	soon := orm.Where(field, orm.Le, momentOf(clock().Add(pollEvery)))
	_, err := r.wakeAll(ctx, field, soon, func(h *head) bool {
		wait := value(h).after(clock())
		if wait > 0 {
			r.pause = min(r.pause, wait)
		}
		return wait <= 0
	})
	return err
}

// wakeAll wakes the boards that match a condition in the order of its field, until one is not due.
func (r *round) wakeAll(ctx context.Context, field string, where orm.FindOption, isDue func(*head) bool) (woken int, err error) {
	workers := newWorkers(wakeAtOnce)
	defer workers.wait()
	query := []orm.FindOption{where, orm.OrderBy(field), orm.Limit(1)}
	first, err := orm.Find[head](private.Of(r.db).Reserve(ctx), r.db, query...)
	if err != nil || len(first.Items) == 0 || !isDue(&first.Items[0].Data) {
		return 0, err
	}
	err = findEach(ctx, r.db, query[:2], func(found *orm.Found[head]) bool {
		if !isDue(&found.Data) {
			return false
		}
		woken++
		r.pause = min(r.pause, retryEvery)
		board := found.Data.Season.Board
		workers.run(func() { _ = r.wake(ctx, board) }) // the board stays due until its work is done
		return ctx.Err() == nil
	})
	return woken, err
}

// reportHeld makes the console report a reference time that delays an expiry.
func (r *round) reportHeld(ctx context.Context) error {
	if !r.clock.Lags() {
		return nil
	}
	held, err := orm.Find[head](ctx, r.db, orm.Where("Expires", orm.Gt, momentOf(r.clock.Confirmed())),
		orm.Where("Expires", orm.Le, momentOf(r.clock.Now())), orm.OrderBy("Expires"), orm.Limit(1))
	if len(held.Items) > 0 {
		r.clock.Hold()
	}
	return err
}

func (v *service) wake(ctx context.Context, board Board) error {
	ctx, cancel := context.WithTimeout(ctx, wakeTimeout)
	defer cancel()
	_, err := callKnown(ctx, v.node, board, wakeMethod, wakeArgs{Await: true})
	return err
}

// wakeDeclared wakes each board of Config.Boards once after the start, so that it exists and has the current rules.
func (v *service) wakeDeclared(ctx context.Context) error {
	boards := slices.Collect(maps.Keys(v.boards))
	for len(boards) > 0 && sleep.Unless(ctx.Done(), retryEvery) {
		woken := make([]atomic.Bool, len(boards))
		workers := newWorkers(wakeAtOnce)
		for i, board := range boards {
			workers.run(func() { woken[i].Store(v.wake(ctx, board) == nil) })
		}
		workers.wait()
		var left []Board
		for i, board := range boards {
			if !woken[i].Load() {
				left = append(left, board)
			}
		}
		boards = left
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
