// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"
	"database/sql"
	"fmt"
	"math/bits"
	"strings"

	"github.com/troupe-go/troupe/orm"
)

// The limits of one INSERT or DELETE. A single row may have more bytes.
const (
	maxStatementRows  = 128
	maxStatementBytes = 128 << 10
)

// insertOrRemove applies writes of the mode Insert or Remove.
func (s *Statements) insertOrRemove(ctx context.Context, tx *sql.Tx, part TableWrites) error {
	for writes := part.Writes; len(writes) > 0; {
		n := statementRows(writes)
		var args []any
		for _, w := range writes[:n] {
			if part.Mode == orm.Insert {
				args = WriteArgs(args, w)
			} else {
				args = append(args, w.Key)
			}
		}
		var query string
		if part.Mode == orm.Insert {
			query = s.insert(n)
		} else {
			query = fmt.Sprintf("DELETE FROM %s WHERE doc_key IN (%s)", s.Quoted(), s.Dialect.Params(1, n))
		}
		if _, err := tx.ExecContext(ctx, query, args...); err != nil {
			return err
		}
		writes = writes[n:]
	}
	return nil
}

// statementRows returns the number of writes for the next statement. It is a power of two, so that
// a connection prepares few statements.
func statementRows(writes []*orm.Write) int {
	n, size := 1, len(writes[0].Data)
	for ; n < min(len(writes), maxStatementRows); n++ {
		if size += len(writes[n].Data); size > maxStatementBytes {
			break
		}
	}
	return 1 << (bits.Len(uint(n)) - 1)
}

func (s *Statements) insert(rows int) string {
	cols := s.WriteColumns()
	values := make([]string, rows)
	for i := range values {
		values[i] = "(" + s.Dialect.Params(1+i*len(cols), len(cols)) + ")"
	}
	return fmt.Sprintf("INSERT INTO %s (%s) VALUES %s%s", s.Quoted(), strings.Join(cols, ", "), strings.Join(values, ", "), s.Dialect.KeepExisting)
}
