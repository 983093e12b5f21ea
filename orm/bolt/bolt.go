// SPDX-License-Identifier: MIT

// Package bolt is the embedded document store: one file, no server, pure Go. It is the default of
// package server, so only a program without that package imports it:
//
//	store, err := bolt.Open("game.db", bolt.Options{})
//	db, err := orm.Open(ctx, store, orm.Config{Types: documents})
//
// [Open] returns the [Store]. The file is locked while it is open, so only one Store in one process can
// use it. A load therefore needs no disk write: its fence stays in memory until the document is first
// saved. If the process crashes, all owners that the fence would have excluded end with it.
//
// Every Save is one transaction with one fsync.
package bolt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/troupe-go/troupe/internal/storefile"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// Options configure a Store. A zero field has the documented default.
type Options struct {
	// LockTimeout limits how long Open waits for another process to unlock the file. Defaults to 1
	// s.
	LockTimeout time.Duration
	// MaxFences limits the number of fences in memory, one for each document that was loaded but
	// not saved. At the limit they are written to the file. Defaults to 100,000, which is about 20
	// MB.
	MaxFences int
	// ReadOnly opens an existing file for orm.Check. Writes then fail.
	ReadOnly bool
}

// Store is a document store in one file.
type Store struct {
	db        *bbolt.DB
	maxFences int
	// share keeps scans to half of the CPUs, and all queries to one for each CPU.
	share *share.Share

	saving sync.Mutex // one Save at a time; taken before mu

	mu     sync.Mutex
	tables map[*orm.Table]*table
	names  map[string]*table
	fences map[rowID]orm.Token     // fences of loads that are not in the file yet
	busy   map[rowID]chan struct{} // rows that a Save is writing; the channel is closed when it ends
}

// rowID names a document.
type rowID struct{ table, key string }

// Open opens or creates the file at path. It refuses a truncated file.
func Open(path string, opts Options) (*Store, error) {
	if opts.LockTimeout == 0 {
		opts.LockTimeout = time.Second
	}
	if opts.MaxFences == 0 {
		opts.MaxFences = 100_000
	}
	var db *bbolt.DB
	err := prepareFile(path, opts)
	if err == nil {
		db, err = openFile(path, opts, addressSpace())
	}
	if errors.Is(err, syscall.ENOMEM) || errors.Is(err, syscall.EINVAL) { // the process or an emulator limits the address space
		db, err = openFile(path, opts, 0)
	}
	if errors.Is(err, bolterrors.ErrTimeout) {
		return nil, fmt.Errorf("orm/bolt: %s is open already, in this or another process: %w", path, err)
	}
	if err != nil {
		return nil, fmt.Errorf("orm/bolt: open %s: %w", path, err)
	}
	if !opts.ReadOnly {
		storefile.MakePrivate(path)
	}
	return &Store{
		db: db, maxFences: opts.MaxFences, share: share.New(2 * max(2, runtime.GOMAXPROCS(0))),
		tables: make(map[*orm.Table]*table), names: make(map[string]*table),
		fences: make(map[rowID]orm.Token), busy: make(map[rowID]chan struct{}),
	}, nil
}

// growBytes is the amount by which the file grows.
const growBytes = 4 << 20

func openFile(path string, opts Options, mapped int) (*bbolt.DB, error) {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{
		Timeout:         opts.LockTimeout,
		ReadOnly:        opts.ReadOnly,
		FreelistType:    bbolt.FreelistMapType,
		NoFreelistSync:  true,
		InitialMmapSize: mapped,
	})
	if err != nil {
		return nil, err
	}
	db.AllocSize = growBytes
	return db, nil
}

// prepareFile creates a missing file, and checks an existing one. The check opens it read-only,
// because bbolt reads all pages when it opens a file for writing.
func prepareFile(path string, opts Options) error {
	info, err := os.Stat(path)
	switch {
	case err != nil && opts.ReadOnly:
		return err
	case err != nil:
		return storefile.CreateBolt(path)
	case info.Size() == 0 || info.IsDir(): // a program may have used os.CreateTemp
		return nil
	}
	opts.ReadOnly = true
	db, err := openFile(path, opts, 0)
	switch {
	case errors.Is(err, bolterrors.ErrTimeout), errors.As(err, new(syscall.Errno)):
		return err
	case err != nil:
		return storefile.Incomplete(err)
	}
	return errors.Join(checkLength(db), db.Close())
}

// checkLength refuses a truncated file, because reading a missing page would crash the process.
func checkLength(db *bbolt.DB) error {
	info, err := os.Stat(db.Path())
	if err != nil {
		return err
	}
	return db.View(func(tx *bbolt.Tx) error {
		if info.Size() < tx.Size() {
			return storefile.Incomplete(fmt.Errorf("the file is truncated: it has %d of %d bytes", info.Size(), tx.Size()))
		}
		return nil
	})
}

// addressSpace returns the size of the file's initial memory map. A file that outgrows its map is mapped
// again. The save that causes this waits for all running reads, such as a backup, and blocks all other
// operations meanwhile. A large map costs no memory, but on Windows it would enlarge the file.
func addressSpace() int {
	switch runtime.GOOS {
	case "linux", "darwin", "freebsd":
		if big := int64(64 << 30); int64(int(big)) == big {
			return int(big)
		}
	}
	return 0
}

var _ orm.Store = (*Store)(nil)

// Capabilities implements orm.Store.
func (s *Store) Capabilities() orm.Capabilities {
	return orm.Capabilities{Writers: 1, Exclusive: true}
}

// Close closes the file.
func (s *Store) Close() error { return s.db.Close() }

// LoadFence implements orm.Store. It reads the file and writes nothing.
func (s *Store) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	tab, err := s.table(t)
	if err != nil {
		return orm.Row{}, err
	}
	if err := s.spillFences(); err != nil {
		return orm.Row{}, err
	}
	id := rowID{t.Name, key}
	if err := s.lockIdle(ctx, id); err != nil {
		return orm.Row{}, err
	}
	defer s.mu.Unlock()
	var rec record
	err = s.db.View(func(tx *bbolt.Tx) error {
		var err error
		rec, err = tab.get(tx, key)
		rec.data = cloneData(rec.data)
		return err
	})
	if err != nil {
		return orm.Row{}, err
	}
	token := rec.token
	if newer, ok := s.fences[id]; ok {
		token = newer
	}
	if !orm.CanLoad(token, first.Fence()) {
		return orm.Row{}, &orm.FencedError{Key: key, Row: token, Owner: first.Fence()}
	}
	token = orm.LoadToken(token, first)
	s.fences[id] = token
	return orm.Row{Key: key, Token: token, Schema: rec.schema, Data: rec.data}, nil
}

// lockIdle waits until no Save is writing the row, and returns with s.mu locked unless it fails.
func (s *Store) lockIdle(ctx context.Context, id rowID) error {
	for {
		s.mu.Lock()
		over, busy := s.busy[id]
		if !busy {
			return nil
		}
		s.mu.Unlock()
		select {
		case <-over:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// table returns the buckets of t.
func (s *Store) table(t *orm.Table) (*table, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if tab := s.tables[t]; tab != nil {
		return tab, nil
	}
	tab := s.names[t.Name]
	if tab == nil {
		return nil, fmt.Errorf("%w: no table %s: open the DB with its type", orm.ErrSchema, t.Name)
	}
	bound, err := tab.bind(t)
	if err != nil {
		return nil, err
	}
	s.tables[t] = bound
	return bound, nil
}

func cloneData(b []byte) []byte {
	if b == nil {
		return nil
	}
	return append(make([]byte, 0, len(b)), b...)
}
