// SPDX-License-Identifier: MIT

package postgres

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPoolSize(t *testing.T) {
	for _, c := range []struct {
		dsn          string
		opts         Options
		saves, loads int32
	}{
		{"postgres://127.0.0.1/db", Options{}, 3, 16},
		{"postgres://127.0.0.1/db?pool_max_conns=8", Options{}, 3, 5},
		{"host=127.0.0.1 pool_max_conns=8", Options{Writers: 1}, 2, 6},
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
