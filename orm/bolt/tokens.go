// SPDX-License-Identifier: MIT

package bolt

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"

	"go.etcd.io/bbolt"

	"github.com/troupe-go/troupe/orm"
)

// Tokens implements orm.Store. It includes the rows that have only a fence in memory.
func (s *Store) Tokens(ctx context.Context, t *orm.Table, after string, limit int) (page []orm.Row, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	tokens := make(map[string]orm.Token)
	s.mu.Lock() // a save moves a token from the fences to the file
	err = s.db.View(func(tx *bbolt.Tx) error { return readTokens(tx, t.Name, after, limit, tokens) })
	for id, token := range s.fences {
		if id.table == t.Name && id.key > after {
			tokens[id.key] = token
		}
	}
	s.mu.Unlock()
	if err != nil {
		return nil, err
	}
	keys := slices.Sorted(maps.Keys(tokens))
	for _, key := range keys[:min(limit, len(keys))] {
		page = append(page, orm.Row{Key: key, Token: tokens[key]})
	}
	return page, nil
}

// readTokens adds up to limit rows of the file to the empty map tokens.
func readTokens(tx *bbolt.Tx, table, after string, limit int, tokens map[string]orm.Token) error {
	rows := tx.Bucket(rowsBucket(table))
	if rows == nil {
		return fmt.Errorf("%w: no table %s", orm.ErrSchema, table)
	}
	cur := rows.Cursor()
	for key, raw := behind(cur, storedKey(after)); key != nil && len(tokens) < limit; key, raw = cur.Next() {
		rec, err := parseRecord(raw)
		if err == nil { // a load reports a damaged record, which must not keep the other actors from starting
			tokens[userKey(key)] = rec.token
		}
	}
	return nil
}

// ClearTokens implements orm.Store.
func (s *Store) ClearTokens(ctx context.Context, t *orm.Table, first, last string) error {
	tab, err := s.table(t)
	if err != nil {
		return err
	}
	s.mu.Lock()
	for id, token := range s.fences {
		if id.table == t.Name && first <= id.key && id.key <= last && token.Generation != 0 {
			s.fences[id] = orm.Token{}
		}
	}
	s.mu.Unlock()
	return s.byPage(ctx, func(tx *bbolt.Tx, after []byte) ([]byte, error) {
		return clearPage(tx.Bucket(tab.rows), after, storedKey(first), storedKey(last))
	})
}

// clearPage clears the tokens of one page of rows that follow after. It returns the last key, or nil at the end of the range.
func clearPage(rows *bbolt.Bucket, after, first, last []byte) (end []byte, err error) {
	cleared := make(map[string][]byte)
	cur, size := rows.Cursor(), 0
	key, raw := cur.Seek(first)
	if after != nil {
		key, raw = behind(cur, after)
	}
	for ; key != nil && bytes.Compare(key, last) <= 0 && size < refillBytes; key, raw = cur.Next() {
		rec, err := parseRecord(raw)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", key, err)
		}
		if rec.token.Generation != 0 {
			rec.token = orm.Token{}
			cleared[string(key)] = rec.append(nil)
		}
		end, size = bytes.Clone(key), size+len(raw)
	}
	for key, raw := range cleared { // afterward, because a write invalidates the cursor
		if err := rows.Put([]byte(key), raw); err != nil {
			return nil, err
		}
	}
	return end, nil
}
