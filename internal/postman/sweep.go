// SPDX-License-Identifier: MIT

package postman

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
)

// Sweeper activates actors with unsent messages or due reminders, such as the actors of a node that has crashed.
type Sweeper struct {
	// Due is DB.Due of package orm.
	Due func(ctx context.Context, t time.Time, limit int) ([]troupe.Ref, error)
	// Wake is troupe.DeliverLetters without messages.
	Wake func(ctx context.Context, ref troupe.Ref) error
	// Wakeups, if set, delays Wake while memory is low.
	Wakeups memlimit.Wakeups[troupe.Ref]
	Logger  *slog.Logger

	mu     sync.Mutex
	woken  map[troupe.Ref]*waking
	warned time.Time
}

type waking struct {
	busy  bool // queued or running
	tries int
	next  time.Time // not before
}

const (
	sweepEvery = time.Second
	sweepLimit = 500 // actors in a sweep, in addition to those that are known to be due
	// wakeAgain is how long an actor has to send its messages before it is woken again. It
	// doubles up to wakeMax.
	wakeAgain = 5 * time.Second
	wakeMax   = 5 * time.Minute
	// warnEvery limits the log: a broken kind has thousands of actors.
	warnEvery = time.Minute
)

// Run sweeps until ctx ends: each second, and without a pause while sweeps come back full.
func (s *Sweeper) Run(ctx context.Context) {
	var calls limiter
	defer calls.close()
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for full := false; ctx.Err() == nil; {
		if !full {
			select {
			case <-tick.C:
			case <-ctx.Done():
				return
			}
		}
		var first, again []troupe.Ref
		first, again, full = s.find(ctx)
		started := make(chan struct{}, len(first))
		for _, ref := range first {
			calls.run(0, func() { s.wake(ctx, ref, func() { started <- struct{}{} }) })
		}
		for _, ref := range again {
			calls.run(1, func() { s.wake(ctx, ref, func() {}) })
		}
		for range first { // backpressure: find more only when these are under way
			select {
			case <-started:
			case <-ctx.Done():
				return
			}
		}
	}
}

// Resume restarts the backoff of all actors, so that the next sweep wakes those that are still due. Any
// goroutine may call it.
func (s *Sweeper) Resume() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.woken {
		w.tries, w.next = 0, time.Time{}
	}
}

// find returns the actors to wake for the first time and those to wake again, and forgets the
// actors that are no longer due. full means that more may be due.
func (s *Sweeper) find(ctx context.Context) (first, again []troupe.Ref, full bool) {
	s.mu.Lock()
	limit := sweepLimit + 2*len(s.woken) // at least half of a full sweep is new
	s.mu.Unlock()
	now := time.Now()
	refs, err := s.Due(ctx, now, limit)
	if err != nil {
		s.warn(ctx, "troupe: failed to query due reminders and unsent durable messages", "err", err)
		return nil, nil, false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	still := make(map[troupe.Ref]*waking, len(refs))
	for _, ref := range refs {
		w := s.woken[ref]
		switch {
		case w == nil:
			w, first = &waking{busy: true}, append(first, ref)
		case !w.busy && !now.Before(w.next):
			w.busy, again = true, append(again, ref)
		}
		still[ref] = w
	}
	s.woken = still
	return first, again, len(refs) >= limit && len(first) > 0
}

// wake calls started when it no longer waits for memory.
func (s *Sweeper) wake(ctx context.Context, ref troupe.Ref, started func()) {
	done, err := admit(ctx, s.Wakeups, ref)
	if err != nil {
		return // Run ends
	}
	defer done()
	started()
	call, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	if err := s.Wake(call, ref); err != nil {
		s.warn(ctx, "troupe: failed to activate an actor with due reminders or unsent durable messages", "actor", ref, "err", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if w := s.woken[ref]; w != nil {
		w.busy = false
		w.next = time.Now().Add(min(wakeAgain<<min(w.tries, 16), wakeMax))
		w.tries++
	}
}

// warn logs at most once in warnEvery, and not after ctx has ended.
func (s *Sweeper) warn(ctx context.Context, text string, attrs ...any) {
	s.mu.Lock()
	due := ctx.Err() == nil && time.Since(s.warned) >= warnEvery
	if due {
		s.warned = time.Now()
	}
	s.mu.Unlock()
	if due {
		s.Logger.Warn(text, attrs...)
	}
}
