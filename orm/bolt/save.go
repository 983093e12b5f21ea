// SPDX-License-Identifier: MIT

package bolt

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/troupe-go/troupe/orm"
)

// Save implements orm.Store: all groups in one transaction.
func (s *Store) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	s.saving.Lock()
	defer s.saving.Unlock()
	release := s.claim(groups)
	defer release()
	out := make([]orm.Outcome, len(groups))
	err := s.db.Update(func(tx *bbolt.Tx) error {
		for i, g := range groups {
			var err error
			if out[i], err = s.saveGroup(tx, g); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, classify(err)
	}
	s.dropFences(groups, out)
	return out, nil
}

// classify wraps the permanent errors that concern a single document in
// orm.ErrRefused. All other errors of bbolt concern the file.
func classify(err error) error {
	for _, own := range []error{errCorrupt, bolterrors.ErrKeyRequired, bolterrors.ErrKeyTooLarge, bolterrors.ErrValueTooLarge} {
		if errors.Is(err, own) {
			return fmt.Errorf("%w: %w", orm.ErrRefused, err)
		}
	}
	return err
}

// claim blocks loads of the rows of groups until release is called. Such a load
// would read data that the save is replacing.
func (s *Store) claim(groups []orm.Group) (release func()) {
	over := make(chan struct{})
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range groups {
		for i := range g {
			s.busy[rowID{g[i].Table.Name, g[i].Key}] = over
		}
	}
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, g := range groups {
			for i := range g {
				delete(s.busy, rowID{g[i].Table.Name, g[i].Key})
			}
		}
		close(over)
	}
}

// saveGroup checks every token before it writes anything.
func (s *Store) saveGroup(tx *bbolt.Tx, g orm.Group) (orm.Outcome, error) {
	tabs := make([]*table, len(g))
	old := make([]record, len(g))
	apply := make([]bool, len(g))
	for i := range g {
		w := &g[i]
		var err error
		if tabs[i], err = s.table(w.Table); err != nil {
			return 0, err
		}
		if old[i], err = tabs[i].get(tx, w.Key); err != nil {
			return 0, err
		}
		if w.Mode != orm.Update {
			apply[i] = w.Mode == orm.Remove || old[i].data == nil
			continue
		}
		token := s.rowToken(w, old[i].token)
		apply[i] = w.Token.CanWrite(token)
		if !apply[i] && w.Token != token {
			return orm.Fenced, nil
		}
	}
	for i := range g {
		if !apply[i] {
			continue // an earlier attempt has succeeded (O3)
		}
		w := &g[i]
		if w.Mode == orm.Remove {
			if err := tabs[i].remove(tx, w.Key, &old[i]); err != nil {
				return 0, err
			}
			continue
		}
		fresh := record{token: w.Token, schema: w.Schema, data: w.Data}
		if w.Data != nil {
			fresh.values = tabs[i].values(w.Index)
		}
		if err := tabs[i].put(tx, w.Key, &old[i], &fresh); err != nil {
			return 0, err
		}
		if err := updateSeal(tx, w); err != nil {
			return 0, err
		}
	}
	return orm.Saved, nil
}

// remove deletes a row and its index entries.
func (tab *table) remove(tx *bbolt.Tx, key string, old *record) error {
	for _, c := range tab.columns {
		if err := tab.reindexRow(tx.Bucket(c.bucket), key, old.value(c.id), nil); err != nil {
			return err
		}
	}
	return tx.Bucket(tab.rows).Delete(storedKey(key))
}

// rowToken returns the current token of a row: the fence in memory if there is
// one, and otherwise the stored token.
func (s *Store) rowToken(w *orm.Write, stored orm.Token) orm.Token {
	s.mu.Lock()
	defer s.mu.Unlock()
	if token, ok := s.fences[rowID{w.Table.Name, w.Key}]; ok {
		return token
	}
	return stored
}

// dropFences removes the in-memory fences of saved rows, whose tokens are now
// in the file.
func (s *Store) dropFences(groups []orm.Group, out []orm.Outcome) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, g := range groups {
		if out[i] != orm.Saved {
			continue
		}
		for j := range g {
			delete(s.fences, rowID{g[j].Table.Name, g[j].Key})
		}
	}
}

// spillFences writes the fences to the file when there are too many.
func (s *Store) spillFences() error {
	s.mu.Lock()
	full := len(s.fences) >= s.maxFences
	s.mu.Unlock()
	if !full {
		return nil
	}
	s.saving.Lock()
	defer s.saving.Unlock()
	s.mu.Lock() // blocks loads until the fences are written
	defer s.mu.Unlock()
	if len(s.fences) < s.maxFences {
		return nil
	}
	err := s.db.Update(func(tx *bbolt.Tx) error {
		for id, token := range s.fences {
			tab := s.names[id.table]
			rec, err := tab.get(tx, id.key)
			if err != nil {
				return err
			}
			rec.token = token
			raw := rec.append(make([]byte, 0, len(rec.data)+64))
			if err := tx.Bucket(tab.rows).Put(storedKey(id.key), raw); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	clear(s.fences)
	return nil
}
