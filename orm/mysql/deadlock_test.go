// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"database/sql"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// TestDeadlock: the server ends our transaction (1213), which is repeated.
func TestDeadlock(t *testing.T) { ormtest.RunDeadlock(withLocker(t, true)) }

func TestLocked(t *testing.T) { ormtest.RunLocked(withLocker(t, false)) }

// TestLockedGap: a session that locks a missing row locks the whole gap between two rows. New
// documents in that gap wait, but must leave connections for the other documents.
func TestLockedGap(t *testing.T) {
	testlevel.Long(t, "it waits for the server's lock timeout")
	ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second) // the server's default is 50 s
	defer cancel()
	_, s, begin := withLocker(t, false)
	table, first := ormtest.Table(), orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1)
	require.NoError(t, s.Migrate(ctx, []*orm.Table{table}))
	row, err := s.LoadFence(ctx, table, "b", first)
	require.NoError(t, err)
	operator, err := begin(ctx, table)
	require.NoError(t, err)
	require.NoError(t, operator.Lock(ctx, "c"))

	var loads sync.WaitGroup
	defer loads.Wait()
	for i := range 32 {
		loads.Go(func() {
			if _, err := s.LoadFence(ctx, table, fmt.Sprint("c/", i), first); err != nil {
				t.Errorf("a load in the gap must succeed after the lock is released: %v", err)
			}
		})
	}
	for waiting := 0; waiting < 8; time.Sleep(10 * time.Millisecond) {
		require.NoError(t, operator.(*locker).tx.QueryRowContext(ctx, "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE ?",
			"INSERT IGNORE INTO "+operator.(*locker).table+"%").Scan(&waiting))
	}
	next := orm.FirstToken(orm.Fence{Generation: 1, Epoch: 2}, 1)
	out, err := s.(orm.FenceLater).Install(ctx, []orm.Install{{Table: table, Key: "b", Was: row.Token, Token: next}})
	require.NoError(t, err, "the fence of a stored document")
	require.Equal(t, []orm.Outcome{orm.Saved}, out)
	_, err = s.LoadFence(ctx, table, "a", first)
	require.NoError(t, err, "a new document outside of the gap")
	require.NoError(t, operator.Rollback(ctx))
}

// withLocker returns a store, and a function that begins another transaction on its tables.
func withLocker(t *testing.T, heavy bool) (*testing.T, orm.Store, func(context.Context, *orm.Table) (ormtest.Locker, error)) {
	dsn := dsn(t)
	prefix := newPrefix()
	s, err := Open(dsn, Options{Prefix: prefix})
	if err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_, _ = s.Close(), db.Close()
		dropTables(t, dsn, prefix)
	})
	return t, s, func(ctx context.Context, table *orm.Table) (ormtest.Locker, error) {
		tx, err := db.BeginTx(ctx, nil)
		if err != nil {
			return nil, err
		}
		l := &locker{tx, "`" + prefix + table.Name + "`"}
		if !heavy {
			return l, nil
		}
		return l, l.gainWeight(ctx)
	}
}

type locker struct {
	tx    *sql.Tx
	table string
}

// gainWeight changes many rows: the server ends the transaction that has
// changed fewer.
func (l *locker) gainWeight(ctx context.Context) error {
	for i := range 50 {
		_, err := l.tx.ExecContext(ctx, "INSERT INTO "+l.table+
			" (doc_key, generation, epoch, seq, schema_version) VALUES (?, 0, 0, 0, 0)", fmt.Sprintf("%p/%d", l, i))
		if err != nil {
			return err
		}
	}
	return nil
}

func (l *locker) Lock(ctx context.Context, key string) error {
	_, err := l.tx.ExecContext(ctx, "UPDATE "+l.table+" SET schema_version = schema_version + 1 WHERE doc_key = ?", key)
	return err
}

func (l *locker) Locked(ctx context.Context, key string) (bool, error) {
	rows, err := sqldoc.Strings(ctx, l.tx, "SELECT doc_key FROM "+l.table+" WHERE doc_key = ? FOR UPDATE SKIP LOCKED", key)
	if len(rows) > 0 { // it was free, and is ours now: InnoDB keeps such locks
		if _, err := l.tx.ExecContext(ctx, "ROLLBACK"); err != nil {
			return false, err
		}
		_, err = l.tx.ExecContext(ctx, "START TRANSACTION")
	}
	return len(rows) == 0, err
}

func (l *locker) Rollback(context.Context) error { return l.tx.Rollback() }
