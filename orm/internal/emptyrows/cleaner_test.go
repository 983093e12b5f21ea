// SPDX-License-Identifier: MIT

package emptyrows

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/background"
)

// index is the entries of one value. It counts the entries that queries read.
type index struct {
	cleaner  Cleaner
	rows     []orm.Row
	read     int
	nullable bool
	alterErr error
	alters   int
	passes   []func(context.Context) error
}

func newIndex(empty, documents int) *index {
	x := new(index)
	for i := range empty + documents {
		row := orm.Row{Key: fmt.Sprintf("%05d", i)}
		if i >= empty {
			row.Data = []byte("{}")
		}
		x.rows = append(x.rows, row)
	}
	return x
}

func (x *index) scan(q orm.Query, withEmpty bool) (found []orm.Row) {
	for _, row := range x.rows {
		if len(found) == q.Limit || q.After != nil && row.Key <= q.After.Key {
			continue
		}
		x.read++
		if withEmpty || row.Data != nil {
			found = append(found, row)
		}
	}
	return found
}

func (x *index) Keys(_ context.Context, q orm.Query) ([]orm.Row, error) { return x.scan(q, true), nil }

func (x *index) CanBlank(context.Context) (bool, error) { return x.nullable, nil }

func (x *index) AllowBlank(context.Context) error {
	x.alters++
	x.nullable = x.alterErr == nil
	return x.alterErr
}

func (x *index) Blank(_ context.Context, keys []string) error {
	x.rows = slices.DeleteFunc(x.rows, func(row orm.Row) bool { return slices.Contains(keys, row.Key) })
	return nil
}

// find runs a query for ten documents, and then the pass that it has started. It returns the entries that both have read.
func (x *index) find(t *testing.T) (read int, passErr error) {
	x.read, x.passes = 0, nil
	ctx := background.With(t.Context(), func(pass func(context.Context) error) { x.passes = append(x.passes, pass) })
	q := orm.Query{OrderBy: "ix_due", Limit: 10}
	rows, err := x.cleaner.Find(ctx, x, q, func(withEmpty bool) ([]orm.Row, error) { return x.scan(q, withEmpty), nil })
	require.NoError(t, err)
	require.Len(t, rows, 10)
	require.False(t, slices.ContainsFunc(rows, isEmpty))
	for _, pass := range x.passes {
		passErr = pass(t.Context())
	}
	return x.read, passErr
}

func TestPassCostsInProportionToTheEmptyRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newIndex(1200, 20000)
		read, err := x.find(t)
		require.NoError(t, err)
		require.Less(t, read, 2*1200+3*pageRows)
		require.Equal(t, 1, x.alters)
		time.Sleep(passPause)
		read, err = x.find(t)
		require.NoError(t, err)
		require.Equal(t, 10, read)
	})
}

func TestFewEmptyRowsChangeNoSchema(t *testing.T) {
	x := newIndex(minToAlter-1, 10)
	_, err := x.find(t)
	require.NoError(t, err)
	require.Zero(t, x.alters)
	require.Len(t, x.rows, minToAlter+9)
}

func TestFailedPassIsRepeatedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newIndex(minToAlter, 10)
		x.alterErr = errors.New("must be owner of table")
		_, err := x.find(t)
		require.ErrorIs(t, err, x.alterErr)
		x.alterErr = nil
		for _, left := range []int{minToAlter + 10, 10} {
			time.Sleep(retryPause / 2)
			_, err = x.find(t)
			require.NoError(t, err)
			require.Len(t, x.rows, left)
		}
	})
}
