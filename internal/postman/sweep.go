// SPDX-License-Identifier: MIT

package postman

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// Sweeper wakes actors whose letters nobody looks after: their node has died, or a reminder is
// due that they have sent to themselves.
type Sweeper struct {
	// Due is DB.Due of package orm.
	Due func(ctx context.Context, t time.Time, limit int) ([]troupe.Ref, error)
	// Wake is troupe.DeliverLetters without letters.
	Wake   func(ctx context.Context, ref troupe.Ref) error
	Logger *slog.Logger

	mu    sync.Mutex
	woken map[troupe.Ref]*waking
}

type waking struct {
	busy  bool
	tries int
	next  time.Time // not before
}

const (
	sweepEvery = time.Second
	sweepLimit = 500 // actors at a time, besides those in trouble
	wakeLimit  = 64  // at the same time
	// wakeAgain is how long an actor has to send its letters before it is woken again. It
	// doubles up to wakeMax.
	wakeAgain = 5 * time.Second
	wakeMax   = 5 * time.Minute
)

// Run sweeps each second until ctx ends.
func (s *Sweeper) Run(ctx context.Context) {
	s.woken = make(map[troupe.Ref]*waking)
	slots := make(chan struct{}, wakeLimit)
	var all sync.WaitGroup
	defer all.Wait()
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		for _, ref := range s.find(ctx) {
			select {
			case slots <- struct{}{}:
			case <-ctx.Done():
				return
			}
			all.Go(func() {
				defer func() { <-slots }()
				s.wake(ctx, ref)
			})
		}
	}
}

// find returns the actors to wake now, and forgets those that are no longer due.
func (s *Sweeper) find(ctx context.Context) []troupe.Ref {
	s.mu.Lock()
	limit := sweepLimit + len(s.woken)
	s.mu.Unlock()
	now := time.Now()
	refs, err := s.Due(ctx, now, limit)
	if err != nil {
		if ctx.Err() == nil {
			s.Logger.Warn("troupe: cannot look for durable messages that nobody sends", "err", err)
		}
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	still := make(map[troupe.Ref]*waking, len(refs))
	var wake []troupe.Ref
	for _, ref := range refs {
		w := s.woken[ref]
		if w == nil {
			w = &waking{}
		}
		if still[ref] = w; !w.busy && !now.Before(w.next) {
			w.busy = true
			wake = append(wake, ref)
		}
	}
	s.woken = still
	return wake
}

func (s *Sweeper) wake(ctx context.Context, ref troupe.Ref) {
	call, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	if err := s.Wake(call, ref); err != nil && ctx.Err() == nil {
		s.Logger.Warn("troupe: cannot wake an actor that has durable messages to send", "actor", ref, "err", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if w := s.woken[ref]; w != nil {
		w.busy = false
		w.next = time.Now().Add(min(wakeAgain<<min(w.tries, 16), wakeMax))
		w.tries++
	}
}
