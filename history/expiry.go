// SPDX-License-Identifier: MIT

package history

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/orm"
)

// keeperKind is the name of the singleton that expires entries.
const keeperKind = "history"

const (
	// roundEvery is the pause between two rounds of expiry.
	roundEvery = time.Minute
	// batchPause leaves the database to others between two batches, and batchTimeout bounds one.
	batchPause   = 10 * time.Millisecond
	batchTimeout = 30 * time.Second
)

// status is the keeper's document.
type status struct {
	// Seen is the confirmed time of the last round.
	Seen time.Time
	// Paused: entries are kept because the clock is far ahead of Seen.
	Paused bool
	// SharedClock is false if only versions without package clustertime have saved the document.
	SharedClock bool
	// Horizon is the time before which entries may have been removed.
	Horizon time.Time
	// Days counts the entries before Counted.
	Days    []day
	Counted time.Time
}

// expiryStatus returns the saved status. It is zero if the server has no Part.
func (b *book) expiryStatus(ctx context.Context) (status, error) {
	page, err := orm.Find[status](ctx, b.db, orm.Limit(1))
	if errors.Is(err, orm.ErrUnknownType) {
		err = nil
	}
	if len(page.Items) == 0 {
		return status{}, err
	}
	return page.Items[0].Data, nil
}

// keeper removes expired rows and counts new ones. Each batch is a turn of its own.
type keeper struct {
	troupe.Actor
	doc     orm.Doc[status]
	service *service
	// last is the monotonic time of this activation's previous round.
	last time.Time
	// todo are the tables that may still have rows before the horizon.
	todo []*orm.Table
}

// OnActivate implements troupe.Activator.
func (k *keeper) OnActivate(ctx context.Context) error {
	if k.service, _ = troupe.Service[*service](k); k.service.book.Links == nil {
		return nil
	}
	if err := k.doc.Load(ctx, k); err != nil {
		return err
	}
	k.After(0, k.tick)
	return nil
}

// Resume accepts the present clock after a jump.
func (k *keeper) Resume(ctx context.Context) error {
	if !k.doc.Data.Paused {
		return nil
	}
	clock := k.service.clock
	if err := clock.Set(ctx, clock.Own()); err != nil {
		return err
	}
	err := k.beginRound(ctx)
	k.service.report(err)
	return err
}

func (k *keeper) tick(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()
	var err error
	if len(k.todo) == 0 || time.Since(k.last) > roundEvery { // counting goes on during a long round
		err = k.beginRound(ctx)
	}
	if err == nil && len(k.todo) > 0 {
		err = k.removeSome(ctx)
	}
	k.service.report(err)
	if err != nil && !errors.Is(ctx.Err(), context.Canceled) {
		k.Logger().Error("history: expiry failed, retrying", "err", err)
	}
	if err == nil && len(k.todo) > 0 {
		k.After(batchPause, k.tick)
	} else {
		k.After(roundEvery, k.tick)
	}
}

// beginRound checks the clock, and moves the horizon.
func (k *keeper) beginRound(ctx context.Context) error {
	d, b := &k.doc.Data, k.service.book
	k.last = time.Now()
	if err := k.checkClock(ctx); err != nil {
		return err
	}
	now := k.service.clock.Due()
	keep := k.service.cfg.Keep
	if horizon := d.Seen.Add(-keep); keep > 0 && horizon.After(d.Horizon) {
		d.Horizon = horizon
	}
	if err := k.doc.Save(ctx); err != nil { // At must know the horizon before rows are missing
		return err
	}
	if len(k.todo) == 0 && keep > 0 && !d.Horizon.IsZero() {
		k.todo = b.tables()
	}
	if d.Paused {
		return nil
	}
	if err := d.count(ctx, b, now); err != nil { // a slow count must not stop expiry
		k.Logger().Warn("history: cannot count new entries", "err", err)
	}
	return nil
}

// checkClock sets Seen and Paused.
func (k *keeper) checkClock(ctx context.Context) error {
	d, b := &k.doc.Data, k.service.book
	clock, keep := k.service.clock, k.service.cfg.Keep
	if clock.Confirmed().IsZero() {
		return nil
	}
	// At an upgrade, only the older version's last round can reveal a jump.
	jumpedBefore := !d.SharedClock && !d.Seen.IsZero() && clock.Confirmed().Sub(d.Seen) > clustertime.MaxGap
	d.Paused = false
	if keep > 0 && (jumpedBefore || clock.Lags()) {
		rows, err := b.expired(ctx, b.tables(), clock.Now().Add(-keep), 1)
		if err != nil {
			return err
		}
		d.Paused = len(rows) > 0
	}
	if d.Paused && jumpedBefore {
		if err := clock.Set(ctx, d.Seen); err != nil {
			return err
		}
	}
	if d.Paused {
		clock.Hold()
	}
	d.Seen, d.SharedClock = clock.Confirmed(), true
	return nil
}

func (k *keeper) removeSome(ctx context.Context) error {
	b := k.service.book
	// Keep may have been raised since the horizon was set.
	before := k.doc.Data.Seen.Add(-k.service.cfg.Keep)
	if before.After(k.doc.Data.Horizon) {
		before = k.doc.Data.Horizon
	}
	group, err := b.expired(ctx, k.todo[:1], before, batchRows)
	if err == nil && len(group) > 0 {
		err = b.save(ctx, group)
	}
	if err != nil || len(group) < batchRows { // a table that fails must not hold up the others
		k.todo = k.todo[1:]
	}
	return err
}

// tables returns all tables of history.
func (b *book) tables() []*orm.Table {
	tables := []*orm.Table{b.Links}
	for _, t := range b.Types {
		tables = append(tables, t.Records)
	}
	return tables
}

// expired returns the removals of the oldest rows before a time, at most limit for each table.
func (b *book) expired(ctx context.Context, tables []*orm.Table, before time.Time, limit int) (group orm.Group, err error) {
	for _, table := range tables {
		rows, err := b.store.Find(ctx, table, orm.Query{Where: period(time.Time{}, before), OrderBy: journal.TimeColumn, Limit: limit})
		if err != nil {
			return nil, fmt.Errorf("history: read %s: %w", table.Name, err)
		}
		for _, row := range rows {
			group = append(group, removal(table, row.Key))
		}
	}
	return group, nil
}
