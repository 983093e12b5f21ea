// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"database/sql"
	"errors"
	"strings"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// loader installs fences. It has its own connections, which prepare no
// statements, because the SQL varies with the number of fences.
type loader struct {
	db      *sql.DB
	backend *backend
	// fresh and blocked are semaphores for loads: for their first attempts, and for those that have
	// met a lock.
	fresh, blocked *conns.Slots
}

func newLoader(db *sql.DB, b *backend, size int) *loader {
	return &loader{db: db, backend: b, fresh: conns.NewSlots(freshLoads(size)), blocked: conns.NewSlots(1)}
}

// freshLoads returns the size of loader.fresh for a pool of that size.
func freshLoads(poolSize int) int { return max(1, poolSize*3/4-1) }

// load is the Dialect.Load of MySQL and MariaDB. One gap lock can block the
// creation of many documents, and an INSERT has no NOWAIT. Therefore an attempt
// ends after lockTimeout, and the semaphores reserve some connections for the
// install method. The timeout also ends the statement of a canceled caller,
// which would otherwise keep its connection on the server.
func (l *loader) load(ctx context.Context, pool *sql.DB, s *sqldoc.Statements, key string, first orm.Token) (orm.Row, error) {
	if conns.IsReserved(ctx) { // pool is sqldoc.Options.Heartbeats
		return loadWithoutLock(ctx, pool, s, key, first)
	}
	var lockErr error
	for slots := l.fresh; ; slots = l.blocked {
		if err := slots.Enter(ctx); err != nil {
			return orm.Row{}, errors.Join(err, lockErr)
		}
		row, err := loadOnce(ctx, l.db, s, key, first)
		slots.Leave()
		if number(err) != errLockTimeout {
			return row, err
		}
		lockErr = err
	}
}

// loadWithoutLock reads the row, and sets its token if that is unchanged. A heartbeat cannot afford the round trips
// of a transaction, and a node that is paused in one would block the lease of its successor.
func loadWithoutLock(ctx context.Context, db *sql.DB, s *sqldoc.Statements, key string, first orm.Token) (orm.Row, error) {
	swap := "UPDATE " + s.Quoted() + " SET generation = ?, epoch = ?, seq = ? WHERE doc_key = ? AND generation = ? AND epoch = ? AND seq = ?"
	for {
		row, err := sqldoc.ReadRow(db.QueryRowContext(ctx, s.Read(), key).Scan)
		if errors.Is(err, sql.ErrNoRows) {
			return loadOnce(ctx, db, s, key, first)
		}
		if err != nil {
			return orm.Row{}, err
		}
		if !orm.CanLoad(row.Token, first.Fence()) {
			return orm.Row{}, sql.ErrNoRows
		}
		was := row.Token
		row.Token = orm.LoadToken(was, first)
		res, err := db.ExecContext(ctx, swap, int64(row.Token.Generation), int64(row.Token.Epoch), int64(row.Token.Seq),
			key, int64(was.Generation), int64(was.Epoch), int64(was.Seq))
		if err != nil {
			return orm.Row{}, err
		}
		changed, err := res.RowsAffected()
		if err != nil || changed == 1 {
			return row, err
		}
	}
}

// loadOnce creates the row with its fence, or fences an existing row in a transaction. It tries the INSERT
// first, because orm.DB normally calls it after it has found no row.
func loadOnce(ctx context.Context, db *sql.DB, s *sqldoc.Statements, key string, first orm.Token) (orm.Row, error) {
	for {
		created, err := createRow(ctx, db, s, key, first)
		if err != nil {
			return orm.Row{}, err
		}
		if created {
			return orm.Row{Key: key, Token: orm.LoadToken(orm.Token{}, first)}, nil
		}
		row, err := fenceRow(ctx, db, s, key, first)
		if !errors.Is(err, errPurged) {
			return row, err
		}
	}
}

var errPurged = errors.New("the row was removed during the load")

// fenceRow installs the fence in an existing row.
func fenceRow(ctx context.Context, db *sql.DB, s *sqldoc.Statements, key string, first orm.Token) (orm.Row, error) {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return orm.Row{}, err
	}
	defer func() { _ = tx.Rollback() }() // after Commit it does nothing
	row, err := sqldoc.ReadRow(tx.QueryRowContext(ctx, s.Read()+" FOR UPDATE", key).Scan)
	if errors.Is(err, sql.ErrNoRows) {
		return orm.Row{}, errPurged
	}
	if err != nil {
		return orm.Row{}, err
	}
	if !orm.CanLoad(row.Token, first.Fence()) {
		return orm.Row{}, sql.ErrNoRows
	}
	row.Token = orm.LoadToken(row.Token, first)
	_, err = tx.ExecContext(ctx, "UPDATE "+s.Quoted()+" SET generation = ?, epoch = ?, seq = ? WHERE doc_key = ?",
		int64(row.Token.Generation), int64(row.Token.Epoch), int64(row.Token.Seq), key)
	if err != nil {
		return orm.Row{}, err
	}
	return row, tx.Commit()
}

// createRow inserts the row of a document that was never loaded, and reports false if the row exists. The
// statement is its own transaction, so it is durable, and holds no lock afterward.
func createRow(ctx context.Context, db *sql.DB, s *sqldoc.Statements, key string, first orm.Token) (bool, error) {
	insert := "INSERT IGNORE INTO " + s.Quoted() + " (doc_key, generation, epoch, seq, schema_version) VALUES (?, ?, ?, ?, 0)"
	res, err := db.ExecContext(ctx, insert, sqldoc.LoadArgs(key, first)...)
	if err != nil {
		return false, err
	}
	inserted, err := res.RowsAffected()
	return inserted == 1, err
}

// install is the Dialect.Install: one statement, which is its own transaction. A lock that is taken
// between the check and that statement is waited for, up to lockTimeout.
func (l *loader) install(ctx context.Context, s *sqldoc.Statements, fences []*orm.Install) (int64, error) {
	if err := lockRows(ctx, l.backend, l.db, s, fences, func(f *orm.Install) string { return f.Key }); err != nil {
		return 0, err
	}
	var b strings.Builder
	// Without STRAIGHT_JOIN and FORCE INDEX, the server scans a small table and
	// locks all of its rows.
	b.WriteString("UPDATE (SELECT ? AS k, ? AS g, ? AS e, ? AS s, ? AS was_g, ? AS was_e, ? AS was_s")
	args := make([]any, 0, 7*len(fences))
	for i, f := range fences {
		if i > 0 {
			b.WriteString(" UNION ALL SELECT ?, ?, ?, ?, ?, ?, ?")
		}
		args = append(args, []byte(f.Key), // binary, as the column is
			int64(f.Token.Generation), int64(f.Token.Epoch), int64(f.Token.Seq),
			int64(f.Was.Generation), int64(f.Was.Epoch), int64(f.Was.Seq))
	}
	b.WriteString(") AS f STRAIGHT_JOIN " + s.Quoted() + " AS d FORCE INDEX (PRIMARY) ON d.doc_key = f.k" +
		" SET d.generation = f.g, d.epoch = f.e, d.seq = f.s" +
		" WHERE d.generation = f.was_g AND d.epoch = f.was_e AND d.seq = f.was_s")
	res, err := l.db.ExecContext(ctx, b.String(), args...)
	if err != nil {
		return 0, err
	}
	return res.RowsAffected()
}
