// SPDX-License-Identifier: MIT

package matchmaking

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const watchEvery = 5 * time.Second

// watchdog is the singleton that activates interrupted matches, also if none of their players is active.
type watchdog struct{ troupe.Actor }

// OnActivate starts the timer.
func (w *watchdog) OnActivate(context.Context) error {
	_, err := w.Every(watchEvery, func(ctx context.Context) {
		if err := w.wakeOverdue(ctx); err != nil {
			w.Logger().Warn("matchmaking: failed to query interrupted matches", "error", err)
		}
	})
	return err
}

func (w *watchdog) wakeOverdue(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	db, _ := troupe.Service[*orm.DB](w) // a server with documents has one
	overdue := orm.Where("Decided", orm.Lt, time.Now().Add(-watchEvery))
	page, err := orm.Find[matchData](ctx, db, overdue, orm.OrderBy("Decided"))
	for {
		for _, found := range page.Items {
			_ = troupe.SendFrom(w, found.Ref, "Wake") // the next query finds it again
		}
		if err != nil || page.Next == nil {
			return err
		}
		page, err = orm.Find[matchData](ctx, db, overdue, orm.OrderBy("Decided"), orm.After(page.Next))
	}
}
