// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"net"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestLeaveReadOnly: connections to a server that takes no writes any more, as after a
// failover, are given up, and the next save has another one.
func TestLeaveReadOnly(t *testing.T) {
	s := open(t, dsn(t))
	ctx, table := t.Context(), ormtest.Table()
	if err := s.Migrate(ctx, []*orm.Table{table}); err != nil {
		t.Fatal(err)
	}
	first := orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1)
	row, err := s.LoadFence(ctx, table, "a/1", first)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range []*pgxpool.Pool{s.saves, s.loads} {
		if _, err := p.Exec(ctx, "SET default_transaction_read_only = on"); err != nil {
			t.Fatal(err)
		}
	}
	save := func() error {
		row.Token.Seq++
		_, err := s.Save(ctx, []orm.Group{{{
			Table: table, Key: "a/1", Token: row.Token, Schema: 1, Data: []byte("{}"), Index: table.ZeroIndex(),
		}}})
		return err
	}
	if save() == nil {
		t.Fatal("the connection was not read-only")
	}
	if err := save(); err != nil {
		t.Errorf("the save after that: %v", err)
	}
	if _, err := s.LoadFence(ctx, table, "a/2", first); err != nil {
		t.Errorf("the load after that: %v", err)
	}
}

// TestSilentHost: a host that does not answer holds nobody up for long if there is
// another one.
func TestSilentHost(t *testing.T) {
	testlevel.Long(t, "it waits for connectTimeout")
	u, err := url.Parse(dsn(t))
	if err != nil || u.Host == "" {
		t.Skip("TROUPE_TEST_POSTGRES is not a URL")
	}
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close() // end of the test
	u.Host = silent.Addr().String() + "," + u.Host
	s, err := Open(t.Context(), u.String(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := s.saves.Ping(ctx); err != nil {
		t.Fatal(err)
	}
	if err := s.loads.Ping(ctx); err != nil { // another connection
		t.Fatal(err)
	}
	attempts := 0
	for ; ; attempts++ {
		_ = silent.(*net.TCPListener).SetDeadline(time.Now().Add(time.Second))
		conn, err := silent.Accept()
		if err != nil {
			break
		}
		_ = conn.Close()
	}
	if attempts != 1 {
		t.Errorf("the silent host was tried %d times, want once", attempts)
	}
}

func TestRoute(t *testing.T) {
	var r route
	order := func() (dialed []string) {
		cfg, err := pgx.ParseConfig("postgres://db1,db2/game?sslmode=disable")
		require.NoError(t, err)
		cfg.LookupFunc = func(_ context.Context, host string) ([]string, error) { return []string{host + "a", host + "b"}, nil }
		cfg.DialFunc = func(_ context.Context, _, addr string) (net.Conn, error) {
			dialed = append(dialed, strings.TrimSuffix(addr, ":5432"))
			return nil, net.ErrClosed
		}
		endpointOf := r.apply(cfg)
		_, err = pgx.ConnectConfig(t.Context(), cfg)
		require.Error(t, err)
		require.Equal(t, endpoint{"db2:5432", "db2b"}, endpointOf("db2b:5432"))
		return dialed
	}
	require.Equal(t, []string{"db1a", "db1b", "db2a", "db2b"}, order())
	r.connected(endpoint{"db2:5432", "db2b"})
	require.Equal(t, []string{"db2b", "db2a", "db1a", "db1b"}, order())
	r.connected(endpoint{"db1:5432", "db1a"})
	r.leave()
	require.Equal(t, []string{"db2a", "db2b", "db1b", "db1a"}, order())
}

// TestSlowStatement: a statement that the server is working on is not taken for a dead connection.
func TestSlowStatement(t *testing.T) {
	testlevel.Long(t, "it waits for longer than silence.Limit")
	_, err := open(t, dsn(t)).saves.Exec(t.Context(), "SELECT pg_sleep(7)")
	require.NoError(t, err)
}

// TestSlowBatch: the server responds to a batch only at its end, as to a save of many tables.
func TestSlowBatch(t *testing.T) {
	testlevel.Long(t, "it waits for longer than silence.Limit")
	batch := &pgx.Batch{}
	for range 30 {
		batch.Queue("SELECT pg_sleep(0.2)")
	}
	// In its own database, the slow statements of other tests do not explain the wait.
	require.NoError(t, newDatabase(t, "").open("").saves.SendBatch(t.Context(), batch).Close())
}

func TestBrokenConnection(t *testing.T) {
	_, addr, open := through(t, dsn(t))
	proxy := ormtest.NewProxy(t, addr)
	s := open(t, proxy.Addr())
	w := storeOne(t, s, ormtest.Table())
	var err error
	for i := 0; err == nil && i < 10; i++ { // the pool's ping may meet the fault instead
		proxy.Swallow(1)
		_, err = s.Save(orm.WithLockLimit(t.Context(), time.Minute), []orm.Group{{w}})
	}
	require.ErrorContains(t, err, "the connection to the database broke")
}
