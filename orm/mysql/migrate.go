// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"crypto/md5" //nolint:gosec // see lockSchema
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// The names of the locks for schema changes, as SQL expressions. Lock names are
// global to the server, not to a database. A node holds migratorLock for its
// whole migration. Nodes of the first release wait for migrateLock at every
// start.
const (
	migrateLock  = "'troupe-orm-migrate'"
	migratorLock = "@troupe_migrator_lock"
)

// lockSchema takes migratorLock. Its name is CONCAT('troupe-orm ', MD5(DATABASE())).
// MySQL 9.6 has no MD5 function.
func lockSchema(ctx context.Context, q sqldoc.Querier) error {
	names, err := sqldoc.Strings(ctx, q, "SELECT DATABASE()")
	if err != nil {
		return err
	}
	sum := md5.Sum([]byte(strings.Join(names, ""))) //nolint:gosec // it only shortens a name
	if _, err := q.ExecContext(ctx, fmt.Sprintf("SET %s = 'troupe-orm %x'", migratorLock, sum)); err != nil {
		return err
	}
	return lock(ctx, q, migratorLock, time.Minute)
}

// lock acquires a named lock. GET_LOCK times out after wait and then returns 0
// instead of an error, so lock retries until ctx ends.
func lock(ctx context.Context, q sqldoc.Querier, name string, wait time.Duration) error {
	query := fmt.Sprintf("SELECT GET_LOCK(%s, %d)", name, int(wait.Seconds()))
	for {
		got, err := sqldoc.Strings(ctx, q, query)
		if err != nil || slices.Contains(got, "1") {
			return err
		}
	}
}

// lockTimeout limits, in seconds, the wait of a schema change for its table
// lock. Loads and saves queue behind that wait. It also limits the wait for a
// row while columns are filled or fences are installed. The servers support no
// shorter timeout.
const lockTimeout = "1"

// busy reports whether a schema change should be retried: after a deadlock or a
// lock timeout, or because concurrent writes have overflowed the log of an
// online index build.
func busy(err error) bool {
	return retry(err) || number(err) == errLockTimeout || number(err) == errOnlineLogFull
}

// alter runs a schema change. It uses ALGORITHM=INSTANT if the server can, and
// otherwise an online change that does not block loads and saves.
func alter(ctx context.Context, q sqldoc.Querier, sql string) error {
	if err := lock(ctx, q, migrateLock, time.Minute); err != nil {
		return err
	}
	defer q.ExecContext(context.WithoutCancel(ctx), "DO RELEASE_LOCK("+migrateLock+")") //nolint:errcheck // it ends with the session at the latest
	if !strings.HasPrefix(sql, "ALTER") {
		_, err := q.ExecContext(ctx, sql)
		return err
	}
	_, err := q.ExecContext(ctx, sql+", ALGORITHM=INSTANT")
	if n := number(err); n == errUnknownAlgorithm || n == errNotInstant || n == errNotInstantBecause || n == errTooManyRowVersions {
		_, err = q.ExecContext(ctx, sql+", ALGORITHM=INPLACE, LOCK=NONE")
	}
	return err
}

// addIndex builds an index without blocking loads and saves. A crash leaves no
// partial index.
func addIndex(ctx context.Context, q sqldoc.Querier, s *sqldoc.Statements, c orm.Column) error {
	_, err := q.ExecContext(ctx, s.CreateIndex(c)+" ALGORITHM=INPLACE LOCK=NONE")
	return err
}

// allowNull is the Dialect.AllowNull. The server copies the table while loads and saves continue. The columns
// keep their types, which an operator may have changed.
func allowNull(ctx context.Context, q sqldoc.Querier, s *sqldoc.Statements) error {
	types, err := sqldoc.Pairs(ctx, q,
		"SELECT column_name, column_type FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = ?", s.Name)
	if err != nil {
		return err
	}
	var changes []string
	for _, c := range s.Table.Columns {
		zero := "0"
		if c.Kind == orm.ColumnText {
			zero = "''"
		}
		changes = append(changes, fmt.Sprintf("MODIFY %s %s NULL DEFAULT %s", s.Dialect.Quote(c.Name), types[c.Name], zero))
	}
	statement := "ALTER TABLE " + s.Quoted() + " " + strings.Join(changes, ", ") + ", ALGORITHM=INPLACE, LOCK=NONE"
	galera, err := isGalera(ctx, q)
	if err != nil {
		return err
	}
	if galera {
		return fmt.Errorf("%w: %s", errGalera, statement)
	}
	_, err = q.ExecContext(ctx, statement)
	return err
}

var errGalera = errors.New("a Galera cluster commits nothing during a schema change, so run this statement at a quiet time")

func isGalera(ctx context.Context, q sqldoc.Querier) (bool, error) {
	variables, err := sqldoc.Pairs(ctx, q, "SHOW VARIABLES LIKE 'wsrep_on'")
	return variables["wsrep_on"] == "ON", err
}
