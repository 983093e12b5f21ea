// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// scan returns the rows of a table, as the writes that would insert them.
func (s *store) scan(t *testing.T, name string) []orm.Write {
	tables, err := s.ListTables(t.Context())
	require.NoError(t, err)
	rows, err := s.ScanRows(t.Context(), tables[slices.IndexFunc(tables, func(t *orm.Table) bool { return t.Name == name })], nil, 10_000)
	require.NoError(t, err)
	return rows
}

func (s *store) write(t *testing.T, mode orm.WriteMode, rows []orm.Write) {
	for _, w := range rows {
		w.Mode = mode
		_, err := s.Save(t.Context(), []orm.Group{{w}})
		require.NoError(t, err)
	}
}

// markUnindexed replaces the stored heads, and removes the index, as if a store without transactions had written them.
func (s *store) markUnindexed(t *testing.T, heads []orm.Write) {
	for i := range heads {
		w := &heads[i]
		_, column, _ := w.Table.Column("ix_unindexed")
		w.Data, w.Index[column] = bytes.Replace(w.Data, []byte("{"), []byte(`{"Unindexed":true,`), 1), int64(1)
	}
	s.write(t, orm.Remove, slices.Concat(heads, s.scan(t, "troupe_leaderboard_player")))
	s.write(t, orm.Insert, heads)
}

func TestErasureCoversUnindexedBoards(t *testing.T) {
	runStandalone(t, leaderboard.Rules{}, func(t *testing.T, s *standalone) {
		for id := 1; id <= 3; id++ {
			s.submit(level(1), leaderboard.Score{Player: player(id), ID: "a"})
		}
		s.stop()
		s.store.markUnindexed(t, s.store.scan(t, "troupe_leaderboard"))
		s.start()
		require.NoError(t, leaderboard.Erase(t.Context(), s.Node(), player(1)))
		time.Sleep(10 * time.Second)
		require.EqualValues(t, 2, s.top(level(1).Season(0)).Total)
		require.Equal(t, 2, s.store.rows("_player"), "the board has built its index")
	})
}

func TestPageWithoutItsHeadHidesNoScore(t *testing.T) {
	runStandalone(t, leaderboard.Rules{}, func(t *testing.T, s *standalone) {
		play := func(first int) {
			for i := first; i < first+20; i++ {
				s.submit(board, leaderboard.Score{Player: player(i), ID: "a", Value: int64(i), Label: fmt.Sprintf("%064d", i)})
			}
		}
		s.submit(board, leaderboard.Score{Player: player(1), ID: "a"})
		early := s.store.scan(t, "troupe_leaderboard")
		play(1000)
		s.stop()
		s.store.markUnindexed(t, early)
		s.start()
		play(2000)
		want := s.top(board.Season(0))
		s.restart(0)
		require.Equal(t, want.Entries, s.top(board.Season(0)).Entries)
	})
}

func TestStartNeedsThePrivilegeDelete(t *testing.T) {
	store := newStore()
	store.noDelete.Store(true)
	err := server.Run(t.Context(), server.Config{
		Offline: true, Store: store, DataDir: t.TempDir(), Parts: []server.Part{leaderboard.Part(withRules(leaderboard.Rules{}))},
	})
	require.ErrorIs(t, err, server.ErrConfig)
	require.ErrorContains(t, err, "privilege DELETE")
}
