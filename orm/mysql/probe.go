// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"strings"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// prober writes to all tables in one request. Its connections need the driver's option MultiStatements.
type prober struct{ dialect *sqldoc.Dialect }

// probe is bulk.Statements.Probe. Each table has its own transaction, because all nodes write the same key.
func (p prober) probe(ctx context.Context, db *sql.DB, prefix string, groups []orm.Group) error {
	var statements []string
	var args []any
	for _, g := range groups {
		w := &g[0]
		s := p.dialect.Statements(w.Table, prefix)
		statements = append(statements, "START TRANSACTION")
		if orm.NoLockWait(ctx) {
			statements = append(statements, "SELECT seq FROM "+s.Quoted()+" WHERE doc_key = ? FOR UPDATE NOWAIT")
			args = append(args, w.Key)
		}
		statements = append(statements, updateSQL(s, 1), "ROLLBACK")
		args = appendWrite(args, s, w)
	}
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close() // it goes back to the pool
	_, err = conn.ExecContext(unprepared(ctx), strings.Join(statements, "; "), args...)
	if err == nil {
		return nil
	}
	if _, failed := conn.ExecContext(ctx, "ROLLBACK"); failed != nil {
		_ = conn.Raw(func(any) error { return driver.ErrBadConn }) // makes the pool discard it
	}
	return err
}
