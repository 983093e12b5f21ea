// SPDX-License-Identifier: MIT

// The statements of a save. Each has two forms: for one row, and for arrays of rows.
//
// An update also rewrites a row that already has the write's token from an attempt with an unknown
// outcome (O3). With synchronous replication, that attempt may still be waiting for the standby, and
// a transaction that writes nothing would commit without that wait.

package postgres

import (
	"fmt"
	"strings"

	"github.com/troupe-go/troupe/orm"
)

// maxRowStatements is the number of rows of one table and mode up to which each gets its own statement.
// The server plans an update from short arrays again for every save, because its generic plan expects
// ten rows. That costs about as much as the rest of a small save.
const maxRowStatements = 4

// saveSQL is the statements of one table in one form.
type saveSQL struct {
	byMode [orm.Remove + 1]string
	// updateOrFail is the update, except that it fails with codeFenced unless it writes all of its rows.
	// Plain SQL cannot raise an error, so the statement casts fencedMessage to a number. The server logs it.
	updateOrFail string
}

const (
	fencedMessage = "troupe: the save will be repeated without fenced documents"
	// codeFenced is the SQLSTATE of that cast, invalid_text_representation.
	codeFenced = "22P02"
)

func (s *saveSQL) of(mode orm.WriteMode, policy fencedPolicy) string {
	if mode == orm.Update && policy == failIfFenced {
		return s.updateOrFail
	}
	return s.byMode[mode]
}

// rowSQL returns the statements for the parameters of encodeRow.
func (st *statements) rowSQL() saveSQL {
	names, params := st.saveColumns("")
	update := st.updateSQL(names, params, "")
	return saveSQL{
		byMode: [...]string{
			orm.Update: update,
			orm.Insert: st.insertSQL(names, "VALUES ("+strings.Join(params, ", ")+")"),
			orm.Remove: fmt.Sprintf("DELETE FROM %s WHERE doc_key = $1::text", st.Quoted()),
		},
		// The inner SELECT keeps the planner from evaluating the cast.
		updateOrFail: fmt.Sprintf(`WITH written AS (%s RETURNING 1)
SELECT (SELECT '%s')::int WHERE NOT EXISTS (SELECT FROM written)`, update, fencedMessage),
	}
}

// arraysSQL returns the statements for the parameters of encodeArrays.
func (st *statements) arraysSQL() saveSQL {
	names, params := st.saveColumns("[]")
	values := make([]string, len(names))
	for i, name := range names {
		values[i] = "u." + name
	}
	rows := "unnest(" + strings.Join(params, ", ") + ")"
	update := st.updateSQL(names, values, fmt.Sprintf(" FROM %s AS u (%s)", rows, strings.Join(names, ", ")))
	return saveSQL{
		byMode: [...]string{
			orm.Update: update,
			orm.Insert: st.insertSQL(names, "SELECT * FROM "+rows),
			orm.Remove: fmt.Sprintf("DELETE FROM %s WHERE doc_key = ANY($1::text[])", st.Quoted()),
		},
		updateOrFail: fmt.Sprintf(`WITH written AS (%s RETURNING 1)
SELECT ('%s: ' || (cardinality($1::text[]) - count(*)))::int
FROM written HAVING count(*) <> cardinality($1::text[])`, update, fencedMessage),
	}
}

// saveColumns returns the columns that a save writes, and a parameter for each. suffix follows its type.
func (st *statements) saveColumns(suffix string) (names, params []string) {
	names = []string{"doc_key", "generation", "epoch", "seq", "schema_version", "data"}
	types := []string{"text", "bigint", "bigint", "bigint", "bigint", "text"}
	for _, c := range st.Table.Columns {
		names = append(names, c.Name)
		types = append(types, columnType(c.Kind))
	}
	for i, typ := range types {
		params = append(params, fmt.Sprintf("$%d::%s%s", i+1, typ, suffix))
	}
	return names, params
}

func columnType(kind orm.ColumnKind) string {
	switch kind {
	case orm.ColumnFloat:
		return "double precision"
	case orm.ColumnText:
		return "text"
	}
	return "bigint"
}

// updateSQL returns the update that applies orm.Token.CanWrite. values has an expression for each of
// saveColumns, and from is the clause that they need.
func (st *statements) updateSQL(names, values []string, from string) string {
	const firstSet = 3 // the key and the fence stay
	var set []string
	for i := firstSet; i < len(names); i++ {
		set = append(set, names[i]+" = "+values[i])
	}
	key, generation, epoch, seq := values[0], values[1], values[2], values[3]
	return fmt.Sprintf(`UPDATE %s AS d SET %s%s
WHERE d.doc_key = %s AND d.generation = %s AND d.epoch = %s
	AND d.seq <= %[7]s AND d.seq >> 32 = %[7]s >> 32`, st.Quoted(), strings.Join(set, ", "), from, key, generation, epoch, seq)
}

func (st *statements) insertSQL(names []string, rows string) string {
	return fmt.Sprintf("INSERT INTO %s (%s) %s ON CONFLICT (doc_key) DO NOTHING", st.Quoted(), strings.Join(names, ", "), rows)
}
