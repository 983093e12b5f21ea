// SPDX-License-Identifier: MIT

// How a change reaches the database:
//
//	turn ends ──> owner is listed ──> (FlushEvery/2 later, on the actor's turn)
//	              compare with shadow ──> encode ──> group ──> committer
//	              many groups, one transaction ──> store ──> clean
//
// Change detection uses a plan that is compiled at startup, so any struct works without generated
// code, and adjacent plain fields cost one memory comparison.

package orm

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/syncmap"
	"github.com/troupe-go/troupe/orm/internal/shards"
)

// DB binds document types to a store and writes changes in the background. One DB serves all actors
// of a node. It is safe for concurrent use. Owners with the same fence must not load a document
// through two DBs.
//
// From Open to Close, a DB runs one flusher goroutine, Config.Writers committer goroutines, one
// goroutine that retries isolated failing groups, Config.Writers+1 writers of transactions and, if the
// store implements FenceLater, one that writes fences. Other goroutines occasionally
// remove the rows of actors that were never stored.
type DB struct {
	baselines sync.Pool // of *baseline
	identityHolder
	privateHolder

	store   Store
	cfg     Config
	log     *slog.Logger
	repeats loglimit.Limiter // for the log lines of an outage
	// shardFailures is nil for a store without shards.
	shardFailures shards.Failures
	// volatile is true if a database crash can lose the fence of a load (Capabilities.VolatileLoads).
	volatile bool
	// exclusive is Capabilities.Exclusive.
	exclusive bool
	begun     time.Time
	types     map[reflect.Type]*Type // read-only after Open
	loads     loadNumbers
	later     FenceLater // the store; nil unless it implements FenceLater and Config allows that
	fences    fencer
	txQueue   txQueue
	txTables  tableCache
	// installCreates is Capabilities.InstallCreates. isWrapped is true if Capabilities.Self is another store.
	installCreates, isWrapped bool
	// shortLived has the types whose empty rows are purged. It is read-only after the node has started.
	shortLived map[*Type]bool
	removals   removals
	// backgroundQueue has the groups of backgroundParticipant.
	backgroundQueue txQueue

	ctx    context.Context // ends when Close gives up waiting
	cancel context.CancelFunc
	quit   chan struct{} // closed by Close: stop flushing
	done   sync.WaitGroup

	// flushEvery is the shortest of Config.FlushEvery and the types' own intervals.
	flushEvery time.Duration
	// urgentBefore is in nanoseconds since begun. Earlier changes are not postponed, because the node lease may end.
	urgentBefore atomic.Int64

	touched touchedList
	queue   commitQueue
	lost    losses
	stats   counters
	trouble trouble
	behind  atomic.Bool // the oldest unsaved change is over MaxUnsavedAge

	owner *identityStore
	// foreignTables maps the name of a table for which this DB has no type to its *Table.
	foreignTables syncmap.Map

	// allowsDrafts is set by private.AllowDrafts.
	allowsDrafts bool
	// hasUnknown holds each *Type whose unknown members have been logged.
	hasUnknown syncmap.Map
	// sharingChecks maps each *Type that was saved to its *sharingCheck.
	sharingChecks syncmap.Map
	// links is the table of links of history. It is nil unless a type has marked fields.
	links *Table
	// era counts the calls of ClearFences on this database before Open, if it has history.
	era uint64
	// historyWarned holds the warnings of history that have been logged, with their types.
	historyWarned syncmap.Map

	mu    sync.Mutex
	units map[string]*unit // by key
	close bool
}

// Open creates the tables of cfg.Types in store and starts the background writers. On success the
// DB owns store; on failure the caller still owns it. Open blocks on the database.
func Open(ctx context.Context, store Store, cfg Config) (*DB, error) {
	can := store.Capabilities()
	cfg, err := cfg.withDefaults(can)
	if err != nil {
		return nil, err
	}
	db := newDB(store, cfg)
	db.allowsDrafts = private.AllowsDrafts(ctx)
	tables, err := db.addTypes(cfg.Types)
	if err != nil {
		return nil, err
	}
	db.privateHolder = private.Hold[privateMethods](privateDB{db})
	db.owner = newIdentityStore(db)
	db.identityHolder = identity.Hold(db.owner)
	ctx = db.owner.conns.Introduce(ctx)
	if err := db.owner.precheck(ctx); err != nil {
		return nil, err
	}
	if err := store.Migrate(ctx, tables); err != nil {
		return nil, fmt.Errorf("orm: create tables: %w", err)
	}
	if db.era, err = db.storedEra(ctx); err != nil {
		return nil, err
	}
	db.queue.init(cfg)
	db.fences.init()
	db.stats.metrics = cfg.Metrics
	db.ctx, db.cancel = context.WithCancel(context.Background())
	db.done.Add(2 + cfg.Writers)
	go db.runFlusher()
	go db.runAside()
	if later, ok := store.(FenceLater); ok && !db.cfg.FenceFirst {
		db.later = later
		db.installCreates, db.isWrapped = can.InstallCreates, can.Self != nil && can.Self != store
		db.done.Add(1)
		go db.runFencer()
	}
	for range cfg.Writers {
		go db.runCommitter()
	}
	db.startTransactionWriters(&db.txQueue, cfg.Writers)
	db.startTransactionWriters(&db.backgroundQueue, 1)
	return db, nil
}

// newDB returns a DB that has made no request and runs no goroutine. cfg must have its defaults.
func newDB(store Store, cfg Config) *DB {
	can := store.Capabilities()
	return &DB{
		store: store, cfg: cfg, log: cfg.Logger, volatile: can.VolatileLoads, exclusive: can.Exclusive, shardFailures: can.Shards,

		begun: time.Now(),
		types: make(map[reflect.Type]*Type),
		quit:  make(chan struct{}),
		units: make(map[string]*unit),

		shortLived: make(map[*Type]bool),
		flushEvery: cfg.FlushEvery,
	}
}

func (db *DB) addTypes(types []*Type) ([]*Table, error) {
	var tables []*Table
	names := make(map[string]bool)
	for _, t := range types {
		switch {
		case t.err != nil:
			return nil, t.err
		case t.name == identity.Table:
			return nil, fmt.Errorf("%w: the name %q is reserved for the owner of the database", ErrConfig, t.name)
		case t.name == purgeTable:
			return nil, fmt.Errorf("%w: the name %q is reserved for the purge of deleted documents", ErrConfig, t.name)
		case names[t.name]:
			return nil, fmt.Errorf("%w: two document types are named %q", ErrConfig, t.name)
		case db.types[t.goType] != nil:
			return nil, fmt.Errorf("%w: %v is both %q and %q", ErrConfig, t.goType, db.types[t.goType].name, t.name)
		}
		if err := db.addFlushInterval(t); err != nil {
			return nil, err
		}
		names[t.name] = true
		db.types[t.goType] = t
		if t.shortLived {
			db.shortLived[t] = true
		}
		tables = append(tables, t.table)
	}
	history, err := db.historyTables(types)
	return append(tables, history...), err
}

func (db *DB) isClosed() bool {
	db.mu.Lock()
	defer db.mu.Unlock()
	return db.close
}

// Close finishes pending writes and closes the store. Stop the node first: actors save their
// documents on deactivation, and Close does not write changes that no flush has picked up.
//
// If ctx ends first, Close abandons the pending writes and reports their number in its error. The
// error also reports how many actors have ended with unsaved changes since Open. Pending fences
// (FenceLater) get one more attempt and are then dropped without an error, because an owner whose
// fence is not in the database has saved nothing.
func (db *DB) Close(ctx context.Context) error {
	db.mu.Lock()
	if db.close {
		db.mu.Unlock()
		return ErrClosed
	}
	db.close = true
	db.mu.Unlock()
	close(db.quit)
	db.txQueue.shut()
	db.backgroundQueue.shut()
	await(ctx, db.queue.shut())
	await(ctx, db.fences.shut())
	db.removals.await(ctx)
	var err error
	if n := db.queue.docs(); n > 0 {
		err = fmt.Errorf("orm: close: %d documents unsaved: %w", n, ctx.Err())
	}
	db.cancel()
	db.done.Wait()
	db.abandonAside()
	db.queue.abandon()
	return errors.Join(err, db.lost.err(), db.store.Close())
}

// goUnlessClosed runs fn on a goroutine, and reports false instead if the DB is closed. Close cancels db.ctx
// and then waits for the goroutine.
func (db *DB) goUnlessClosed(fn func()) bool {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.close {
		return false
	}
	db.done.Go(fn)
	return true
}

// await waits until done is closed or ctx ends.
func await(ctx context.Context, done <-chan struct{}) {
	select {
	case <-done:
	case <-ctx.Done():
	}
}

// typeOf returns the registered type of a Go type.
func (db *DB) typeOf(t reflect.Type) (*Type, error) {
	if db == nil {
		return nil, fmt.Errorf("%w: the *orm.DB is nil: check the error of orm.Open", ErrConfig)
	}
	if typ := db.types[t]; typ != nil {
		return typ, nil
	}
	return nil, fmt.Errorf("%w: %v: add orm.Document[%v](...) to server.Config.Documents, or to orm.Config.Types", ErrUnknownType, t, t)
}

// unitOf returns the unit of owner, whose key is key, and creates it if necessary. It ends the unit of an
// earlier activation with that key, which the caller's load has fenced. An owner whose unit has ended gets no
// new one, because it would then save only some of its documents.
func (db *DB) unitOf(owner Owner, key string) (*unit, error) {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.close {
		return nil, ErrClosed
	}
	if u := db.units[key]; u != nil {
		if u.belongsTo(owner) {
			if u.ended.Load() {
				return nil, errReplaced
			}
			return u, nil
		}
		u.superseded.Store(true)
		u.ended.Store(true)
	}
	u := &unit{db: db, owner: owner, actor: actorOf(owner), key: key, turns: owner}
	u.flush = u.runFlush
	db.units[key] = u
	owner.Attach(u)
	return u, nil
}

func (db *DB) forget(u *unit) {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.units[u.key] == u {
		delete(db.units, u.key)
	}
}

// runFlusher schedules change detection for the units whose actors have run. A unit is compared half a
// FlushEvery after the turn, which leaves the other half for the comparison and the write.
func (db *DB) runFlusher() {
	defer db.done.Done()
	tick := time.NewTicker(max(db.flushEvery/4, time.Millisecond))
	defer tick.Stop()
	renew := time.NewTicker(renewEvery)
	defer renew.Stop()
	for {
		select {
		case <-db.quit:
			return
		case now := <-tick.C:
			db.flushDue(now)
		case <-renew.C:
			db.renewEmptyRows()
		}
	}
}

// flushesPerYield is well below the node's default MaxParked.
const flushesPerYield = 32

// flushDue yields between flushes, so that the node's workers are reused instead of a new one starting
// for each flush. On a busy CPU it soon stops yielding.
func (db *DB) flushDue(now time.Time) {
	db.watchBacklog(now)
	due := now.Add(-db.flushEvery / 2)
	for n := 1; db.flushOldest(due); n++ {
		if n%flushesPerYield == 0 && time.Since(now) < db.flushEvery/50 {
			runtime.Gosched()
		}
	}
}

// flushOldest schedules the flush of the oldest unit that was touched at or before due. It reports false
// if there is none, or if the queue is full. Any goroutine may call it.
func (db *DB) flushOldest(due time.Time) bool {
	if db.fullForFlushes() {
		return false
	}
	u := db.touched.pop(due)
	if u == nil {
		return false
	}
	if !u.ended.Load() && u.turns.Do(u.flush) != nil {
		u.end() // the owner has stopped
	}
	return true
}

// full reports whether the commit queue is full. Changes then stay in their actors, which is backpressure.
func (db *DB) full() bool {
	all, _ := db.queue.waitingBytes()
	return all >= db.cfg.MaxPendingBytes
}

// fullForFlushes is full for periodic flushes. They always have 1/4 of MaxPendingBytes, because Save
// ignores the limit, and could keep the queue full.
func (db *DB) fullForFlushes() bool {
	all, lazy := db.queue.waitingBytes()
	return all >= db.cfg.MaxPendingBytes && 4*lazy >= db.cfg.MaxPendingBytes
}

const behindRemedy = "check that the database is reachable; if it is too slow, give it more capacity, or raise orm.Config.FlushEvery"

// watchBacklog refuses loads while the oldest unsaved change is older than MaxUnsavedAge.
func (db *DB) watchBacklog(now time.Time) {
	if db.cfg.MaxUnsavedAge < 0 {
		return
	}
	age := db.oldest(now, false)
	behind := age > db.cfg.MaxUnsavedAge
	if db.behind.Swap(behind) != behind {
		if behind {
			db.log.Error("orm: database is behind, refusing loads", "oldest_unsaved", age, "remedy", behindRemedy)
		} else {
			db.log.Info("orm: database has caught up, accepting loads")
		}
	}
}

// oldest returns the age of the oldest change that may be unsaved. With aside, it includes the isolated
// groups, which fail while the database accepts other writes.
func (db *DB) oldest(now time.Time, aside bool) time.Duration {
	since := db.queue.oldest(aside)
	if t := db.touched.oldest(); !t.IsZero() && (since.IsZero() || t.Before(since)) {
		since = t
	}
	if since.IsZero() {
		return 0
	}
	return max(0, now.Sub(since))
}
