// SPDX-License-Identifier: MIT

package postgres

import (
	"fmt"
	"strings"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
)

// digest is bulk.Statements.Digest. A server in FIPS mode has no md5. Citus refuses convert_to in an UPDATE of
// a local table that it manages, so decode gives the bytes, after each backslash is doubled.
const digest = "encode(sha256(decode(replace(data::text, chr(92), chr(92) || chr(92)), 'escape')), 'hex')"

// fillSQL is bulk.Statements.Fill. An UPDATE has no NOWAIT, so a subquery takes the locks.
func fillSQL(table string, columns []orm.Column, rows []bulk.Row) (query string, args []any) {
	keys, schemas, digests := make([]string, len(rows)), make([]int64, len(rows)), make([]string, len(rows))
	for i, row := range rows {
		keys[i], schemas[i], digests[i] = row.Key, int64(row.Schema), row.Digest
	}
	args = []any{keys, schemas, digests}
	var sets, arrays, names []string
	for i, c := range columns {
		switch c.Kind {
		case orm.ColumnFloat:
			args = append(args, columnValues[float64](rows, i))
		case orm.ColumnText:
			args = append(args, columnValues[string](rows, i))
		default:
			args = append(args, columnValues[int64](rows, i))
		}
		sets = append(sets, c.Name+" = u."+c.Name)
		arrays = append(arrays, fmt.Sprintf("$%d::%s[]", len(args), columnType(c.Kind)))
		names = append(names, c.Name)
	}
	return fmt.Sprintf(`UPDATE %s AS d SET %s
FROM unnest($1::text[], $2::bigint[], $3::text[], %s) AS u (doc_key, schema_version, digest, %s)
WHERE d.doc_key = u.doc_key AND d.schema_version = u.schema_version AND coalesce(%s, '') = u.digest
	AND d.doc_key = ANY (ARRAY(SELECT doc_key FROM %[1]s WHERE doc_key = ANY ($1::text[]) FOR NO KEY UPDATE NOWAIT))`,
		table, strings.Join(sets, ", "), strings.Join(arrays, ", "), strings.Join(names, ", "), digest), args
}

func columnValues[T any](rows []bulk.Row, column int) []T {
	values := make([]T, len(rows))
	for i, row := range rows {
		values[i], _ = row.Index[column].(T)
	}
	return values
}
