// SPDX-License-Identifier: MIT

package querytest

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm/internal/bulk"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// Refill checks the statements with which a server refills the table of Fill. m needs only Exec and Scan.
func (s SQL) Refill(t *testing.T, m *sqldoc.Migrator) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	table := *playerType().Table()
	table.Refill = true
	var reads, writes, written int
	var onLocked func()
	counting := sqldoc.Migrator{
		Columns: func(context.Context, string) (map[string]string, error) {
			return map[string]string{"ix_score": "", "ix_guild": ""}, nil
		},
		HasIndex: func(context.Context, string, string) (bool, error) { return true, nil },
		Scan: func(ctx context.Context, each func(func(...any) error) error, query string, args ...any) error {
			reads++
			return m.Scan(ctx, each, query, args...)
		},
		Exec: func(ctx context.Context, query string, args ...any) (int64, error) {
			n, err := m.Exec(ctx, query, args...)
			writes++
			written += int(n)
			if bulk.Of(s.Dialect).MustSplit(err) {
				require.NotNil(t, onLocked, err)
				onLocked()
			}
			return n, err
		},
	}
	refill := func(wantWritten int) {
		t.Helper()
		reads, writes, written = 0, 0, 0
		require.NoError(t, counting.Migrate(ctx, s.Dialect.Statements(&table, s.Prefix)))
		require.Equal(t, wantWritten, written)
	}

	s.Exec(t, "UPDATE %s SET ix_score = 0, ix_guild = NULL")
	refill(players)
	require.LessOrEqual(t, reads, 7)
	require.Equal(t, reads, writes, "one write for each page")
	refill(0)
	require.Zero(t, writes, "all rows are correct")

	s.Exec(t, "UPDATE %s SET ix_score = 0 WHERE doc_key < 'player/0011'")
	lock, err := s.DB.BeginTx(ctx, nil)
	require.NoError(t, err)
	defer lock.Rollback()
	_, err = lock.ExecContext(ctx, "UPDATE "+s.Table()+" SET seq = 1 WHERE doc_key = 'player/0009'")
	require.NoError(t, err)
	onLocked = func() {
		if written > 0 {
			require.NoError(t, lock.Commit())
		}
	}
	refill(10) // it would wait for ever if it held the other rows while it waits

	s.Exec(t, "DELETE FROM %s WHERE doc_key > 'player/0010'")
	s.Exec(t, "UPDATE %s SET ix_score = 0, data = CONCAT(data, REPEAT(' ', 1100000))")
	refill(10)
	require.Equal(t, 3, writes, "pages of 4 MiB")
}
