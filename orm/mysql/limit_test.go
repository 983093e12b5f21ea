// SPDX-License-Identifier: MIT

package mysql

import (
	"crypto/rand"
	"database/sql"
	"fmt"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/limittest"
)

func TestConnectionLimit(t *testing.T) { limittest.Run(t, newAccount) }

// newAccount creates a user with a connection limit, and its database.
func newAccount(t *testing.T, limit int) limittest.Account {
	server, err := mysql.ParseDSN(dsn(t))
	require.NoError(t, err)
	connect := func(dsn string) *sql.DB {
		db, err := sql.Open("mysql", dsn)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, db.Close()) })
		require.NoError(t, db.PingContext(t.Context()))
		return db
	}
	admin := connect(dsn(t))
	exec := func(format string, args ...any) {
		_, err := admin.Exec(fmt.Sprintf(format, args...))
		require.NoError(t, err)
	}
	name := "limited" + strings.ToLower(rand.Text()[:8])
	var host string // an anonymous user of that host would take precedence over '%'
	require.NoError(t, admin.QueryRow("SELECT SUBSTRING_INDEX(USER(), '@', -1)").Scan(&host))
	exec("CREATE USER %s@'%s' IDENTIFIED BY 'secret' WITH MAX_USER_CONNECTIONS %d", name, host, limit)
	t.Cleanup(func() { exec("DROP USER %s@'%s'", name, host) })
	exec("CREATE DATABASE %s", name)
	t.Cleanup(func() { exec("DROP DATABASE %s", name) })
	exec("GRANT ALL ON %s.* TO %[1]s@'%s'", name, host)

	dsnAt := func(addr string) string { return fmt.Sprintf("%s:secret@tcp(%s)/%[1]s", name, addr) }
	return limittest.Account{
		Addr: server.Addr,
		Open: func(t *testing.T, addr string) orm.Store {
			s, err := Open(dsnAt(addr), Options{})
			require.NoError(t, err)
			return s
		},
		Connections: func() (n int) {
			require.NoError(t, admin.QueryRow("SELECT COUNT(*) FROM information_schema.processlist WHERE user = ?", name).Scan(&n))
			return n
		},
		Occupy: func() { connect(dsnAt(server.Addr)) },
	}
}
