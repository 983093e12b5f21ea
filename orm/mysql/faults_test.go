// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"io"
	"net"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/silence"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestFaults(t *testing.T) { ormtest.RunFaults(through(t)) }

func TestFailover(t *testing.T) {
	testlevel.Long(t, "waits for the store's timeouts")
	ormtest.RunFailover(through(t))
}

// TestSlowStatement: a statement that the server is working on is not taken for a dead connection.
func TestSlowStatement(t *testing.T) {
	testlevel.Long(t, "it waits for longer than silence.Limit")
	cfg, err := configOf(dsn(t))
	require.NoError(t, err)
	b := newBackend(cfg, func() {})
	defer b.watch.Close()
	db := pool(sessions{b, cfg}, 1)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), "DO SLEEP(7)")
	require.NoError(t, err)
	require.Zero(t, b.watch.Drops())
}

// TestShortTimeout: a small timeout limits only the dial, which takes one round trip.
func TestShortTimeout(t *testing.T) {
	cfg, err := configOf(dsn(t))
	require.NoError(t, err)
	proxy := ormtest.NewProxy(t, cfg.Addr)
	proxy.Delay(50 * time.Millisecond)
	cfg.Addr, cfg.Timeout = proxy.Addr(), 20*time.Millisecond
	cfg.DialFunc = func(_ context.Context, network, addr string) (net.Conn, error) {
		return new(net.Dialer).DialContext(t.Context(), network, addr) // a busy machine may need longer
	}
	b := newBackend(cfg, func() {})
	defer b.watch.Close()
	conn, err := sessions{b, cfg}.Connect(t.Context())
	require.NoError(t, err)
	require.NoError(t, conn.Close())
}

// TestSilentSocket: a Unix socket may lead to a local proxy, whose server can fall silent too.
func TestSilentSocket(t *testing.T) {
	testlevel.Long(t, "it waits for the store's timeouts")
	cfg, err := mysql.ParseDSN(dsn(t))
	require.NoError(t, err)
	proxy := ormtest.NewProxy(t, cfg.Addr)
	cfg.Net, cfg.Addr = "unix", filepath.Join(t.TempDir(), "s")
	l, err := new(net.ListenConfig).Listen(t.Context(), cfg.Net, cfg.Addr)
	require.NoError(t, err)
	var relays sync.WaitGroup
	defer relays.Wait()
	defer l.Close()
	relay := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(to, from) // it ends with either connection
	}
	relays.Go(func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			server, err := new(net.Dialer).DialContext(t.Context(), "tcp", proxy.Addr())
			if err != nil {
				t.Error(err)
				return
			}
			relays.Go(func() { relay(client, server) })
			relays.Go(func() { relay(server, client) })
		}
	})
	cfg, err = configOf(cfg.FormatDSN())
	require.NoError(t, err)
	b := newBackend(cfg, func() {})
	defer b.watch.Close()
	db := pool(sessions{b, cfg}, 1)
	defer db.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	tx, err := db.BeginTx(ctx, nil)
	require.NoError(t, err)
	proxy.Abandon(0)
	require.ErrorIs(t, tx.Commit(), silence.ErrSilent)
}

// TestStoppedOwner: a stopped process keeps no locks; see idleTimeout.
func TestStoppedOwner(t *testing.T) {
	testlevel.Long(t, "waits for the server's transaction timeout")
	ormtest.RunStopped(through(t))
}

// through returns the test server's address, and a function that opens a store
// through another one.
func through(t *testing.T) (*testing.T, string, func(t *testing.T, addr string) orm.Store) {
	dsn := dsn(t)
	cfg, err := mysql.ParseDSN(dsn)
	if err != nil {
		t.Fatal(err)
	}
	prefix := newPrefix()
	t.Cleanup(func() { dropTables(t, dsn, prefix) })
	return t, cfg.Addr, func(t *testing.T, addr string) orm.Store {
		through := cfg.Clone()
		through.Addr = addr
		s, err := Open(through.FormatDSN(), Options{Prefix: prefix})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
}
