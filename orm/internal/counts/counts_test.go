// SPDX-License-Identifier: MIT

package counts

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/background"
	"github.com/troupe-go/troupe/orm/internal/share"
)

func TestExcludesZero(t *testing.T) {
	for op, want := range map[orm.Op][3]bool{ // for a value below, at and above zero
		orm.Eq: {true, false, true}, orm.Ne: {false, true, false},
		orm.Lt: {true, true, false}, orm.Le: {true, false, false},
		orm.Gt: {false, true, true}, orm.Ge: {false, false, true},
	} {
		for i, values := range [][]any{{int64(-1), -0.5}, {int64(0), 0.0, ""}, {int64(1), 0.5, " "}} {
			for _, v := range values {
				require.Equal(t, want[i], ExcludesZero(orm.Condition{Op: op, Value: v}), "%v %#v", op, v)
			}
		}
	}
}

func TestFailedCheckContinuesAndKeepsAComment(t *testing.T) {
	table := Table{Table: &orm.Table{Columns: []orm.Column{{Name: "ix", Kind: orm.ColumnInt}}}, Name: "t"}
	var pages []any
	var counted string
	c := Counter{DB: Database{Quote: strings.ToUpper, Param: func(int) string { return "?" }, Comment: "comment"}}
	c.DB.Scan = func(_ context.Context, _ share.Class, each func(func(...any) error) error, sql string, args ...any) error {
		row := func(text string) error {
			return each(func(to ...any) error {
				*to[0].(*string) = text
				return nil
			})
		}
		if sql == "comment" {
			return row("the operator's own")
		}
		if !strings.HasPrefix(sql, "SELECT doc_key") {
			counted = sql
			return nil
		}
		pages = append(pages, args[0])
		switch len(pages) {
		case 1:
			for range pageRows {
				require.NoError(t, row("last"))
			}
		case 2:
			return errors.New("outage")
		}
		return nil
	}
	var failures []error
	ctx := background.With(t.Context(), func(work func(context.Context) error) { failures = append(failures, work(t.Context())) })
	for _, want := range []string{"exact", "exact", "SELECT COUNT(*) FROM T WHERE IX > ?"} {
		_, err := c.Count(ctx, table, []orm.Condition{{Column: "ix", Op: orm.Gt, Value: int64(5)}}, "exact", nil)
		require.NoError(t, err)
		require.Equal(t, want, counted)
	}
	require.Equal(t, []any{"", "last", "last"}, pages)
	require.Len(t, failures, 2)
	require.ErrorContains(t, failures[0], "outage")
	require.NoError(t, failures[1])
}
