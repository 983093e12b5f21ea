// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

// identityHolder lets the node and package server reach the identityStore of a DB.
type identityHolder = identity.Holder

// identityStore implements identity.Database.
type identityStore struct {
	db    *DB
	table *Table
	conns *conns.Owner
	lease ownLease
}

func newIdentityStore(db *DB) *identityStore {
	noColumns := func(int, []byte) ([]any, error) { return nil, nil }
	owner := &conns.Owner{Log: db.log, Stalled: func() { db.trouble.suspected.Store(true) }}
	return &identityStore{db: db, table: &Table{Name: identity.Table, Extract: noColumns}, conns: owner}
}

// request returns the context of one request. The request does not wait for the loads and saves of actors.
func (s *identityStore) request(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(s.conns.Reserve(ctx), identity.RequestTimeout)
}

func (s *identityStore) Shared() bool { return !s.db.exclusive }

// precheck runs before Open changes a table. A node checks the owner only of a shared store, so precheck refuses
// an exclusive store that is the source or the incomplete target of a copy.
func (s *identityStore) precheck(ctx context.Context) error {
	if identity.HasPrecheck(ctx) || s.Shared() {
		return identity.Precheck(ctx, s)
	}
	record, err := identity.Read(ctx, s)
	if err != nil {
		return err
	}
	return record.Copy.Refusal()
}

// DocumentTypes implements docfield.Registry.
func (s *identityStore) DocumentTypes() []reflect.Type { return slices.Collect(maps.Keys(s.db.types)) }

func (s *identityStore) CloseIdle() { s.conns.CloseIdle() }

func (s *identityStore) Preconnect() { s.conns.Preconnect() }

func (s *identityStore) Create(ctx context.Context) error {
	return s.db.store.Migrate(ctx, []*Table{s.table})
}

func (s *identityStore) Read(ctx context.Context) (r identity.Record, err error) {
	if s.db.isClosed() {
		return r, fmt.Errorf("%w: %w", ErrClosed, identity.ErrClosed)
	}
	ctx, cancel := s.request(ctx)
	defer cancel()
	r, unchanged, err := s.readOwnLease(ctx)
	if unchanged || err != nil {
		return r, err
	}
	r.Noted, err = s.db.notedGeneration(ctx)
	if err != nil {
		return r, err
	}
	row, err := s.readRow(ctx)
	if errors.Is(err, ErrSchema) {
		return r, identity.ErrNoTable
	}
	if err != nil {
		return r, err
	}
	s.lease.confirm(row.Token, r.Noted)
	err = decodeRecord(row.Data, &r)
	return r, err
}

// readRow returns a row without data if the record is missing. It avoids Find, whose results a wrapper of the store may cache.
func (s *identityStore) readRow(ctx context.Context) (Row, error) {
	if later, ok := s.db.store.(FenceLater); ok && !s.db.cfg.FenceFirst {
		return later.Read(ctx, s.table, identity.Key)
	}
	rows, err := s.db.store.Find(ctx, s.table, Query{Limit: 1})
	if err != nil || len(rows) == 0 || rows[0].Key != identity.Key {
		return Row{}, err
	}
	return rows[0], nil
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
	isFirstOwner := was.Identical(identity.Record{})
	if isFirstOwner {
		if err := s.checkAtomicGroups(ctx); err != nil {
			return false, err
		}
	}
	ctx, cancel := s.request(ctx)
	defer cancel()
	token, saved, err := s.rewriteOwnLease(ctx, was, data)
	if !saved && err == nil {
		isUnchanged := func(data []byte) (bool, error) {
			var stored identity.Record
			err := decodeRecord(data, &stored)
			return stored.Identical(was), err
		}
		token, saved, err = s.db.swapRow(ctx, s.table, private.UnownedRow{Key: identity.Key, Data: data, MayReplace: isUnchanged})
	}
	if saved && next.Lease != nil {
		s.lease.remember(token, data, next.Lease)
	} else {
		s.lease.forget()
	}
	return saved, err
}

func (s *identityStore) Scan(ctx context.Context) (map[string]identity.Page, error) {
	pages := make(map[string]identity.Page)
	for _, t := range s.db.sortedTables() {
		request, cancel := context.WithTimeout(ctx, identity.RequestTimeout)
		rows, err := s.db.store.Tokens(request, t, "", tokenPage)
		cancel()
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
