// SPDX-License-Identifier: MIT

package postgres

import (
	"net/url"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"
)

func TestPoolSize(t *testing.T) {
	for _, c := range []struct {
		dsn          string
		opts         Options
		saves, loads int32
	}{
		{"postgres://127.0.0.1/db", Options{}, 3, 16},
		{"postgres://127.0.0.1/db?pool_max_conns=8", Options{}, 3, 4},
		{"host=127.0.0.1 pool_max_conns=8", Options{Writers: 1}, 2, 5},
		{"postgres://127.0.0.1/db?pool_max_conns=1", Options{}, 3, 1},
		{"postgres://127.0.0.1/db?pool_max_conns=8", Options{LoadConns: 20}, 3, 20},
	} {
		s, err := Open(t.Context(), c.dsn, c.opts)
		require.NoError(t, err)
		require.Equal(t, [2]int32{c.saves, c.loads}, [2]int32{s.saves.Stat().MaxConns(), s.loads.Stat().MaxConns()}, c.dsn)
		require.NoError(t, s.Close())
	}
	for param, want := range map[string]string{
		"pool_max_conns=0": "pool_max_conns", "pool_max_conns=many": "pool_max_conns", "pgbouncer=maybe": "pgbouncer=maybe",
	} {
		_, err := Open(t.Context(), "postgres://ann:secret@127.0.0.1/db?"+param, Options{})
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "secret")
	}
}

// TestKeepalives: without them, a machine that is lost during a request keeps its row locks for hours.
func TestKeepalives(t *testing.T) {
	const query = `SELECT coalesce(string_agg(setting, ' ' ORDER BY name), '') FROM pg_settings
WHERE name LIKE 'tcp_keepalives%' AND source IN ('client', 'session')`
	for param, want := range map[string]string{ // count, idle, interval
		"pgbouncer=false": "5 5 2", "tcp_keepalives_idle=60": "5 60 2", "pgbouncer=true": "",
	} {
		s := openWithParam(t, param)
		for _, p := range []*pgxpool.Pool{s.saves, s.loads} {
			var got string
			require.NoError(t, p.QueryRow(t.Context(), query).Scan(&got))
			require.Equal(t, want, got, param)
		}
	}
}

func TestCompression(t *testing.T) {
	var hasLZ4 bool
	require.NoError(t, open(t, dsn(t)).saves.QueryRow(t.Context(),
		"SELECT 'lz4' = ANY (enumvals) FROM pg_settings WHERE name = 'default_toast_compression'").Scan(&hasLZ4))
	byDefault := "pglz"
	if hasLZ4 {
		byDefault = "lz4"
	}
	for param, want := range map[string]string{"pgbouncer=false": byDefault, "default_toast_compression=pglz": "pglz"} {
		var got string
		require.NoError(t, openWithParam(t, param).saves.QueryRow(t.Context(), "SHOW default_toast_compression").Scan(&got))
		require.Equal(t, want, got, param)
	}
}

// openWithParam opens a store with one more parameter in the URL.
func openWithParam(t *testing.T, param string) *Store {
	t.Helper()
	u, err := url.Parse(dsn(t))
	require.NoError(t, err)
	if u.RawQuery != "" {
		u.RawQuery += "&"
	}
	u.RawQuery += param
	return open(t, u.String())
}
