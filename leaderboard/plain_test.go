// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
)

// plainStore has only the methods of orm.Store, so it supports no transactions.
type plainStore struct {
	orm.Store
	can orm.Capabilities
	// lost is the name of a table whose writes are dropped, as in a crash without atomic groups.
	lost atomic.Value
}

func (s *plainStore) Capabilities() orm.Capabilities { return s.can }

func (s *plainStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	groups = slices.Clone(groups)
	for i, group := range groups {
		groups[i] = slices.DeleteFunc(slices.Clone(group), func(w orm.Write) bool { return w.Table.Name == s.lost.Load() })
	}
	return s.Store.Save(ctx, groups)
}

func runPlain(t *testing.T, can orm.Capabilities, test func(t *testing.T, s *standalone, plain *plainStore)) {
	s := newStandalone(t, leaderboard.Rules{Scoring: leaderboard.Sum, Keep: time.Minute})
	plain := &plainStore{Store: s.store, can: can}
	s.wrapper, s.store.noInserts = plain, !can.Inserts
	s.runAt(t, 0, func(t *testing.T) { test(t, s, plain) })
}

func TestBoardsWorkOnPlainStores(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	const players = 400
	for _, can := range []orm.Capabilities{{}, {AtomicGroups: true}, {Inserts: true}, {AtomicGroups: true, Inserts: true}} {
		t.Run(fmt.Sprintf("atomic=%v,inserts=%v", can.AtomicGroups, can.Inserts), func(t *testing.T) {
			runPlain(t, can, func(t *testing.T, s *standalone, _ *plainStore) {
				s.store.commitTime.Store(int64(5 * time.Millisecond))
				for _, b := range []leaderboard.Board{board, level(1)} {
					for _, id := range []string{"a", "b", "a"} {
						start := time.Now()
						inParallel(players, func(i int) {
							s.submit(b, leaderboard.Score{Player: player(i), ID: id, Value: int64(i), Label: fmt.Sprint("<", i, ">")})
						})
						require.Less(t, time.Since(start), players*time.Millisecond, "scores share commits")
						s.Abort()
						s.start()
					}
					require.NoError(t, b.EndSeason(t.Context(), s.Node(), 1))
					s.submit(b, leaderboard.Score{Player: player(7), ID: "c"})
				}
				export, err := leaderboard.Export(t.Context(), s.Node(), player(7))
				require.NoError(t, err)
				require.Len(t, export, 4)
				require.True(t, s.store.has(t, "<7>"))
				require.NoError(t, leaderboard.Erase(t.Context(), s.Node(), player(7)))
				require.False(t, s.store.has(t, "<7>"))
				s.restart(0)
				top := s.top(level(1).Season(1))
				require.Len(t, top.Entries, players-1)
				for _, e := range top.Entries {
					require.Equal(t, 2*e.Player.ID, e.Score)
				}

				require.NoError(t, level(1).Delete(t.Context(), s.Node()))
				time.Sleep(5 * time.Minute)
				require.False(t, s.store.has(t, "<8>"), "the season has expired")
				require.EqualValues(t, 3, s.submit(level(1), leaderboard.Score{Player: player(1), ID: "a", Value: 3}).Score)
			})
		})
	}
}

func TestErasureCoversBoardsFromPlainStore(t *testing.T) {
	runPlain(t, orm.Capabilities{}, func(t *testing.T, s *standalone, _ *plainStore) {
		for id := 1; id <= 3; id++ {
			s.submit(level(1), leaderboard.Score{Player: player(id), ID: "a"})
		}
		require.Zero(t, s.store.rows("_player"))
		s.stop()
		s.wrapper, s.store.noInserts = nil, false
		s.start()
		require.NoError(t, leaderboard.Erase(t.Context(), s.Node(), player(1)))
		time.Sleep(10 * time.Second)
		require.EqualValues(t, 2, s.top(level(1).Season(0)).Total)
		require.Equal(t, 2, s.store.rows("_player"), "the board has built its index")
	})
}

func TestPageWithoutItsHeadIsNotOverwritten(t *testing.T) {
	runPlain(t, orm.Capabilities{}, func(t *testing.T, s *standalone, plain *plainStore) {
		play := func(first int) {
			for i := first; i < first+130; i++ { // fills one page
				s.submit(board, leaderboard.Score{Player: player(i), ID: "a", Label: fmt.Sprintf("%064d", i)})
			}
		}
		s.submit(board, leaderboard.Score{Player: player(1), ID: "a"})
		plain.lost.Store("troupe_leaderboard")
		for i := 1000; len(s.store.Documents("troupe_leaderboard_page")) == 0; i++ {
			s.submit(board, leaderboard.Score{Player: player(i), ID: "a", Label: fmt.Sprintf("%064d", i)})
		}
		before := s.store.Documents("troupe_leaderboard_page")
		s.Abort()
		plain.lost.Store("")
		s.start()
		play(2000)
		after := s.store.Documents("troupe_leaderboard_page")
		require.Greater(t, len(after), len(before))
		require.Subset(t, after, before)
	})
}

func TestBoardsWorkWithoutDelete(t *testing.T) {
	const players = 700 // enough for a merge
	for name, revokedAt := range map[string]int{"never granted": 0, "revoked": 100} {
		t.Run(name, func(t *testing.T) {
			runStandalone(t, leaderboard.Rules{Scoring: leaderboard.Sum, Keep: time.Minute}, func(t *testing.T, s *standalone) {
				for i := range players {
					s.store.noDelete.Store(i >= revokedAt)
					score := leaderboard.Score{Player: player(i + 1), ID: "a", Value: 1, Label: fmt.Sprintf("%060d<%d>", 0, i%10)}
					_, err := board.Submit(t.Context(), s.Node(), score)
					if err != nil {
						require.NotZero(t, revokedAt, "%v", err)
						time.Sleep(2 * time.Second)
						s.submit(board, score)
					}
				}
				require.NoError(t, leaderboard.Erase(t.Context(), s.Node(), player(1)))
				require.Equal(t, 1, strings.Count(s.logged(), "lacks DELETE"))
				s.restart(0)
				require.EqualValues(t, players-1, s.top(board.Season(0)).Total)
				require.NoError(t, board.EndSeason(t.Context(), s.Node(), 1))
				time.Sleep(5 * time.Minute)
				require.False(t, s.store.has(t, "<8>"), "the season has expired")
			})
		})
	}
}
