// SPDX-License-Identifier: MIT

// Package counts lets the SQL stores count documents by reading only an index.
//
// An index also has the rows without a document. Their columns hold NULL or zero (see package emptyrows),
// so only a count that includes zero has to look at rows.
//
// A node that does not know a column leaves its value in place when it deletes a document.
// orm.DB.Reindex resets these values, but did not in 977a3622 and earlier. A table is therefore
// trusted only if its comment is Mark. A new table gets that comment at once. The first count of
// another table starts a pass over its rows in the background, and counts read the rows until it ends.
package counts

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/troupe-go/troupe/internal/syncmap"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/background"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// Counter counts the documents of a store. It is safe for concurrent use.
type Counter struct {
	DB Database

	tables syncmap.Map // *orm.Table -> *progress
}

// progress is what a Counter knows about the rows of a table that have no document.
type progress struct {
	zeroed   atomic.Bool // all their columns are zero
	checking atomic.Bool // a pass is running
	// from is the key at which a failed pass continues. It belongs to the running pass.
	from string
}

// Count implements orm.Store. exact is the statement that checks the data of each matching row,
// and args are the values of where.
func (c *Counter) Count(ctx context.Context, t Table, where []orm.Condition, exact string, args []any) (n int64, err error) {
	query, ok := c.DB.indexOnly(t, where)
	if ok {
		ok, err = c.isZeroed(ctx, t)
		if err != nil {
			return 0, err
		}
	}
	if !ok {
		query = exact
	}
	err = c.DB.Scan(ctx, share.Scan(t.Table, where), func(read func(...any) error) error { return read(&n) }, query, args...)
	return n, err
}

// isZeroed reports whether the rows without a document are known to have zero in all columns. If they
// are not, it starts a pass that ensures it.
func (c *Counter) isZeroed(ctx context.Context, t Table) (bool, error) {
	known, ok := c.tables.Load(t.Table)
	if !ok {
		comment, err := c.DB.comment(ctx, t)
		if err != nil {
			return false, err
		}
		p := new(progress)
		p.zeroed.Store(strings.Contains(comment, Mark))
		known, _ = c.tables.LoadOrStore(t.Table, p)
	}
	p := known.(*progress)
	if p.zeroed.Load() {
		return true, nil
	}
	run := background.Of(ctx)
	if run == nil {
		return false, nil
	}
	first := p.checking.CompareAndSwap(false, true)
	if first {
		run(func(ctx context.Context) error { return c.check(ctx, t, p) })
	}
	return false, nil
}

// check is the pass over a table. After an error in the rows, the next count continues it.
func (c *Counter) check(ctx context.Context, t Table, p *progress) error {
	if err := c.DB.Zero(ctx, t, &p.from); err != nil {
		p.checking.Store(false)
		return fmt.Errorf("check the deleted documents of %s: %w", t.Name, err)
	}
	p.zeroed.Store(true)
	if err := c.DB.Mark(ctx, t); err != nil {
		return fmt.Errorf("set the comment of %s, so the next start repeats its check: %w", t.Name, err)
	}
	return nil
}

// indexOnly returns the statement that counts in the index of a zeroed table. It reports false if the
// database has to read all matching rows anyway.
func (d *Database) indexOnly(t Table, where []orm.Condition) (query string, ok bool) {
	if len(where) == 0 {
		return "", false
	}
	column, _, _ := t.Column(where[0].Column)
	var terms []string
	for i, c := range where {
		if c.Column != column.Name {
			return "", false
		}
		terms = append(terms, fmt.Sprint(d.Quote(c.Column), " ", c.Op, " ", d.Param(i+1)))
	}
	count := "SELECT COUNT(*) FROM " + d.Quote(t.Name) + " WHERE "
	entries := count + strings.Join(terms, " AND ")
	switch {
	case slices.ContainsFunc(where, ExcludesZero):
		return entries, true
	case slices.ContainsFunc(where, func(c orm.Condition) bool { return c.Op == orm.Eq }):
		return "", false
	}
	withoutData := count + d.Quote(column.Name) + " = " + zero(column) + " AND data IS NULL"
	return "SELECT (" + entries + ") - (" + withoutData + ")", true // one statement has one snapshot
}

// ExcludesZero reports whether the zero value of the condition's column fails it.
func ExcludesZero(c orm.Condition) bool {
	var above, below bool // the condition's value, compared with zero
	switch v := c.Value.(type) {
	case int64:
		above, below = v > 0, v < 0
	case float64:
		above, below = v > 0, v < 0
	case string:
		above = v != ""
	}
	equal := !above && !below
	return [...]bool{orm.Eq: !equal, orm.Ne: equal, orm.Lt: !above, orm.Le: below, orm.Gt: !below, orm.Ge: above}[c.Op]
}
