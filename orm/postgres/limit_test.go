// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/limittest"
)

func TestConnectionLimit(t *testing.T) {
	limittest.Run(t, func(t *testing.T, limit int) limittest.Account { return newAccount(t, limit, -1) })
}

func TestLimitOfTheDatabase(t *testing.T) {
	account := newAccount(t, -1, 15)
	s := account.Open(t, account.Addr).(*Store)
	defer s.Close()
	require.NoError(t, s.loads.Ping(t.Context()))
	for range 5 {
		require.NoError(t, s.slots.Enter(t.Context()))
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	require.Error(t, s.slots.Enter(ended))
}

func TestRefusalsOfPgBouncer(t *testing.T) {
	s := open(t, dsn(t))
	require.NoError(t, s.saves.Ping(t.Context()))
	const cached = "server login has been failing, cached error: %s (server_login_retry)"
	isRefusal := func(message string) bool {
		answer := &pgconn.PgError{Severity: "FATAL", Code: "08P01", Message: message}
		return s.isRefusal(t.Context(), errors.Join(new(pgconn.ConnectError), answer))
	}
	for _, full := range []string{
		"no more connections allowed (max_client_conn)",
		"client connections exceeded (max_db_client_connections)",
		"client connections exceeded (max_user_client_connections)",
		"query_wait_timeout",
		fmt.Sprintf(cached, "sorry, too many clients already"),
		fmt.Sprintf(cached, `too many connections for role "game"`),
		fmt.Sprintf(cached, "remaining connection slots are reserved for non-replication superuser connections"),
	} {
		require.True(t, isRefusal(full), full)
	}
	for _, other := range []string{"no such user", "client_login_timeout (server down)", fmt.Sprintf(cached, "connect failed")} {
		require.False(t, isRefusal(other), other)
	}
}

// A limit that only a proxy knows leaves no room for a successor until the connections of a burst are closed.
func TestUnusedConnectionsAreClosed(t *testing.T) {
	testlevel.Long(t, "takes 10 s")
	s := open(t, dsn(t))
	var burst func(left int) error
	burst = func(left int) error {
		if left == 0 {
			return nil
		}
		return s.use(t.Context(), s.loads, func(*pgx.Conn) error { return burst(left - 1) })
	}
	require.NoError(t, burst(defaultLoadConns))
	require.EqualValues(t, defaultLoadConns, s.loads.Stat().TotalConns())
	require.Eventually(t, func() bool { return s.loads.Stat().TotalConns() == keptLoads }, time.Minute, 100*time.Millisecond)
}

// newAccount creates a role and its database, each with a connection limit. -1 is no limit.
func newAccount(t *testing.T, roleLimit, databaseLimit int) limittest.Account {
	ctx := context.Background() // the cleanups need it
	admin, err := pgx.Connect(ctx, dsn(t))
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, admin.Close(ctx)) })
	exec := func(format string, args ...any) {
		_, err := admin.Exec(ctx, fmt.Sprintf(format, args...))
		require.NoError(t, err)
	}
	name := "limited_" + strings.ToLower(rand.Text()[:8])
	exec("CREATE ROLE %s LOGIN PASSWORD 'secret' CONNECTION LIMIT %d", name, roleLimit)
	t.Cleanup(func() { exec("DROP ROLE %s", name) })
	exec("CREATE DATABASE %s OWNER %[1]s TEMPLATE template0 CONNECTION LIMIT %d", name, databaseLimit)
	t.Cleanup(func() { exec("DROP DATABASE %s WITH (FORCE)", name) })

	server := net.JoinHostPort(admin.Config().Host, strconv.Itoa(int(admin.Config().Port)))
	urlAt := func(addr string) string {
		return fmt.Sprintf("postgres://%s:secret@%s/%[1]s?sslmode=disable", name, addr)
	}
	return limittest.Account{
		Addr: server,
		Open: func(t *testing.T, addr string) orm.Store {
			s, err := Open(t.Context(), urlAt(addr), Options{})
			require.NoError(t, err)
			return s
		},
		Connections: func() (n int) {
			require.NoError(t, admin.QueryRow(ctx, "SELECT count(*) FROM pg_stat_activity WHERE usename = $1", name).Scan(&n))
			return n
		},
		Occupy: func() {
			conn, err := pgx.Connect(ctx, urlAt(server))
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, conn.Close(ctx)) })
		},
	}
}
