// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

func TestSessionFollowsNoLockWait(t *testing.T) {
	s := open(t, dsn(t))
	lockTimeout := func(ctx context.Context) (value string) {
		require.NoError(t, s.saves.QueryRow(ctx, "SHOW lock_timeout").Scan(&value))
		return value
	}
	configured := lockTimeout(t.Context())
	for range 2 {
		require.Equal(t, noWaitTimeout, lockTimeout(orm.WithNoLockWait(t.Context())))
		require.Equal(t, configured, lockTimeout(t.Context()))
	}
	require.EqualValues(t, 1, s.saves.Stat().NewConnsCount())
}
