// SPDX-License-Identifier: MIT

// The overlay postgres.json adds this file to the package. As an ordinary file, also with a build tag, it
// would make the module mq require a database driver.

package mq

import (
	"bytes"
	"context"
	"os/exec"
	"sync"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
)

// TestPostgres is TestModelOfRestores on TROUPE_TEST_POSTGRES. It needs pg_dump, pg_restore and psql.
func TestPostgres(t *testing.T) { testRestores(t, newPostgresDatabase, false) }

// postgresDatabase runs the requests of its stores in real time. The virtual clock stands still meanwhile.
type postgresDatabase struct {
	url      string
	requests chan func(context.Context)
}

func newPostgresDatabase(t *testing.T) modelDatabase {
	d := postgresDatabase{url: proctest.Postgres(t, ""), requests: make(chan func(context.Context))}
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
	})
	return d
}

// do waits with a mutex, because a worker must not use a channel that was made in virtual time.
func (d postgresDatabase) do(request func(context.Context)) {
	var done sync.Mutex
	done.Lock()
	d.requests <- func(ctx context.Context) {
		defer done.Unlock()
		request(ctx)
	}
	done.Lock()
}

func (d postgresDatabase) open(t *testing.T) orm.Store {
	s := postgresStore{postgresDatabase: d}
	var err error
	d.do(func(ctx context.Context) { s.store, err = postgres.Open(ctx, d.url, postgres.Options{LoadConns: 2}) })
	require.NoError(t, err)
	return s
}

func (d postgresDatabase) backUp(t *testing.T, _ orm.Store) []byte {
	return d.run(t, nil, "pg_dump", "--format=custom")
}

func (d postgresDatabase) restore(t *testing.T, backup []byte) {
	d.run(t, nil, "psql", "--no-psqlrc", "--command=DROP SCHEMA public CASCADE; CREATE SCHEMA public")
	if backup != nil {
		d.run(t, backup, "pg_restore", "--single-transaction", "--no-owner", "--no-acl")
	}
}

func (d postgresDatabase) run(t *testing.T, input []byte, program string, flags ...string) []byte {
	var errors bytes.Buffer
	cmd := exec.Command(program, append(flags, "--dbname="+d.url)...)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &errors
	output, err := cmd.Output()
	require.NoError(t, err, "%s: %s", program, &errors)
	return output
}

type postgresStore struct {
	postgresDatabase
	store *postgres.Store
}

var _ orm.Store = postgresStore{}

func (s postgresStore) Capabilities() orm.Capabilities { return s.store.Capabilities() }

func (s postgresStore) Close() (err error) {
	s.do(func(context.Context) { err = s.store.Close() })
	return err
}

func (s postgresStore) Tokens(_ context.Context, t *orm.Table, after string, limit int) (rows []orm.Row, err error) {
	s.do(func(ctx context.Context) { rows, err = s.store.Tokens(ctx, t, after, limit) })
	return rows, err
}

func (s postgresStore) ClearTokens(_ context.Context, t *orm.Table, first, last string) (err error) {
	s.do(func(ctx context.Context) { err = s.store.ClearTokens(ctx, t, first, last) })
	return err
}

func (s postgresStore) Migrate(_ context.Context, tables []*orm.Table) (err error) {
	s.do(func(ctx context.Context) { err = s.store.Migrate(ctx, tables) })
	return err
}

func (s postgresStore) LoadFence(_ context.Context, t *orm.Table, key string, first orm.Token) (row orm.Row, err error) {
	s.do(func(ctx context.Context) { row, err = s.store.LoadFence(ctx, t, key, first) })
	return row, err
}

func (s postgresStore) Read(_ context.Context, t *orm.Table, key string) (row orm.Row, err error) {
	s.do(func(ctx context.Context) { row, err = s.store.Read(ctx, t, key) })
	return row, err
}

func (s postgresStore) Install(_ context.Context, fences []orm.Install) (outcomes []orm.Outcome, err error) {
	s.do(func(ctx context.Context) { outcomes, err = s.store.Install(ctx, fences) })
	return outcomes, err
}

func (s postgresStore) Save(_ context.Context, groups []orm.Group) (outcomes []orm.Outcome, err error) {
	s.do(func(ctx context.Context) { outcomes, err = s.store.Save(ctx, groups) })
	return outcomes, err
}

func (s postgresStore) SwapToken(_ context.Context, t *orm.Table, key string, was, next orm.Token) (now orm.Token, err error) {
	s.do(func(ctx context.Context) { now, err = s.store.SwapToken(ctx, t, key, was, next) })
	return now, err
}

func (s postgresStore) Find(_ context.Context, t *orm.Table, q orm.Query) (rows []orm.Row, err error) {
	s.do(func(ctx context.Context) { rows, err = s.store.Find(ctx, t, q) })
	return rows, err
}

func (s postgresStore) EmptyRows(_ context.Context, t *orm.Table, after string, limit int) (rows []orm.Row, next string, err error) {
	s.do(func(ctx context.Context) { rows, next, err = s.store.EmptyRows(ctx, t, after, limit) })
	return rows, next, err
}

func (s postgresStore) Purge(_ context.Context, t *orm.Table, rows []orm.Row) (err error) {
	s.do(func(ctx context.Context) { err = s.store.Purge(ctx, t, rows) })
	return err
}

func (s postgresStore) Count(_ context.Context, t *orm.Table, where []orm.Condition) (n int64, err error) {
	s.do(func(ctx context.Context) { n, err = s.store.Count(ctx, t, where) })
	return n, err
}

func (s postgresStore) ListTables(context.Context) (tables []*orm.Table, err error) {
	s.do(func(ctx context.Context) { tables, err = s.store.ListTables(ctx) })
	return tables, err
}

func (s postgresStore) ScanRows(_ context.Context, t *orm.Table, after *orm.Position, limit int) (page []orm.Write, err error) {
	s.do(func(ctx context.Context) { page, err = s.store.ScanRows(ctx, t, after, limit) })
	return page, err
}
