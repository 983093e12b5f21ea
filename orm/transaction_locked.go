// SPDX-License-Identifier: MIT

// How a participant finds that one of its rows is locked, before it delays its partners.

package orm

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// AwaitWrites implements txn.Participant. Begin handles the results of the writes.
func (p *participant) AwaitWrites(ctx context.Context) error {
	u := p.unit
	if !u.settled() {
		u.db.queue.prioritize(u.sent)
		if err := p.awaitUnlessLocked(ctx, u.sent.done, &u.sent.metLock); err != nil {
			return err
		}
	}
	for _, b := range u.docs {
		b.install = b.install.again()
		if b.install == nil || b.install.isDone() {
			continue
		}
		b.install.start(u.db)
		signal(u.db.fences.urgent)
		if err := p.awaitUnlessLocked(ctx, b.install.done, &b.install.metLock); err != nil {
			return err
		}
	}
	return nil
}

// awaitUnlessLocked waits for a save or a fence. It polls metLock, so that writes need no second channel.
func (p *participant) awaitUnlessLocked(ctx context.Context, done <-chan struct{}, metLock *atomic.Bool) error {
	if err := p.unit.db.admitTransaction(ctx); err != nil {
		return err
	}
	for !metLock.Load() {
		select {
		case <-done:
			return nil
		case <-ctx.Done():
			return fmt.Errorf("save %s: %w: %w", p.unit.key, ErrUnsaved, ctx.Err())
		case <-time.After(minLockPause):
		}
	}
	return fmt.Errorf("save %s: %w", p.unit.key, ErrLocked)
}

// CheckLocks implements txn.Participant. It sends the writes together with one that is always fenced, so
// the database takes the locks of a commit and then applies nothing.
func (p *participant) CheckLocks(ctx context.Context, writes []byte) error {
	db := p.unit.db
	group, err := db.parseGroup([][]byte{writes})
	if err != nil {
		return err
	}
	group = append(group, fencedWrite(group[0].Table))
	_, err = db.queueTransaction(ctx, group, &db.txQueue, &db.txQueue.retries)
	if errors.Is(err, errGroupFenced) {
		return nil
	}
	return err
}
