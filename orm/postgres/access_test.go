// SPDX-License-Identifier: MIT

//go:build unix

package postgres

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport/certs"
)

// TestAccess uses a server as a managed service sets it up: with TLS from a private CA, and a role
// that has only the documented privileges.
func TestAccess(t *testing.T) {
	srv := newServer(t)
	files := map[string][]byte{
		"postgresql.auto.conf": []byte("ssl = on\n"),
		"pg_hba.conf":          []byte("host all postgres 127.0.0.1/32 trust\nhostssl all ann 127.0.0.1/32 scram-sha-256\n"),
	}
	for _, name := range []string{"other.pem", "ca.pem"} {
		ca, err := certs.NewCA("test", time.Hour)
		require.NoError(t, err)
		files[name], _, err = ca.PEM()
		require.NoError(t, err)
		files["server.crt"], files["server.key"], err = ca.IssueAt("db", nil, []string{"localhost"}, time.Hour)
		require.NoError(t, err)
	}
	dir := filepath.Join(srv.dir, "data")
	for name, data := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), data, 0o600))
		if as := srv.as.Credential; as != nil {
			require.NoError(t, os.Chown(filepath.Join(dir, name), int(as.Uid), int(as.Gid)))
		}
	}
	srv.start()
	ctx := t.Context()
	srv.exec(ctx, "CREATE ROLE ann LOGIN PASSWORD 'p@ss/w?rd#'")
	srv.exec(ctx, "REVOKE ALL ON SCHEMA public FROM PUBLIC")
	srv.exec(ctx, "REVOKE ALL ON DATABASE postgres FROM PUBLIC")
	srv.exec(ctx, "GRANT CONNECT ON DATABASE postgres TO ann")
	connect := func(t *testing.T, host, query string) orm.Store {
		s, err := Open(ctx, fmt.Sprintf("postgres://ann:p@ss%%2Fw%%3Frd#@%s:%d/postgres?%s", host, srv.port, query), Options{})
		require.NoError(t, err)
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	for _, missing := range []string{"USAGE", "CREATE"} {
		err := connect(t, "localhost", "").Migrate(ctx, []*orm.Table{ormtest.Table()})
		require.ErrorIs(t, err, orm.ErrRefused)
		require.ErrorContains(t, err, "needs USAGE and CREATE")
		srv.exec(ctx, "GRANT "+missing+" ON SCHEMA public TO ann")
	}

	ca, other := "&sslrootcert="+dir+"/ca.pem", "&sslrootcert="+dir+"/other.pem"
	for _, c := range []struct{ host, query, fails string }{
		{"127.0.0.1", "sslmode=require&channel_binding=require", ""},
		{"127.0.0.1", "sslmode=verify-ca" + ca, ""},
		{"localhost", "sslaccept=strict&schema=public&sslcert=" + dir + "/ca.pem", ""},
		{"127.0.0.1", "sslmode=disable", "no encryption"},
		{"127.0.0.1", "sslmode=verify-full" + ca, "use the host name"},
		{"localhost", "sslmode=verify-full", "set sslrootcert"},
		{"localhost", other, "set sslrootcert"},
	} {
		err := connect(t, c.host, c.query).Migrate(ctx, []*orm.Table{ormtest.Table()})
		if c.fails == "" {
			require.NoError(t, err, c.query)
			continue
		}
		require.ErrorContains(t, err, c.fails, c.query)
		require.NotContains(t, err.Error(), "p@ss")
	}
	verified := func(t *testing.T) orm.Store { return connect(t, "localhost", "sslmode=verify-full"+ca) }
	ormtest.Run(t, verified)

	// A server that refuses one more connection is not silent.
	limited := verified(t).(*Store)
	require.NoError(t, limited.saves.Ping(ctx))
	srv.exec(ctx, "ALTER ROLE ann CONNECTION LIMIT 1")
	_, err := limited.saves.Exec(ctx, "SELECT pg_sleep(6)")
	require.NoError(t, err)
	require.ErrorContains(t, limited.loads.Ping(ctx), "too many connections")
	srv.exec(ctx, "ALTER ROLE ann CONNECTION LIMIT -1")

	// The role loses its access to the schema, and gets another one.
	w := storeOne(t, verified(t), ormtest.Table())
	srv.exec(ctx, "REVOKE ALL ON SCHEMA public FROM ann")
	srv.exec(ctx, "CREATE SCHEMA AUTHORIZATION ann")
	require.ErrorContains(t, verified(t).Migrate(ctx, []*orm.Table{w.Table}), "add schema=public")
}
