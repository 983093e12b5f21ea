// SPDX-License-Identifier: MIT

package bolt

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/troupe-go/troupe/orm"
)

// EmptyRows implements orm.Store. It omits the rows that have only a fence in memory.
func (s *Store) EmptyRows(ctx context.Context, t *orm.Table, after string, limit int) (empty []orm.Row, next string, err error) {
	tab, err := s.table(t)
	if err != nil {
		return nil, "", err
	}
	if err := ctx.Err(); err != nil {
		return nil, "", err
	}
	err = s.db.View(func(tx *bbolt.Tx) error {
		empty, next, err = tab.emptyRows(tx, after, limit)
		return err
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range empty {
		if token, ok := s.fences[rowID{t.Name, empty[i].Key}]; ok {
			empty[i].Token = token
		}
	}
	return empty, next, err
}

func (tab *table) emptyRows(tx *bbolt.Tx, after string, limit int) (empty []orm.Row, next string, err error) {
	rows := tx.Bucket(tab.rows)
	if rows == nil {
		return nil, "", fmt.Errorf("%w: no table %s: open the DB with its type", orm.ErrSchema, tab.name)
	}
	cursor := rows.Cursor()
	for key, raw := cursor.Seek(append(storedKey(after), 0)); key != nil; key, raw = cursor.Next() {
		rec, err := parseRecord(raw)
		if err == nil && rec.data == nil { // a load reports a damaged record
			empty = append(empty, orm.Row{Key: userKey(key), Token: rec.token})
		}
		limit--
		if limit == 0 {
			return empty, userKey(key), nil
		}
	}
	return empty, "", nil
}

// errOnlyInMemory rolls back a purge that changes nothing in the file, because a commit would wait for the disk.
var errOnlyInMemory = errors.New("the rows have only fences in memory")

// Purge implements orm.Store.
func (s *Store) Purge(ctx context.Context, t *orm.Table, rows []orm.Row) error {
	tab, err := s.table(t)
	if err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	removals := make(orm.Group, len(rows))
	for i, row := range rows {
		removals[i] = orm.Write{Table: t, Key: row.Key, Token: row.Token}
	}
	s.saving.Lock()
	defer s.saving.Unlock()
	release := s.claim([]orm.Group{removals})
	defer release()
	var removed orm.Group
	err = s.db.Update(func(tx *bbolt.Tx) error {
		isInFile := false
		for i := range removals {
			w := &removals[i]
			rec, err := tab.get(tx, w.Key)
			if err != nil {
				return err
			}
			if rec.data != nil || s.rowToken(w, rec.token) != w.Token {
				continue
			}
			isInFile = isInFile || tx.Bucket(tab.rows).Get(storedKey(w.Key)) != nil
			if err := tab.remove(tx, w.Key, &rec); err != nil {
				return err
			}
			removed = append(removed, *w)
		}
		if !isInFile {
			return errOnlyInMemory
		}
		return nil
	})
	if err != nil && !errors.Is(err, errOnlyInMemory) {
		return classify(err)
	}
	s.dropFences([]orm.Group{removed}, []orm.Outcome{orm.Saved})
	return nil
}
