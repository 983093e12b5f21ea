// SPDX-License-Identifier: MIT

// Each record has an indexed due time. An active room keeps it in the future, and an inactive room
// has set it to its next deadline. A singleton activates the rooms that are overdue. It also records
// the outages of the whole server. A monitor on each node fetches them, and notes the failures of single nodes.
// A room stores those failures that concern it, and extends its deadlines by both lists.

package room

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/due"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/wallclock"
	"github.com/troupe-go/troupe/orm"
)

const (
	// watchEvery is how often the watchdog queries the overdue rooms, which also checks the database.
	watchEvery = 5 * time.Second
	// maxCheckGap is the longest time between two successful checks that is no outage.
	maxCheckGap = watchEvery * 3 / 2
	// saveCheckEvery bounds by how much the outage after a crash is overestimated, while no room is active or soon due.
	saveCheckEvery = time.Minute
)

// summary is the document of the watchdog, and of each shard of the books. They share a table, so that an upgrade needs no new one.
type summary struct {
	// Checked is a recent time at which the server was available.
	Checked time.Time
	Outages outages
	Victims victims `orm:"omitzero"`

	// These are the fields of the books.
	Accounts accounts       `orm:"omitzero"`
	Bookings []knownBooking `orm:"omitzero"`
}

// outageReport is the watchdog's response to a monitor.
type outageReport struct {
	// Outages includes one that has not ended yet, up to the present.
	Outages []outage
	// Now is the watchdog's time, and Checked that of its last successful check.
	Now, Checked time.Time
}

// watchdog activates the rooms and parties that are overdue, and records the outages of the server.
// Its turns do not wait for the database. It compares wall clock times, so a clock that jumps
// forward is an outage too, and ends no game.
type watchdog struct {
	troupe.Actor
	private.Expendable // its successor records a longer outage

	service *service
	doc     orm.Doc[summary]

	checked     time.Time   // the last successful check
	interrupted bool        // a check has failed since
	restarted   bool        // the watchdog has restarted since, on a node that has not served meanwhile
	busy        atomic.Bool // a room is active or soon due
	failures    clusterFailures
}

// OnActivate starts the checks.
func (w *watchdog) OnActivate(ctx context.Context) (err error) {
	w.service, err = serviceOf(w)
	if err != nil {
		return err
	}
	err = w.doc.Load(ctx, w)
	if err != nil {
		return err
	}
	w.checked = w.doc.Data.Checked
	w.interrupted, w.restarted = time.Since(w.checked) > saveCheckEvery+failoverTime, !w.service.monitor.hasServedSince(w.checked)
	if w.checked.IsZero() || !w.interrupted && !w.restarted {
		w.checked, w.interrupted, w.restarted = wallClock(), false, false
	}
	w.failures = clusterFailures{}
	scheduler := &due.Scheduler{
		Name: "rooms", Every: watchEvery, Timeout: callTimeout, AtOnce: 256, Retry: backoff.Backoff{Min: watchEvery, Max: time.Minute},
		Find: w.find,
		Wake: w.service.wake,
		Queried: func(err error) {
			_ = w.Do(func(context.Context) { w.recordCheck(err) }) // or else the next instance checks
		},
	}
	scheduler.Within(0)
	scheduler.Start(&w.Actor)
	w.Attach(optionalHook{})
	if w.service.cfg.Places != nil {
		w.watchPlaces()
	}
	return nil
}

// wake activates a room or a party.
func (s *service) wake(ctx context.Context, room troupe.Ref) error {
	_, err := call[noReply](ctx, s.node, s.addressOf(room), wakeRequest{})
	return err
}

// optionalHook is a troupe.Attachment that implements expiry.OptionalHook.
type optionalHook struct{}

func (optionalHook) TurnEnd() {}

func (optionalHook) Deactivate(context.Context) error { return nil }

func (optionalHook) HookIsOptional() {}

// OnDeactivate saves the start of the outage that may follow.
func (w *watchdog) OnDeactivate(context.Context) error {
	if now := wallClock(); !w.inOutage(now) {
		w.checked = now
	}
	w.doc.Data.Checked = w.checked
	return nil
}

// Outages returns the recorded outages.
func (w *watchdog) Outages(context.Context) (outageReport, error) {
	now := wallClock()
	w.correctTimes(now)
	return outageReport{Outages: slices.Clone(w.outagesUntil(now)), Now: now, Checked: w.checked}, nil
}

// RoomMessage receives the failures of commands.
func (w *watchdog) RoomMessage(ctx context.Context, data []byte) (reply []byte, err error) {
	if operationOf(data) != opJudge {
		return nil, unknownOperation(data)
	}
	return serve(ctx, data, w.judge)
}

func (w *watchdog) inOutage(now time.Time) bool {
	return w.interrupted || w.restarted || now.Sub(w.checked) > maxCheckGap || !w.service.canSave()
}

// outagesUntil returns the stored outages, and the one that has not ended yet.
func (w *watchdog) outagesUntil(now time.Time) outages {
	if !w.inOutage(now) || !w.checked.Before(now) {
		return w.doc.Data.Outages
	}
	list := w.doc.Data.Outages.with(w.checked, now)
	last := &list[len(list)-1]
	last.Takeover = w.restarted && !w.interrupted && last.Start.Equal(w.checked)
	return list
}

// correctTimes removes what a clock that was ahead has recorded. The correction counts as an outage.
func (w *watchdog) correctTimes(now time.Time) {
	w.doc.Data.Outages = w.doc.Data.Outages.until(now)
	if wallclock.Wrong(w.checked, now) {
		w.checked, w.interrupted = now.Add(-watchEvery), true
	}
}

// find runs off the turn. It makes one query while no room is active or soon due. Otherwise it also checks that the
// database accepts writes, because the watchdog's node may have nothing else to save.
func (w *watchdog) find(ctx context.Context, round *due.Round) error {
	index := due.Index[record]{DB: w.service.db, Field: "Due", Time: func(d *record) time.Time { return d.Due }, Value: func(t time.Time) any { return t }}
	limited, cancel := context.WithTimeout(private.AllowPartial(ctx), watchEvery) // one failed shard must not stop the clocks of all rooms
	defer cancel()
	var next time.Time
	busy := false
	err := index.Each(limited, round, func(found *orm.Found[record]) bool {
		next, busy = found.Data.Due, true
		return false
	}, orm.Where("Due", orm.Le, time.Now().Add(lease+wallclock.Slack)))
	w.busy.Store(busy)
	if err != nil || !busy {
		return err
	}
	err = w.service.db.CheckSave(limited)
	if err != nil || time.Until(next) > watchEvery {
		return err
	}
	return index.Reached(ctx, round)
}

func (w *watchdog) recordCheck(err error) {
	if err != nil || !w.service.canSave() {
		w.interrupted = true
		return
	}
	d, now := &w.doc.Data, wallClock()
	w.correctTimes(now)
	if w.inOutage(now) || w.busy.Load() || now.Sub(d.Checked).Abs() >= saveCheckEvery {
		d.Outages, d.Checked = w.outagesUntil(now), now
	}
	w.checked, w.interrupted, w.restarted = now, false, false
}

// wallClock returns the time without its monotonic reading.
func wallClock() time.Time { return time.Now().Round(0) }
