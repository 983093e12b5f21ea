// SPDX-License-Identifier: MIT

// Nearly all saves have orm.NoLockWait. Their sessions keep that limit, which spares each save the
// statement noLockWait.

package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
)

// sessionWait is the lock_timeout of a connection's session.
type sessionWait uint8

const (
	waitsAsConfigured sessionWait = iota
	waitsBriefly                  // for noWaitTimeout
	sessionShared                 // the session may be a pooler's, so it is left as configured
)

// sessionWaitKey is the key of the sessionWait in a connection's custom data.
const sessionWaitKey = "troupe.lock_timeout"

// keepNoLockWait has no effect behind a pooler, which gives its clients made-up process IDs.
const keepNoLockWait = "SELECT set_config('lock_timeout', '" + noWaitTimeout + "', false) WHERE pg_backend_pid() = $1::bigint"

func sessionWaitOf(conn *pgx.Conn) sessionWait {
	wait, _ := conn.PgConn().CustomData()[sessionWaitKey].(sessionWait)
	return wait
}

// matchLockWait is the PrepareConn of the pool of saves. It gives the session the limit that ctx needs. An
// orm.LockLimit needs none, because the save sets it for its transaction.
func matchLockWait(ctx context.Context, conn *pgx.Conn) (usable bool, err error) {
	wait := sessionWaitOf(conn)
	switch {
	case wait == waitsAsConfigured && orm.NoLockWait(ctx):
		tag, err := conn.Exec(ctx, keepNoLockWait, int64(conn.PgConn().PID()))
		if err != nil {
			return false, fmt.Errorf("set lock_timeout: %w", err)
		}
		wait = sessionShared
		if tag.RowsAffected() == 1 {
			wait = waitsBriefly
		}
	case wait == waitsBriefly && !orm.NoLockWait(ctx) && orm.LockLimit(ctx) == 0:
		if _, err := conn.Exec(ctx, "RESET lock_timeout"); err != nil {
			return false, fmt.Errorf("reset lock_timeout: %w", err)
		}
		wait = waitsAsConfigured
	default:
		return true, nil
	}
	conn.PgConn().CustomData()[sessionWaitKey] = wait
	return true, nil
}
