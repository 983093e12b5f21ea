// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/internal/sleep"
)

// The advisory locks of schema changes: "troupe" as a number, and the next
// number. A node holds migratorLock for its whole migration. Nodes of the first
// release wait for migrateLock in a statement at every start. CREATE INDEX
// CONCURRENTLY waits for such statements to end, so it would deadlock if it ran
// while migrateLock is held.
const (
	migrateLock  = 0x74726f757065
	migratorLock = migrateLock + 1
)

// lockPoll is the interval between attempts to take the lock. keepLock is the
// interval between the holder's statements that prevent idleTimeout.
const (
	lockPoll = 250 * time.Millisecond
	keepLock = 5 * time.Second
	// maxLockBackoff is the most that a long wait adds to lockPoll.
	maxLockBackoff = 8 * time.Second
)

// withSchemaLock runs do while it holds migratorLock, and then closes conn. The
// lock is scoped to a transaction, because a pooler may move a session to
// another server connection between transactions. If the lock is lost, the
// context of do is canceled.
//
// An index build waits for every open transaction that has a snapshot.
// Therefore the holder of the lock keeps no snapshot, and a node that fails to
// get the lock ends its transaction at once.
func withSchemaLock(ctx context.Context, conn *pgx.Conn, do func(context.Context) error) error {
	defer conn.Close(context.WithoutCancel(ctx)) // ends the transaction, and with it the lock
	began := time.Now()
	for {
		got, err := tryLock(ctx, conn)
		if err != nil {
			return fmt.Errorf("lock the schema: %w", err)
		}
		if got {
			break
		}
		// Without a backoff, many waiting nodes fill a pooler and delay the node that has the lock.
		if !sleep.For(ctx, lockPoll+rand.N(1+min(time.Since(began)/2, maxLockBackoff))) {
			return fmt.Errorf("another node is changing the schema: %w", ctx.Err())
		}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	kept := make(chan struct{})
	go func() {
		defer close(kept)
		for sleep.For(ctx, keepLock) {
			if _, err := conn.Exec(ctx, keep); err != nil && ctx.Err() == nil {
				cancel(fmt.Errorf("lost the schema lock: %w", err))
			}
		}
	}()
	err := do(ctx)
	if err != nil && !errors.Is(context.Cause(ctx), ctx.Err()) {
		err = errors.Join(context.Cause(ctx), err)
	}
	cancel(nil)
	<-kept
	return err
}

// keep resets the transaction's idle timer without taking a snapshot.
const keep = "SET LOCAL idle_in_transaction_session_timeout = '" + idleTimeout + "'"

// tryLock begins a transaction and tries to take migratorLock. If the lock is
// taken, it rolls back.
func tryLock(ctx context.Context, conn *pgx.Conn) (got bool, err error) {
	// At stricter isolation levels, the transaction would keep its snapshot.
	if _, err := conn.Exec(ctx, "BEGIN ISOLATION LEVEL READ COMMITTED; "+keep); err != nil {
		return false, err
	}
	// In the extended protocol, the snapshot stays until the next statement.
	// pgx's own simple protocol would refuse a database in SQL_ASCII.
	results, err := conn.PgConn().Exec(ctx, fmt.Sprintf("SELECT 1 WHERE pg_try_advisory_xact_lock(%d)", int64(migratorLock))).ReadAll()
	if err != nil || len(results[0].Rows) > 0 {
		return err == nil, err
	}
	_, err = conn.Exec(ctx, "ROLLBACK")
	return false, err
}
