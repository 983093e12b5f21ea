// SPDX-License-Identifier: MIT

package querytest

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/counts"
	"github.com/troupe-go/troupe/orm/internal/share"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// SQL is a database without tables of that Prefix.
type SQL struct {
	DB      *sql.DB
	Dialect *sqldoc.Dialect
	Prefix  string
	// Open returns a new store on the database.
	Open func() orm.Store
}

type player struct {
	Score int64  `orm:"index"`
	Guild string `orm:"index"`
}

// players is the number of documents. Their scores are 1, 2, 3 and so on.
const players = 2500

func playerType() *orm.Type { return orm.Document[player]("player") }

// Table returns the name of the table that Fill creates.
func (s SQL) Table() string { return s.Prefix + "player" }

// Exec runs a statement in which %s stands for the table.
func (s SQL) Exec(t *testing.T, statement string) {
	t.Helper()
	_, err := s.DB.ExecContext(t.Context(), strings.ReplaceAll(statement, "%s", s.Table()))
	check(t, "run a statement", err)
}

func (s SQL) open(t *testing.T, log *slog.Logger) *orm.DB {
	db, err := orm.Open(t.Context(), s.Open(), orm.Config{Types: []*orm.Type{playerType()}, Logger: log})
	check(t, "Open", err)
	t.Cleanup(func() { check(t, "Close", db.Close(context.Background())) })
	return db
}

// Fill creates the table, with the players and one row that was never saved.
func (s SQL) Fill(t *testing.T) {
	s.open(t, nil)
	rows := []string{"('unsaved', 0, 0, 0, 0, NULL, 0, '')"}
	for i := 1; i <= players; i++ {
		data := fmt.Sprintf(`{"Score":%d,"Guild":"g%d"}%200s`, i, i%20, "")
		rows = append(rows, fmt.Sprintf("('player/%04d', 0, 0, 0, 1, '%s', %d, 'g%d')", i, data, i, i%20))
	}
	s.Exec(t, "INSERT INTO %s (doc_key, generation, epoch, seq, schema_version, data, ix_score, ix_guild) VALUES "+strings.Join(rows, ", "))
}

// Plans calls explain with the statements of counts by range and by equality. They must read only an
// index, except that the statement withZero may read the rows whose column is zero.
func (s SQL) Plans(t *testing.T, explain func(query string, args []any, withZero bool)) {
	for _, where := range [][]orm.Condition{
		{{Column: "ix_score", Op: orm.Gt, Value: int64(players / 2)}},
		{{Column: "ix_score", Op: orm.Ge, Value: int64(10)}, {Column: "ix_score", Op: orm.Lt, Value: int64(players / 2)}},
		{{Column: "ix_guild", Op: orm.Eq, Value: "g7"}},
		{{Column: "ix_score", Op: orm.Lt, Value: int64(players / 2)}},
	} {
		counter := counts.Counter{DB: counts.Database{Quote: s.Dialect.Quote, Param: s.Dialect.Param, Comment: s.Dialect.Comment}}
		counter.DB.Scan = func(ctx context.Context, _ share.Class, each func(func(...any) error) error, query string, args ...any) error {
			if query != s.Dialect.Comment {
				explain(query, args, where[0].Op == orm.Lt)
			}
			return each(s.DB.QueryRowContext(ctx, query, args...).Scan)
		}
		st := s.Dialect.Statements(playerType().Table(), s.Prefix)
		exact, args, err := st.Count(where)
		check(t, "build the count", err)
		_, err = counter.Count(t.Context(), counts.Table{Table: st.Table, Name: st.Name}, where, exact, args)
		check(t, "Count", err)
	}
}

// forget deletes documents as a node does that does not know their columns.
func (s SQL) forget(t *testing.T, scores string) {
	s.Exec(t, "UPDATE %s SET data = NULL WHERE ix_score IN ("+scores+")")
}

func count(t *testing.T, db *orm.DB, op orm.Op) int64 {
	t.Helper()
	n, err := orm.Count[player](t.Context(), db, orm.Where("Score", op, 0))
	check(t, "Count", err)
	return n
}

func wantCount(t *testing.T, db *orm.DB, when string, want int64) {
	t.Helper()
	if above, withZero := count(t, db, orm.Gt), count(t, db, orm.Ge); above != want || withZero != want {
		t.Fatalf("%s: the counts are %d and %d, want %d", when, above, withZero, want)
	}
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	deadline := time.After(patience)
	for !done() {
		select {
		case <-deadline:
			t.Fatalf("timeout: %s", what)
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// Upgrade checks the counts of a filled table that an earlier release has created. unmark is the
// statement that removes the table's comment.
func (s SQL) Upgrade(t *testing.T, unmark string) {
	s.Exec(t, unmark)
	s.forget(t, "1, 1000, 1001, 2500") // at the edges of the pages
	nodes := []*orm.DB{s.open(t, nil), s.open(t, nil), s.open(t, nil)}
	await(t, "the table gets its comment", func() bool {
		for _, db := range nodes {
			wantCount(t, db, "during the check", players-4)
		}
		comments, err := sqldoc.Strings(t.Context(), s.DB, s.Dialect.Comment, s.Table())
		check(t, "read the comment", err)
		return strings.Contains(strings.Join(comments, ""), counts.Mark)
	})
	db := s.open(t, nil)
	wantCount(t, db, "after the check", players-4)

	s.forget(t, "7")
	wantCount(t, db, "from the index alone", players-4)
	check(t, "Reindex", db.Reindex(t.Context()))
	wantCount(t, db, "after Reindex", players-5)
}

// Unprivileged checks a filled table without the comment, on stores that may not set it.
func (s SQL) Unprivileged(t *testing.T) {
	s.forget(t, "1")
	warnings := make(lines, 1)
	db := s.open(t, slog.New(slog.NewTextHandler(warnings, &slog.HandlerOptions{Level: slog.LevelWarn})))
	wantCount(t, db, "during the check", players-1)
	await(t, "a warning", func() bool { return len(warnings) > 0 })
	if line := <-warnings; !strings.Contains(line, "set the comment") {
		t.Errorf("the warning is %s", line)
	}
	s.forget(t, "7")
	wantCount(t, db, "from the index alone", players-1)
}

// lines is an io.Writer for a log.
type lines chan string

func (l lines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}
