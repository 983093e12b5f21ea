// SPDX-License-Identifier: MIT

package history

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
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
	// Seen is the time of the last round. While Paused, it follows the monotonic clock.
	Seen time.Time
	// Paused: the clock has jumped forward from Seen.
	Paused bool
	// Horizon is the time before which entries may have been removed.
	Horizon time.Time
	// Began has the time at which each document type was first seen with history. Only older versions
	// read it.
	Began map[string]time.Time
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
	k.doc.Data.Seen = k.service.now()
	err := k.beginRound(ctx)
	k.service.report(&k.doc.Data, err)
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
	if k.service.report(&k.doc.Data, err); err != nil && !errors.Is(ctx.Err(), context.Canceled) {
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
	d, b, now := &k.doc.Data, k.service.book, k.service.now()
	if err := k.checkClock(ctx, now); err != nil {
		return err
	}
	if d.Paused {
		k.todo = nil
		return k.doc.Save(ctx)
	}
	began := make(map[string]time.Time)
	for _, t := range b.Types {
		if began[t.Documents.Name] = now; !d.Began[t.Documents.Name].IsZero() {
			began[t.Documents.Name] = d.Began[t.Documents.Name]
		}
	}
	d.Seen, d.Began = now, began
	keep := k.service.cfg.Keep
	if horizon := now.Add(-keep); keep > 0 && horizon.After(d.Horizon) {
		d.Horizon = horizon
	}
	if err := k.doc.Save(ctx); err != nil { // At must know the horizon before rows are missing
		return err
	}
	if len(k.todo) == 0 && keep > 0 {
		k.todo = b.tables()
	}
	if err := d.count(ctx, b, now); err != nil { // a slow count must not stop expiry
		k.Logger().Warn("history: cannot count new entries", "err", err)
	}
	return nil
}

// checkClock sets Paused while the clock is too far ahead of the last round.
func (k *keeper) checkClock(ctx context.Context, now time.Time) error {
	d, keep := &k.doc.Data, k.service.cfg.Keep
	running := !k.last.IsZero()
	if running && !d.Seen.IsZero() {
		d.Seen = d.Seen.Add(time.Since(k.last))
	}
	jumped := keep > 0 && !d.Seen.IsZero() && now.Sub(d.Seen) > maxLeap(keep)
	if jumped && !running && !d.Paused {
		// The server may only have been down. That needs no operator unless entries are at stake.
		rows, err := k.service.book.expired(ctx, k.service.book.tables(), now.Add(-keep), 1)
		if err != nil {
			return err
		}
		jumped = len(rows) > 0
	}
	if jumped && !d.Paused {
		k.Logger().Warn("history: the clock has jumped forward, expiry is paused", "from", d.Seen, "to", now)
	}
	d.Paused, k.last = jumped, time.Now()
	return nil
}

// maxLeap is the largest jump of the clock that expiry follows.
func maxLeap(keep time.Duration) time.Duration {
	return min(max(keep/10, 10*time.Minute), 24*time.Hour)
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
		rows, err := b.Store.Find(ctx, table, orm.Query{Where: period(time.Time{}, before), OrderBy: journal.TimeColumn, Limit: limit})
		if err != nil {
			return nil, fmt.Errorf("history: read %s: %w", table.Name, err)
		}
		for _, row := range rows {
			group = append(group, removal(table, row.Key))
		}
	}
	return group, nil
}
