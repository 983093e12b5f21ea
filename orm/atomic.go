// SPDX-License-Identifier: MIT

// The documents of one actor during troupe.RunAtomic. The commit is an ordinary job of the commit queue.
// Unlike Save, it updates shadows and watchers only after the result, so that it can still roll back.

package orm

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
)

// atomicWrite is the commit of an atomic handler.
type atomicWrite struct {
	job    *job
	packed uint64 // mailer.packed before the job
}

// inAtomic reports whether the owner runs an atomic handler that is not part of a step.
func (u *unit) inAtomic() bool { return u.tx != nil && u.tx.atomic }

// BeginAtomic implements txn.Atomic. It must not save: in a durable handler, that would store the
// offset of the message without its effect.
func (p *participant) BeginAtomic(ctx context.Context) error {
	u := p.unit
	if err := u.db.checkNoOutage(); err != nil {
		return err
	}
	if err := p.awaitWrite(ctx); err != nil {
		return err
	}
	if err := u.awaitFences(ctx); err != nil {
		return err
	}
	if u.ended.Load() {
		return ErrFenced
	}
	u.visit.keepIfStored()
	p.atomic = true
	p.noteHistory()
	return p.captureAll()
}

// CommitAtomic implements txn.Atomic.
func (p *participant) CommitAtomic(ctx context.Context) (keep bool, err error) {
	u := p.unit
	ctx, end := startSpan(ctx, u.owner, "save", u.docs[0].typ)
	defer func() { end(err) }()
	if err := p.sendAtomic(ctx); err != nil {
		return false, err
	}
	j := p.write.job
	if j == nil {
		return true, nil
	}
	select {
	case <-j.done:
		return j.err == nil || j.doubted.Load(), j.err
	case <-ctx.Done():
		return true, u.unconfirmed(ctx)
	}
}

// sendAtomic queues the changed documents, if there are any.
func (p *participant) sendAtomic(ctx context.Context) error {
	u := p.unit
	if err := u.awaitFences(ctx); err != nil { // of documents that the handler has loaded
		return err
	}
	if u.ended.Load() {
		return fmt.Errorf("save %s: %w", u.key, ErrFenced)
	}
	u.keepIfChanged()
	if u.mail != nil {
		u.mail.copyToDocument()
		p.write.packed = u.mail.packed
	}
	u.history.capture()
	j, err := u.encode(time.Now(), nil)
	if err != nil || j == nil {
		return err
	}
	for i, b := range j.bindings() {
		p.writes = append(p.writes, preparedWrite{doc: b, data: j.group[i].Data})
	}
	u.complete(j, nil)
	p.write.job = j
	u.send(j, true)
	return nil
}

// EndAtomic implements txn.Atomic.
func (p *participant) EndAtomic(keep bool) {
	u := p.unit
	u.tx = nil
	if !keep {
		p.rollBackAtomic()
		return
	}
	p.markSent()
	if u.settled() {
		_ = u.settle() // CommitAtomic has returned the error
	}
}

// rollBackAtomic also forgets a job that the database has refused.
func (p *participant) rollBackAtomic() {
	u, j := p.unit, p.write.job
	if j == nil {
		p.rollBack()
		return
	}
	u.sent, u.alone = nil, permanent(j.err)
	j.settleHistory()
	if u.mail != nil {
		u.mail.packed = p.write.packed
		u.lettersInFlight.Store(nil)
	}
	p.rollBack()
}

// Savepoint implements txn.Atomic.
func (p *participant) Savepoint() (rollBack func(), err error) {
	outer := p.unit.tx
	if outer == nil {
		return nil, fmt.Errorf("%w: the documents are not those of the outer handler", troupe.ErrInStep)
	}
	return outer.savepoint()
}

// savepoint takes a before-image within the transaction, and returns the function that restores it.
func (p *participant) savepoint() (rollBack func(), err error) {
	u := p.unit
	inner, loaded, mail := &participant{unit: u}, len(p.before), u.mail
	inner.noteHistory()
	for _, doc := range u.docs {
		if err := inner.capture(doc); err != nil {
			return nil, err
		}
	}
	return func() {
		inner.before = append(inner.before, p.before[loaded:]...) // the documents that were loaded since
		if u.mail != mail {
			inner.outbox = p.outbox
		}
		inner.rollBack()
	}, nil
}
