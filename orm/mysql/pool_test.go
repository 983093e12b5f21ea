// SPDX-License-Identifier: MIT

package mysql

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

func TestPoolSize(t *testing.T) {
	for param, want := range map[string]int{"": 16, "?pool_max_conns=11": 4, "?pool_max_conns=12": 4, "?pool_max_conns=1": 1} {
		var opts Options
		require.NoError(t, opts.sizePools("tcp(127.0.0.1)/db"+param))
		require.Equal(t, Options{Writers: 2, MaxConns: want}, opts, param)
	}
	for _, bad := range []string{"", "0", "-1", "many"} {
		_, err := Open("tcp(127.0.0.1)/db?pool_max_conns="+bad, Options{})
		require.ErrorIs(t, err, orm.ErrConfig)
	}
}

// The server would refuse the parameter as an unknown system variable.
func TestPoolSizeIsNotSentToTheServer(t *testing.T) {
	separator := "?"
	if strings.Contains(dsn(t), "?") {
		separator = "&"
	}
	require.NoError(t, probe(t.Context(), dsn(t)+separator+"pool_max_conns=5"))
}
