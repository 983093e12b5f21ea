// SPDX-License-Identifier: MIT

// Package sqldoc is the base of the document stores that use database/sql; games do not import it.
// It links no driver: packages orm/mysql and orm/sqlite each provide a driver and its [Dialect]. Package
// orm/postgres uses the SQL of this package, but calls its driver directly.
//
// Every document type has a table:
//
//	doc_key                 primary key, compared bytewise
//	generation, epoch, seq  the token of the row
//	schema_version          version of the type that wrote data
//	data                    the document as JSON, NULL if there is none
//	ix_...                  one column per indexed field, each with an index; NULL after a deletion
//
// Missing columns are created. Columns are never dropped or narrowed. All values are bound
// parameters or hexadecimal literals.
package sqldoc

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"sync"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
	"github.com/troupe-go/troupe/orm/internal/emptyrows"
)

// Dialect contains the SQL syntax and operations that are specific to one database.
type Dialect struct {
	bulkHolder //nolint:unused // bulk.Of reads it

	// Name is used in error texts.
	Name string
	// Quote quotes an identifier. Identifiers here are made of a-z, 0-9 and _.
	Quote func(string) string
	// Param returns the n-th placeholder, counted from 1.
	Param func(n int) string
	// Types of columns. Key and Text must compare by bytes.
	Key, Int, Float, Text, Data string
	// CompareRows is true if the condition (a, b) > (x, y) uses an index on a and b.
	CompareRows bool
	// TableOptions is appended to CREATE TABLE.
	TableOptions string
	// KeepExisting is appended to an INSERT, so that it skips the keys that exist.
	KeepExisting string

	// Lock acquires the lock for schema changes, waiting if necessary. Unlock is the statement that
	// releases it on the same connection. Lock is nil if the database needs no lock. LockBegins is
	// true if Lock begins a transaction.
	Lock       func(ctx context.Context, q Querier) error
	Unlock     string
	LockBegins bool
	// Tables is the query for the names of all tables of the database.
	Tables string
	// Columns maps the column names of a table to the first words of their types as the database
	// reports them, in upper or lower case. The result is empty if the table does not exist.
	Columns func(ctx context.Context, q Querier, table string) (types map[string]string, err error)
	// HasIndex reports whether the table has the index. It is not used with Indexed.
	HasIndex func(ctx context.Context, q Querier, table, index string) (bool, error)
	// Indexed returns the columns of a table that have a usable index on the column and doc_key,
	// regardless of the index name.
	Indexed func(ctx context.Context, q Querier, table string) (columns map[string]bool, err error)

	// Alter runs a CreateTable or AddColumn statement, and AddIndex creates the index of a column.
	// Both follow the rules of Migrator: if the table is in use, they time out quickly with an
	// error for which Busy returns true. For in-process databases they are nil, and the plain
	// statements are used.
	Alter    func(ctx context.Context, q Querier, sql string) error
	AddIndex func(ctx context.Context, q Querier, s *Statements, c orm.Column) error
	Busy     func(error) bool
	// Comment is the query for the comment of the table that its parameter names. It returns no row or
	// an empty text if there is none. SetComment returns the statement that sets it. The comment records
	// that counts can rely on the table's indexes. Without them, each process reads a table once.
	Comment    string
	SetComment func(table, text string) string
	// NotNull is the query for the names of the NOT NULL columns of the table that its parameter names.
	// AllowNull removes that constraint from the table's index columns, without blocking loads and saves.
	// Set both or neither. Without them, deleted documents have zero in these columns, and queries read their rows.
	// With them, Update gets writes whose Index holds nil.
	NotNull   string
	AllowNull func(ctx context.Context, q Querier, s *Statements) error
	// KeyHint follows the table's name in a statement with many keys, for a database of the MySQL family
	// that would otherwise scan and lock a small table. With it, concurrent reads share a SELECT.
	KeyHint string
	// MaxName is the maximum length of a table name, in characters. Zero means no limit.
	MaxName int

	// Load installs a fence and returns the row. It returns sql.ErrNoRows if a newer owner has
	// loaded the row.
	Load func(ctx context.Context, db *sql.DB, s *Statements, key string, first orm.Token) (orm.Row, error)
	// Install installs the fences of orm.FenceLater and of SwapToken in one table and returns how
	// many rows it has changed. Only a LaterStore needs it.
	Install func(ctx context.Context, s *Statements, fences []*orm.Install) (affected int64, err error)
	// InstallCreates is orm.Capabilities.InstallCreates. InstallRowByRow then needs ON CONFLICT.
	InstallCreates bool
	// Update applies writes to one table inside tx, each subject to Token.CanWrite. It returns
	// false if any write may not have been applied. The caller then checks the tokens of the rows.
	Update func(ctx context.Context, tx *sql.Tx, s *Statements, writes []*orm.Write) (all bool, err error)
	// Touch changes the row of key inside tx and restores it. With synchronous replication, a
	// transaction that changes nothing does not wait for the replicas, so it cannot confirm an
	// earlier write whose outcome is unknown. Touch forces that wait. It is nil if the database has
	// no replicas.
	Touch func(ctx context.Context, tx *sql.Tx, s *Statements, key string) error
	// LimitLocks returns the statement that applies orm.LockLimit to a connection, and the statement
	// that removes it again. It is nil for in-process databases.
	LimitLocks func(limit time.Duration) (set, reset string)

	// Classify wraps a driver error in orm.ErrSchema or orm.ErrRefused where these apply. Retry
	// reports whether the whole transaction was rolled back and may be repeated immediately, as
	// after a deadlock.
	Classify func(error) error
	Retry    func(error) bool
}

type bulkHolder = bulk.Holder //nolint:unused // see Dialect

// Querier is *sql.DB, *sql.Conn or *sql.Tx.
type Querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// Statements is the SQL of one table. It is safe for concurrent use.
type Statements struct {
	Dialect *Dialect
	Table   *orm.Table
	// Name is the table's name in the database, unquoted.
	Name string

	db       *sql.DB
	empty    *emptyrows.SQL
	mu       sync.Mutex
	prepared map[int]*sql.Stmt
}

// Prepared returns the prepared statement for n rows. It calls text for the SQL on first use. The
// statement stays open as long as the store.
func (s *Statements) Prepared(ctx context.Context, n int, text func(n int) string) (*sql.Stmt, error) {
	return s.preparedOn(ctx, s.db, n, text)
}

func (s *Statements) preparedOn(ctx context.Context, db *sql.DB, n int, text func(n int) string) (*sql.Stmt, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if stmt := s.prepared[n]; stmt != nil {
		return stmt, nil
	}
	stmt, err := db.PrepareContext(ctx, text(n))
	if err != nil {
		return nil, err
	}
	if s.prepared == nil {
		s.prepared = make(map[int]*sql.Stmt)
	}
	s.prepared[n] = stmt
	return stmt, nil
}

// Statements returns the SQL of table t. prefix is prepended to its name.
func (d *Dialect) Statements(t *orm.Table, prefix string) *Statements {
	return &Statements{Dialect: d, Table: t, Name: prefix + t.Name}
}

// Quoted returns the quoted name of the table.
func (s *Statements) Quoted() string { return s.Dialect.Quote(s.Name) }

// WriteColumns returns the quoted columns that a write fills, in the order of
// WriteArgs.
func (s *Statements) WriteColumns() []string {
	cols := []string{"doc_key", "generation", "epoch", "seq", "schema_version", "data"}
	for _, c := range s.Table.Columns {
		cols = append(cols, c.Name)
	}
	for i, c := range cols {
		cols[i] = s.Dialect.Quote(c)
	}
	return cols
}

// WriteArgs appends the values of w, in the order of WriteColumns.
func WriteArgs(args []any, w *orm.Write) []any {
	args = append(args, w.Key, int64(w.Token.Generation), int64(w.Token.Epoch), int64(w.Token.Seq), w.Schema, dataArg(w))
	return append(args, w.Index...)
}

// dataArg returns the document as a parameter: text, or NULL for none.
func dataArg(w *orm.Write) any {
	if w.Data == nil {
		return nil
	}
	return Text(w.Data)
}

// Text returns data as a string without copying it, because drivers make their own copy when they
// send it. The string must not be retained after the driver call.
func Text(data []byte) string { return unsafe.String(unsafe.SliceData(data), len(data)) }

// Params returns n comma-separated placeholders, starting at number first.
func (d *Dialect) Params(first, n int) string {
	var b strings.Builder
	for i := range n {
		if i > 0 {
			b.WriteString(", ")
		}
		b.WriteString(d.Param(first + i))
	}
	return b.String()
}

// UpsertLoad returns the statement that installs a fence and returns the row, for databases with ON
// CONFLICT and RETURNING. Its parameters are the key, and the generation, epoch and seq of
// orm.LoadToken for a missing row. An empty result means that a newer owner has loaded the row.
func (s *Statements) UpsertLoad() string {
	return fmt.Sprintf(`INSERT INTO %[1]s AS d (doc_key, generation, epoch, seq, schema_version)
VALUES (%[2]s, 0)
ON CONFLICT (doc_key) DO UPDATE SET
	generation = excluded.generation, epoch = excluded.epoch,
	seq = CASE WHEN d.generation = excluded.generation AND d.epoch = excluded.epoch AND d.seq >= excluded.seq
		THEN ((d.seq >> 32) + 1) << 32 ELSE excluded.seq END
WHERE (d.generation, d.epoch) <= (excluded.generation, excluded.epoch)
RETURNING seq, schema_version, data`, s.Quoted(), s.Dialect.Params(1, 4))
}

// LoadArgs returns the parameters of UpsertLoad.
func LoadArgs(key string, first orm.Token) []any {
	first = orm.LoadToken(orm.Token{}, first)
	return []any{key, int64(first.Generation), int64(first.Epoch), int64(first.Seq)}
}

// LoadByUpsert is a Dialect.Load that runs UpsertLoad.
func LoadByUpsert(ctx context.Context, db *sql.DB, s *Statements, key string, first orm.Token) (orm.Row, error) {
	row := orm.Row{Key: key, Token: first}
	var seq int64
	err := db.QueryRowContext(ctx, s.UpsertLoad(), LoadArgs(key, first)...).Scan(&seq, &row.Schema, &row.Data)
	row.Token.Seq = uint64(seq)
	return row, err
}
