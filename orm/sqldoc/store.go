// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
	"github.com/troupe-go/troupe/orm/internal/counts"
	"github.com/troupe-go/troupe/orm/internal/emptyrows"
	"github.com/troupe-go/troupe/orm/internal/reads"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// Options configure a Store.
type Options struct {
	// Prefix is prepended to table names. Defaults to "doc_".
	Prefix string
	// Writers is the useful number of concurrent transactions. Defaults to 1.
	Writers int
	// Schema, if set, is used by Migrate, for databases whose regular connections have a statement
	// timeout. The store owns it.
	Schema *sql.DB
	// Saves, if set, is used by Save. The store owns it.
	Saves *sql.DB
	// Reads, if set, is used for loads without a fence and for queries, so that they do not wait for a
	// database's single writer. It must see every commit at once. The store owns it. Reads and writes
	// then each get their connections in the order of their arrival.
	Reads *sql.DB
	// Heartbeats, if set, is used for the heartbeats and probes of a node, so that they do not wait for loads
	// and saves. Dialect.Load then gets this pool. It needs two connections. The store owns it.
	Heartbeats *sql.DB
	// Close, if set, is called when the store is closed, to release the dialect's resources.
	Close func() error
}

// Store is an orm.Store over database/sql.
type Store struct {
	db    *sql.DB
	saves *sql.DB
	reads *sql.DB
	d     *Dialect
	opts  Options

	readers, writers fifo
	share            *share.Share // of reads
	counter          counts.Counter
	batcher          *reads.Batcher // may be nil

	tables sync.Map // *orm.Table -> *Statements
}

// New returns a store on db. The store takes ownership of db.
func New(db *sql.DB, d *Dialect, opts Options) *Store {
	if opts.Prefix == "" {
		opts.Prefix = "doc_"
	}
	s := &Store{db: db, saves: db, reads: db, d: d, opts: opts}
	if opts.Saves != nil {
		s.saves = opts.Saves
	}
	if opts.Reads != nil {
		s.reads, s.readers, s.writers = opts.Reads, newFIFO(opts.Reads), newFIFO(db)
	}
	s.share = share.New(s.reads.Stats().MaxOpenConnections)
	s.batcher = s.newBatcher()
	s.counter.DB = s.countsDatabase()
	return s
}

var _ orm.Store = (*Store)(nil)

// maxBatchBytes keeps a statement below the smallest common packet limits.
const maxBatchBytes = 4 << 20

// Capabilities implements orm.Store.
func (s *Store) Capabilities() orm.Capabilities {
	return orm.Capabilities{Writers: max(1, s.opts.Writers), MaxBatchBytes: maxBatchBytes}
}

// Close closes the database handle.
func (s *Store) Close() error {
	if s.batcher != nil {
		s.batcher.Close()
	}
	err := s.db.Close()
	for _, db := range []*sql.DB{s.opts.Schema, s.opts.Saves, s.opts.Reads, s.opts.Heartbeats} {
		if db != nil {
			err = errors.Join(err, db.Close())
		}
	}
	if s.opts.Close != nil {
		err = errors.Join(err, s.opts.Close())
	}
	return err
}

func (s *Store) statements(t *orm.Table) *Statements {
	if st, ok := s.tables.Load(t); ok {
		return st.(*Statements)
	}
	st := s.d.Statements(t, s.opts.Prefix)
	st.db = s.db
	st.empty = s.newEmptyRows(st)
	got, _ := s.tables.LoadOrStore(t, st)
	return got.(*Statements)
}

// fail classifies a driver error, and adds the remedy for a missing table or
// column.
func (s *Store) fail(st *Statements, err error) error {
	if err == nil {
		return nil
	}
	err = s.d.Classify(err)
	if errors.Is(err, orm.ErrSchema) {
		return st.Missing(err)
	}
	return err
}

// Migrate implements orm.Store.
func (s *Store) Migrate(ctx context.Context, tables []*orm.Table) error {
	if s.d.KeepExisting == "" || s.d.Tables == "" || s.d.Install == nil {
		return fmt.Errorf("%s: %w: the Dialect needs KeepExisting, Tables and Install", s.d.Name, orm.ErrConfig)
	}
	var list []*Statements
	for _, t := range tables {
		st := s.statements(t)
		if n := utf8.RuneCountInString(st.Name); s.d.MaxName > 0 && n > s.d.MaxName {
			return fmt.Errorf("%w: %s: the table's name %s has %d characters, at most %d are possible: choose a shorter Options.Prefix",
				orm.ErrConfig, s.d.Name, st.Name, n, s.d.MaxName)
		}
		list = append(list, st)
	}
	unchecked := s.withoutCurrent(ctx, list)
	if len(list) > 0 && len(unchecked) == 0 {
		return nil
	}
	conn, err := s.schemaConn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close() // it goes back to the pool
	if err := s.checkEngine(ctx, conn, unchecked); err != nil {
		return fmt.Errorf("%s: %w", s.d.Name, err)
	}
	m := s.migrator(conn)
	refill := false
	if list, err = m.Outdated(ctx, unchecked); err == nil && s.d.LockBegins {
		refill, err = m.onlyRefill(ctx, list)
	}
	switch {
	case err != nil:
	case len(list) == 0:
		refill = false
	case refill:
		_ = conn.Close() // release the pool's only connection, which refill and saves need
		err = s.refill(ctx, list)
	default:
		err = s.migrate(ctx, conn, m, list)
	}
	if err == nil && !refill {
		err = inspect(ctx, m, unchecked)
	}
	if err == nil {
		return nil
	}
	if errors.Is(s.d.Classify(err), identity.ErrForbidden) {
		err = fmt.Errorf("%w: %w", orm.ErrRefused, err)
	}
	return fmt.Errorf("%s: %w", s.d.Name, err)
}

// schemaConn returns a connection for schema changes.
func (s *Store) schemaConn(ctx context.Context) (*sql.Conn, error) {
	if s.opts.Schema != nil {
		return s.opts.Schema.Conn(ctx)
	}
	return s.db.Conn(ctx)
}

// maxSchemaAttempts ends changeSchema after about two minutes of pauses, because saves may queue behind each attempt.
const maxSchemaAttempts = 12

// changeSchema runs an optional schema change, and repeats it while the table is in use. Migrate can use
// the connection between the attempts.
func (s *Store) changeSchema(ctx context.Context, change func(Querier) error) error {
	attempts := 0
	again := func(err error) bool { return attempts < maxSchemaAttempts && s.d.Busy != nil && s.d.Busy(err) }
	return Patiently(ctx, again, func() error {
		attempts++
		conn, err := s.schemaConn(ctx)
		if err != nil {
			return err
		}
		defer conn.Close() // it goes back to the pool
		return change(conn)
	})
}

// refill fills the columns of tables in an in-process database. It releases the
// connection after each page, so that loads and saves can continue.
func (s *Store) refill(ctx context.Context, list []*Statements) error {
	for _, st := range list {
		var cursor fillCursor
		for more := st.canFill(); more; {
			conn, err := s.db.Conn(ctx)
			if err != nil {
				return err
			}
			m := s.migrator(conn)
			m.Retry, m.Begin = s.d.Retry, "BEGIN IMMEDIATE"
			more, err = m.fillPage(ctx, st, &cursor)
			_ = conn.Close()
			if err != nil {
				return fmt.Errorf("fill columns of %s: %w", st.Name, err)
			}
		}
	}
	return nil
}

func (s *Store) migrate(ctx context.Context, conn *sql.Conn, m *Migrator, list []*Statements) (err error) {
	if s.d.Lock != nil {
		if err := s.d.Lock(ctx, conn); err != nil {
			return fmt.Errorf("lock the schema: %w", err)
		}
		defer func() {
			if failed := s.unlock(ctx, conn); err == nil {
				err = failed
			}
		}()
	}
	for _, st := range list {
		if err := m.Migrate(ctx, st); err != nil {
			return err
		}
	}
	return s.checkEngine(ctx, conn, list) // a server can substitute the engine of a new table
}

// unlock releases the schema lock. If the lock is a transaction
// (Dialect.LockBegins), unlock commits it, and an error means that the
// migration was not applied.
func (s *Store) unlock(ctx context.Context, conn *sql.Conn) error {
	ctx = context.WithoutCancel(ctx)
	_, err := conn.ExecContext(ctx, s.d.Unlock)
	if err == nil || !s.d.LockBegins {
		return nil // any other lock ends with the session at the latest
	}
	_, _ = conn.ExecContext(ctx, "ROLLBACK") // err is the reason
	return err
}

func (s *Store) migrator(conn *sql.Conn) *Migrator {
	m := &Migrator{
		Exec: func(ctx context.Context, query string, args ...any) (int64, error) {
			res, err := conn.ExecContext(ctx, query, args...)
			if err != nil {
				return 0, err
			}
			return res.RowsAffected()
		},
		Scan: func(ctx context.Context, each func(func(...any) error) error, query string, args ...any) error {
			return scan(ctx, conn, each, query, args...)
		},
		Columns: func(ctx context.Context, table string) (map[string]string, error) {
			return s.d.Columns(ctx, conn, table)
		},
		HasIndex: func(ctx context.Context, table, index string) (bool, error) {
			return s.d.HasIndex(ctx, conn, table, index)
		},
		Busy: s.d.Busy,
	}
	if s.d.Indexed != nil {
		m.Indexed = func(ctx context.Context, table string) (map[string]bool, error) { return s.d.Indexed(ctx, conn, table) }
	}
	if s.d.Alter != nil {
		m.Alter = func(ctx context.Context, sql string) error { return s.d.Alter(ctx, conn, sql) }
	}
	if s.d.AddIndex != nil {
		m.AddIndex = func(ctx context.Context, st *Statements, c orm.Column) error { return s.d.AddIndex(ctx, conn, st, c) }
	}
	if !s.d.LockBegins {
		m.Retry = s.d.Retry
	}
	return m
}

func scan(ctx context.Context, q Querier, each func(func(...any) error) error, query string, args ...any) error {
	rows, err := q.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close() // reading reports errors
	for rows.Next() {
		if err := each(rows.Scan); err != nil {
			return err
		}
	}
	return rows.Err()
}

// query is scan on a connection for reads.
func (s *Store) query(ctx context.Context, class share.Class, each func(func(...any) error) error, query string, args ...any) error {
	s.share.Resize(s.reads.Stats().MaxOpenConnections) // the pool's owner may have changed it
	if err := s.share.Enter(ctx, class); err != nil {
		return err
	}
	defer s.share.Leave(class)
	if err := s.readers.enter(ctx); err != nil {
		return err
	}
	defer s.readers.leave(ctx)
	return scan(ctx, s.poolFor(ctx, s.reads), each, query, args...)
}

// Strings returns the first column of a query, for dialects.
func Strings(ctx context.Context, q Querier, query string, args ...any) ([]string, error) {
	var out []string
	err := scan(ctx, q, func(read func(...any) error) error {
		var v string
		err := read(&v)
		out = append(out, v)
		return err
	}, query, args...)
	return out, err
}

// Set returns the first column of a query as a set, for dialects.
func Set(ctx context.Context, q Querier, query string, args ...any) (map[string]bool, error) {
	list, err := Strings(ctx, q, query, args...)
	set := make(map[string]bool, len(list))
	for _, v := range list {
		set[v] = true
	}
	return set, err
}

// Pairs returns the second column of a query by the first one, for dialects.
func Pairs(ctx context.Context, q Querier, query string, args ...any) (map[string]string, error) {
	out := make(map[string]string)
	err := scan(ctx, q, func(read func(...any) error) error {
		var k, v string
		err := read(&k, &v)
		out[k] = v
		return err
	}, query, args...)
	return out, err
}

// LoadFence implements orm.Store.
func (s *Store) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	if err := s.writers.enter(ctx); err != nil {
		return orm.Row{}, err
	}
	defer s.writers.leave(ctx)
	st := s.statements(t)
	for attempt := 0; ; attempt++ {
		row, err := s.d.Load(ctx, s.poolFor(ctx, s.db), st, key, first)
		switch {
		case errors.Is(err, sql.ErrNoRows):
			return orm.Row{}, s.refused(ctx, st, key, first)
		case err != nil && attempt < maxRetries && s.d.Retry(err):
			continue
		}
		return row, s.fail(st, err)
	}
}

// refused returns the FencedError for a row that a newer owner has loaded.
func (s *Store) refused(ctx context.Context, st *Statements, key string, first orm.Token) error {
	fenced := &orm.FencedError{Key: key, Owner: first.Fence()}
	err := scan(ctx, s.db, func(read func(...any) error) (err error) {
		_, fenced.Row, err = ReadToken(read)
		return err
	}, st.Tokens(1), key)
	if err != nil {
		return s.fail(st, err)
	}
	return fenced
}

// Find implements orm.Store.
func (s *Store) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	return s.emptyRows(t).Find(ctx, q)
}

// maxRetries is how often a transaction that the database rolled back (a
// deadlock) is repeated at once; after that, orm.DB repeats it with a pause.
const maxRetries = 3

// Save implements orm.Store. It writes all groups that are not fenced in one transaction.
func (s *Store) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if refusal := bulk.Of(s.d).Refusal; refusal != nil && !s.isHeartbeat(ctx) {
		if err := refusal(); err != nil {
			return nil, err
		}
	}
	if err := s.writers.enter(ctx); err != nil {
		return nil, err
	}
	defer s.writers.leave(ctx)
	if s.isHeartbeat(ctx) {
		outcomes, err := s.saveHeartbeat(ctx, groups)
		if err != nil || outcomes != nil {
			return outcomes, err
		}
	}
	if limit := orm.LockLimit(ctx); limit > 0 && s.d.LimitLocks != nil {
		return s.saveLimited(ctx, groups, limit)
	}
	return s.save(ctx, s.poolFor(ctx, s.saves), groups)
}

// saveLimited is Save on a connection that has a limit on row locks for the
// duration of the call.
func (s *Store) saveLimited(ctx context.Context, groups []orm.Group, limit time.Duration) ([]orm.Outcome, error) {
	conn, err := s.poolFor(ctx, s.saves).Conn(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Close() // it goes back to the pool
	set, reset := s.d.LimitLocks(limit)
	defer func() {
		if _, err := conn.ExecContext(ctx, reset); err != nil {
			_ = conn.Raw(func(any) error { return driver.ErrBadConn }) // makes the pool discard it
		}
	}()
	if _, err := conn.ExecContext(ctx, set); err != nil {
		return nil, err
	}
	return s.save(ctx, conn, groups)
}

// beginner is *sql.DB or *sql.Conn.
type beginner interface {
	BeginTx(ctx context.Context, opts *sql.TxOptions) (*sql.Tx, error)
}

func (s *Store) save(ctx context.Context, db beginner, groups []orm.Group) ([]orm.Outcome, error) {
	plan := PlanSave(emptyrows.WithNulls(groups, s.emptyRows))
	for attempt := 0; ; {
		fenced, err := s.try(ctx, db, plan)
		switch {
		case err != nil && attempt < maxRetries && s.d.Retry(err):
			attempt++
		case err != nil:
			return nil, err
		case len(fenced) == 0:
			return plan.Outcomes, nil
		default:
			plan.Drop(fenced)
		}
	}
}

// try runs the transaction. When it finds fenced writes, it changes nothing and
// returns them.
func (s *Store) try(ctx context.Context, db beginner, plan *SavePlan) (fenced []*orm.Write, err error) {
	if len(plan.Tables) == 0 {
		return nil, nil
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return nil, err
	}
	defer tx.Rollback() // after Commit it does nothing
	wrote := false
	for _, part := range plan.Tables {
		st := s.statements(part.Table)
		if part.Mode != orm.Update {
			if len(fenced) > 0 {
				break
			}
			if err := st.insertOrRemove(ctx, tx, part); err != nil {
				return nil, s.fail(st, fmt.Errorf("table %s: %w", st.Name, err))
			}
			continue
		}
		all, err := s.d.Update(ctx, tx, st, part.Writes)
		if err != nil {
			return nil, s.fail(st, err)
		}
		if all {
			wrote = true
			continue
		}
		behind, err := s.unapplied(ctx, tx, st, part.Writes)
		if err != nil {
			return nil, s.fail(st, err)
		}
		fenced = append(fenced, behind...)
	}
	if len(fenced) > 0 {
		return fenced, nil
	}
	if !wrote && s.d.Touch != nil {
		w := plan.Tables[0].Writes[0]
		if err := s.d.Touch(ctx, tx, s.statements(w.Table), w.Key); err != nil {
			return nil, s.fail(s.statements(w.Table), err)
		}
	}
	return nil, tx.Commit()
}

// unapplied returns the writes whose rows do not carry their token.
func (s *Store) unapplied(ctx context.Context, q Querier, st *Statements, writes []*orm.Write) ([]*orm.Write, error) {
	keys := make([]string, len(writes))
	for i, w := range writes {
		keys[i] = w.Key
	}
	tokens, err := s.tokens(ctx, q, st, keys)
	if err != nil {
		return nil, err
	}
	var behind []*orm.Write
	for _, w := range writes {
		if token, ok := tokens[w.Key]; !ok || token != w.Token {
			behind = append(behind, w)
		}
	}
	return behind, nil
}

// tokens returns the tokens of the rows that exist, by key.
func (s *Store) tokens(ctx context.Context, q Querier, st *Statements, keys []string) (map[string]orm.Token, error) {
	tokens := make(map[string]orm.Token, len(keys))
	for part := range slices.Chunk(keys, 100) {
		args := make([]any, len(part))
		for i, key := range part {
			args[i] = key
		}
		err := scan(ctx, q, func(read func(...any) error) error {
			key, token, err := ReadToken(read)
			tokens[key] = token
			return err
		}, st.Tokens(len(args)), args...)
		if err != nil {
			return nil, err
		}
	}
	return tokens, nil
}

// ReadToken reads a result row of Tokens.
func ReadToken(read func(...any) error) (key string, token orm.Token, err error) {
	var generation, epoch, seq int64
	err = read(&key, &generation, &epoch, &seq)
	return key, orm.Token{Generation: uint64(generation), Epoch: uint64(epoch), Seq: uint64(seq)}, err
}

// Tokens returns the statement that reads the tokens of n keys.
func (s *Statements) Tokens(n int) string {
	return fmt.Sprintf("SELECT doc_key, generation, epoch, seq FROM %s WHERE doc_key IN (%s)",
		s.Quoted(), s.Dialect.Params(1, n))
}
