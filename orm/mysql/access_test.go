// SPDX-License-Identifier: MIT

//go:build unix

package mysql

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestAccess uses a server as a managed service sets it up: with TLS from a private CA, and a user
// that has only the documented privileges.
func TestAccess(t *testing.T) {
	srv := newServer(t)
	dir := writeCerts(t, srv.dir)
	srv.flags = []string{"--ssl-ca=" + dir + "/ca.pem", "--ssl-cert=" + dir + "/server.pem", "--ssl-key=" + dir + "/server.key", "--sql-mode=ANSI,STRICT_ALL_TABLES"}
	srv.start()
	srv.exec("CREATE DATABASE game")
	for user, tls := range map[string]string{"ann": "SSL", "bob": "X509"} {
		srv.exec("CREATE USER " + user + "@localhost IDENTIFIED BY 'p@ss/w?rd#' REQUIRE " + tls)
		srv.exec("GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, ALTER, INDEX ON game.* TO " + user + "@localhost")
	}
	connect := func(t *testing.T, user, host, query string) orm.Store {
		s, err := Open(fmt.Sprintf("mysql://%s:p@ss/w?rd#@%s:%d/game?%s", user, host, srv.port, query), Options{})
		require.NoError(t, err)
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	ca, other := "&ssl-ca="+dir+"/ca.pem", "&ssl-ca="+dir+"/other.pem"
	for _, c := range []struct{ user, host, query, fails string }{
		{"ann", "127.0.0.1", "", ""},
		{"ann", "127.0.0.1", "tls=false", "Access denied"},
		{"ann", "127.0.0.1", "ssl-mode=PREFERRED", ""},
		{"ann", "127.0.0.1", "ssl-mode=REQUIRED", ""},
		{"ann", "127.0.0.1", "ssl-mode=VERIFY_CA" + ca, ""},
		{"bob", "localhost", "ssl-cert=" + dir + "/server.pem&ssl-key=" + dir + "/server.key" + ca, ""},
		{"bob", "localhost", "tls=true" + ca, "Access denied"},
		{"ann", "127.0.0.1", "ssl-mode=DISABLED", "Access denied"},
		{"ann", "127.0.0.1", "ssl-mode=VERIFY_IDENTITY" + ca, "use the host name"},
		{"ann", "localhost", "ssl-mode=VERIFY_IDENTITY", "set ssl-ca"},
		{"ann", "localhost", "ssl-mode=REQUIRED" + other, "set ssl-ca"},
	} {
		err := connect(t, c.user, c.host, c.query).Migrate(t.Context(), []*orm.Table{ormtest.Table()})
		if c.fails == "" {
			require.NoError(t, err, c.query)
			continue
		}
		require.ErrorContains(t, err, c.fails, c.query)
		require.NotContains(t, err.Error(), "p@ss")
	}
	verified := func(t *testing.T) orm.Store { return connect(t, "ann", "localhost", "ssl-mode=VERIFY_IDENTITY"+ca) }
	ormtest.Run(t, verified)

	srv.exec("CREATE USER dee@localhost IDENTIFIED BY 'p@ss/w?rd#'")
	srv.exec("GRANT SELECT, INSERT, UPDATE, DELETE ON game.* TO dee@localhost")
	withoutCreate := connect(t, "dee", "localhost", "ssl-mode=REQUIRED")
	require.ErrorIs(t, withoutCreate.Migrate(t.Context(), []*orm.Table{ormtest.Table()}), orm.ErrRefused)

	// A server that refuses one more connection is not silent.
	srv.exec("CREATE USER cy@localhost WITH MAX_USER_CONNECTIONS 1")
	srv.exec("GRANT SELECT ON game.* TO cy@localhost")
	cfg, err := configOf(fmt.Sprintf("mysql://cy@127.0.0.1:%d/game", srv.port))
	require.NoError(t, err)
	b := newBackend(cfg, func() {})
	defer b.watch.Close()
	db := pool(sessions{b, cfg}, 1)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), "DO SLEEP(6)")
	require.NoError(t, err)
	require.Zero(t, b.watch.Drops())

	s, table := verified(t), ormtest.Table()
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{table}))
	first := orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1)
	row, err := s.LoadFence(t.Context(), table, "a/1", first)
	require.NoError(t, err)
	row.Token.Seq++
	srv.exec("SET GLOBAL read_only = ON")
	require.ErrorContains(t, s.Migrate(t.Context(), []*orm.Table{ormtest.Table()}), "read-only")
	_, err = s.LoadFence(t.Context(), table, "a/2", first)
	require.ErrorContains(t, err, "read-only")
	_, err = s.Save(orm.WithNoLockWait(t.Context()), []orm.Group{{{Table: table, Key: "a/1", Token: row.Token, Index: table.ZeroIndex()}}})
	require.ErrorContains(t, err, "read-only")
	require.NotErrorIs(t, err, orm.ErrRefused)
}
