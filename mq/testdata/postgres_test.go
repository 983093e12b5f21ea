// SPDX-License-Identifier: MIT

// The overlay postgres.json adds this file to the package. As an ordinary file, also with a build tag, it
// would make the module mq require a database driver.

package mq_test

import (
	"bytes"
	"context"
	"errors"
	"net/url"
	"os/exec"
	"strings"
	"sync"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

// TestPostgres is TestModel on TROUPE_TEST_POSTGRES. It needs pg_dump, pg_restore and psql.
func TestPostgres(t *testing.T) { testModel(t, newPostgresDatabase) }

func TestPostgresWithoutThePrivilegeToDelete(t *testing.T) {
	address, err := url.Parse(proctest.Postgres(t, ""))
	require.NoError(t, err)
	owner, role := postgresDatabase{url: address.String()}, address.Path[1:]
	execute := func(statement string) {
		owner.run(t, nil, "psql", "--no-psqlrc", "--command="+strings.ReplaceAll(statement, "ROLE_NAME", role))
	}
	start := func() error {
		store, err := postgres.Open(t.Context(), address.String(), postgres.Options{})
		require.NoError(t, err)
		s, err := server.New(t.Context(), server.Config{
			Store: store, DataDir: t.TempDir(), Offline: true, Dev: true, Parts: []server.Part{mq.Part(mq.Config{})},
			Documents: []*orm.Type{orm.Document[purseData]("purse")},
		})
		if err != nil {
			return err
		}
		return errors.Join(s.Start(t.Context()), s.Stop(t.Context()))
	}
	require.NoError(t, start())
	execute("CREATE ROLE ROLE_NAME LOGIN PASSWORD 'test'; GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA public TO ROLE_NAME")
	defer execute("DROP OWNED BY ROLE_NAME; DROP ROLE ROLE_NAME")
	address.User = url.UserPassword(role, "test")
	require.ErrorContains(t, start(), "grant the privilege DELETE")
	execute("GRANT DELETE ON ALL TABLES IN SCHEMA public TO ROLE_NAME")
	require.NoError(t, start())
}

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

func (d postgresDatabase) open(t *testing.T, around aroundSave) orm.Store {
	s := &postgresStore{do: d.do, around: around}
	var err error
	d.do(func(ctx context.Context) { s.Store, err = postgres.Open(ctx, d.url, postgres.Options{LoadConns: 2}) })
	require.NoError(t, err)
	return s
}

func (d postgresDatabase) backUp(t *testing.T, _ orm.Store) []byte {
	return d.run(t, nil, "pg_dump", "--format=custom")
}

func (d postgresDatabase) restore(t *testing.T, store orm.Store, backup []byte) {
	require.NoError(t, store.Close())
	d.run(t, nil, "psql", "--no-psqlrc", "--command=DROP SCHEMA public CASCADE; CREATE SCHEMA public")
	d.run(t, backup, "pg_restore", "--single-transaction", "--no-owner", "--no-acl")
	store.(*postgresStore).Store = d.open(t, nil).(*postgresStore).Store
}

func (d postgresDatabase) run(t *testing.T, input []byte, program string, flags ...string) []byte {
	var stderr bytes.Buffer
	cmd := exec.Command(program, append(flags, "--dbname="+d.url)...)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &stderr
	output, err := cmd.Output()
	require.NoError(t, err, "%s: %s", program, &stderr)
	return output
}

type postgresStore struct {
	*postgres.Store
	do     func(request func(context.Context))
	around aroundSave
}

func (s *postgresStore) Close() (err error) {
	s.do(func(context.Context) { err = s.Store.Close() })
	return err
}

func (s *postgresStore) Tokens(_ context.Context, t *orm.Table, after string, limit int) (rows []orm.Row, err error) {
	s.do(func(ctx context.Context) { rows, err = s.Store.Tokens(ctx, t, after, limit) })
	return rows, err
}

func (s *postgresStore) ClearTokens(_ context.Context, t *orm.Table, first, last string) (err error) {
	s.do(func(ctx context.Context) { err = s.Store.ClearTokens(ctx, t, first, last) })
	return err
}

func (s *postgresStore) Migrate(_ context.Context, tables []*orm.Table) (err error) {
	s.do(func(ctx context.Context) { err = s.Store.Migrate(ctx, tables) })
	return err
}

func (s *postgresStore) LoadFence(_ context.Context, t *orm.Table, key string, first orm.Token) (row orm.Row, err error) {
	s.do(func(ctx context.Context) { row, err = s.Store.LoadFence(ctx, t, key, first) })
	return row, err
}

func (s *postgresStore) Read(_ context.Context, t *orm.Table, key string) (row orm.Row, err error) {
	s.do(func(ctx context.Context) { row, err = s.Store.Read(ctx, t, key) })
	return row, err
}

func (s *postgresStore) Install(_ context.Context, fences []orm.Install) (outcomes []orm.Outcome, err error) {
	s.do(func(ctx context.Context) { outcomes, err = s.Store.Install(ctx, fences) })
	return outcomes, err
}

func (s *postgresStore) Save(_ context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	return s.around(func() (outcomes []orm.Outcome, err error) {
		s.do(func(ctx context.Context) { outcomes, err = s.Store.Save(ctx, groups) })
		return outcomes, err
	})
}

func (s *postgresStore) SwapToken(_ context.Context, t *orm.Table, key string, was, next orm.Token) (now orm.Token, err error) {
	s.do(func(ctx context.Context) { now, err = s.Store.SwapToken(ctx, t, key, was, next) })
	return now, err
}

func (s *postgresStore) Find(_ context.Context, t *orm.Table, q orm.Query) (rows []orm.Row, err error) {
	s.do(func(ctx context.Context) { rows, err = s.Store.Find(ctx, t, q) })
	return rows, err
}

func (s *postgresStore) EmptyRows(_ context.Context, t *orm.Table, after string, limit int) (rows []orm.Row, next string, err error) {
	s.do(func(ctx context.Context) { rows, next, err = s.Store.EmptyRows(ctx, t, after, limit) })
	return rows, next, err
}

func (s *postgresStore) Purge(_ context.Context, t *orm.Table, rows []orm.Row) (err error) {
	s.do(func(ctx context.Context) { err = s.Store.Purge(ctx, t, rows) })
	return err
}

func (s *postgresStore) Count(_ context.Context, t *orm.Table, where []orm.Condition) (n int64, err error) {
	s.do(func(ctx context.Context) { n, err = s.Store.Count(ctx, t, where) })
	return n, err
}
