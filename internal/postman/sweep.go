// SPDX-License-Identifier: MIT

package postman

import (
	"context"
	"log/slog"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/due"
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

	scheduler due.Scheduler
}

// sweepLimit is the number of actors in a query, in addition to those that have been woken.
const sweepLimit = 500

// Run sweeps until ctx ends.
func (s *Sweeper) Run(ctx context.Context) {
	d := &s.scheduler
	d.Name, d.Every, d.Find = "reminders and unsent durable messages", time.Second, s.find
	d.Wake, d.Timeout, d.AtOnce = s.Wake, callLimit, maxRetries
	d.Retry = backoff.Backoff{Min: 5 * time.Second, Max: 5 * time.Minute}
	d.Run(ctx, s.Logger, s.Wakeups)
}

// Resume is due.Scheduler.Resume.
func (s *Sweeper) Resume() { s.scheduler.Resume() }

func (s *Sweeper) find(ctx context.Context, r *due.Round) error {
	limit := sweepLimit + 2*r.Woken() // at least half of a full result is new
	refs, err := s.Due(ctx, time.Now(), limit)
	r.More = len(refs) >= limit
	for _, ref := range refs {
		r.Wake(ref, time.Time{})
	}
	return err
}
