// SPDX-License-Identifier: MIT

package mongo

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/orm"
)

// TestHomes: the homes are stored. A row whose home changes is lost.
func TestHomes(t *testing.T) {
	for _, test := range []struct{ table, key, data, want string }{
		{"player", "player/42", "", "player/42"},
		{"player", "player/@ann", "", "player/@ann"},
		{"bag", "ann/1", "", "ann/1"},
		{"player", "player/4503599627370496", "", "4503599627370496"},
		{"troupe_account", "troupe_account/4503599627370496", "", "4503599627370496"},
		{"player", "player/@503599627370496", "", "player/@503599627370496"},
		{"player_history", "9:player/42 a1", "", "player/42"},
		{"player_history", "23:player/4503599627370496 a1", "", "4503599627370496"},
		{"match_history", "match/7", "", "match/7"},
		{journal.LinksTable, "i5:sword a1", `{"key":"player/4503599627370496"}`, "4503599627370496"},
		{journal.LinksTable, "i5:sword a1", `damaged`, "i5:sword"},
		{journal.LinksTable, "n2:n1 a1", `{}`, "n2:n1"},
		{"troupe_match", "troupe.match/@ABCDEFGHIJKLMNOPQRSTUVWX27", "", "@ABCDEFGHIJKLMNOPQRSTUVWX27"},
		{"arena", "arena/@ABCDEFGHIJKLMNOPQRSTUVWX27", "", "@ABCDEFGHIJKLMNOPQRSTUVWX27"},
		{"arena", "arena/@abcdefghijklmnopqrstuvwx27", "", "arena/@abcdefghijklmnopqrstuvwx27"},
		{"troupe_leaderboard", "troupe_leaderboard/@level:a/1", "", "troupe_leaderboard/@level:a/1"},
		{"troupe_leaderboard_seasons", "troupe_leaderboard/@level:a/1", "", "troupe_leaderboard/@level:a/1"},
		{"troupe_leaderboard_page", "level:a/1/3/w17", "", "troupe_leaderboard/@level:a/1"},
		{"troupe_leaderboard_receipts", "level:a/1/w17", "", "troupe_leaderboard/@level:a/1"},
		{"troupe_leaderboard_player", "00ff/level:a/1/3", "", "troupe_leaderboard/@level:a/1"},
		{"troupe_account_search", "0darkknight 4503599627370496", "", "4503599627370496"},
		{"troupe_account_search", "3change 4503599627370496 X", "", "4503599627370496"},
		{"troupe_account_search", "2run 7 X", "", "troupe"},
		{"player", "troupe:generation", "", "troupe"},
		{identity.Table, "any/1", "", "troupe"},
		{"troupe_clock", "any/1", "", "troupe"},
		{"troupe_queue", "any/1", "", "troupe"},
		{"mq", "mq/0", "", "troupe"},
		{"mq", "mq/1/paused", "", "troupe"},
		{"mq", "mq_partition/1", "", "troupe"},
	} {
		home, known := place{table: test.table, shared: true}.homeOf(&orm.Write{Key: test.key, Data: []byte(test.data), Mode: orm.Insert})
		require.True(t, known)
		require.Equal(t, test.want, home, "%+v", test)
	}
}

func TestHash(t *testing.T) {
	require.Equal(t, int64(763543691661428748), hashOf("string to hash")) // the example of $toHashedIndexKey
}

func TestDivide(t *testing.T) {
	s, err := Open("mongodb://127.0.0.1:1", Options{})
	require.NoError(t, err)
	defer func() { require.NoError(t, s.Close()) }()
	s.server.Store(&hello{Message: "isdbgrid", shared: true})
	low, high, r := newShard("low"), newShard("high"), new(router)
	r.routes.Store(&routes{chunks: []chunk{{math.MinInt64, low}, {0, high}}, shards: []*shard{low, high}})
	r.routes.Load().findHomes()
	s.router.Store(r)
	defer s.router.Store(nil)

	write := func(table string, on *shard) orm.Write {
		return orm.Write{Table: &orm.Table{Name: table}, Key: s.routes().homes[on]}
	}
	groups := []orm.Group{
		{write("a", low)}, {write("b", low), write("b2", high)}, {write("c", high), write("c2", high)}, {write("d", low), write("d2", low)},
	}
	parts, whole := s.divide(groups)
	require.Len(t, parts, 3)
	require.Equal(t, []int{0, 3}, parts[partKey{shard: low}].indexes)
	require.Equal(t, []int{2}, parts[partKey{shard: high}].indexes)
	require.Equal(t, []int{1}, parts[partKey{inTransaction: true}].indexes)
	require.NoError(t, whole.admit(orm.WithNoLockWait(t.Context())))

	high.setDown(true)
	_, whole = s.divide(groups)
	require.ErrorIs(t, whole.admit(orm.WithNoLockWait(t.Context())), orm.ErrLocked)
	require.Equal(t, map[string]bool{s.routes().homes[high]: true}, whole.down.Keys)
}
