// SPDX-License-Identifier: MIT

// One pass over a table. It reads the source and the target side by side, in the order of their keys, and holds one
// page of each. The first pass inserts the rows that the target lacks, so it also continues an interrupted copy.

package dbcopy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
)

// The first page is short, because a server also sends the rows after orm.MaxScanBytes.
const firstPageRows, maxPageRows = 16, 1000

// cursor reads the rows of a table, except the record of the owner.
type cursor struct {
	db    *Database
	table *orm.Table
	page  []orm.Write // the rows that have not been taken
	after *orm.Position
	limit int // of the next page; 0 after the last
}

func newCursor(db *Database, table *orm.Table) *cursor {
	return &cursor{db: db, table: table, limit: firstPageRows}
}

// peek returns the next row, or nil at the end. After the end, it does not see new rows.
func (c *cursor) peek(ctx context.Context) (*orm.Write, error) {
	for len(c.page) == 0 {
		if c.limit == 0 {
			return nil, nil
		}
		if err := c.readPage(ctx); err != nil {
			return nil, err
		}
	}
	return &c.page[0], nil
}

func (c *cursor) readPage(ctx context.Context) error {
	page, err := c.db.scan(ctx, c.table, c.after, c.limit)
	if err != nil || len(page) == 0 {
		c.limit = 0
		return err
	}
	size := 0
	for _, row := range page {
		size += len(row.Data)
	}
	fitting := 1 + orm.MaxScanBytes/(1+size/len(page))
	c.after, c.limit = &orm.Position{Key: page[len(page)-1].Key}, min(fitting, maxPageRows)
	c.page = slices.DeleteFunc(page, func(row orm.Write) bool { return c.table.Name == identity.Table && row.Key == identity.Key })
	return nil
}

type pass struct {
	job      *Job
	table    *orm.Table
	progress Progress
}

func (p *pass) run(ctx context.Context) error {
	source, target := newCursor(p.job.Source, p.table), newCursor(p.job.Target, p.table)
	for {
		first, err := source.peek(ctx)
		if err != nil {
			return err
		}
		if first == nil {
			break
		}
		if err := p.handlePage(ctx, source.page, target); err != nil {
			return err
		}
		p.progress.Rows += int64(len(source.page))
		source.page = nil
		p.job.Progress(p.progress)
	}
	extra, err := target.peek(ctx)
	if err != nil {
		return err
	}
	if extra != nil {
		return differs(extra.Key, "is only in the target")
	}
	p.progress.Done = true
	p.job.Progress(p.progress)
	return nil
}

// handlePage compares rows of the source with the next rows of the target.
func (p *pass) handlePage(ctx context.Context, rows []orm.Write, target *cursor) error {
	var missing []orm.Group
	for i := range rows {
		row := &rows[i]
		there, err := target.peek(ctx)
		isMissing := there == nil || there.Key > row.Key
		switch {
		case err != nil:
			return err
		case isMissing && p.progress.Comparing:
			return differs(row.Key, "is missing in the target")
		case isMissing:
			missing = append(missing, rows[i:i+1])
		case there.Key < row.Key:
			return differs(there.Key, "is only in the target")
		case !isSame(row, there):
			return differs(row.Key, "differs in the target")
		default:
			target.page = target.page[1:]
		}
	}
	return p.insert(ctx, missing)
}

func isSame(a, b *orm.Write) bool {
	sameData := bytes.Equal(a.Data, b.Data) && (a.Data == nil) == (b.Data == nil)
	sameVersion := a.Token == b.Token && a.Schema == b.Schema
	return sameData && sameVersion && slices.Equal(a.Index, b.Index)
}

func differs(key, how string) error {
	return fmt.Errorf("the row %q %s; make sure that no program writes to either database, and drop the tables of the target", key, how)
}

// insert halves a refused batch, to name the row that the target cannot store.
func (p *pass) insert(ctx context.Context, rows []orm.Group) error {
	if len(rows) == 0 {
		return nil
	}
	err := p.save(ctx, rows)
	switch {
	case err == nil:
		return nil
	case !errors.Is(err, orm.ErrRefused):
		return fmt.Errorf("write %s: %w", p.job.Target.name, err)
	case len(rows) == 1:
		return fmt.Errorf("%s refuses the row %q, which has %d bytes: %w", p.job.Target.name, rows[0][0].Key, len(rows[0][0].Data), err)
	}
	if err := p.insert(ctx, rows[:len(rows)/2]); err != nil {
		return err
	}
	return p.insert(ctx, rows[len(rows)/2:])
}

const saveAttempts, savePause = 5, time.Second

// save repeats inserts that have an unknown outcome. A database may still execute the last request of a killed run,
// and then reports a duplicate key, a lock or a deadlock.
func (p *pass) save(ctx context.Context, rows []orm.Group) error {
	for attempt := 1; ; attempt++ {
		_, err := p.job.Target.store.Save(ctx, rows)
		isFinal := err == nil || errors.Is(err, orm.ErrRefused) || attempt == saveAttempts
		if isFinal || !sleep.For(ctx, savePause) {
			return err
		}
	}
}
