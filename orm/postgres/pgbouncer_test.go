// SPDX-License-Identifier: MIT

//go:build unix

package postgres

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/limittest"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestPgBouncer runs the store suite through a real PgBouncer in transaction mode.
func TestPgBouncer(t *testing.T) {
	plain := startPgBouncer(t, 12)
	pooled := plain + "&pgbouncer=true"
	t.Run("conformance", func(t *testing.T) {
		ormtest.Run(t, func(t *testing.T) orm.Store { return open(t, pooled) })
	})
	t.Run("owners", func(t *testing.T) { ormtest.RunOwners(t, open(t, pooled), true, 1000) })
	t.Run("reads", func(t *testing.T) { testConcurrentReads(t, open(t, pooled)) })
	t.Run("deadlock", func(t *testing.T) { testDeadlock(t, open(t, pooled)) })
	t.Run("locked", func(t *testing.T) { ormtest.RunLocked(withLocker(t, open(t, pooled))) })
	t.Run("no lock timeout stays in a shared session", func(t *testing.T) {
		conn, err := open(t, pooled).saves.Acquire(t.Context())
		require.NoError(t, err)
		defer conn.Release()
		_, err = matchLockWait(orm.WithNoLockWait(t.Context()), conn.Conn()) // as for a pooler that accepts the startup parameters
		require.NoError(t, err)
		require.Equal(t, sessionShared, sessionWaitOf(conn.Conn()))
	})
	t.Run("faults", func(t *testing.T) { ormtest.RunFaults(through(t, pooled)) })
	t.Run("stopped owner", func(t *testing.T) { ormtest.RunStopped(through(t, pooled)) })
	t.Run("migration beside traffic", func(t *testing.T) {
		s := open(t, pooled)
		testBesideTraffic(t, s, s)
	})
	t.Run("counts after an upgrade", func(t *testing.T) { filled(t, pooled).Upgrade(t, unmark) })
	t.Run("without the parameter", func(t *testing.T) {
		s, err := Open(t.Context(), plain, Options{})
		require.NoError(t, err)
		defer s.Close()
		require.ErrorContains(t, s.Migrate(t.Context(), []*orm.Table{ormtest.Table()}), "add pgbouncer=true")
	})
}

// TestPgBouncerManyNodes: 200 nodes start at once and work on four connections to the database.
func TestPgBouncerManyNodes(t *testing.T) {
	pooled := startPgBouncer(t, 4) + "&pgbouncer=true&pool_max_conns=4"
	opts, table := open(t, pooled).opts, ormtest.Table()
	node := func(key string) error {
		s, err := Open(t.Context(), pooled, opts)
		if err != nil {
			return err
		}
		defer s.Close()
		if err := s.Migrate(t.Context(), []*orm.Table{table}); err != nil {
			return err
		}
		row, err := s.LoadFence(t.Context(), table, key, orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1))
		if err != nil {
			return err
		}
		row.Token.Seq++
		w := orm.Write{Table: table, Key: key, Token: row.Token, Schema: 1, Data: []byte("{}"), Index: table.ZeroIndex()}
		if out, err := s.Save(t.Context(), []orm.Group{{w}}); err != nil || out[0] != orm.Saved {
			return fmt.Errorf("save: %v, %w", out, err)
		}
		return nil
	}
	const nodes = 200
	done := make(chan error)
	for i := range nodes {
		go func() { done <- node(fmt.Sprint("a/", i)) }()
	}
	for range nodes {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
}

// TestFullPgBouncer: a pooler's limit is not in the server's catalog.
func TestFullPgBouncer(t *testing.T) {
	for name, settings := range map[string][]string{
		"it refuses clients":   {"max_client_conn = 15"},
		"clients wait":         {"pool_mode = session", "default_pool_size = 15"},
		"their wait times out": {"pool_mode = session", "default_pool_size = 15", "query_wait_timeout = 1"},
	} {
		t.Run(name, func(t *testing.T) {
			account := newAccount(t, -1, -1)
			server := account.Open(t, account.Addr).(*Store)
			require.NoError(t, server.Close())
			pooled, err := url.Parse(startPgBouncerFor(t, server.saves.Config().ConnString(), 20, settings...))
			require.NoError(t, err)
			limittest.RunFull(t, limittest.Account{Addr: pooled.Host, Open: func(t *testing.T, addr string) orm.Store {
				s, err := Open(t.Context(), strings.Replace(pooled.String(), pooled.Host, addr, 1)+"&pgbouncer=true", Options{})
				require.NoError(t, err)
				return s
			}})
		})
	}
}

func TestPoolerThatIgnoresStartupParameters(t *testing.T) {
	s, err := Open(t.Context(), startPgBouncer(t, 1, "ignore_startup_parameters = synchronous_commit, idle_in_transaction_session_timeout, statement_timeout"), Options{})
	require.NoError(t, err)
	defer s.Close()
	err = errors.Join(s.Migrate(t.Context(), nil), s.Migrate(t.Context(), []*orm.Table{ormtest.Table()}))
	require.ErrorContains(t, err, "add pgbouncer=true")
	require.ErrorIs(t, err, orm.ErrConfig)
}

// startPgBouncer starts a pooler with that many connections to the test server, and returns its
// DSN. The pooler rotates these connections, which reveals any state that a client leaves on one.
// Each of settings replaces a line of its configuration.
func startPgBouncer(t *testing.T, conns int, settings ...string) string {
	t.Helper()
	return startPgBouncerFor(t, dsn(t), conns, settings...)
}

func startPgBouncerFor(t *testing.T, server string, conns int, settings ...string) string {
	t.Helper()
	testlevel.Long(t, "repeats the long tests of the store")
	target, err := pgconn.ParseConfig(server)
	require.NoError(t, err)
	program, err := exec.LookPath("pgbouncer")
	if err != nil && os.Getenv("CI") != "true" {
		t.Skip("pgbouncer is not in PATH")
	}
	require.NoError(t, err)
	port := proctest.ReservePorts(t, 1)
	addr := proctest.Addr(port)

	database := fmt.Sprintf("host=%s port=%d dbname=%s user=%s", target.Host, target.Port, target.Database, target.User)
	if target.Password != "" {
		database += " password='" + strings.ReplaceAll(target.Password, "'", "''") + "'"
	}
	config := filepath.Join(t.TempDir(), "pgbouncer.ini")
	require.NoError(t, os.WriteFile(config, fmt.Appendf(nil, `[databases]
pooled = %s
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %d
unix_socket_dir =
auth_type = any
pool_mode = transaction
default_pool_size = %d
max_client_conn = 800
server_round_robin = 1
log_connections = 0
log_disconnections = 0
%s
`, database, port, conns, strings.Join(settings, "\n")), 0o600))
	args := []string{config}
	if os.Getuid() == 0 { // PgBouncer refuses to run as root
		args = append(args, "-u", "nobody")
	}
	var log bytes.Buffer
	cmd := exec.Command(program, args...)
	cmd.Stderr = &log
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // reports the signal
		if t.Failed() {
			t.Logf("PgBouncer's log:\n%s", &log)
		}
	})
	require.Eventually(t, func() bool {
		conn, err := net.Dial("tcp", addr)
		return err == nil && conn.Close() == nil
	}, 30*time.Second, 20*time.Millisecond, "PgBouncer does not listen")
	return fmt.Sprintf("postgres://%s@%s/pooled?sslmode=disable", target.User, addr)
}
