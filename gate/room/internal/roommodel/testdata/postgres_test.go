// SPDX-License-Identifier: MIT

// The overlay postgres.json adds this file to the package. As an ordinary file, also with a build tag, it
// would make the module gate require a database driver.

package roommodel

import (
	"context"
	"sync"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
)

func TestPostgres(t *testing.T) {
	t.Run("Model", func(t *testing.T) { testModel(t, openPostgres) })
	t.Run("Stakes", func(t *testing.T) { testStakes(t, openPostgres) })
}

// realDatabase runs its requests in real time. The virtual clock stands still meanwhile.
type realDatabase struct {
	store    *postgres.Store
	requests chan func(context.Context)
}

func openPostgres(t *testing.T) database {
	store, err := postgres.Open(t.Context(), proctest.Postgres(t, ""), postgres.Options{LoadConns: 2})
	require.NoError(t, err)
	d := realDatabase{store: store, requests: make(chan func(context.Context))}
	var workers sync.WaitGroup
	for range 4 {
		workers.Go(func() {
			for request := range d.requests {
				request(t.Context())
			}
		})
	}
	t.Cleanup(func() {
		close(d.requests)
		workers.Wait()
		assert.NoError(t, store.Close())
	})
	return d
}

// do waits with a mutex, because a worker must not use a channel that was made in virtual time.
func (d realDatabase) do(request func(context.Context)) {
	var done sync.Mutex
	done.Lock()
	d.requests <- func(ctx context.Context) {
		defer done.Unlock()
		request(ctx)
	}
	done.Lock()
}

// Capabilities has Exclusive, because heartbeats in virtual time would be most of the requests.
func (d realDatabase) Capabilities() orm.Capabilities {
	can := d.store.Capabilities()
	can.Exclusive, can.Self = true, nil
	return can
}

func (d realDatabase) Late() orm.FenceLater { return d }

// Close does nothing, because the next process of a node uses the same store.
func (d realDatabase) Close() error { return nil }

func (d realDatabase) Migrate(_ context.Context, tables []*orm.Table) (err error) {
	d.do(func(ctx context.Context) { err = d.store.Migrate(ctx, tables) })
	return err
}

func (d realDatabase) LoadFence(_ context.Context, t *orm.Table, key string, first orm.Token) (row orm.Row, err error) {
	d.do(func(ctx context.Context) { row, err = d.store.LoadFence(ctx, t, key, first) })
	return row, err
}

func (d realDatabase) Read(_ context.Context, t *orm.Table, key string) (row orm.Row, err error) {
	d.do(func(ctx context.Context) { row, err = d.store.Read(ctx, t, key) })
	return row, err
}

func (d realDatabase) Install(_ context.Context, fences []orm.Install) (outcomes []orm.Outcome, err error) {
	d.do(func(ctx context.Context) { outcomes, err = d.store.Install(ctx, fences) })
	return outcomes, err
}

func (d realDatabase) Save(_ context.Context, groups []orm.Group) (outcomes []orm.Outcome, err error) {
	d.do(func(ctx context.Context) { outcomes, err = d.store.Save(ctx, groups) })
	return outcomes, err
}

func (d realDatabase) SwapToken(_ context.Context, t *orm.Table, key string, was, next orm.Token) (now orm.Token, err error) {
	d.do(func(ctx context.Context) { now, err = d.store.SwapToken(ctx, t, key, was, next) })
	return now, err
}

func (d realDatabase) Find(_ context.Context, t *orm.Table, q orm.Query) (rows []orm.Row, err error) {
	d.do(func(ctx context.Context) { rows, err = d.store.Find(ctx, t, q) })
	return rows, err
}

func (d realDatabase) EmptyRows(_ context.Context, t *orm.Table, after string, limit int) (rows []orm.Row, next string, err error) {
	d.do(func(ctx context.Context) { rows, next, err = d.store.EmptyRows(ctx, t, after, limit) })
	return rows, next, err
}

func (d realDatabase) Purge(_ context.Context, t *orm.Table, rows []orm.Row) (err error) {
	d.do(func(ctx context.Context) { err = d.store.Purge(ctx, t, rows) })
	return err
}

func (d realDatabase) Count(_ context.Context, t *orm.Table, where []orm.Condition) (n int64, err error) {
	d.do(func(ctx context.Context) { n, err = d.store.Count(ctx, t, where) })
	return n, err
}

func (d realDatabase) Tokens(_ context.Context, t *orm.Table, after string, limit int) (rows []orm.Row, err error) {
	d.do(func(ctx context.Context) { rows, err = d.store.Tokens(ctx, t, after, limit) })
	return rows, err
}

func (d realDatabase) ClearTokens(_ context.Context, t *orm.Table, first, last string) (err error) {
	d.do(func(ctx context.Context) { err = d.store.ClearTokens(ctx, t, first, last) })
	return err
}

func (d realDatabase) ListTables(context.Context) (tables []*orm.Table, err error) {
	d.do(func(ctx context.Context) { tables, err = d.store.ListTables(ctx) })
	return tables, err
}

func (d realDatabase) ScanRows(_ context.Context, t *orm.Table, after *orm.Position, limit int) (page []orm.Write, err error) {
	d.do(func(ctx context.Context) { page, err = d.store.ScanRows(ctx, t, after, limit) })
	return page, err
}
