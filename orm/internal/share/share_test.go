// SPDX-License-Identifier: MIT

package share

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

var (
	players   = &orm.Table{Name: "player"}
	ranks     = Scan(players, []orm.Condition{{Column: "ix_score", Op: orm.Gt}})
	erased    = Scan(&orm.Table{Name: "account"}, nil)
	top       = Find(players, orm.Query{OrderBy: "ix_score", Limit: 100})
	reminders = Find(players, orm.Query{OrderBy: "ix_due", Limit: 100})
	byKey     = Find(players, orm.Query{Limit: 1})
)

func TestCost(t *testing.T) {
	a := func(op orm.Op) orm.Condition { return orm.Condition{Column: "a", Op: op} }
	b := orm.Condition{Column: "b", Op: orm.Eq}
	for name, c := range map[string]struct {
		q    orm.Query
		want cost
	}{
		"by key":             {orm.Query{Limit: 1, Desc: true, After: &orm.Position{}}, lookup},
		"keys":               {orm.Query{Limit: 2}, page},
		"equal":              {orm.Query{Limit: 1, Where: []orm.Condition{a(orm.Eq)}}, page},
		"ordered range":      {orm.Query{Limit: maxPage, OrderBy: "a", Where: []orm.Condition{a(orm.Gt), a(orm.Lt)}}, page},
		"many rows":          {orm.Query{Limit: maxPage + 1}, scan},
		"range in key order": {orm.Query{Limit: 1, Where: []orm.Condition{a(orm.Gt)}}, scan},
		"not equal":          {orm.Query{Limit: 1, OrderBy: "a", Where: []orm.Condition{a(orm.Ne)}}, scan},
		"two columns":        {orm.Query{Limit: 1, Where: []orm.Condition{a(orm.Eq), b}}, scan},
		"another order":      {orm.Query{Limit: 1, OrderBy: "a", Where: []orm.Condition{b}}, scan},
	} {
		require.Equal(t, c.want, Find(players, c.q).cost, name)
	}
}

// run is a query that takes a second.
func run(ctx context.Context, s *Share, c Class) error {
	if err := s.Enter(ctx, c); err != nil {
		return err
	}
	defer s.Leave(c)
	time.Sleep(time.Second)
	return nil
}

func TestOthersPassManyQueries(t *testing.T) {
	for name, c := range map[string]struct {
		conns        int
		crowd, other Class
		turns        time.Duration
	}{
		"a lookup passes scans":        {1, ranks, byKey, 0},
		"a page passes scans":          {3, ranks, reminders, 0},
		"a page passes scans in turn":  {2, ranks, reminders, 2},
		"a page passes other pages":    {16, top, reminders, 1},
		"a scan passes other scans":    {16, ranks, erased, 1},
		"a scan passes pages":          {4, top, erased, 1},
		"a class keeps its order":      {16, ranks, ranks, 50},
		"an unlimited pool has no end": {0, ranks, ranks, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := New(c.conns)
			var all sync.WaitGroup
			defer all.Wait()
			for range 200 {
				all.Go(func() { _ = run(t.Context(), s, c.crowd) })
			}
			synctest.Wait()
			began := time.Now()
			require.NoError(t, run(t.Context(), s, c.other))
			require.Equal(t, c.turns, time.Since(began)/time.Second-1, name)
		})
	}
}

func TestLimitsHoldWhileQueriesAreCanceled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(8)
		var queries, scans, canceled atomic.Int64
		var all sync.WaitGroup
		for range 300 {
			all.Go(func() {
				timeout := time.Duration(1+rand.N(40)) * time.Second // it ends just when slots are handed on
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				c := []Class{ranks, erased, top, reminders}[rand.N(4)]
				began := time.Now()
				if err := s.Enter(ctx, c); err != nil {
					canceled.Add(1)
					if time.Since(began) != timeout {
						t.Errorf("%v after %v, want it after %v", err, time.Since(began), timeout)
					}
					return
				}
				defer s.Leave(c)
				defer hold(t, &queries, 4)()
				if c.cost == scan {
					defer hold(t, &scans, 2)()
				}
				time.Sleep(time.Second)
			})
		}
		all.Wait()
		require.Positive(t, canceled.Load())
		require.Zero(t, s.queries)
		require.Zero(t, s.scans)
		require.Empty(t, s.queues)
	})
}

func hold(t *testing.T, running *atomic.Int64, limit int64) (release func()) {
	n := running.Add(1)
	if n > limit {
		t.Errorf("%d are running, the limit is %d", n, limit)
	}
	return func() { running.Add(-1) }
}
