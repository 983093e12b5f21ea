// SPDX-License-Identifier: MIT

package bolt

import (
	"context"

	"go.etcd.io/bbolt"

	"github.com/troupe-go/troupe/orm"
)

// SwapToken implements orm.Store. Like a load, it writes nothing to the file: every write
// that the swap excludes ends with this process.
func (s *Store) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	tab, err := s.table(t)
	if err != nil {
		return orm.Token{}, err
	}
	id := rowID{t.Name, key}
	if err := s.lockIdle(ctx, id); err != nil {
		return orm.Token{}, err
	}
	defer s.mu.Unlock()
	token, ok := s.fences[id]
	if !ok {
		err = s.db.View(func(tx *bbolt.Tx) error {
			rec, err := tab.get(tx, key)
			token = rec.token
			return err
		})
	}
	if err != nil || token != was || token == (orm.Token{}) {
		return token, err
	}
	s.fences[id] = next
	return next, nil
}
