// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm/internal/shards"
)

// scriptedStore fails its first saves with errs, and saves all later groups.
type scriptedStore struct {
	Store
	errs []error
}

func (*scriptedStore) Capabilities() Capabilities {
	return Capabilities{Exclusive: true}
}
func (*scriptedStore) Migrate(context.Context, []*Table) error            { return nil }
func (*scriptedStore) Find(context.Context, *Table, Query) ([]Row, error) { return nil, nil }

func (*scriptedStore) Tokens(context.Context, *Table, string, int) ([]Row, error) { return nil, nil }
func (*scriptedStore) Close() error                                               { return nil }

func (s *scriptedStore) Save(_ context.Context, groups []Group) ([]Outcome, error) {
	if len(s.errs) == 0 {
		return slices.Repeat([]Outcome{Saved}, len(groups)), nil
	}
	err := s.errs[0]
	s.errs = s.errs[1:]
	return nil, err
}

func TestTransactionOnFailedShard(t *testing.T) {
	down := &shards.DownError{Shard: "a", Keys: map[string]bool{"player/1": true}}
	// commit returns the error of the transaction on that shard.
	commit := func(errs ...error) error {
		db, err := Open(t.Context(), &scriptedStore{errs: errs}, Config{Types: []*Type{Document[struct{ N int }]("player")}})
		require.NoError(t, err)
		defer func() { require.NoError(t, db.Close(t.Context())) }()
		batch := []*txJob{
			{group: Group{{Key: "player/1"}}, done: make(chan struct{})},
			{group: Group{{Key: "player/2"}}, done: make(chan struct{})},
		}
		db.saveTransactions(&db.txQueue, batch)
		require.NoError(t, batch[1].err)
		return batch[0].err
	}
	require.ErrorIs(t, commit(down), ErrLocked)

	err := commit(ErrRefused, down)
	require.ErrorContains(t, err, down.Error())
	require.NotErrorIs(t, err, ErrLocked, "the shard may have committed its part of the refused batch")
}
