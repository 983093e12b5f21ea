// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// Watchdog is a singleton that activates overdue rooms. A room's timer ends when its node stops
// or crashes, and a room without connected players gets no other message.
type Watchdog struct {
	troupe.Actor
	db       *orm.DB
	imported bool // see upgrade.go
}

// OnActivate starts the timer.
func (w *Watchdog) OnActivate(context.Context) error {
	var ok bool
	w.db, ok = troupe.Service[*orm.DB](w)
	if !ok {
		return errors.New("the node needs Provide of an *orm.DB")
	}
	_, err := w.Every(time.Second, func(ctx context.Context) {
		if err := errors.Join(w.wakeRooms(ctx), w.findUnranked(ctx)); err != nil {
			w.Logger().Warn("watchdog: query failed", "error", err) // the next tick repeats it
		}
	})
	return err
}

// wakeRooms activates the rooms that are 2 s overdue. After a crash, a turn is therefore late by at
// most that time and the lease of the crashed node.
func (w *Watchdog) wakeRooms(ctx context.Context) error {
	late, err := orm.Find[RoomData](ctx, w.db, orm.Where("Due", orm.Lt, time.Now().Add(-2*time.Second)))
	for _, room := range late.Items {
		_ = RoomAt(w, room.Ref).SendWake() // the next tick finds it again
	}
	return err
}
