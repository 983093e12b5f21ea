// SPDX-License-Identifier: MIT

//go:build unix

package shards

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/chaos/internal/roomgame"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/leaderboard"
)

// TestNewGamesDuringFailedShard crashes each shard in turn. New players, rooms and matches must avoid it.
func TestNewGamesDuringFailedShard(t *testing.T) {
	g := startGame(t, mongotest.Config{Shards: 2})
	require.NoError(t, g.submitScores("first"))
	for _, shard := range g.mongo.Shards {
		g.beginGamesWithout(shard)
	}
}

// online returns new players who have logged in.
func (g *game) online(count int) []*guest {
	all := g.guests(count)
	each(g.t, all, (*guest).signUp)
	each(g.t, all, (*guest).login)
	return all
}

// onlineWhere returns a new player who has logged in, and meets a condition.
func (g *game) onlineWhere(suits func(*guest) bool) *guest {
	for {
		if u := g.online(1)[0]; suits(u) {
			return u
		}
	}
}

func boardRef() troupe.Ref { return troupe.Name("troupe_leaderboard", string(roomgame.Board)) }

// submitScores adds so many entries that the board writes pages, receipts and rows of its index.
func (g *game) submitScores(id string) error {
	for i := range 40 {
		score := leaderboard.Score{Player: troupe.Name("player", fmt.Sprint(id, i)), ID: id, Value: 1}
		if _, err := roomgame.Board.Submit(g.t.Context(), g.Node(), score); err != nil {
			return err
		}
	}
	return nil
}

// seatIn opens a public lounge on the failing shard or on the other. It returns the mode, and a player of the other shard.
func (g *game) seatIn(failing mongotest.ReplicaSet, onFailing bool) (mode string, first *guest) {
	first = g.onlineWhere(func(u *guest) bool {
		require.NoError(g.t, u.visit(u.String()))
		return !g.holds(failing, u.ref) && g.holds(failing, u.room()) == onFailing
	})
	return first.String(), first
}

func (g *game) beginGamesWithout(failing mongotest.ReplicaSet) {
	t := g.t
	isHeld := func(u *guest) bool { return g.holds(failing, troupe.ID("troupe_account", u.ref.ID)) }
	lostMode, _ := g.seatIn(failing, true)
	keptMode, witness := g.seatIn(failing, false)
	stranded, leaver := g.onlineWhere(isHeld), g.onlineWhere(func(u *guest) bool { return !isHeld(u) })
	require.NoError(t, stranded.visit(keptMode))
	require.NoError(t, leaver.visit(keptMode))
	strandedSeat, leaverSeat := stranded.state().At.Seat, leaver.state().At.Seat
	searching := g.onlineWhere(isHeld)
	require.NoError(t, searching.search())
	boardFails := g.holds(failing, boardRef())
	require.NoError(t, g.passivate(boardRef()))

	require.NoError(t, g.mongo.Crash(failing.Members[0]))
	documents := private.Of(g.DB()).(private.Documents)
	g.await("the detection of the failure", func() bool { return documents.OnFailedShard(stranded.ref) })

	newcomers := g.online(32)
	visitors, others := newcomers[:8], newcomers[8:]
	each(t, visitors, func(u *guest) error { return u.visit(lostMode) })
	each(t, others[:4], func(u *guest) error { return u.visit("new " + failing.Name) })
	each(t, others[4:8], (*guest).host)
	matched := others[8:]
	each(t, matched, (*guest).join)
	hosts := hostsOf(matched)
	each(t, hosts, (*guest).kickoff)
	each(t, hosts, (*guest).quit)
	g.await("the end of the matches", func() bool {
		return !slices.ContainsFunc(matched, func(u *guest) bool { return u.state().At.Playing })
	})
	if boardFails {
		require.ErrorContains(t, g.submitScores(failing.Name), "on a shard of the database that does not respond")
	} else {
		require.NoError(t, g.submitScores(failing.Name))
		each(t, matched, (*guest).awaitPrize)
	}

	require.NoError(t, stranded.session.Close())
	g.await("an absence", func() bool { return witness.sees(strandedSeat, room.Absent) })
	require.NoError(t, leaver.session.Close())
	g.await("the end of the grace time", func() bool { return witness.sees(leaverSeat, room.Gone) })
	require.True(t, witness.sees(strandedSeat, room.Absent), "a player who cannot log in keeps its seat")

	g.mongo.Restart(failing.Members[0])
	g.await("the end of the longer grace time", func() bool { return witness.sees(strandedSeat, room.Gone) })
	each(t, matched, (*guest).awaitPrize)
	each(t, g.online(roomgame.Seats-1), (*guest).join)
	g.await("the match of the player who has waited", func() bool { return searching.state().At.Playing })
}
