// SPDX-License-Identifier: MIT

// Asynchronous installation of fences (O1).
//
// With a FenceLater store, a load only reads its row. The fencer's goroutine
// then writes the fences of many loads in one transaction. A fence is installed
// only if its row still has the token that the load has read. Otherwise the
// owner has stale data, and is stopped. If the database rejects a fence for
// another reason, the fence is sent again with the owner's next group.
// fencewait.go has the owner's side.

package orm

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm/internal/shards"
)

// FenceLater is a Store whose loads do not have to wait for their fence. DB reads the row, and
// installs the fence asynchronously, in a batch with other fences. The fence is installed only if
// the row is unchanged: a write that arrived in between wins, and the owner that read the older
// state ends (O1). No group is sent before the fences of its owner's documents are installed.
//
// If no other owner can be writing (troupe.Actor.Undisturbed), the fences are installed with the
// owner's first group, or never if it writes nothing.
type FenceLater interface {
	Store

	// Read returns the row without changing it. A missing row has a zero Token and no data.
	Read(ctx context.Context, table *Table, key string) (Row, error)

	// Install sets the token of every row that still carries Was, in one transaction. It returns
	// one outcome per fence: Saved if the row now carries Token, from this call or an earlier one,
	// and otherwise Fenced. No two fences name the same row. If Install returns an error, all
	// outcomes are unknown.
	//
	// With Capabilities.InstallCreates, a zero Was matches a missing row, which Install creates without
	// data, and a row that has the zero Token and no data. It matches no other row.
	//
	// As with Store.LoadFence, a fence of generation 0 must be durable when Install returns.
	Install(ctx context.Context, fences []Install) ([]Outcome, error)
}

// Install is a pending fence.
type Install struct {
	Table *Table
	Key   string
	// Was is the token that was read. Token is the token of the load.
	Was, Token Token
}

// install tracks a fence until it is in the database. err is written before
// done is closed, and read only afterward.
type install struct {
	Install
	done chan struct{}
	err  error
	unit atomic.Pointer[unit] // the owner's unit; nil until the document has joined it
	// idle means that the fence has not been sent, and is deferred until the
	// owner's next group. Only the owner's turn may access it.
	idle bool
	// wasLocked is true if the previous attempt has ended with ErrLocked.
	wasLocked bool
	// metLock is set when this attempt finds the row locked.
	metLock atomic.Bool
}

// newInstall returns the fence of a load that has read the token was.
func newInstall(table *Table, key string, was, first Token) *install {
	return &install{
		Table: table, Key: key, Was: was, Token: laterToken(was, first),
		done: make(chan struct{}),
	}
}

func (in *install) isDone() bool {
	select {
	case <-in.done:
		return true
	default:
		return false
	}
}

// maxFences bounds the fences of one transaction.
const maxFences = 256

// errReplaced means that the row's token changed between the read and the
// fence.
var errReplaced = fmt.Errorf("%w: another activation wrote or loaded the document while this one was loading it", ErrFenced)

// errNotInstalled ends a fence that the database has rejected. The owner sends
// the fence again with its next group.
var errNotInstalled = errors.New("orm: the fence of the load is not in the database")

type rowKey struct{ table, key string }

// fencer holds fences until its goroutine installs them.
type fencer struct {
	mu      sync.Mutex
	waiting []*install
	rows    map[rowKey]*install // waiting or in flight
	closed  bool
	more    chan struct{} // signaled when fences are waiting
	urgent  chan struct{} // signaled when a caller is blocked on a fence, to end FenceDelay
	idle    chan struct{} // closed when closed and rows is empty
}

func (f *fencer) init() {
	f.rows = make(map[rowKey]*install)
	f.more, f.urgent = make(chan struct{}, 1), make(chan struct{}, 1)
	f.idle = make(chan struct{})
}

// push queues a fence. After shut, it fails the fence with ErrClosed.
func (f *fencer) push(in *install) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		in.err = ErrClosed
		close(in.done)
		return
	}
	f.waiting = append(f.waiting, in)
	f.rows[rowKey{in.Table.Name, in.Key}] = in
	signal(f.more)
}

// expect registers a fence that a committer will install, so that awaitRow
// finds it.
func (f *fencer) expect(in *install) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.rows[rowKey{in.Table.Name, in.Key}] = in
}

// shut refuses further fences and ends the delay of the waiting ones. It
// returns a channel that is closed when the last fence has finished.
func (f *fencer) shut() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	f.checkIdleLocked()
	signal(f.urgent)
	return f.idle
}

func (f *fencer) checkIdleLocked() {
	if f.closed && len(f.rows) == 0 {
		select {
		case <-f.idle:
		default:
			close(f.idle)
		}
	}
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// take returns the next fences.
func (f *fencer) take() []*install {
	f.mu.Lock()
	defer f.mu.Unlock()
	n := min(len(f.waiting), maxFences)
	batch := f.waiting[:n:n]
	if f.waiting = f.waiting[n:]; len(f.waiting) == 0 {
		f.waiting = nil
	} else {
		signal(f.more)
	}
	if f.closed {
		signal(f.urgent)
	}
	return batch
}

// lost reports whether the fence has failed because another activation has the
// row.
func (in *install) lost() bool { return in.isDone() && errors.Is(in.err, ErrFenced) }

// finish records the result of a fence, and stops its owner if the owner has
// lost the row.
func (f *fencer) finish(in *install, err error) {
	f.mu.Lock()
	delete(f.rows, rowKey{in.Table.Name, in.Key})
	f.checkIdleLocked()
	f.mu.Unlock()
	in.err = err
	in.stopOwnerIfFenced() // before done is closed, because that unblocks the owner
	close(in.done)
	in.stopOwnerIfFenced() // again, because in.unit may have been set in between
}

// again returns a new idle fence if in has ended with errNotInstalled, and
// otherwise in, which may be nil. Only the owner's turn may call it.
func (in *install) again() *install {
	if in == nil || !in.isDone() || !errors.Is(in.err, errNotInstalled) {
		return in
	}
	next := &install{Install: in.Install, done: make(chan struct{}), idle: true, wasLocked: locked(in.err)}
	next.unit.Store(in.unit.Load())
	return next
}

// stopOwnerIfFenced ends the owner if it has lost the row.
func (in *install) stopOwnerIfFenced() {
	if u := in.unit.Load(); u != nil && errors.Is(in.err, ErrFenced) {
		u.fenced()
	}
}

// await waits until the fence has finished. It returns nil if the owner may
// write.
func (f *fencer) await(ctx context.Context, in *install) error {
	if !in.isDone() {
		signal(f.urgent)
	}
	select {
	case <-in.done:
		return in.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// awaitRow waits for the pending fence of an earlier activation on this node.
// That fence would change the row's token between the caller's read and the
// caller's own fence.
func (f *fencer) awaitRow(ctx context.Context, table *Table, key string) error {
	f.mu.Lock()
	in := f.rows[rowKey{table.Name, key}]
	f.mu.Unlock()
	if in == nil {
		return nil
	}
	if err := f.await(ctx, in); err != nil && !in.isDone() {
		return fmt.Errorf("wait for the fence of the previous activation: %w", err)
	}
	return nil
}

// readFence reads a row, and installs or schedules its fence. The returned
// install is nil if the fence is already in the database.
func (db *DB) readFence(ctx context.Context, owner Owner, typ *Type, key string, first Token) (Row, *install, error) {
	table := typ.table
	if db.later == nil {
		row, err := db.store.LoadFence(ctx, table, key, first)
		return row, nil, err
	}
	if err := db.fences.awaitRow(ctx, table, key); err != nil {
		return Row{}, nil, err
	}
	row, err := db.later.Read(ctx, table, key)
	mayBePurged := row.Data == nil && db.shortLived[typ] // before a later fence arrives (O8)
	isMissing := row.Token == Token{}
	mayBeRemoved := !isMissing && isUnused(&row, false) && db.mayBeUnknown(owner) // by the last owner (O9)
	switch {
	case err != nil:
		return Row{}, nil, err
	case mayBePurged:
		row, err = db.fenceEmptyRow(ctx, table, key, row, first)
		return row, nil, err
	case mayBeRemoved, isMissing && !db.createsLater(row, first), db.isWrapped && row.Data == nil:
		row, err = db.store.LoadFence(ctx, table, key, first)
		return row, nil, err
	case !CanLoad(row.Token, first.Fence()):
		return Row{}, nil, &FencedError{Key: key, Row: row.Token, Owner: first.Fence()}
	}
	in := newInstall(table, key, row.Token, first)
	if o, ok := owner.(undisturbed); ok && o.Undisturbed(row.Token.Fence()) {
		in.idle = true
	} else {
		db.fences.push(in)
	}
	row.Token = in.Token
	return row, in, nil
}

// createsLater reports whether the fence of a row that no owner has loaded may follow the load.
//
// "Missing" is one more state for the compare-and-set (O1), and a row that had a document never returns to it (O6).
// If the fence creates the row, no other owner has stored a document since the read. The wait for the disk is only moved: the
// owner writes nothing before Install has returned, so a database crash cannot lose the row of an owner
// that has a write in flight. Another owner's LoadFence either precedes the fence, which then fails, or
// replaces it.
//
// In a cluster, LoadFence does not have to wait for the disk. A late fence could also end the next owner
// after an orderly hand-over, because an owner without changes does not wait for its fence.
func (db *DB) createsLater(row Row, first Token) bool {
	return db.installCreates && row.Data == nil && first.Generation == 0
}

// laterToken returns the token for a fence that is installed after its read.
//
// Standalone nodes (generation 0) have no epochs that distinguish their
// activations. Two of them that read a row at the same time would compute the
// same token, and each would mistake the other's fence for its own. Their write
// counter therefore starts at a random number below 2^30.
func laterToken(row, first Token) Token {
	token := LoadToken(row, first)
	if token.Generation == 0 {
		token.Seq += uint64(rand.Uint32N(1 << 30))
	}
	return token
}

// runFencer installs fences until Close.
func (db *DB) runFencer() {
	defer db.done.Done()
	pause := time.NewTimer(0)
	defer pause.Stop()
	for {
		select {
		case <-db.fences.more:
		case <-db.ctx.Done():
			db.abandonFences()
			return
		}
		pause.Reset(db.cfg.FenceDelay)
		select {
		case <-pause.C:
		case <-db.fences.urgent:
		case <-db.ctx.Done():
		}
		if batch := db.fences.take(); len(batch) > 0 {
			db.install(batch, min(db.cfg.SaveTimeout, asideTimeout))
		}
	}
}

func (db *DB) abandonFences() {
	for batch := db.fences.take(); len(batch) > 0; batch = db.fences.take() {
		for _, in := range batch {
			db.fences.finish(in, ErrClosed)
		}
	}
}

// minInstallTimeout is the lower bound of the timeout, which install halves
// with each split of a batch.
const minInstallTimeout = 100 * time.Millisecond

// install writes a batch of fences. Like a save, the batch is retried unchanged
// while the outcome is unknown (O3), until Close.
//
// If the batch fails while the database accepts other writes, install bisects
// it. The faulty fence is left to its owner's next group. The search delays
// other loads and their first saves, so each half gets a shorter timeout.
func (db *DB) install(batch []*install, timeout time.Duration) {
	for tries := 1; ; tries++ {
		err := db.installOnce(batch, timeout)
		if err == nil {
			return
		}
		if locked(err) {
			db.installLocked(batch, timeout, err)
			return
		}
		keepsFailing := tries > 1 || errors.Is(err, context.DeadlineExceeded)
		batchAtFault := permanent(err) || (keepsFailing && db.acceptsOtherWrites())
		if batchAtFault {
			db.trouble.noteForbidden(err)
			if len(batch) == 1 {
				db.fences.finish(batch[0], fmt.Errorf("%w: %w", errNotInstalled, err))
				return
			}
			half, less := len(batch)/2, max(timeout/2, min(timeout, minInstallTimeout))
			db.install(batch[:half], less)
			db.install(batch[half:], less)
			return
		}
		db.stats.add(CountRetries, 1)
		pause := backoff.Backoff{Min: db.cfg.RetryMin, Max: db.cfg.RetryMax}.Pause(tries - 1)
		if !errors.Is(err, shards.ErrInterrupted) {
			db.repeats.Error(db.log, "orm: writing fences failed, retrying", "loads", len(batch), "pause", pause, "err", err)
		}
		if !sleep.Unless(db.quit, backoff.Jitter(pause)) {
			for _, in := range batch {
				db.fences.finish(in, errors.Join(ErrClosed, err))
			}
			return
		}
	}
}

// installOnce makes one attempt and finishes the fences. If it returns an
// error, their outcomes are unknown.
func (db *DB) installOnce(batch []*install, timeout time.Duration) error {
	fences := make([]Install, len(batch))
	for i, in := range batch {
		fences[i] = in.Install
	}
	outcomes, err := db.tryInstall(fences, timeout)
	if err != nil {
		return err
	}
	for i, in := range batch {
		var lost error
		if outcomes[i] != Saved {
			db.stats.add(CountFenced, 1)
			lost = errReplaced
		}
		db.fences.finish(in, lost)
	}
	return nil
}

func (db *DB) tryInstall(fences []Install, timeout time.Duration) ([]Outcome, error) {
	ctx, cancel := context.WithTimeout(WithNoLockWait(db.ctx), timeout)
	defer cancel()
	outcomes, err := db.later.Install(ctx, fences)
	if err == nil && len(outcomes) != len(fences) {
		err = fmt.Errorf("orm: store returned %d outcomes for %d fences", len(outcomes), len(fences))
	}
	return outcomes, err
}
