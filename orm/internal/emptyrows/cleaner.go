// SPDX-License-Identifier: MIT

// Package emptyrows keeps the rows without a document out of the ranges that queries read.
//
// A deletion sets the row's index columns to a value that no condition matches, which is NULL in SQL. The
// row is then blank. Other empty rows have zero in their columns: those that a load has created, and those
// that older versions write. No mark on the table could record that there are none, because a rollback
// adds more. A query therefore reports the empty rows that it meets, and a pass blanks them in the background.
//
// A partial index would need no pass, but PostgreSQL would then update all indexes at every save.
package emptyrows

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/background"
)

const (
	// pageRows is the number of rows that one step of a pass reads.
	pageRows  = 500
	pagePause = 10 * time.Millisecond
	// passPause follows a pass. retryPause follows one that has failed or was not worth its cost.
	passPause  = 10 * time.Second
	retryPause = 10 * time.Minute
	// minToAlter is the number of empty rows in one page that justifies a schema change.
	minToAlter = 100
)

// Table is a store's access to one table.
type Table interface {
	// Keys returns the rows that match q, including the empty rows that are not blank. Data is nil
	// exactly for an empty row.
	Keys(ctx context.Context, q orm.Query) ([]orm.Row, error)
	// CanBlank reports whether the table's schema allows blank rows. AllowBlank changes the schema.
	CanBlank(ctx context.Context) (bool, error)
	AllowBlank(ctx context.Context) error
	// Blank blanks those of the rows that are still empty. keys is sorted.
	Blank(ctx context.Context, keys []string) error
}

// Cleaner runs the passes over one table. It is safe for concurrent use. The zero value is ready.
type Cleaner struct {
	mu      sync.Mutex
	running bool
	resume  time.Time // of the next pass
	counted time.Time // when a count last started a pass
}

// Find implements orm.Store.Find. find runs q, and includes the empty rows that are not blank if withEmpty is set.
func (c *Cleaner) Find(ctx context.Context, t Table, q orm.Query, find func(withEmpty bool) ([]orm.Row, error)) ([]orm.Row, error) {
	usesIndex := len(q.Where) > 0 || q.OrderBy != ""
	if !usesIndex || background.Of(ctx) == nil || c.isPaused() {
		return find(false)
	}
	rows, err := find(true)
	first := slices.IndexFunc(rows, isEmpty)
	if err != nil {
		return nil, err
	}
	if first < 0 {
		return rows, nil
	}
	if first > 0 {
		q.After = positionOf(rows[first-1])
	}
	defer c.start(ctx, t, q) // a schema change would wait for the next query, and saves behind it
	if len(rows) == q.Limit {
		return find(false)
	}
	return slices.DeleteFunc(rows, isEmpty), nil
}

// Counted is called for a count that reads the rows whose column is zero. A count cannot report empty
// rows, so Counted looks for them, once in retryPause.
func (c *Cleaner) Counted(ctx context.Context, t Table, column string, zero any) {
	c.mu.Lock()
	due := time.Since(c.counted) >= retryPause && background.Of(ctx) != nil && !c.isPausedLocked()
	if due {
		c.counted = time.Now()
	}
	c.mu.Unlock()
	if due {
		c.start(ctx, t, orm.Query{Where: []orm.Condition{{Column: column, Op: orm.Eq, Value: zero}}})
	}
}

func (c *Cleaner) isPaused() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.isPausedLocked()
}

func (c *Cleaner) isPausedLocked() bool { return c.running || time.Now().Before(c.resume) }

// start begins a pass over the rows of q, unless the passes are paused.
func (c *Cleaner) start(ctx context.Context, t Table, q orm.Query) {
	c.mu.Lock()
	paused := c.isPausedLocked()
	if !paused {
		c.running = true
	}
	c.mu.Unlock()
	if paused {
		return
	}
	q.Where, q.Limit = slices.Clone(q.Where), pageRows
	if q.After != nil {
		q.After = new(*q.After) // the caller may change it
	}
	background.Of(ctx)(func(ctx context.Context) error {
		pause, err := pass(ctx, t, q)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.running, c.resume = false, time.Now().Add(pause)
		return err
	})
}

// pass blanks the empty rows of q, up to the first page without any. It returns the pause that follows.
func pass(ctx context.Context, t Table, q orm.Query) (time.Duration, error) {
	for prepared := false; ; prepared = true {
		rows, err := t.Keys(ctx, q)
		if err != nil {
			return retryPause, fmt.Errorf("find the rows of deleted documents: %w", err)
		}
		keys := emptyKeys(rows)
		if len(keys) == 0 {
			return passPause, nil
		}
		if !prepared {
			ok, err := prepare(ctx, t, len(keys))
			if !ok {
				return retryPause, err
			}
		}
		if err := t.Blank(ctx, keys); err != nil {
			return retryPause, fmt.Errorf("clear the index columns of deleted documents: %w", err)
		}
		if len(rows) < q.Limit || !sleep.Unless(ctx.Done(), pagePause) {
			return passPause, nil
		}
		q.After = positionOf(rows[len(rows)-1])
	}
}

// prepare reports whether the table allows blank rows. It changes the schema if that many empty rows justify it.
func prepare(ctx context.Context, t Table, empty int) (bool, error) {
	ok, err := t.CanBlank(ctx)
	if ok || err != nil || empty < minToAlter {
		return ok, err
	}
	if err := t.AllowBlank(ctx); err != nil {
		return false, fmt.Errorf("allow NULL in the index columns: %w", err)
	}
	return true, nil
}

func emptyKeys(rows []orm.Row) (keys []string) {
	for _, row := range rows {
		if isEmpty(row) {
			keys = append(keys, row.Key)
		}
	}
	slices.Sort(keys)
	return keys
}

func isEmpty(row orm.Row) bool { return row.Data == nil }

func positionOf(row orm.Row) *orm.Position { return &orm.Position{Key: row.Key, Value: row.Order} }

// Split returns the results of orm.Store.EmptyRows for a page of rows that was read with limit.
func Split(page []orm.Row, limit int) (empty []orm.Row, next string) {
	if len(page) == limit {
		next = page[limit-1].Key
	}
	return slices.DeleteFunc(page, func(row orm.Row) bool { return !isEmpty(row) }), next
}
