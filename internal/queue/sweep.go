// SPDX-License-Identifier: MIT

// The sweep activates the actors whose saved outboxes are due: for a reminder, or for messages that a crash has left there.
//
// An active actor needs no sweep. So the sweep looks ahead, and then makes no query until the next outbox is due,
// a node reports that an actor with an earlier time has ended, or the cluster's members change.

package queue

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/due"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// lookAhead is the longest time without a query. A write that no actor has made is noticed by then.
	lookAhead = 30 * time.Second
	// alertFor is how long the sweep queries each second after a report. The actor's last write may be late.
	alertFor = 10 * time.Second
	// sweepLimit is the number of actors in a query, in addition to those that have been woken.
	sweepLimit = 500
)

type sweeper struct {
	p         *partition
	scheduler due.Scheduler

	mu         sync.Mutex
	alertUntil time.Time
	// No outbox is due before nextDue, according to the query at queried.
	nextDue, queried time.Time
}

func newSweeper(p *partition) *sweeper {
	s := &sweeper{p: p}
	s.scheduler = due.Scheduler{
		Name: "reminders and unsent durable messages", Every: time.Second, Find: s.find,
		Timeout: deliveryTimeout, AtOnce: maxRetries, Retry: backoff.Backoff{Min: 5 * time.Second, Max: maxPause},
		Wake: func(ctx context.Context, ref troupe.Ref) error {
			_, err := troupe.DeliverLetters(ctx, p.q.node, ref, nil)
			return err
		},
	}
	s.alert()
	return s
}

func (s *sweeper) run() { s.scheduler.RunOn(s.p.ctx, s.p.q.node) }

// alert discards the result of the look ahead.
func (s *sweeper) alert() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.alertUntil, s.nextDue = time.Now().Add(alertFor), time.Time{}
}

func (s *sweeper) find(ctx context.Context, r *due.Round) error {
	db, now, began := s.p.q.database(), s.p.q.clock.Due(), time.Now()
	s.mu.Lock()
	isQuiet := !now.After(s.nextDue) && time.Since(s.queried) < lookAhead
	s.mu.Unlock()
	if isQuiet {
		return nil
	}
	limit := sweepLimit + 2*r.Woken() // at least half of a full result is new
	refs, err := db.Due(private.AllowPartial(ctx), now, limit)
	r.More = len(refs) >= limit
	for _, ref := range refs {
		r.Wake(ref, time.Time{})
	}
	if err != nil || len(refs) > 0 || s.isAlert(began) {
		return err
	}
	next, err := db.outboxes.NextDue(ctx, now, now.Add(lookAhead))
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil && !began.Before(s.alertUntil) { // after an error, as on a failed shard, the next round queries again
		s.nextDue, s.queried = next, began
	}
	return nil
}

func (s *sweeper) isAlert(at time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return at.Before(s.alertUntil)
}

var expectOp = newOperation("Expect", 13, func(p *partition, _ context.Context, _ *none) (none, error) {
	if p.sweeper != nil {
		p.sweeper.alert()
	}
	return none{}, nil
})

// Expect implements troupe.Carrier.
func (q *Queue) Expect(due time.Time) {
	if time.Until(due) < lookAhead+alertFor { // the next look ahead finds a later one in time
		signal(q.expected)
	}
}

// reportExpected alerts the sweep after calls of Expect, at most once a second. It returns when the queue has stopped.
func (q *Queue) reportExpected() {
	for {
		select {
		case <-q.expected:
		case <-q.ctx.Done():
			return
		}
		if _, err := expectOp.call(q.ctx, q, 0, none{}); err != nil && !errors.Is(err, troupe.ErrAccess) {
			signal(q.expected)
		}
		sleep.For(q.ctx, time.Second)
	}
}
