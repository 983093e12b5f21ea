// SPDX-License-Identifier: MIT

package sqlite

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/orm/sqldoc"
)

// allowNull is the Dialect.AllowNull. SQLite has no ALTER COLUMN, and a copy of the table would block all
// saves. allowNull edits the stored CREATE TABLE instead, which the manual of ALTER TABLE provides for this change.
func allowNull(ctx context.Context, q sqldoc.Querier, s *sqldoc.Statements) error {
	if _, err := q.ExecContext(ctx, "BEGIN IMMEDIATE"); err != nil {
		return err
	}
	ctx = context.WithoutCancel(ctx) // the connection must not stay in the transaction
	err := removeNotNull(ctx, q, s.Name)
	if err == nil {
		_, err = q.ExecContext(ctx, "COMMIT")
	}
	if err != nil {
		_, _ = q.ExecContext(ctx, "ROLLBACK") // err is the reason
	}
	_, resetErr := q.ExecContext(ctx, "PRAGMA writable_schema = RESET")
	return errors.Join(err, resetErr)
}

// notNullColumn matches the definition of an index column.
var notNullColumn = regexp.MustCompile("(\\bix_\\w+[\"`]? \\w+) NOT NULL")

func removeNotNull(ctx context.Context, q sqldoc.Querier, table string) error {
	const ofTable = " WHERE type = 'table' AND name = ?"
	definition, err := sqldoc.Strings(ctx, q, "SELECT sql FROM sqlite_master"+ofTable, table)
	if err != nil {
		return err
	}
	stored, err := sqldoc.Strings(ctx, q, "PRAGMA schema_version")
	if err != nil {
		return err
	}
	version, err := strconv.Atoi(strings.Join(stored, ""))
	if err != nil {
		return err
	}
	if _, err := q.ExecContext(ctx, "PRAGMA writable_schema = ON"); err != nil {
		return err
	}
	changed := notNullColumn.ReplaceAllString(strings.Join(definition, ""), "$1")
	if _, err := q.ExecContext(ctx, "UPDATE sqlite_master SET sql = ?"+ofTable, changed, table); err != nil {
		return err
	}
	_, err = q.ExecContext(ctx, fmt.Sprint("PRAGMA schema_version = ", version+1)) // other connections then read the schema again
	return err
}
