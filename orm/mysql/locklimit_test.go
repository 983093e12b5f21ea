// SPDX-License-Identifier: MIT

package mysql

import (
	"cmp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

// TestLockLimitOfEachTransaction: a transaction never inherits the limit of an earlier one, and a
// connection returns to the pool with its usual timeout.
func TestLockLimitOfEachTransaction(t *testing.T) {
	const usualIdle, usualLockWait = 600, 77
	originals := map[string]int{idleAnywhere: usualIdle}
	if isMariaDB(t) {
		originals[idleInTransaction] = 0
	}
	for variable, original := range originals {
		t.Run(variable, func(t *testing.T) {
			cfg, err := configOf(dsn(t))
			require.NoError(t, err)
			b := newBackend(cfg, func() {})
			defer b.watch.Close()
			db := pool(sessions{b, cfg}, 1)
			defer db.Close()
			conn, err := db.Conn(t.Context())
			require.NoError(t, err)
			defer conn.Close()
			_, err = conn.ExecContext(t.Context(), "SET wait_timeout = ?, innodb_lock_wait_timeout = ?", usualIdle, usualLockWait)
			require.NoError(t, err)
			require.NoError(t, conn.Raw(func(c any) error {
				c.(*session).locks.idleVariable = variable
				return nil
			}))
			for i, seconds := range []int{0, 60, 60, 90, 0, 60, 0} {
				tx, err := conn.BeginTx(orm.WithLockLimit(t.Context(), time.Duration(seconds)*time.Second), nil)
				require.NoError(t, err)
				var idle, lockWait int
				err = tx.QueryRowContext(t.Context(), "SELECT @@"+variable+", @@innodb_lock_wait_timeout").Scan(&idle, &lockWait)
				end := tx.Commit
				if i%2 == 0 {
					end = tx.Rollback
				}
				require.NoError(t, end())
				require.NoError(t, err)
				require.Equal(t, cmp.Or(seconds, original), idle, "transaction %d", i)
				require.Equal(t, cmp.Or(seconds, usualLockWait), lockWait, "transaction %d", i)
				require.NoError(t, conn.QueryRowContext(t.Context(), "SELECT @@wait_timeout").Scan(&idle))
				require.Equal(t, usualIdle, idle)
			}
		})
	}
}
