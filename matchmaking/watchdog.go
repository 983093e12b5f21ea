// SPDX-License-Identifier: MIT

package matchmaking

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/due"
	"github.com/troupe-go/troupe/orm"
)

const watchEvery = 5 * time.Second

// watchdog is the singleton that activates interrupted matches, also if none of their players is active.
type watchdog struct{ troupe.Actor }

// OnActivate starts the scheduler. A match is due while its document exists, from watchEvery after its decision.
func (w *watchdog) OnActivate(context.Context) error {
	node := w.Node()
	db, _ := troupe.Service[*orm.DB](w) // a server with documents has one
	decided := due.Index[matchData]{
		DB: db, Field: "Decided",
		Time:  func(d *matchData) time.Time { return d.Decided.Add(watchEvery) },
		Value: func(t time.Time) any { return t.Add(-watchEvery) },
	}
	scheduler := &due.Scheduler{
		Name: "matches", OneKind: true, Every: watchEvery, Timeout: callTimeout, AtOnce: 256,
		Retry: backoff.Backoff{Min: minRetryPause, Max: maxRetryPause},
		Find: func(ctx context.Context, r *due.Round) error {
			return errors.Join(decided.Reached(ctx, r), decided.Misdated(ctx, r))
		},
		Wake: func(ctx context.Context, match troupe.Ref) error { return node.Call(ctx, match, "Wake", nil) },
	}
	scheduler.Start(&w.Actor)
	return nil
}
