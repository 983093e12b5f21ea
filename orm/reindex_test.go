// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
)

// refillStore records the tables that are refilled.
type refillStore struct {
	*storetest.Shared
	refilled []string
	err      error
}

func (s *refillStore) Migrate(ctx context.Context, tables []*orm.Table) error {
	for _, t := range tables {
		if t.Refill {
			s.refilled = append(s.refilled, t.Name)
		}
	}
	if s.err != nil && s.refilled != nil {
		return s.err
	}
	return s.Shared.Migrate(ctx, tables)
}

func TestSuccessorFillsOnlyChangedTables(t *testing.T) {
	type (
		account struct {
			Due int64 `orm:"index"`
		}
		board struct {
			Due, Expires int64 `orm:"index"`
		}
		byLevel struct {
			Level int64 `orm:"index"`
		}
		byGold struct {
			Gold int64 `orm:"index"`
		}
	)
	level, gold := orm.Document[byLevel]("hero"), orm.Document[byGold]("hero")
	store := &refillStore{Shared: storetest.New()}
	var lease string
	start := func(hero *orm.Type) []string {
		store.refilled = nil
		types := []*orm.Type{hero, orm.Document[account]("troupe_account"), orm.Document[board]("troupe_board")}
		db, err := orm.Open(t.Context(), store, orm.Config{Types: types})
		require.NoError(t, err)
		defer db.Close(t.Context())
		require.NoError(t, identity.Of(db).Create(t.Context()))
		require.ErrorIs(t, identity.Of(db).FillIndexes(t.Context(), lease), store.err)
		lease = identity.Of(db).Indexes()
		return store.refilled
	}
	startReleased := func(columns string) { // as 3cb83bd7 and af935beb do
		sum := sha256.Sum256([]byte(columns))
		lease = hex.EncodeToString(sum[:8])
	}

	startReleased("hero ix_level\ntroupe_account ix_due\n")
	store.err = context.Canceled
	require.Equal(t, []string{"troupe_board"}, start(level), "an upgrade of the library")
	store.err = nil
	require.Equal(t, []string{"troupe_board"}, start(level), "after an interrupted fill")
	require.Empty(t, start(level), "a restart")
	require.Equal(t, []string{"hero"}, start(gold), "one index replaces another")
	require.Equal(t, []string{"hero"}, start(level), "the first index returns")

	startReleased("hero ix_level\ntroupe_account ix_due\ntroupe_board ix_due\ntroupe_board ix_expires\n")
	require.Empty(t, start(level), "after a rollback with the same indexes")
	startReleased("troupe_account ix_due\ntroupe_board ix_expires\n")
	require.Equal(t, []string{"hero", "troupe_board"}, start(level), "after a rollback with fewer indexes")
	startReleased("guild ix_size\n")
	require.Len(t, start(level), 3, "the predecessor's indexes are unknown")
}

func TestReindexAdvisesOnADamagedRow(t *testing.T) {
	type hero struct {
		Level int64 `orm:"index"`
	}
	store := &refillStore{Shared: storetest.New()}
	db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[hero]("hero")}})
	require.NoError(t, err)
	defer db.Close(t.Context())

	store.err = orm.ErrData
	err = db.Reindex(t.Context())
	require.ErrorIs(t, err, orm.ErrData)
	require.ErrorContains(t, err, "repair or delete it")

	store.err = context.Canceled
	require.EqualError(t, db.Reindex(t.Context()), "orm: reindex: context canceled")
}
