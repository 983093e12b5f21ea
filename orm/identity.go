// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
)

// identityHolder lets the node and package server reach the identityStore of a DB.
type identityHolder = identity.Holder

// identityStore implements identity.Database with the operations that every Store has.
type identityStore struct {
	db    *DB
	table *Table
}

func newIdentityStore(db *DB) *identityStore {
	noColumns := func(int, []byte) ([]any, error) { return nil, nil }
	return &identityStore{db, &Table{Name: identity.Table, Extract: noColumns}}
}

func (s *identityStore) Shared() bool {
	_, ok := s.db.store.(TokenStore)
	return ok
}

func (s *identityStore) Create(ctx context.Context) error {
	return s.db.store.Migrate(ctx, []*Table{s.table})
}

func (s *identityStore) Read(ctx context.Context) (r identity.Record, err error) {
	if s.db.isClosed() {
		return r, fmt.Errorf("%w: %w", ErrClosed, identity.ErrClosed)
	}
	r.Noted, err = s.db.notedGeneration(ctx)
	if err != nil {
		return r, err
	}
	rows, err := s.db.store.Find(ctx, s.table, Query{Limit: 1})
	if errors.Is(err, ErrSchema) {
		return r, identity.ErrNoTable
	}
	if err == nil && len(rows) > 0 && rows[0].Key == identity.Key {
		err = decodeRecord(rows[0].Data, &r)
	}
	return r, err
}

func decodeRecord(data []byte, r *identity.Record) error {
	if data == nil {
		return nil
	}
	if err := identity.Decode(data, r); err != nil {
		return fmt.Errorf("%w: the row in %s: %w; restore or delete it", ErrData, identity.Table, err)
	}
	return nil
}

func (s *identityStore) Swap(ctx context.Context, was, next identity.Record) (bool, error) {
	data, err := identity.Encode(next)
	if err != nil {
		return false, err
	}
	isUnchanged := func(data []byte) (bool, error) {
		var stored identity.Record
		err := decodeRecord(data, &stored)
		return stored.Identical(was), err
	}
	return privateDB{s.db}.SwapRow(ctx, s.table, private.UnownedRow{Key: identity.Key, Data: data, MayReplace: isUnchanged})
}

func (s *identityStore) Scan(ctx context.Context) (map[string]identity.Page, error) {
	pages := make(map[string]identity.Page)
	for _, t := range s.db.sortedTables() {
		rows, err := tokens(ctx, s.db.store, t, "")
		if err != nil {
			return nil, fmt.Errorf("orm: fences of %s: %w", t.Name, err)
		}
		page := identity.Page{Complete: len(rows) < tokenPage}
		for _, row := range rows {
			if row.Key != checkedRow && row.Key != generationKey {
				fence := identity.Fence{Generation: row.Token.Generation, Epoch: row.Token.Epoch}
				page.Rows = append(page.Rows, identity.Row{Key: row.Key, Fence: fence, Seq: row.Token.Seq})
			}
		}
		pages[t.Name] = page
	}
	return pages, nil
}

func (s *identityStore) Indexes() string {
	sum := sha256.New()
	for _, t := range s.db.sortedTables() {
		for _, c := range t.Columns {
			fmt.Fprintln(sum, t.Name, c.Name)
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:8])
}
