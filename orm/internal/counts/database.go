// SPDX-License-Identifier: MIT

package counts

import (
	"context"
	"fmt"
	"strings"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// Mark is the comment of a table whose rows without a document have zero or NULL in all columns. It is stored
// data, so it must not change.
const Mark = "troupe: rows without data have zero in the ix_ columns"

// Table is a table with its unquoted name in the database.
type Table struct {
	*orm.Table
	Name string
}

// Database is the access to an SQL database.
type Database struct {
	// Quote, Param, Comment and SetComment are as in sqldoc.Dialect.
	Quote      func(string) string
	Param      func(n int) string
	Comment    string
	SetComment func(table, text string) string

	// Scan calls each for every row of a query, and may start over after a failure. Exec runs a
	// statement that changes rows, and Alter one that changes the schema.
	Scan  func(ctx context.Context, class share.Class, each func(read func(...any) error) error, sql string, args ...any) error
	Exec  func(ctx context.Context, sql string, args ...any) error
	Alter func(ctx context.Context, sql string) error
}

func (d *Database) comment(ctx context.Context, t Table) (text string, err error) {
	if d.Comment == "" {
		return "", nil
	}
	err = d.Scan(ctx, share.Scan(t.Table, nil), func(read func(...any) error) error { return read(&text) }, d.Comment, t.Name)
	return text, err
}

// Mark sets the comment of a table to the constant Mark. It keeps an existing comment.
func (d *Database) Mark(ctx context.Context, t Table) error {
	if d.Comment == "" {
		return nil
	}
	text, err := d.comment(ctx, t)
	if err != nil || text != "" {
		return err
	}
	return d.Alter(ctx, d.SetComment(t.Name, Mark))
}

// Zero resets the columns of the rows without a document. It begins at the key *from, and advances
// *from as it goes. It locks one row at a time.
func (d *Database) Zero(ctx context.Context, t Table, from *string) error {
	if len(t.Columns) == 0 {
		return nil
	}
	for {
		next, err := d.zeroPage(ctx, t, *from)
		if err != nil || next == "" {
			return err
		}
		*from = next
	}
}

// pageRows is the number of rows that zeroPage reads.
const pageRows = 1000

// zeroPage returns the key at which the following page begins, or "" after the last page.
func (d *Database) zeroPage(ctx context.Context, t Table, from string) (next string, err error) {
	var nonzero, resets []string
	for _, c := range t.Columns {
		nonzero = append(nonzero, d.Quote(c.Name)+" <> "+zero(c))
		resets = append(resets, d.Quote(c.Name)+" = "+zero(c))
	}
	page := fmt.Sprintf("SELECT doc_key, CASE WHEN data IS NULL AND (%s) THEN 1 ELSE 0 END FROM %s WHERE doc_key >= %s ORDER BY doc_key LIMIT %d",
		strings.Join(nonzero, " OR "), d.Quote(t.Name), d.Param(1), pageRows)
	var keys []string
	rows := 0
	err = d.Scan(ctx, share.Scan(t.Table, nil), func(read func(...any) error) error {
		var stale int
		err := read(&next, &stale)
		if stale == 1 {
			keys = append(keys, next)
		}
		rows++
		return err
	}, page, from)
	if err != nil {
		return "", err
	}
	reset := fmt.Sprintf("UPDATE %s SET %s WHERE doc_key = %s AND data IS NULL", d.Quote(t.Name), strings.Join(resets, ", "), d.Param(1))
	for _, key := range keys {
		if err := d.Exec(ctx, reset, key); err != nil {
			return "", err
		}
	}
	if rows < pageRows {
		return "", nil
	}
	return next, nil
}

// zero returns the zero value of a column as an SQL literal.
func zero(c orm.Column) string {
	if c.Kind == orm.ColumnText {
		return "''"
	}
	return "0"
}
