// SPDX-License-Identifier: MIT

// The cheap heartbeat of a standalone node. Every other writer of the lease's row loads it first, which changes the
// row's token. While the token is the one that this DB has written, a read needs only the token, and a write no load.

package orm

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/identity"
)

const (
	// fullReadEvery is the time after which a read fetches the whole record again, with Record.Noted.
	fullReadEvery = 30 * time.Second
	// recentBeat is longer than the time between two heartbeats.
	recentBeat = 2 * time.Second
)

// ownLease is the last lease that a DB has written. It is safe for concurrent use.
type ownLease struct {
	mu   sync.Mutex
	last writtenLease
}

// writtenLease has no data if the row may have changed since.
type writtenLease struct {
	token   Token
	data    []byte
	version string // identity.Lease.Version
	// readAt is when the whole record was last read, and had no Noted generation.
	writtenAt, readAt time.Time
}

func (l *ownLease) get() writtenLease {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.last
}

func (l *ownLease) remember(token Token, data []byte, lease *identity.Lease) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last = writtenLease{token: token, data: data, version: lease.Version, writtenAt: time.Now(), readAt: l.last.readAt}
}

func (l *ownLease) forget() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last = writtenLease{}
}

// confirm takes the result of a read of the whole record.
func (l *ownLease) confirm(token Token, noted uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if token != l.last.token || noted != 0 {
		l.last = writtenLease{}
		return
	}
	l.last.readAt = time.Now()
}

// isRecent reports whether the DB has just written a heartbeat. It can then read and write, and no other process
// writes its documents.
func (l *ownLease) isRecent() bool {
	last := l.get()
	return last.data != nil && time.Since(last.writtenAt) < recentBeat
}

// readOwnLease returns the record, if the row's token shows that it is the one that this DB has written.
func (s *identityStore) readOwnLease(ctx context.Context) (r identity.Record, unchanged bool, err error) {
	own := s.lease.get()
	if own.data == nil || time.Since(own.readAt) >= fullReadEvery {
		return r, false, nil
	}
	rows, err := s.db.store.Tokens(ctx, s.table, "", 1) // the row is the first of its table
	if err != nil && !errors.Is(err, ErrSchema) {
		return r, false, err
	}
	if len(rows) == 0 || rows[0].Key != identity.Key || rows[0].Token != own.token {
		return r, false, nil
	}
	err = decodeRecord(own.data, &r)
	return r, true, err
}

// rewriteOwnLease replaces the lease was with data, if this DB has written was and no other process has loaded the row since.
func (s *identityStore) rewriteOwnLease(ctx context.Context, was identity.Record, data []byte) (token Token, saved bool, err error) {
	own := s.lease.get()
	if own.data == nil || was.Lease == nil || was.Lease.Version != own.version {
		return Token{}, false, nil
	}
	return s.db.saveUnowned(ctx, Write{Table: s.table, Key: identity.Key, Token: own.token, Data: data})
}
