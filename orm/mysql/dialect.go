// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"sync"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
	"github.com/troupe-go/troupe/orm/internal/counts"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// dialect returns the dialect of MySQL and MariaDB. Keys and indexed text are
// VARBINARY, because the text collations that both servers have ignore trailing
// spaces.
func dialect(l *loader) *sqldoc.Dialect {
	d := &sqldoc.Dialect{
		Name:  "mysql",
		Quote: func(ident string) string { return "`" + ident + "`" },
		Param: func(int) string { return "?" },
		Key:   "VARBINARY(255)", Int: "BIGINT", Float: "DOUBLE", Text: "VARBINARY(255)",
		Data:         "LONGTEXT",
		TableOptions: " ENGINE=InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin COMMENT='" + counts.Mark + "'",
		KeepExisting: " ON DUPLICATE KEY UPDATE seq = seq", // INSERT IGNORE would also hide other errors
		MaxName:      64,
		Lock:         lockSchema,
		Unlock:       "DO RELEASE_LOCK(" + migratorLock + ")",
		Alter:        alter,
		AddIndex:     addIndex,
		Busy:         busy,
		Comment:      "SELECT table_comment FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = ?",
		SetComment:   func(table, text string) string { return "ALTER TABLE `" + table + "` COMMENT='" + text + "'" },
		Tables:       "SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type <> 'VIEW'",
		Columns: func(ctx context.Context, q sqldoc.Querier, table string) (map[string]string, error) {
			return sqldoc.Pairs(ctx, q,
				"SELECT column_name, data_type FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = ?", table)
		},
		Indexed: func(ctx context.Context, q sqldoc.Querier, table string) (map[string]bool, error) {
			return sqldoc.Set(ctx, q, indexedColumns, table, table)
		},
		NotNull:   "SELECT column_name FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = ? AND is_nullable = 'NO'",
		AllowNull: allowNull,
		KeyHint:   " FORCE INDEX (PRIMARY)",
		Load:      l.load,
		Install:   l.install,
		Update:    (&saver{backend: l.backend}).update,
		Touch:     touch,
		Classify:  classify,
		Retry:     retry,
	}
	*bulk.Of(d) = bulk.Statements{Digest: digest, Fill: fillSQL, MustSplit: mustSplit, Probe: prober{d}.probe}
	return d
}

// indexedColumns selects the first column of each index whose second column is doc_key. Both
// parameters are the table's name. Each read of information_schema names the database and the
// table itself: with a join condition instead, MariaDB opens every table and view of the server.
const indexedColumns = "SELECT column_name FROM information_schema.statistics" +
	" WHERE table_schema = DATABASE() AND table_name = ? AND seq_in_index = 1 AND index_name IN" +
	" (SELECT index_name FROM information_schema.statistics" +
	" WHERE table_schema = DATABASE() AND table_name = ? AND seq_in_index = 2 AND column_name = 'doc_key')"

// maxChunk is the largest number of rows per statement.
const maxChunk = 512

// maxChunkBytes limits a statement with more than one row. The driver reuses
// its buffer only up to 256 KiB. For a larger statement it grows a new buffer
// each time, which allocates several times the size of the documents.
const maxChunkBytes = 240 << 10

// saver writes rows. It caches the SQL of its statements, which is also the key
// of each connection's prepared statements.
type saver struct {
	backend *backend
	texts   sync.Map // textKey -> string
}

type textKey struct {
	table *sqldoc.Statements
	rows  int
}

func (u *saver) text(s *sqldoc.Statements, rows int) string {
	key := textKey{s, rows}
	if text, ok := u.texts.Load(key); ok {
		return text.(string)
	}
	text, _ := u.texts.LoadOrStore(key, updateSQL(s, rows))
	return text.(string)
}

// update writes many rows with one INSERT ... ON DUPLICATE KEY UPDATE.
//
// The loads have created the rows, and a save must not create a missing one.
// The statement therefore sends the epoch as -1-epoch. An inserted row gets
// that impossible epoch, which the caller detects, and then rolls back.
//
// A changed row counts 2, an inserted one 1, an unchanged one 0: the count is
// twice the number of rows exactly when all were changed.
func (u *saver) update(ctx context.Context, tx *sql.Tx, s *sqldoc.Statements, writes []*orm.Write) (all bool, err error) {
	if err := lockRows(ctx, u.backend, tx, s, writes, func(w *orm.Write) string { return w.Key }); err != nil {
		return false, err
	}
	all = true
	for len(writes) > 0 {
		n := chunkLen(writes)
		affected, err := u.updateChunk(ctx, tx, s, writes[:n])
		if err != nil {
			return false, err
		}
		all = all && affected == int64(2*n)
		writes = writes[n:]
	}
	return all, nil
}

// chunkLen returns how many of writes go into the next statement. If some are
// left, it is a number that needs no padding.
func chunkLen(writes []*orm.Write) int {
	n, bytes := 0, 0
	for n < min(len(writes), maxChunk) {
		bytes += writeBytes(writes[n])
		if n > 0 && bytes > maxChunkBytes {
			break
		}
		n++
	}
	for n < len(writes) && chunkOf(n) != n {
		n--
	}
	return n
}

// writeBytes is about what a row takes in the driver's buffer.
func writeBytes(w *orm.Write) int {
	n := len(w.Key) + len(w.Data) + 64
	for _, v := range w.Index {
		if text, ok := v.(string); ok {
			n += len(text)
		}
		n += 16
	}
	return n
}

// chunkOf rounds n up to one of about 70 statement sizes, so that a table needs
// few prepared statements. padding fills the extra rows, which adds a few
// percent.
func chunkOf(n int) int {
	step := 1
	for n > 16*step && step < 16 {
		step *= 2
	}
	return (n + step - 1) / step * step
}

func (u *saver) updateChunk(ctx context.Context, tx *sql.Tx, s *sqldoc.Statements, writes []*orm.Write) (int64, error) {
	size := chunkOf(len(writes))
	args := make([]any, 0, size*(6+len(s.Table.Columns)))
	for _, w := range writes {
		args = appendWrite(args, s, w)
	}
	filler := padding(writes[len(writes)-1])
	for range size - len(writes) {
		args = appendWrite(args, s, filler)
	}
	res, err := tx.ExecContext(ctx, u.text(s, size), args...)
	if err != nil {
		return 0, err
	}
	return res.RowsAffected()
}

// padding returns a write that has no effect after last. It has the same token,
// which by then the row either carries or has refused.
func padding(last *orm.Write) *orm.Write {
	filler := *last
	filler.Data, filler.Index = nil, last.Table.ZeroIndex()
	return &filler
}

// touch changes a row and puts it back: with semi-synchronous replication, only a
// transaction with a change in it waits for a replica.
func touch(ctx context.Context, tx *sql.Tx, s *sqldoc.Statements, key string) error {
	for _, step := range []string{"+ 1", "- 1"} {
		_, err := tx.ExecContext(ctx, "UPDATE "+s.Quoted()+" SET schema_version = schema_version "+step+" WHERE doc_key = ?", key)
		if err != nil {
			return err
		}
	}
	return nil
}

func appendWrite(args []any, s *sqldoc.Statements, w *orm.Write) []any {
	args = sqldoc.WriteArgs(args, w)
	epoch := len(args) - len(s.Table.Columns) - 4
	args[epoch] = -1 - args[epoch].(int64)
	return args
}

func updateSQL(s *sqldoc.Statements, rows int) string {
	cols := s.WriteColumns()
	var b strings.Builder
	fmt.Fprintf(&b, "INSERT INTO %s (%s) VALUES ", s.Quoted(), strings.Join(cols, ", "))
	row := "(" + s.Dialect.Params(1, len(cols)) + ")"
	b.WriteString(strings.Repeat(row+", ", rows-1) + row)
	b.WriteString(" ON DUPLICATE KEY UPDATE ")
	newer := "generation = VALUES(generation) AND epoch = -1 - VALUES(epoch) AND seq < VALUES(seq) AND seq >> 32 = VALUES(seq) >> 32"
	for _, c := range cols[4:] { // schema_version, data, index columns
		fmt.Fprintf(&b, "%s = IF(%s, VALUES(%s), %s), ", c, newer, c, c)
	}
	fmt.Fprintf(&b, "seq = IF(%s, VALUES(seq), seq)", newer) // last, because the other assignments compare the old seq
	return b.String()
}
