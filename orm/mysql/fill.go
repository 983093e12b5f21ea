// SPDX-License-Identifier: MIT

package mysql

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
)

// digest is bulk.Statements.Digest.
const digest = "SHA2(data, 256)"

// fillSQL is bulk.Statements.Fill. An UPDATE has no NOWAIT, so its first derived table takes the locks. Without
// STRAIGHT_JOIN and FORCE INDEX, the server scans a small table and locks all of its rows.
func fillSQL(table string, columns []orm.Column, rows []bulk.Row) (query string, args []any) {
	for _, row := range rows {
		args = append(args, []byte(row.Key))
	}
	for _, row := range rows {
		args = append(args, []byte(row.Key), row.Schema, []byte(row.Digest))
		for _, value := range row.Index {
			args = append(args, unionValue(value))
		}
	}
	first := "SELECT ? AS doc_key, ? AS schema_version, ? AS digest"
	var sets []string
	for _, c := range columns {
		first += ", ? AS " + c.Name
		sets = append(sets, "d."+c.Name+" = f."+c.Name)
	}
	others := strings.Repeat(" UNION ALL SELECT ?, ?, ?"+strings.Repeat(", ?", len(columns)), len(rows)-1)
	return fmt.Sprintf(`UPDATE (SELECT MAX(seq) AS seq FROM %[1]s FORCE INDEX (PRIMARY) WHERE doc_key IN (?%[2]s) FOR UPDATE NOWAIT) AS held
STRAIGHT_JOIN (%[3]s) AS f STRAIGHT_JOIN %[1]s AS d FORCE INDEX (PRIMARY) ON d.doc_key = f.doc_key
SET %[4]s WHERE held.seq IS NOT NULL AND d.schema_version = f.schema_version AND COALESCE(%[5]s, '') = f.digest`,
		table, strings.Repeat(", ?", len(rows)-1), first+others, strings.Join(sets, ", "), digest), args
}

// unionValue returns an index value in a form that a UNION does not change. The literal of a float would be a DECIMAL.
func unionValue(value any) any {
	switch v := value.(type) {
	case string:
		return []byte(v)
	case float64:
		return strconv.FormatFloat(v, 'e', -1, 64)
	}
	return value
}

// mustSplit is bulk.Statements.MustSplit. MySQL 5.7 lacks the syntax.
func mustSplit(err error) bool {
	return busy(err) || number(err) == errNowait || number(err) == errSyntax
}
