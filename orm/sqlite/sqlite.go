// SPDX-License-Identifier: MIT

// Package sqlite is the document store on SQLite, in pure Go: one file that can
// be opened with any SQLite tool.
//
//	cfg.Parts = append(cfg.Parts, sqlite.Part(sqlite.Options{}))
//
// With [Part], the server accepts the flag -db sqlite://game.db.
// [Options] tunes the store. [Open] is for a program without package server.
// docs/reference/stores.md compares the stores.
package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// Options configure a store. A zero field has the documented default.
type Options struct {
	// Prefix is prepended to table names. Defaults to "doc_".
	Prefix string
	// BusyTimeout bounds how long a statement waits for another process.
	// Defaults to 5 s.
	BusyTimeout time.Duration
	// Unsafe skips the sync at each commit (synchronous=NORMAL), so a power failure may lose the
	// most recent confirmed saves. Use it only for development.
	Unsafe bool
	// ReadOnly opens an existing file for orm.Check, in the journal mode that it has. Writes then fail.
	ReadOnly bool
}

// Open opens or creates the database file at path, in WAL mode. It refuses a truncated file.
// Unless the store is ReadOnly, it makes the file accessible only to its owner.
func Open(path string, opts Options) (sqldoc.LaterStore, error) {
	if path == "" { // SQLite would use a temporary file
		return sqldoc.LaterStore{}, fmt.Errorf("orm/sqlite: %w: the path of the database file is empty", orm.ErrConfig)
	}
	if opts.BusyTimeout == 0 {
		opts.BusyTimeout = 5 * time.Second
	}
	sync := "FULL"
	if opts.Unsafe {
		sync = "NORMAL"
	}
	timeout := "busy_timeout(" + strconv.FormatInt(opts.BusyTimeout.Milliseconds(), 10) + ")"
	q := url.Values{"_txlock": {"immediate"}, "_pragma": {timeout, "journal_mode(WAL)", "synchronous(" + sync + ")"}}
	if opts.ReadOnly {
		if _, err := os.Stat(path); err != nil { // SQLite's own error does not name the cause
			return sqldoc.LaterStore{}, fmt.Errorf("orm/sqlite: %w", err)
		}
		q = url.Values{"mode": {"ro"}, "_pragma": {timeout}}
	}
	if err := prepareFile(path, q); err != nil {
		return sqldoc.LaterStore{}, fmt.Errorf("orm/sqlite: open %s: %w", path, err)
	}
	if !opts.ReadOnly {
		makePrivate(path)
	}
	db, reads, err := openPools(path, q)
	if err != nil {
		return sqldoc.LaterStore{}, fmt.Errorf("orm/sqlite: open %s: %w", path, err)
	}
	dialect := Dialect()
	dialect.InstallCreates = true // not in Dialect, whose caller may replace Load or Install
	return sqldoc.LaterStore{Store: sqldoc.New(db, dialect, sqldoc.Options{Prefix: opts.Prefix, Reads: reads})}, nil
}

// readConnections lets loads and short queries pass one long query. More readers would delay checkpoints.
const readConnections = 3

// openPools returns the connections for writes and for reads. A database in memory has only the first,
// because each connection would have its own data.
func openPools(path string, params url.Values) (writes, reads *sql.DB, err error) {
	inMemory := path == ":memory:"
	if !inMemory {
		path, err = filepath.Abs(path) // connections open later, perhaps in another working directory
		if err != nil {
			return nil, nil, err
		}
	}
	dsn := url.URL{Scheme: "file", OmitHost: true, Path: path, RawQuery: params.Encode()}
	writes, err = sql.Open("sqlite", dsn.String())
	if err != nil {
		return nil, nil, err
	}
	writes.SetMaxOpenConns(1) // SQLite has one writer
	if inMemory {
		return writes, nil, nil
	}
	reads, err = sql.Open("sqlite", dsn.String())
	if err != nil {
		return nil, nil, errors.Join(err, writes.Close())
	}
	reads.SetMaxOpenConns(readConnections)
	reads.SetMaxIdleConns(readConnections)
	return writes, reads, nil
}

// Dialect returns the dialect of SQLite.
func Dialect() *sqldoc.Dialect {
	return &sqldoc.Dialect{
		Name: "sqlite",
		// SQLite takes a name in double quotes that it does not know for a text.
		Quote: func(ident string) string { return "`" + ident + "`" },
		Param: func(int) string { return "?" },
		Key:   "TEXT", Int: "INTEGER", Float: "REAL", Text: "TEXT", Data: "TEXT",
		CompareRows:  true,
		KeepExisting: " ON CONFLICT (doc_key) DO NOTHING",
		Lock: func(ctx context.Context, q sqldoc.Querier) error {
			_, err := q.ExecContext(ctx, "BEGIN IMMEDIATE")
			return err
		},
		Unlock: "COMMIT", LockBegins: true,
		Tables: "SELECT name FROM sqlite_master WHERE type = 'table'",
		Columns: func(ctx context.Context, q sqldoc.Querier, table string) (map[string]string, error) {
			return sqldoc.Pairs(ctx, q, "SELECT name, type FROM pragma_table_info(?)", table)
		},
		Indexed: func(ctx context.Context, q sqldoc.Querier, table string) (map[string]bool, error) {
			return sqldoc.Set(ctx, q, "SELECT a.name FROM pragma_index_list(?) ix, pragma_index_info(ix.name) a, pragma_index_info(ix.name) b"+
				" WHERE ix.partial = 0 AND a.seqno = 0 AND b.seqno = 1 AND b.name = 'doc_key'", table)
		},
		// SQLite has no comments on tables. A trigger that never fires is dumped and dropped with its table.
		Comment: "SELECT sql FROM sqlite_master WHERE type = 'trigger' AND name = ? || ':comment'",
		SetComment: func(table, text string) string {
			return fmt.Sprintf("CREATE TRIGGER IF NOT EXISTS `%[1]s:comment` AFTER UPDATE OF doc_key ON `%[1]s` WHEN 0 BEGIN SELECT '%[2]s'; END", table, text)
		},
		NotNull:   "SELECT name FROM pragma_table_info(?) WHERE `notnull`",
		AllowNull: allowNull,
		Load:      sqldoc.LoadByUpsert,
		Install:   sqldoc.InstallRowByRow,
		Update:    sqldoc.UpdateRowByRow,
		Classify:  classify,
		Retry:     func(error) bool { return false }, // the busy timeout has waited already
	}
}

// classify maps SQLite's result codes. A missing table or column is a plain
// SQLITE_ERROR while the statement is compiled; nothing else is that in a
// program whose statements are fixed.
func classify(err error) error {
	var e *sqlite.Error
	if !errors.As(err, &e) {
		return err
	}
	switch e.Code() & 0xff {
	case sqlite3.SQLITE_ERROR:
		return fmt.Errorf("%w: %w", orm.ErrSchema, err)
	case sqlite3.SQLITE_TOOBIG, sqlite3.SQLITE_CONSTRAINT, sqlite3.SQLITE_MISMATCH, sqlite3.SQLITE_RANGE,
		sqlite3.SQLITE_CORRUPT: // one page of the file, perhaps
		return fmt.Errorf("%w: %w", orm.ErrRefused, err)
	}
	return err
}
