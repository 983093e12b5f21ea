// SPDX-License-Identifier: MIT

package identity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

// Table and Key locate the Record in a database.
const (
	Table = "troupe_cluster"
	Key   = "troupe:cluster"
)

// SchemaKey is the row of the Table with the record of package schema. It sorts after Key, because older versions read the first row.
const SchemaKey = "troupe:schema"

// ErrNoTable reports that the database has no Table.
var ErrNoTable = errors.New("the database has no table " + Table)

// ErrForbidden reports that the database permanently refuses the node's writes to a table.
var ErrForbidden = errors.New("check the privileges of the database role")

// FullRemedy is the advice for ErrFull.
const FullRemedy = "close other clients, raise the server's limit, or lower pool_max_conns in the database URL of each process"

// ErrFull is in the error of a request for which the database server has had no connection.
var ErrFull = errors.New("the database server has no free connection; " + FullRemedy)

// RequestTimeout limits each request of a Database to its store, except in Create and in the filling of indexes.
const RequestTimeout = 10 * time.Second

// ErrInterfered reports that another node has written a record at the same time.
var ErrInterfered = errors.New("another node has written the record")

// ErrClosed reports that the Database has been closed.
var ErrClosed = errors.New("the database is closed")

// Database is implemented by package orm. Any goroutine may call the methods. Except for Create, Scan and the filling of indexes, they
// use a connection of their own, and so do not wait for the loads and saves of actors.
type Database interface {
	// Shared reports whether the store is made for several processes. Other stores get no heartbeats.
	Shared() bool
	// Create creates the Table.
	Create(ctx context.Context) error
	// Read writes nothing. With ErrNoTable, it still sets Record.Noted.
	Read(ctx context.Context) (Record, error)
	// Swap replaces was with next, and reports false if another writer has interfered. The zero
	// Record stands for none.
	Swap(ctx context.Context, was, next Record) (bool, error)
	// CheckWritable fails on a server that accepts no writes, such as a standby. It changes nothing.
	CheckWritable(ctx context.Context) error
	// CheckTables is CheckWritable for each document table of a shared store.
	CheckTables(ctx context.Context) error
	// Probe checks that the node can write. It writes nothing if the node has just renewed a Lease. After a failed
	// load or a stalled request, it is ProbeThoroughly until that succeeds. It also repeats the store's check of its engine.
	Probe(ctx context.Context, node string) error
	// ProbeThoroughly reads and writes a large row of this node in the Table.
	ProbeThoroughly(ctx context.Context, node string) error
	// CloseIdle closes the unused connections for loads and saves.
	CloseIdle()
	// Preconnect opens a few such connections in the background, if the server has room for them.
	Preconnect()
	// Scan returns the first page of each document table, by name.
	Scan(ctx context.Context) (map[string]Page, error)
	// Indexes returns a text that changes with the indexed fields of the documents.
	Indexes() string
	// FillIndexes refills the tables with an index that the previous holder of the Lease lacked, or has not finished
	// filling. predecessor is its Lease.Indexes, and not empty. It can block for minutes.
	FillIndexes(ctx context.Context, predecessor string) error
	// FillClusterIndexes records the indexes of a node, and refills those that a former member lacked, if that falls
	// to this node. It reports whether all of the node's indexes are filled. It can block for minutes.
	FillClusterIndexes(ctx context.Context, node string, members func() []string) (done bool, err error)
}

// requestGrace is enough for a few round trips to a distant database.
const requestGrace = 500 * time.Millisecond

// WithGrace returns a context that ends shortly after ctx, so that the requests in progress can finish.
func WithGrace(ctx context.Context) (context.Context, context.CancelFunc) {
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		sleep.For(longer, requestGrace)
		cancel()
	})
	return longer, func() {
		stop()
		cancel()
	}
}

// Holder is embedded in orm.DB, which thereby offers its Database without an exported method. It cannot be a
// private.Holder, because package private imports the root package, which calls Of.
type Holder struct{ db Database }

// Hold returns the Holder of db.
func Hold(db Database) Holder { return Holder{db} }

func (h Holder) database() Database { return h.db }

// Of returns the Database of a value that embeds a Holder, or nil.
func Of(service any) Database {
	holder, ok := service.(interface{ database() Database })
	if !ok || reflect.ValueOf(service).IsZero() {
		return nil
	}
	return holder.database()
}

// Read returns the record of a database that may lack the Table.
func Read(ctx context.Context, db Database) (Record, error) {
	r, err := db.Read(ctx)
	if errors.Is(err, ErrNoTable) {
		return r, nil
	}
	return r, err
}

// CheckSilent fails if a heartbeat replaces the record was. It takes Silence, unless the owner is known to have stopped.
func CheckSilent(ctx context.Context, db Database, was Record) error {
	for end := time.Now().Add(Silence); was.MayRun() && time.Now().Before(end); {
		if !sleep.For(ctx, checkEvery) {
			return ctx.Err()
		}
		now, err := db.Read(ctx)
		if err != nil {
			return fmt.Errorf("read the owner of the database: %w", err)
		}
		if !now.Identical(was) {
			return fmt.Errorf("%v is running, and is writing to the database; check -db, or stop all nodes first", now)
		}
	}
	return nil
}

// prepare returns the record, and creates the Table if it is missing.
func prepare(ctx context.Context, db Database) (Record, error) {
	r, err := db.Read(ctx)
	if !errors.Is(err, ErrNoTable) {
		return r, err
	}
	if err := db.Create(ctx); err != nil {
		return r, err
	}
	return db.Read(ctx)
}

// confirm returns verdict, unless that is a refusal and the record r may be from a standby, which can lag.
func confirm(ctx context.Context, db Database, r Record, verdict error) error {
	if !IsRefusal(verdict) {
		return verdict
	}
	return cmp.Or(isFromPrimary(ctx, db, r), verdict)
}

// isFromPrimary returns nil if the server accepts writes, and still has the owner of r.
func isFromPrimary(ctx context.Context, db Database, r Record) error {
	if err := db.CheckWritable(ctx); err != nil {
		return err
	}
	now, err := db.Read(ctx)
	sameOwner := now.ID == r.ID && now.Newest() == r.Newest()
	if err == nil && !sameOwner {
		return errChanged
	}
	return err
}

var errChanged = errors.New("another process has changed the owner of the database")

func swap(ctx context.Context, db Database, was, next Record) error {
	swapped, err := db.Swap(ctx, was, next)
	if err == nil && !swapped {
		return errChanged
	}
	return err
}

// Reserve gives the database to a generation that has not started yet, unless it has that or a later
// one. cluster and node may be empty.
func Reserve(ctx context.Context, db Database, cluster, node string, generation uint64) error {
	was, err := prepare(ctx, db)
	if err != nil || was.Generation >= generation {
		return err
	}
	next := Cluster{Name: cluster, ID: randomID(), Generation: generation, Former: was.lineage()}
	return swap(ctx, db, was, Record{Cluster: next, Node: node})
}

// Clear removes the owner of a database.
func Clear(ctx context.Context, db Database) error {
	was, err := Read(ctx, db)
	if err != nil || was.ID == "" {
		return err
	}
	return swap(ctx, db, was, Record{})
}

// Disown makes the database of a standalone node usable for any other.
func Disown(ctx context.Context, db Database) error {
	return update(ctx, db, func(l *Lease) bool {
		*l = Lease{Term: l.Term, Released: true}
		return true
	})
}

type precheckKey struct{}

// WithPrecheck makes orm.Open call check before it creates or alters a table.
func WithPrecheck(ctx context.Context, check func(Database) error) context.Context {
	return context.WithValue(ctx, precheckKey{}, check)
}

// HasPrecheck reports whether ctx is from WithPrecheck.
func HasPrecheck(ctx context.Context) bool { return ctx.Value(precheckKey{}) != nil }

// Precheck calls the function of WithPrecheck, if ctx has one.
func Precheck(ctx context.Context, db Database) error {
	if check, ok := ctx.Value(precheckKey{}).(func(Database) error); ok {
		return check(db)
	}
	return nil
}
