// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	// watchEvery is how often the watchdog queries the overdue rooms, which also checks the database.
	watchEvery = 5 * time.Second
	// maxCheckGap is the longest time between two successful checks that is no outage.
	maxCheckGap = watchEvery * 3 / 2
	// saveCheckEvery bounds by how much the outage after a crash is overestimated.
	saveCheckEvery = time.Minute
	// nodeLossOutage is the outage before a node has left the cluster. Its players could not play until its lease had expired.
	nodeLossOutage = 30 * time.Second
	// wakeLimit is the number of rooms that one query activates.
	wakeLimit = 1000
)

var errCannotSave = errors.New("the database accepts no writes")

// availability is the watchdog's document.
type availability struct {
	// Checked is a recent time at which the server was available.
	Checked time.Time
	Outages outages
}

// outageReport is the watchdog's response to a room.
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
	service *service
	doc     orm.Doc[availability]

	checked     time.Time // the last successful check
	interrupted bool      // a check has failed since, or the watchdog has restarted
	querying    bool
	position    *orm.Position // of the next query, while more rooms are overdue than wakeLimit
	members     []troupe.Member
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
	w.checked, w.interrupted, w.members = w.doc.Data.Checked, true, w.Node().Members()
	if w.checked.IsZero() {
		w.checked, w.interrupted = wallClock(), false
	}
	w.query(ctx)
	_, err = w.Every(watchEvery, w.query)
	return err
}

// OnDeactivate saves the start of the outage that follows.
func (w *watchdog) OnDeactivate(context.Context) error {
	w.doc.Data.Checked = w.checked
	return nil
}

// Outages returns the recorded outages.
func (w *watchdog) Outages(context.Context) (outageReport, error) {
	now := wallClock()
	w.correctTimes(now)
	w.checkMembers(now)
	report := outageReport{Outages: slices.Clone(w.doc.Data.Outages), Now: now, Checked: w.checked}
	if w.inOutage(now) {
		report.Outages = w.doc.Data.Outages.with(w.checked, now)
	}
	return report, nil
}

func (w *watchdog) inOutage(now time.Time) bool {
	return w.interrupted || now.Sub(w.checked) > maxCheckGap || !w.service.canSave()
}

// correctTimes removes what a clock that was ahead has recorded. The correction counts as an outage.
func (w *watchdog) correctTimes(now time.Time) {
	w.doc.Data.Outages = w.doc.Data.Outages.until(now)
	if w.checked.After(now.Add(maxClockSkew)) {
		w.checked, w.interrupted = now.Add(-watchEvery), true
	}
}

// checkMembers records an outage if a node has left the cluster, or has restarted.
func (w *watchdog) checkMembers(now time.Time) {
	members := w.Node().Members()
	for _, was := range w.members {
		stays := slices.ContainsFunc(members, func(m troupe.Member) bool { return m.Name == was.Name && m.Session == was.Session })
		if !stays {
			w.doc.Data.Outages = w.doc.Data.Outages.with(now.Add(-nodeLossOutage), now)
		}
	}
	w.members = members
}

// query checks the database and finds overdue rooms, off the turn.
func (w *watchdog) query(context.Context) {
	if w.querying {
		return
	}
	db, position := w.service.db, w.position
	err := troupe.Go(w, func(ctx context.Context) (orm.Page[record], error) {
		ctx, cancel := context.WithTimeout(ctx, watchEvery)
		defer cancel()
		return findOverdue(ctx, db, position)
	}, w.queried)
	w.querying = err == nil
}

// findOverdue makes one query while no room is active or soon due. Otherwise it also checks that the
// database accepts writes, because the watchdog's node may have nothing else to save.
func findOverdue(ctx context.Context, db *orm.DB, position *orm.Position) (overdue orm.Page[record], err error) {
	now := time.Now()
	next, err := orm.Find[record](ctx, db, orm.Where("Due", orm.Le, now.Add(lease+maxClockSkew)), orm.OrderBy("Due"), orm.Limit(1))
	if err != nil || len(next.Items) == 0 {
		return overdue, err
	}
	err = db.CheckSave(ctx)
	if err != nil || next.Items[0].Data.Due.After(now) {
		return overdue, err
	}
	options := []orm.FindOption{orm.Where("Due", orm.Le, now), orm.OrderBy("Due"), orm.Limit(wakeLimit)}
	if position != nil {
		options = append(options, orm.After(position))
	}
	return orm.Find[record](ctx, db, options...)
}

func (w *watchdog) queried(page orm.Page[record], err error) {
	w.querying, w.position = false, page.Next
	if err == nil && !w.service.canSave() {
		err = errCannotSave
	}
	if err != nil {
		if !w.interrupted && !errors.Is(err, context.Canceled) {
			w.Logger().Warn("room: failed to query overdue rooms, deadlines are paused", "error", err)
		}
		w.interrupted = true
		return
	}
	w.recordCheck(wallClock())
	for _, found := range page.Items {
		send(w, found.Ref, message{Op: opWake}) // the next query finds it again
	}
}

func (w *watchdog) recordCheck(now time.Time) {
	d := &w.doc.Data
	w.correctTimes(now)
	w.checkMembers(now)
	ended := w.inOutage(now)
	if ended {
		d.Outages = d.Outages.with(w.checked, now)
	}
	if ended || now.Sub(d.Checked).Abs() >= saveCheckEvery {
		d.Checked = now
	}
	w.checked, w.interrupted = now, false
}

// wallClock returns the time without its monotonic reading.
func wallClock() time.Time { return time.Now().Round(0) }
