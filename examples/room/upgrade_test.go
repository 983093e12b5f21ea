// SPDX-License-Identifier: MIT

package main

import (
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/examples/room/bots"
	"github.com/troupe-go/troupe/matchmaking"
)

// TestStoredGames opens a database that this game wrote with its source of commit 977a3622, before it used
// the packages matchmaking and leaderboard. Four players have finished a game there, and Ann and
// Bob have made six moves of another. Only Ann returns.
func TestStoredGames(t *testing.T) {
	_, url := start(t, "127.0.0.1:0", unpack(t, "testdata/with-lobby.db.gz"))
	ann := connect(t, url)
	ann.await("her game", seated)
	me, room := ann.sees()
	require.Equal(t, PlayerData{Name: "ann", Points: 1, Games: 1, Room: "OJSDS2AJTRQXVNTRPZUULXV7CI"}, me)
	require.Equal(t, "bob", room.Seats[1].Name)
	ann.await("the next move", func(_ PlayerData, room RoomData) bool { return room.Moves > 6 })
	require.ErrorIs(t, refusal(ann.Play(t.Context(), "ann")), matchmaking.ErrMatched)

	var ranking bots.Ranking
	ann.await("the earlier points", func(PlayerData, RoomData) bool {
		var err error
		ranking, err = ann.Ranking(t.Context())
		require.NoError(t, err)
		return len(ranking.Top) == 3
	})
	for i, name := range []string{"bob", "dee", "ann"} {
		require.Equal(t, name, ranking.Top[i].Name)
		require.EqualValues(t, 3-i, ranking.Top[i].Points)
	}
	require.EqualValues(t, 3, ranking.Place)

	require.NoError(t, ann.Leave(t.Context()))
	require.NoError(t, ann.Play(t.Context(), "ann"))
}

// unpack returns a temporary file with the content of a gzip file.
func unpack(t *testing.T, name string) string {
	packed, err := os.Open(name)
	require.NoError(t, err)
	defer packed.Close()
	reader, err := gzip.NewReader(packed)
	require.NoError(t, err)
	data, err := io.ReadAll(reader)
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "room.db")
	require.NoError(t, os.WriteFile(file, data, 0o600))
	return file
}
