// SPDX-License-Identifier: MIT

// The documents of one actor during a transaction. Package troupe runs the protocol and defines the
// invariants X1 to X5.

package orm

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/txn"
)

// participant implements txn.Participant. It belongs to the owner's turn.
type participant struct {
	unit   *unit
	before []beforeImage
	outbox Outbox
	notes  turnNotes
	// writes are the prepared writes. The first is the anchor: the token of its
	// row shows whether the transaction has committed.
	writes []preparedWrite
	// atomic is true for troupe.RunAtomic, which uses write.
	atomic bool
	write  atomicWrite
	// These are the initial storage of before and writes, because most actors
	// have one document.
	firstImage [1]beforeImage
	firstWrite [1]preparedWrite
}

type beforeImage struct {
	doc           *binding
	image         *shadow.Image
	stale, remove bool
	absent        bool
	stored        []byte
	entries       int // pending in the document's history
}

type preparedWrite struct {
	doc      *binding
	data     []byte
	entries  int  // of the document's history that the transaction commits
	resolved bool // Resolve has found a token of the owner in the row
}

// Participant implements txn.Provider.
func (u *unit) Participant() txn.Participant {
	if len(u.docs) == 0 {
		return nil
	}
	p := &participant{unit: u}
	p.before, p.writes = p.firstImage[:0], p.firstWrite[:0]
	return p
}

// Begin implements txn.Participant.
func (p *participant) Begin(ctx context.Context) error {
	u := p.unit
	if err := u.db.admitTransaction(ctx); err != nil {
		return err
	}
	if err := p.awaitWrite(ctx); err != nil {
		return err
	}
	if err := p.awaitFences(ctx); err != nil {
		return err
	}
	if err := p.beginHistory(ctx); err != nil {
		return err
	}
	return p.captureAll()
}

// awaitWrite waits for the write in flight (O5). If the database has refused it, its
// documents are stale, and the commit writes them.
func (p *participant) awaitWrite(ctx context.Context) error {
	u := p.unit
	if !u.settled() {
		u.db.queue.prioritize(u.sent)
	}
	if err := u.await(ctx); err != nil && u.sent != nil {
		return err
	}
	return nil
}

// captureAll takes the before-image of the owner, which is in the transaction afterward.
func (p *participant) captureAll() error {
	u := p.unit
	if u.mail != nil {
		u.mail.tidy()
	}
	for _, b := range u.docs {
		if err := p.capture(b); err != nil {
			return err
		}
	}
	u.tx = p
	return nil
}

// checkNoOutage refuses a commit whose outcome would probably stay unknown.
func (db *DB) checkNoOutage() error {
	if since := db.CannotSaveSince(); !since.IsZero() {
		db.stats.add(CountBacklogRefusals, 1)
		return fmt.Errorf("%w: no write was confirmed for %v", ErrBacklog, time.Since(since).Round(time.Second))
	}
	return nil
}

// admitTransaction refuses a transaction that cannot commit, or would probably have to be resolved.
func (db *DB) admitTransaction(ctx context.Context) error {
	if err := db.checkNoOutage(); err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if deadline, ok := ctx.Deadline(); ok {
		return db.checkTimeLeft(time.Until(deadline))
	}
	return nil
}

// checkTimeLeft refuses a transaction that has less time for its commit than commits take.
func (db *DB) checkTimeLeft(left time.Duration) error {
	if needed := db.txQueue.latency(); left < needed {
		return fmt.Errorf("%w: %v left, but commits take %v", troupe.ErrTimeout, max(left, 0), needed)
	}
	return nil
}

// awaitFences waits until the rows of all documents carry the owner's tokens (O1).
func (p *participant) awaitFences(ctx context.Context) error {
	if err := p.unit.awaitOwnFences(ctx); err != nil {
		return err
	}
	if p.unit.ended.Load() {
		return ErrFenced
	}
	return nil
}

// capture takes the before-image of a document.
func (p *participant) capture(b *binding) error {
	image := b.typ.plan.Capture(b.live)
	if image == nil {
		_, err := b.typ.encode(b.live) // it names the field
		return errors.Join(ErrValue, err)
	}
	was := beforeImage{doc: b, image: image, stale: b.stale, remove: b.remove, absent: b.absent(), stored: b.stored}
	if b.history != nil {
		was.entries = len(b.history.pending)
	}
	p.before = append(p.before, was)
	if m := p.unit.mail; m != nil && m.doc == b {
		p.outbox = m.box
	}
	return nil
}

// checkLoadInStep refuses a load that could not join the transaction of a running step.
func (db *DB) checkLoadInStep(owner Owner, ownerKey string) error {
	if caller, ok := owner.(troupe.Caller); !ok || !troupe.InStep(caller) {
		return nil
	}
	db.mu.Lock()
	defer db.mu.Unlock()
	if u := db.units[ownerKey]; u == nil || !u.belongsTo(owner) || u.tx == nil {
		return fmt.Errorf("%w: a load from a second database", troupe.ErrInStep)
	}
	return nil
}

// Prepare implements txn.Participant. It does not touch shadows, watchers or the outbox relay (X3).
func (p *participant) Prepare(ctx context.Context) ([]byte, error) {
	u := p.unit
	if err := p.awaitFences(ctx); err != nil { // of documents that a step has loaded
		return nil, err
	}
	if u.mail != nil {
		u.mail.copyToDocument()
	}
	u.history.capture()
	var encoded []byte
	for i, b := range u.docs {
		// The first document is always written: a step that only reads must be fenced too.
		fenceIsDurable := b.proven || !u.db.volatile
		if i > 0 && !b.changed() && fenceIsDurable {
			continue
		}
		w, err := u.prepare(b)
		if err != nil {
			return nil, err
		}
		u.checkSize(b, len(w.Data))
		b.token.Seq++ // never used again, whatever the outcome (O2)
		w.Token = b.token
		prepared := preparedWrite{doc: b, data: w.Data}
		encoded, prepared.entries = p.appendHistory(appendWrite(encoded, &w), b)
		p.writes = append(p.writes, prepared)
	}
	return encoded, nil
}

// Commit implements txn.Participant.
func (p *participant) Commit(ctx context.Context, prepared [][]byte) (sent bool, err error) {
	return p.unit.db.commitTransaction(ctx, &p.unit.db.txQueue, prepared, len(prepared) == 1)
}

// maxResolvePause limits the pause between attempts to resolve, because the actor is blocked.
const maxResolvePause = time.Second

// Resolve implements txn.Participant. It moves the anchor's row to a new load under the same fence:
// from the prepared token to one that means "committed", or from an earlier token to one that means
// "not committed". After that the group is either in the database or can never be applied. Only
// reading the token would not exclude a write that arrives late.
func (p *participant) Resolve(ctx context.Context) (committed bool, err error) {
	db, anchor := p.unit.db, p.writes[0].doc
	prepared := anchor.token
	no := laterToken(prepared, FirstToken(prepared.Fence(), db.loads.next(anchor.key)))
	yes := no
	yes.Seq++
	for was, next := prepared, yes; ; {
		now, err := p.swap(ctx, anchor, was, next)
		switch {
		case err != nil:
			return false, err
		case now == next:
			anchor.token, anchor.rowToken, p.writes[0].resolved = now, now, true
			return now == yes, nil
		case now == prepared, now == yes: // an earlier attempt may arrive late
			was, next = prepared, yes
		case now == no, prepared.CanWrite(now):
			was, next = now, no
		default:
			return false, fmt.Errorf("%w: %s has token %v", ErrFenced, anchor.key, now)
		}
	}
}

// swap repeats SwapToken until the database answers.
func (p *participant) swap(ctx context.Context, b *binding, was, next Token) (Token, error) {
	db := p.unit.db
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(db.ctx, cancel)()
	endOutage := func() {}
	defer func() { endOutage() }()
	pauses := backoff.Backoff{Min: db.cfg.RetryMin, Max: min(db.cfg.RetryMax, maxResolvePause)}
	for first, down := true, false; ctx.Err() == nil; first = false {
		attempt, stop := context.WithTimeout(WithNoLockWait(ctx), db.cfg.SaveTimeout)
		now, err := db.store.SwapToken(attempt, b.typ.table, b.key, was, next)
		stop()
		if err == nil || permanent(err) || ctx.Err() != nil {
			return now, err
		}
		db.stats.add(CountRetries, 1)
		switch {
		case first && locked(err): // the lock is usually that of the transaction's own commit
			db.log.Info("orm: waiting for the outcome of a slow commit", "owner", p.unit.key)
		case first:
			db.log.Error("orm: cannot resolve a transaction, retrying", "owner", p.unit.key, "err", err)
		case locked(err) || db.acceptsOtherWrites(): // one locked row is not an outage
			endOutage()
			down = false
		case !down:
			endOutage, down = db.trouble.begin(), true
		}
		sleep.For(ctx, pauses.Next())
	}
	return Token{}, ctx.Err()
}

// CheckFences implements txn.Participant. It makes one attempt,
// because the owner is blocked, and the next refused transaction checks again.
func (p *participant) CheckFences(ctx context.Context) {
	u := p.unit
	for _, w := range p.writes {
		if w.resolved {
			continue
		}
		// No row carries the token of a write that is not committed, so this swap only reads.
		b := w.doc
		row, err := u.db.store.SwapToken(WithNoLockWait(ctx), b.typ.table, b.key, b.token, b.token)
		switch {
		case ctx.Err() != nil:
			return
		case err != nil:
			u.db.log.Warn("orm: cannot check the fence of a document after a refused transaction", "key", b.key, "err", err)
		case !b.token.CanWrite(row):
			u.fenced()
			return
		}
	}
}

// End implements txn.Participant.
func (p *participant) End(committed bool) {
	u := p.unit
	u.tx = nil
	if !committed {
		p.rollBack()
		return
	}
	u.failed = nil
	if m := u.mail; m != nil {
		m.packed = m.box.Sent
		m.relay.add(m.numbered())
	}
	for _, w := range p.writes {
		w.doc.proven = true
		if w.entries > 0 {
			w.doc.history.confirm(w.entries)
		}
	}
	p.markSent()
}

// markSent shows the prepared writes to shadows and watchers.
func (p *participant) markSent() {
	for _, w := range p.writes {
		w.doc.stale = true // until markSent, in case a watcher panics (O4)
	}
	p.unit.keepWritten()
	defer p.unit.noteWrite()
	for _, w := range p.writes {
		w.doc.markSent(w.data)
	}
}

// rollBack restores the state of Begin. Changes from before Begin stay dirty (X5).
func (p *participant) rollBack() {
	for _, was := range p.before {
		was.image.Restore()
		was.doc.remove, was.doc.stored = was.remove, was.stored
		if was.doc.watcher == nil || was.absent { // a watcher sets stale when it moves the shadow
			was.doc.stale = was.stale
		}
	}
	if m := p.unit.mail; m != nil {
		m.box = p.outbox
		m.put(m.box.Out)
	}
	p.rollBackHistory()
}

// Abandon implements txn.Participant.
func (p *participant) Abandon(cause error) {
	u := p.unit
	p.End(false)
	if u.ended.Swap(true) {
		return
	}
	u.db.log.Warn("orm: stopping an activation that cannot resolve its transaction", "owner", u.key, "err", cause)
	if !errors.Is(cause, ErrFenced) && u.changed() {
		u.db.lost.add(u, cause)
	}
	u.owner.Fenced()
}
