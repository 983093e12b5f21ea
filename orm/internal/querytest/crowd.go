// SPDX-License-Identifier: MIT

// Package querytest has the tests of queries that several stores share.
package querytest

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

const patience = 30 * time.Second

func check(t *testing.T, what string, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%s: %v", what, err)
	}
}

// Crowd checks that loads, saves and reads by key pass 200 queries that do not end. With roomy, which
// takes three connections for reads, a short query must pass them too. stall makes the reads of a
// table wait until the test ends.
func Crowd(t *testing.T, store orm.Store, roomy bool, stall func(*orm.Table)) {
	slow, table := ormtest.Table(), ormtest.Table()
	check(t, "Migrate", store.Migrate(t.Context(), []*orm.Table{slow, table}))
	stall(slow)
	defer startCrowd(t, store, slow)()

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	row, err := store.LoadFence(ctx, table, "a/1", orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1))
	check(t, "LoadFence", err)
	row.Token.Seq++
	write := orm.Write{Table: table, Key: row.Key, Token: row.Token, Schema: 1, Data: []byte("{}"), Index: table.ZeroIndex()}
	_, err = store.Save(ctx, []orm.Group{{write}})
	check(t, "Save", err)
	if later, ok := store.(orm.FenceLater); ok {
		_, err = later.Read(ctx, table, row.Key)
		check(t, "Read", err)
	}
	_, err = store.Find(ctx, table, orm.Query{Limit: 1})
	check(t, "Find by key", err)
	if roomy {
		_, err = store.Find(ctx, table, orm.Query{OrderBy: table.Columns[0].Name, Limit: 100})
		check(t, "Find of a page", err)
	}
}

// startCrowd returns when all queries are running or waiting. stop cancels them.
func startCrowd(t *testing.T, store orm.Store, table *orm.Table) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	where := []orm.Condition{{Column: table.Columns[0].Name, Op: orm.Gt, Value: int64(1)}}
	var begun, ended sync.WaitGroup
	for i := range 200 {
		begun.Add(1)
		ctx := watched{ctx, sync.OnceFunc(begun.Done)}
		ended.Go(func() {
			defer ctx.waits()
			var err error
			if i%2 == 0 {
				_, err = store.Count(ctx, table, where)
			} else {
				_, err = store.Find(ctx, table, orm.Query{Where: where, Limit: 10})
			}
			if !errors.Is(ctx.Err(), context.Canceled) {
				t.Errorf("a stalled query has ended: %v", err)
			}
		})
	}
	begun.Wait()
	return func() {
		cancel()
		ended.Wait()
	}
}

// watched is a context that reports when a call begins to wait.
type watched struct {
	context.Context
	waits func()
}

func (w watched) Done() <-chan struct{} {
	w.waits()
	return w.Context.Done()
}
