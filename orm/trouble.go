// Detection of database outages. The DB cannot save if a commit is in progress
// and the database has answered no commit for troubleAfter. A refusal counts as
// an answer.

// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm/internal/shards"
)

var _ troupe.Saver = (*DB)(nil)

// troubleAfter is how long commits must go unanswered to count as an outage. It
// is longer than a failover of the database's connections, and shorter than the
// default Config.SaveTimeout.
const troubleAfter = 2 * time.Second

// trouble tracks since when the database has not answered commits.
type trouble struct {
	// suspected is set from a failed load or probe, or a stalled request, until a probe succeeds. Only then does a
	// probe use a large row, and only then does a store that is not shared get probes.
	suspected atomic.Bool
	// forbidden is set from a load or save that lacked a privilege until a probe has written to all tables.
	forbidden atomic.Bool

	mu     sync.Mutex
	next   int
	begun  map[int]time.Time // start of each commit in progress, which includes its retries
	answer time.Time         // when the database last accepted or refused a commit
}

// begin records the start of a commit. Call end when the commit has finished.
func (t *trouble) begin() (end func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.begun == nil {
		t.begun = make(map[int]time.Time)
	}
	n := t.next
	t.next++
	t.begun[n] = time.Now()
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.begun, n)
	}
}

// answered records that the database has accepted or refused a commit.
func (t *trouble) answered() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.answer = time.Now()
}

// loadFailed sets suspected if the error of a load may indicate an outage.
func (t *trouble) loadFailed(err error) {
	t.noteForbidden(err)
	if !errors.Is(err, ErrFenced) && !permanent(err) {
		t.suspected.Store(true)
	}
}

// isSuspected returns suspected, after setting it if commits are stalled or have lacked a privilege.
func (t *trouble) isSuspected() bool {
	stalled := !t.since(time.Now()).IsZero()
	if stalled || t.forbidden.Load() {
		t.suspected.Store(true)
	}
	return t.suspected.Load()
}

// noteForbidden makes the next probe check all tables if err reports a missing privilege.
func (t *trouble) noteForbidden(err error) {
	if errors.Is(err, identity.ErrForbidden) {
		t.forbidden.Store(true)
	}
}

func (t *trouble) since(now time.Time) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	var oldest time.Time
	for _, begun := range t.begun {
		if oldest.IsZero() || begun.Before(oldest) {
			oldest = begun
		}
	}
	if oldest.IsZero() {
		return oldest
	}
	if t.answer.After(oldest) {
		oldest = t.answer
	}
	if now.Sub(oldest) < troubleAfter {
		return time.Time{}
	}
	return oldest
}

// CannotSaveSince returns the time since which writes have been waiting without any confirmation
// from the database. It returns the zero time until that has lasted 2 s. A cluster node polls it;
// see troupe.Saver. Any goroutine may call it. It does not block.
func (db *DB) CannotSaveSince() time.Time { return db.trouble.since(time.Now()) }

// checkedRow is the key that CheckSave writes to. Keys of actors have a slash.
const checkedRow = "troupe:CheckSave"

// CheckSave tests whether the database accepts writes by saving a row without a document. A
// database can be read-only after a failover or when its disk is full. One writable table or shard is
// sufficient. CheckSave blocks until it has the result or ctx ends.
func (db *DB) CheckSave(ctx context.Context) error {
	ctx = db.owner.conns.Reserve(ctx) // a busy node must answer a node that cannot save
	var err error
	for _, t := range db.cfg.Types {
		if err = db.checkSave(ctx, t.table); err == nil || ctx.Err() != nil {
			break
		}
	}
	if err != nil && shards.Down(err) == nil {
		return fmt.Errorf("orm: check the database: %w", err)
	}
	return nil
}

func (db *DB) checkSave(ctx context.Context, t *Table) error {
	// A fence of generation 0 does not exclude the checks of other nodes, and is
	// durable.
	row, err := db.store.LoadFence(ctx, t, checkedRow, FirstToken(Fence{}, db.loads.next(checkedRow)))
	if err != nil {
		return err
	}
	row.Token.Seq++
	w := Write{Table: t, Key: checkedRow, Token: row.Token, Schema: 1, Index: t.ZeroIndex()}
	_, err = db.store.Save(ctx, []Group{{w}}) // a Fenced outcome also shows that the database answers
	return err
}
