// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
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
	// As with Store.LoadFence, a fence of generation 0 must be durable when Install returns.
	Install(ctx context.Context, fences []Install) ([]Outcome, error)
}

// Install is a pending fence for an existing row.
type Install struct {
	Table *Table
	Key   string
	// Was is the token that was read. Token is the token of the load.
	Was, Token Token
}

// install is a fence until it is in the database. err is written before done is
// closed and read afterwards.
type install struct {
	Install
	done chan struct{}
	err  error
	unit atomic.Pointer[unit] // of the owner, once it has one
	// idle: it has not been sent, and goes with the first group of its owner, because
	// nobody else can be writing. It belongs to the owner's turn.
	idle bool
	// wasLocked is true if the previous attempt has ended with ErrLocked.
	wasLocked bool
	// metLock is set when this attempt finds the row locked.
	metLock atomic.Bool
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

// errReplaced is why a fence could not be installed.
var errReplaced = fmt.Errorf("%w: another activation wrote or loaded the document while this one was loading it", ErrFenced)

// errNotInstalled is why a fence is over that the database has not taken: the owner
// sends it again with its next group.
var errNotInstalled = errors.New("orm: the fence of the load is not in the database")

type rowKey struct{ table, key string }

// fencer holds fences until its goroutine installs them.
type fencer struct {
	mu      sync.Mutex
	waiting []*install
	rows    map[rowKey]*install // waiting or on their way
	closed  bool
	more    chan struct{} // holds a token when some wait
	urgent  chan struct{} // holds a token when somebody waits for one of them
	idle    chan struct{} // closed when closed and rows is empty
}

func (f *fencer) init() {
	f.rows = make(map[rowKey]*install)
	f.more, f.urgent = make(chan struct{}, 1), make(chan struct{}, 1)
	f.idle = make(chan struct{})
}

// push adds in. After shut it finishes it at once with ErrClosed.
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

// expect notes a fence that a committer will install.
func (f *fencer) expect(in *install) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.rows[rowKey{in.Table.Name, in.Key}] = in
}

// shut refuses further fences, hurries those that wait, and returns a channel
// that is closed when the last one is over.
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

// lost reports whether in is over and its owner does not own the row.
func (in *install) lost() bool { return in.isDone() && errors.Is(in.err, ErrFenced) }

// finish ends an install and tells its owner if it has lost the row.
func (f *fencer) finish(in *install, err error) {
	f.mu.Lock()
	delete(f.rows, rowKey{in.Table.Name, in.Key})
	f.checkIdleLocked()
	f.mu.Unlock()
	in.err = err
	in.tellOwner() // first: when done is closed, nothing holds the owner back
	close(in.done)
	in.tellOwner() // in case that it has come in between
}

// again returns the fence anew if it is one to be sent again, or in itself. It belongs
// to the owner's turn.
func (in *install) again() *install {
	if in == nil || !in.isDone() || !errors.Is(in.err, errNotInstalled) {
		return in
	}
	next := &install{Install: in.Install, done: make(chan struct{}), idle: true, wasLocked: locked(in.err)}
	next.unit.Store(in.unit.Load())
	return next
}

// tellOwner ends the owner if it has lost the row.
func (in *install) tellOwner() {
	if u := in.unit.Load(); u != nil && errors.Is(in.err, ErrFenced) {
		u.fenced()
	}
}

// await waits for in. It returns why its owner may not write.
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

// awaitRow waits until no earlier activation on this node is about to fence the
// row: it would come in between.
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

// readFence reads a row and sees to its fence.
func (db *DB) readFence(ctx context.Context, owner Owner, table *Table, key string, first Token) (Row, *install, error) {
	if db.later == nil {
		row, err := db.store.LoadFence(ctx, table, key, first)
		return row, nil, err
	}
	if err := db.fences.awaitRow(ctx, table, key); err != nil {
		return Row{}, nil, err
	}
	row, err := db.later.Read(ctx, table, key)
	switch {
	case err != nil:
		return Row{}, nil, err
	case row.Token == Token{}: // to be created
		row, err = db.store.LoadFence(ctx, table, key, first)
		return row, nil, err
	case !CanLoad(row.Token, first.Fence()):
		return Row{}, nil, &FencedError{Key: key, Row: row.Token, Owner: first.Fence()}
	}
	in := &install{
		Install: Install{Table: table, Key: key, Was: row.Token, Token: laterToken(row.Token, first)},
		done:    make(chan struct{}),
	}
	if o, ok := owner.(undisturbed); ok && o.Undisturbed(row.Token.Fence()) {
		in.idle = true
	} else {
		db.fences.push(in)
	}
	row.Token = in.Token
	return row, in, nil
}

// laterToken returns the token of a fence that follows its load. Nodes by
// themselves have nobody who numbers their activations: two that read a row at
// the same time make the same token of it, and each would take the fence of the
// other for its own. So theirs does not begin with write 0 but with one of 2^30
// at random.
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

// minInstallTimeout is the shortest one of a fence that is tried by itself.
const minInstallTimeout = 100 * time.Millisecond

// install installs a batch. Like a save, it is repeated, unchanged, while the
// outcome is unknown (O3), until Close. A fence that the database does not take
// although it takes others, such as that of a row which somebody has locked, is left to
// the first group of its owner. Finding it holds up the other loads, and with them the
// first saves of their owners: so the parts of a batch get less time than the whole.
func (db *DB) install(batch []*install, timeout time.Duration) {
	pause := db.cfg.RetryMin
	for tries := 1; ; tries++ {
		err := db.installOnce(batch, timeout)
		if err == nil {
			return
		}
		if locked(err) {
			db.installLocked(batch, timeout, err)
			return
		}
		if permanent(err) || (tries > 1 || errors.Is(err, context.DeadlineExceeded)) && db.takesOthers() {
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
		db.repeats.Error(db.log, "orm: writing fences failed, retrying", "loads", len(batch), "pause", pause, "err", err)
		if !sleepUntil(db.quit, pause/2+rand.N(pause/2+1)) {
			for _, in := range batch {
				db.fences.finish(in, errors.Join(ErrClosed, err))
			}
			return
		}
		pause = min(2*pause, db.cfg.RetryMax)
	}
}

// installOnce installs a batch and finishes it, or returns why nothing is known.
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
