// SPDX-License-Identifier: MIT

package querytest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/orm"
)

// RowsRead returns the number of rows that the database reads for a query.
type RowsRead func(query string, args []any) int

// dueQuery is a range that includes zero, as "due before now" does.
var dueQuery = orm.Query{Where: []orm.Condition{{Column: "ix_score", Op: orm.Lt, Value: int64(4)}}, OrderBy: "ix_score", Limit: 100}

// Deleted checks that queries stop reading the rows that released versions leave of deleted documents,
// and never read those of this version.
func (s SQL) Deleted(t *testing.T, rowsRead RowsRead) {
	released := *s.Dialect
	released.NotNull = ""
	s.Exec(t, released.Statements(playerType().Table(), s.Prefix).CreateTable())
	s.Fill(t)
	s.addEmptyRows(t, "before", 1200)
	expectCheap := func(when string) {
		t.Helper()
		s.Exec(t, s.analyze())
		for _, q := range []orm.Query{dueQuery, {OrderBy: "ix_score", Limit: 3}, {OrderBy: "ix_guild", Desc: true, Limit: 3}} {
			query, args, err := s.Dialect.Statements(playerType().Table(), s.Prefix).Find(q)
			check(t, "build the query", err)
			if read := rowsRead(query, args); read > 5 {
				t.Errorf("%s: %s reads %d rows for 3 documents", when, query, read)
			}
		}
	}

	db := s.open(t, nil)
	if s.zeros(t) != 1201 {
		t.Fatal("the start has changed rows")
	}
	await(t, "a query starts the pass", func() bool { wantDue(t, db); return s.zeros(t) == 0 })
	expectCheap("after the upgrade")

	s.deleteMany(t)
	if n := s.zeros(t); n != 0 {
		t.Errorf("%d deleted documents have zero in their columns", n)
	}
	expectCheap("after deletions")

	s.addEmptyRows(t, "rollback", 700)
	db = s.open(t, nil)
	await(t, "a count starts the pass", func() bool { wantCount(t, db, "after a rollback", players); return s.zeros(t) == 0 })
	expectCheap("after a rollback")
	wantDue(t, db)
}

func (s SQL) analyze() string {
	if s.Dialect.Name == "mysql" {
		return "ANALYZE TABLE %s"
	}
	return "ANALYZE %s"
}

// addEmptyRows adds rows as a released version does.
func (s SQL) addEmptyRows(t *testing.T, prefix string, n int) {
	rows := make([]string, n)
	for i := range rows {
		rows[i] = fmt.Sprintf("('%s/%d', 1, 1, 2, 1)", prefix, i)
	}
	s.Exec(t, "INSERT INTO %s (doc_key, generation, epoch, seq, schema_version) VALUES "+strings.Join(rows, ", "))
}

// deleteMany saves deletions through a new store: one alone, and then many in a batch.
func (s SQL) deleteMany(t *testing.T) {
	const n = 40
	s.addEmptyRows(t, "new", n)
	store, table := s.Open(), playerType().Table()
	defer store.Close()
	check(t, "Migrate", store.Migrate(t.Context(), []*orm.Table{table}))
	groups := make([]orm.Group, n)
	for i := range groups {
		token := orm.Token{Generation: 1, Epoch: 1, Seq: 3}
		groups[i] = orm.Group{{Table: table, Key: fmt.Sprint("new/", i), Token: token, Schema: 1, Index: table.ZeroIndex()}}
	}
	for _, batch := range [][]orm.Group{groups[:1], groups[1:]} {
		_, err := store.Save(t.Context(), batch)
		check(t, "Save", err)
	}
	if groups[0][0].Index[0] == nil {
		t.Error("Save has changed its argument")
	}
}

// zeros returns the number of rows with zero in an index column. No document of Fill has that.
func (s SQL) zeros(t *testing.T) (n int) {
	err := s.DB.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM "+s.Table()+" WHERE ix_score = 0 OR ix_guild = ''").Scan(&n)
	check(t, "count the rows", err)
	return n
}

func wantDue(t *testing.T, db *orm.DB) {
	t.Helper()
	page, err := orm.Find[player](t.Context(), db, orm.Where("Score", orm.Lt, 4), orm.OrderBy("Score"))
	check(t, "Find", err)
	if len(page.Items) != 3 || page.Items[0].Data.Score != 1 {
		t.Fatalf("Find returns %v, want the scores 1, 2 and 3", page.Items)
	}
}
