// SPDX-License-Identifier: MIT

// Package due wakes an actor when a time in its stored document has come. It owns polling, paging, backoff,
// memory pacing and the rules for wrong clocks.
//
// The database is the only state: an actor is due until it has saved a later time. A wakeup can therefore be
// repeated, and the actor decides from its document whether it has work. A Scheduler finds the due actors in
// rounds (index.go), and wakes them from queues (queue.go). A round never waits for an actor.
package due

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// minPause is the shortest time between the starts of two rounds, except during a backlog.
	minPause = time.Second
	// busyPause is the longest such time while actors are due, or queries fail.
	busyPause = 5 * time.Second
)

// A Scheduler serves the deadlines of one package. Set its fields, and call Start, RunOn or Run once.
// Any goroutine may call Within and Resume at any time.
type Scheduler struct {
	// Name describes the deadlines in the log.
	Name string
	// Every is the time between two rounds while nothing is due.
	Every time.Duration
	// Find makes the queries of a round, usually with an Index. Its calls do not overlap.
	Find func(ctx context.Context, r *Round) error
	// OneKind means that all actors have the same kind. Rounds then pause during a backlog, because the actors
	// that they find would wait behind it.
	OneKind bool
	// Queried, if set, receives the result of each round, and nil after each full page. It must not block.
	Queried func(error)
	// Wake calls an actor, and returns when the actor has responded or ctx has ended.
	Wake func(ctx context.Context, actor troupe.Ref) error
	// Timeout bounds one call of Wake.
	Timeout time.Duration
	// AtOnce is the number of concurrent calls of Wake in a queue, without those that hang.
	AtOnce int
	// Retry has the pauses before an actor is woken again for the same stored time.
	Retry backoff.Backoff

	log     *slog.Logger
	repeats loglimit.Limiter
	memory  memlimit.Wakeups[troupe.Ref]
	clock   *clustertime.Clock
	running sync.WaitGroup
	// checked is the clock at the last round that has left no time of a wrong clock. It is zero at the start.
	checked time.Time
	failed  bool // the last round

	mu      sync.Mutex
	actors  map[troupe.Ref]*actor
	queues  map[queueKey]*queue
	next    time.Time     // the earliest request of Within
	sooner  chan struct{} // next has changed
	drained chan struct{} // a queue of first attempts has become empty
}

// Start is RunOn until the instance of an actor ends. A singleton calls it in OnActivate.
func (s *Scheduler) Start(owner *troupe.Actor) {
	ctx, cancel := context.WithCancel(context.Background())
	node, ended := owner.Node(), make(chan struct{})
	owner.Attach(&attachment{cancel, ended})
	go func() {
		defer close(ended)
		s.RunOn(ctx, node)
	}()
}

type attachment struct {
	cancel context.CancelFunc
	ended  chan struct{}
}

func (*attachment) TurnEnd()                         {}
func (*attachment) Deactivate(context.Context) error { return nil }

func (a *attachment) InstanceEnded() {
	a.cancel()
	sleep.Unless(a.ended, time.Second) // a store that ignores its context must not hold the turn
}

// RunOn is Run with the logger, the memory limit and the clock of a node. A change of the members calls Resume.
func (s *Scheduler) RunOn(ctx context.Context, node *troupe.Node) {
	unwatch := node.WatchMembers(func(troupe.MemberEvent) { s.Resume() })
	defer unwatch()
	memory, _ := troupe.Service[memlimit.Wakeups[troupe.Ref]](node)
	s.clock = clustertime.Of(node)
	s.Run(ctx, node.Logger(), memory)
}

// Run returns when ctx has ended, and all calls of Wake have returned. memory may be nil.
func (s *Scheduler) Run(ctx context.Context, log *slog.Logger, memory memlimit.Wakeups[troupe.Ref]) {
	defer s.running.Wait()
	s.mu.Lock()
	s.log, s.memory = log.With("deadlines", s.Name), memory
	s.actors, s.queues = make(map[troupe.Ref]*actor), make(map[queueKey]*queue)
	s.sooner, s.drained = make(chan struct{}, 1), make(chan struct{}, 1)
	s.mu.Unlock()
	s.Within(min(s.Every, busyPause))
	for last := new(Round); s.awaitRound(ctx, last); {
		last = s.runRound(ctx)
	}
}

// Within requests a round after at most wait, for a deadline that the next regular round would find late.
func (s *Scheduler) Within(wait time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := time.Now().Add(wait)
	if s.next.IsZero() || at.Before(s.next) {
		s.next = at
		signal(s.sooner)
	}
}

// awaitRound reports false if ctx ends before the next round.
func (s *Scheduler) awaitRound(ctx context.Context, last *Round) bool {
	gap := min(max(minPause, 5*last.took), busyPause) // a round that reads a backlog is expensive
	for ctx.Err() == nil {
		s.mu.Lock()
		timer := time.After(max(time.Until(s.next), gap-time.Since(last.began)))
		if s.OneKind && s.queuedLocked() > 0 {
			timer = nil
		}
		s.mu.Unlock()
		select {
		case <-timer:
			return true
		case <-s.drained:
			if last.More {
				return true
			}
		case <-s.sooner:
		case <-ctx.Done():
		}
	}
	return false
}

func (s *Scheduler) runRound(ctx context.Context) *Round {
	r, clock := &Round{scheduler: s, ctx: ctx, began: time.Now()}, s.clock.Due()
	s.mu.Lock()
	s.next = r.began.Add(s.Every)
	s.mu.Unlock()

	err := s.Find(ctx, r)
	r.took = time.Since(r.began)
	s.report(ctx, err)
	if err != nil {
		s.warn(ctx, "troupe: failed to query stored deadlines, will retry", "err", err)
	} else {
		s.forgetMissing(r)
	}
	if err == nil && s.failed {
		s.Resume()
	}
	s.failed = err != nil
	if !s.failed && !r.misdated {
		s.checked = clock
	}
	if s.failed || r.found {
		s.Within(busyPause)
	}
	return r
}

func (s *Scheduler) report(ctx context.Context, err error) {
	if s.Queried != nil && ctx.Err() == nil {
		s.Queried(err)
	}
}

func (s *Scheduler) warn(ctx context.Context, text string, attrs ...any) {
	if ctx.Err() == nil {
		s.repeats.Warn(s.log, text, attrs...)
	}
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
