// SPDX-License-Identifier: MIT

// Saves that do not hold the owner's turn, and carry rows that no actor loads.

package orm

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/troupe-go/troupe/internal/private"
)

var errNothingChanged = errors.New("orm: SaveLater needs a changed document")

// SaveLater implements private.DB.
func (p privateDB) SaveLater(ctx context.Context, owner private.Owner, rows []private.RowWrite, done func(error)) {
	u := p.db.loadedUnit(owner)
	if u == nil {
		owner.Fenced()
		done(ErrNotLoaded)
		return
	}
	j, err := u.collectWith(ctx, rows)
	if err != nil {
		u.abandon(err)
		done(err)
		return
	}
	j.notify = done
	u.send(j, true)
}

// StartSave implements private.Documents.
func (p privateDB) StartSave(ctx context.Context, owner private.Owner) (private.AwaitSave, error) {
	u := p.db.loadedUnit(owner)
	if u == nil {
		return nil, ErrNotLoaded
	}
	if !u.settled() {
		u.db.queue.prioritize(u.sent)
		return u.sent.waiter(!u.changed()), nil
	}
	j, err := u.collectWith(ctx, nil)
	if errors.Is(err, errNothingChanged) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	u.send(j, true)
	return j.waiter(true), nil
}

// waiter returns the result of StartSave. complete reports that j has all changes of its owner.
func (j *job) waiter(complete bool) private.AwaitSave {
	return func(ctx context.Context) (saved bool, err error) {
		select {
		case <-j.done:
			return complete && j.err == nil && !j.replaced.Load(), j.err
		case <-ctx.Done():
			return false, ctx.Err()
		}
	}
}

// loadedUnit returns nil if the owner has no documents.
func (db *DB) loadedUnit(owner private.Owner) *unit {
	key, err := db.keyOf(owner.Ref())
	if err != nil {
		return nil
	}
	db.mu.Lock()
	defer db.mu.Unlock()
	if u := db.units[key]; u != nil && u.belongsTo(owner) {
		return u
	}
	return nil
}

// collectWith waits for the write in flight (O5), and returns a job of the changed documents and of rows.
func (u *unit) collectWith(ctx context.Context, rows []private.RowWrite) (*job, error) {
	if err := u.await(ctx); err != nil && u.sent != nil {
		return nil, err
	}
	if err := u.awaitFences(ctx); err != nil {
		return nil, err
	}
	if u.ended.Load() {
		return nil, fmt.Errorf("save %s: %w", u.key, ErrFenced)
	}
	writes := make(Group, len(rows))
	for i, row := range rows {
		var err error
		writes[i], err = u.db.prepareRow(row)
		if err != nil {
			return nil, err
		}
	}
	j, err := u.collect(time.Now(), nil)
	if err != nil {
		return nil, err
	}
	if j == nil {
		return nil, errNothingChanged
	}
	j.group = append(j.writes(), writes...)[:len(j.group)]
	j.inserts += len(writes)
	for i := range writes {
		j.bytes += len(writes[i].Data) + writeOverheadBytes
	}
	return j, nil
}

// prepareRow encodes a row with the token of privateDB.Insert.
func (db *DB) prepareRow(row private.RowWrite) (Write, error) {
	value := reflect.ValueOf(row.Doc)
	typ, err := db.typeOf(value.Type().Elem())
	if err != nil {
		return Write{}, err
	}
	if row.Remove {
		return Write{Table: typ.table, Key: row.Key, Mode: Remove}, nil
	}
	w, err := db.prepare(&binding{typ: typ, key: row.Key, live: value.UnsafePointer(), exists: true, stale: true})
	w.Token, w.Mode = Token{Seq: 1}, Insert
	return w, errors.Join(err, checkKey(row.Key))
}

// abandon ends an owner whose documents must not be saved any more. Any goroutine may call it.
func (u *unit) abandon(cause error) {
	if u.ended.Swap(true) {
		return
	}
	u.lossLogged.Store(true) // the caller reports the error
	u.db.log.Warn("orm: stopping an activation whose save has failed", "owner", u.key, "err", cause)
	u.owner.Fenced()
}
