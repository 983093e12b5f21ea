// SPDX-License-Identifier: MIT

// Package postgres is the document store on PostgreSQL.
//
//	cfg.Parts = append(cfg.Parts, postgres.Part(postgres.Options{}))
//
// With [Part], the server accepts the flag -db postgres://user:password@host:5432/game.
// [Options] tunes the store. [Open] is for a program without package server.
// docs/operate/databases.md is the guide.
//
// # Stored format
//
// Documents are stored as JSON in a text column; query them with data::jsonb. A jsonb column is not
// used because it would reduce throughput by 1/3, reorder fields, and reject the NUL character.
//
// A Save is one round trip: one UPDATE per table with array parameters, or one per row if there are few.
package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/orm/internal/counts"
	"github.com/troupe-go/troupe/orm/internal/reads"
	"github.com/troupe-go/troupe/orm/internal/share"
	"github.com/troupe-go/troupe/orm/internal/silence"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// Options configure a Store. A zero field has the documented default.
type Options struct {
	// Prefix is prepended to table names. Defaults to "doc_".
	Prefix string
	// Writers is the number of concurrent save transactions. Defaults to 2.
	Writers int
	// LoadConns bounds the connections for loads and queries. Defaults to what the DSN parameter
	// pool_max_conns leaves after Writers+2 connections for saves and heartbeats. Without that parameter
	// it is 16, or less on a server with a low connection limit.
	LoadConns int
	// PgBouncer adapts the store to a connection pooler in transaction mode: it prepares no
	// statements and sets no session parameters. The DSN parameter pgbouncer=true does the same.
	PgBouncer bool
}

// Store is a document store on PostgreSQL.
type Store struct {
	opts Options
	// saves commits durably. loads does not wait for the disk, so a server crash
	// can lose a fence. The owner of that fence has not saved since, because a
	// durable commit also flushes all earlier commits. That owner is refused at
	// its first save, so no acknowledged write is lost. Fences of generation 0
	// are always durable; see durably.
	saves, loads *pgxpool.Pool
	// reserved has the connection for the heartbeats and probes of a node. It commits durably.
	reserved *pgxpool.Pool
	limit    *conns.Limit
	// slots limits the connections of loads to what the server allows. singleLoad is set if that is one.
	slots      *conns.Slots
	singleLoad atomic.Bool
	// opened is closed when all pools exist. A pool with a minimum size connects earlier.
	opened chan struct{}
	// prepares is false if the DSN or Options.PgBouncer rules out prepared statements.
	prepares bool

	batcher *reads.Batcher
	share   *share.Share
	counter counts.Counter
	route   route
	primary primaryRule
	watch   *silence.Watch
	schema  schemaChoice
	engine  conns.Engine

	tables sync.Map // *orm.Table -> *statements
	// maxRowStatements is the constant of that name, except in tests.
	maxRowStatements int
}

// Open returns a store on the server that dsn names: a URL
// ("postgres://user:password@host:5432/database") or keywords
// ("host=... dbname=..."). docs/reference/sql-databases.md lists the parameters. Open does not connect yet.
//
// The store opens at most Writers+2+LoadConns connections, two more while it changes tables, and
// two more while a statement is slow.
func Open(ctx context.Context, dsn string, opts Options) (*Store, error) {
	if opts.Prefix == "" {
		opts.Prefix = "doc_"
	}
	cfg, err := configOf(dsn, &opts)
	if err != nil {
		return nil, fmt.Errorf("orm/postgres: %w", err)
	}
	fits := opts.LoadConns == 0
	opts.LoadConns = cmp.Or(opts.LoadConns, defaultLoadConns)
	s := &Store{
		opts: opts, slots: conns.NewSlots(opts.LoadConns), share: share.New(opts.LoadConns), opened: make(chan struct{}),
		schema: chooseSchema(cfg.ConnConfig.RuntimeParams, opts.PgBouncer), maxRowStatements: maxRowStatements,
	}
	s.singleLoad.Store(opts.LoadConns == 1)
	s.prepares = cfg.ConnConfig.DefaultQueryExecMode == pgx.QueryExecModeCacheStatement
	s.batcher = reads.New(reads.Database{One: s.readOne, Many: s.readMany, Conns: s.slots.Size})
	s.engine.Ask = s.askEngine
	s.counter.DB = s.countsDatabase()
	s.watch = silence.New(silence.Config{Limit: cfg.ConnConfig.ConnectTimeout, Slow: s.slowStatements, Dropped: s.dropped})
	cfg.BeforeConnect = s.beforeConnect
	cfg.ConnConfig.ValidateConnect = s.primary.validator(cfg.ConnConfig.ValidateConnect)
	err = s.openPools(ctx, cfg)
	s.limit = s.newLimit(fits)
	close(s.opened)
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

var _ orm.Store = (*Store)(nil)

// Capabilities implements orm.Store.
func (s *Store) Capabilities() orm.Capabilities {
	return orm.Capabilities{Writers: s.opts.Writers, VolatileLoads: true, InstallCreates: true, Self: s}
}

// Close closes all connections.
func (s *Store) Close() error {
	s.batcher.Close()
	s.limit.Close()
	for _, p := range []*pgxpool.Pool{s.saves, s.loads, s.reserved} {
		if p != nil { // Open may have failed
			p.Close()
		}
	}
	s.watch.Close() // last: the pools may wait for a silent server
	return nil
}

// LoadFence implements orm.Store, with one statement.
func (s *Store) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	s.requirePrimary()
	st := s.statements(t)
	row := orm.Row{Key: key, Token: first}
	load := st.load
	if first.Generation == 0 {
		load = s.durably(load)
	}
	err := s.repeat(ctx, s.loads, func(conn *pgx.Conn) error {
		var seq int64
		to := []any{&seq, &row.Schema, &row.Data}
		if first.Generation == 0 {
			to = append(to, new(string))
		}
		read := func(scan func(...any) error) error { return scan(to...) }
		err := s.queryRow(ctx, conn, read, load, sqldoc.LoadArgs(key, first)...)
		row.Token.Seq = uint64(seq)
		return err
	})
	if errors.Is(err, pgx.ErrNoRows) {
		return orm.Row{}, s.refused(ctx, st, key, first)
	}
	if err != nil {
		return orm.Row{}, fail(st, err)
	}
	return row, nil
}

// refused returns the FencedError for a row that a newer owner has loaded.
func (s *Store) refused(ctx context.Context, st *statements, key string, first orm.Token) error {
	var token orm.Token
	err := s.repeat(ctx, s.loads, func(conn *pgx.Conn) (err error) {
		_, token, err = sqldoc.ReadToken(conn.QueryRow(ctx, st.Tokens(1), key).Scan)
		return err
	})
	if err != nil {
		return fail(st, err)
	}
	return &orm.FencedError{Key: key, Row: token, Owner: first.Fence()}
}

// durably makes a statement that ends with a RETURNING clause survive a server crash. It adds a
// column that turns on synchronous_commit for that transaction only.
func (s *Store) durably(statement string) string {
	const column = ", set_config('synchronous_commit', 'on', true)"
	if s.engine.CanDistribute.Load() { // Citus refuses the function in that clause, also for the local tables that it manages
		return "WITH written AS (" + statement + ") SELECT *" + column + " FROM written"
	}
	return statement + column
}

// Find implements orm.Store.
func (s *Store) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	return s.emptyRows(t).Find(ctx, q)
}

// query runs fn within the queries' share of the connections. If loads have a single connection, a
// query that may be slow borrows a connection of the saves, which have at least two.
func (s *Store) query(ctx context.Context, class share.Class, fn func(*pgx.Conn) error) error {
	if err := s.share.Enter(ctx, class); err != nil {
		return err
	}
	defer s.share.Leave(class)
	p := s.loads
	if s.singleLoad.Load() && !class.IsLookup() {
		p = s.saves
	}
	return s.repeatOn(ctx, p, true, fn)
}

// repeat runs fn on a connection of p, or on the reserved connection if ctx asks for it.
// It runs fn again when the server did nothing: a deadlock, or a prepared
// statement that no longer fits because the table was altered or recreated.
// It also repeats a load, query or fence whose server has fallen silent. These are idempotent, but
// the second outcome of a save could hide that the first was applied.
func (s *Store) repeat(ctx context.Context, p *pgxpool.Pool, fn func(*pgx.Conn) error) error {
	return s.repeatOn(ctx, p, p == s.loads, fn)
}

func (s *Store) repeatOn(ctx context.Context, p *pgxpool.Pool, idempotent bool, fn func(*pgx.Conn) error) error {
	if conns.IsReserved(ctx) {
		p = s.reserved
	}
	for attempt := 0; ; attempt++ {
		drops := s.watch.Drops()
		err := s.use(ctx, p, fn)
		if broken(err) && s.watch.Drops() != drops { // pgx does not always keep the cause
			err = silence.ErrSilent
		}
		switch c := code(err); {
		case c == "42804" || c == "0A000":
			if attempt > 0 {
				return err
			}
			p.Reset()
		case c == "25006": // read-only: after a failover, leave the server that was the primary
			s.reconnect(false)
			return err
		case idempotent && attempt == 0 && errors.Is(err, silence.ErrSilent):
		case !deadlocked(err) || attempt >= maxRetries:
			return err
		case !sleep.For(ctx, deadlockPause<<attempt):
			return err
		}
	}
}

// maxRetries is how often the store repeats a deadlocked transaction; after that, orm.DB repeats it.
const maxRetries = 3

// deadlockPause lets the other transaction of a deadlock take its row. PostgreSQL does not reserve a row for a
// waiting transaction, so an immediate repeat can take the row first, and cause the same deadlock.
const deadlockPause = 100 * time.Millisecond
