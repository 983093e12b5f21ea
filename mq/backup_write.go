// SPDX-License-Identifier: MIT

// The writes of the backup (M17).

package mq

import (
	"context"
	"encoding/json"
	"errors"
	"maps"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/orm"
)

// backupWrite collects changes. The backup's own fields change only when the database has them.
type backupWrite struct {
	b    *backup
	head backupHead
	// generation is that of the added rows. During a complete copy, it is not that of the head.
	generation int64
	rows       map[rowID]backupRow // receives the added rows
	added      map[rowID]backupRow
	removed    map[rowID]bool
	writes     []orm.Write
	bytes      int
}

func (b *backup) newWrite() *backupWrite {
	w := &backupWrite{b: b, head: b.head, generation: b.head.Generation, rows: b.rows, added: make(map[rowID]backupRow), removed: make(map[rowID]bool)}
	w.head.Ends = maps.Clone(b.head.Ends)
	return w
}

// add copies a message, unless it is an internal one that no restore needs. It writes a batch that is full.
func (w *backupWrite) add(ctx context.Context, s *stream, p partition, m *jetstream.RawStreamMsg) error {
	row, needed := s.backupRowOf(p, m)
	if !needed {
		return nil
	}
	data, err := json.Marshal(backupMessageOf(m))
	if err != nil {
		return err
	}
	id := rowID{p, m.Sequence}
	if _, twice := w.added[id]; twice { // see scanParked
		return nil
	}
	w.added[id] = row
	w.writes = append(w.writes, orm.Write{Table: w.b.table, Key: id.key(w.generation), Schema: backupFormat, Data: data, Mode: orm.Insert})
	w.bytes += len(data)
	if len(w.writes) < backupRows && w.bytes < backupBytes {
		return nil
	}
	return w.flush(ctx)
}

// remove deletes a row of the head's generation, if the backup has it.
func (w *backupWrite) remove(id rowID) {
	if _, stored := w.b.rows[id]; stored && !w.removed[id] {
		w.removed[id] = true
		w.writes = append(w.writes, w.b.removal(id.key(w.head.Generation)))
	}
}

// flush writes the changes with the head. It retries until ctx ends, because the outcome of an error is unknown.
func (w *backupWrite) flush(ctx context.Context) error {
	b := w.b
	before, err := json.Marshal(b.head)
	if err != nil {
		return err
	}
	head, err := json.Marshal(w.head)
	unchanged := len(w.writes) == 0 && string(head) == string(before)
	if err != nil || unchanged {
		return err
	}
	if err := b.commit(ctx, head, w.writes); err != nil {
		b.incomplete = true
		return err
	}
	b.head = w.head
	w.head.Ends = maps.Clone(w.head.Ends)
	maps.Copy(w.rows, w.added)
	for id := range w.removed {
		delete(b.rows, id)
	}
	clear(w.added)
	clear(w.removed)
	w.writes, w.bytes = nil, 0
	b.mu.Lock()
	defer b.mu.Unlock()
	b.saved = b.head.Ends
	return nil
}

// commit writes the head together with other rows.
func (b *backup) commit(ctx context.Context, head []byte, writes []orm.Write) error {
	b.token.Seq++
	group := orm.Group{{Table: b.table, Key: headKey, Token: b.token, Schema: backupFormat, Data: head}}
	return b.save(ctx, append(group, writes...))
}

func (b *backup) save(ctx context.Context, group orm.Group) error {
	if b.fenced.Load() {
		return errBackupFenced
	}
	pauses := backoff.Backoff{Min: readAgain, Max: readLater}
	for {
		attempt, cancel := context.WithTimeout(ctx, backupTimeout)
		outcomes, err := b.store.Save(attempt, []orm.Group{group})
		cancel()
		switch {
		case err == nil && outcomes[0] == orm.Saved:
			return nil
		case err == nil, errors.Is(err, orm.ErrSchema): // the latter during a restore of the database
			b.fenced.Store(true)
			b.q.wakeHost()
			return errors.Join(errBackupFenced, err)
		case !sleep(ctx, nil, pauses.Next()):
			return err
		}
		b.q.problems.report(faultBackup, err)
	}
}
