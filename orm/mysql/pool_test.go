// SPDX-License-Identifier: MIT

package mysql

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

func TestPoolSize(t *testing.T) {
	for param, want := range map[string]int{"": 16, "?pool_max_conns=12": 4, "?pool_max_conns=13": 4, "?pool_max_conns=1": 1} {
		var opts Options
		cfg, err := configOf("tcp(127.0.0.1)/db" + param)
		require.NoError(t, err)
		isDefault, err := opts.sizePools(cfg)
		require.NoError(t, err)
		require.Equal(t, param == "", isDefault)
		require.Equal(t, Options{Writers: 2, MaxConns: want}, opts, param)
	}
	for _, bad := range []string{"", "0", "-1", "many"} {
		_, err := Open("tcp(127.0.0.1)/db?pool_max_conns="+bad, Options{})
		require.ErrorIs(t, err, orm.ErrConfig)
	}
}

// The server would refuse the parameter as an unknown system variable.
func TestPoolSizeIsNotSentToTheServer(t *testing.T) {
	require.NoError(t, openWith(t, "pool_max_conns=5").Migrate(t.Context(), nil))
}
