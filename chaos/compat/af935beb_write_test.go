// SPDX-License-Identifier: MIT

package compat

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	arena "github.com/troupe-go/troupe/chaos/compat/af935beb"
	"github.com/troupe-go/troupe/chaos/compat/af935beb/bots"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
)

// storeFairs creates a fair in each database and packs it into dir. It runs only with -write.
func storeFairs(t *testing.T, dir string, node fairNode) {
	createFolder(t, dir)
	var all sync.WaitGroup
	for _, d := range databases {
		all.Go(func() { t.Run("write/"+d.name, func(t *testing.T) { storeFair(t, d, dir, node) }) })
	}
	all.Wait()
}

func storeFair(t *testing.T, d database, dir string, node fairNode) {
	s := site{database: d, dir: t.TempDir(), address: d.create(t, fairTables()), tables: prefix}
	notes := &fairNotes{Guests: map[string]guestNotes{}}
	s.runFair(t, node, notes, fair.writeScores)
	s.runFair(t, node, notes, func(w fair) {
		w.writePuzzle()
		w.writeUndeliveredResult()
		w.writeRunningArena()
		w.writeFailedRewards()
		w.await("the puzzle's rest", func() bool {
			var record struct{ Due time.Time }
			w.decodeRow("troupe_room", "puzzle/", &record)
			return time.Until(record.Due) > arena.MoveTime/2
		})
		w.await("the first purge", func() bool {
			rows, _ := private.Of(w.DB()).Store().Find(w.ctx, &orm.Table{Name: "troupe_purge"}, orm.Query{Limit: 1}) // it creates the table
			return len(rows) > 0
		})
		w.Outages = w.outages()
		w.equal("the list has an outage", len(w.Outages) > 0, true)
		text, err := json.Marshal(notes)
		w.check(err)
		w.check(os.WriteFile(filepath.Join(dir, d.name+".json"), append(text, '\n'), 0o644))
	})
	pack(t, s.dir, filepath.Join(dir, d.name+".node.tar.gz"))
	d.save(t, s.address, dir, fairTables())
}

func (w fair) writeScores() {
	for level, players := range map[leaderboard.Board]int64{largeLevel: largeLevelSize, endedLevel: 4} {
		for _, score := range levelScores(players) {
			_, err := level.Submit(w.ctx, w.Node(), score)
			w.check(err)
		}
	}
	w.removeEntry(largeLevel, cheater)
}

func (w fair) removeEntry(level leaderboard.Board, player int64) {
	removed, err := level.Season(1).Remove(w.ctx, w.Node(), troupe.ID("player", player))
	w.check(err)
	w.equal("the entry is removed", removed, true)
}

func (w fair) writeFailedRewards() {
	w.controls.Refusing.Store(troupe.ID("player", unpaidWinner), true)
	w.controls.Refusing.Store(troupe.ID("player", disqualifiedWinner), true)
	w.check(endedLevel.EndSeason(w.ctx, w.Node(), 1))
	w.await("the first reward", func() bool { return w.goldOf(1) > 0 })
	w.await("the failed rewards", func() bool { return strings.Contains(w.log.String(), `level=ERROR msg="leaderboard:`) })
	w.removeEntry(endedLevel, disqualifiedWinner)
}

func (w fair) writePuzzle() {
	v := w.connect(puzzler)
	w.check(room.Open(w.ctx, w.Node(), troupe.Name("puzzle", puzzleKey), "solo", w.refOf(puzzler)))
	w.await("the seat", func() bool { return v.Player().At.Playing })
	for _, piece := range []int64{1, 10} {
		w.check(bots.NewPuzzleClient(v.session).Place(w.ctx, piece))
	}
	w.check(v.session.Close())
}

func (w fair) writeUndeliveredResult() {
	w.Ended = w.takeLead(w.connect(unpaid), w.connect(absent))
	w.controls.Refusing.Store(w.refOf(unpaid), true)
	w.controls.Speed.Store(1000)
	w.await("the delivered result", func() bool { return w.profile(absent).LastArena == w.Ended.Key })
	w.await("the refused result", func() bool { return strings.Contains(w.log.String(), "result delayed") })
}

func (w fair) writeRunningArena() {
	first, second := w.connect(leader), w.connect(friend)
	var err error
	w.Party, err = first.CreateParty(w.ctx)
	w.check(err)
	w.check(second.JoinParty(w.ctx, w.Party))
	w.Running = w.takeLead(first, w.connect(opponent))
}

// takeLead matches two players, and pauses their arena when the first one leads. No runner moves or has a coin
// within its reach then, so the scores are final.
func (w fair) takeLead(winner, loser visitor) (notes arenaNotes) {
	w.controls.Speed.Store(1)
	w.check(winner.PlayRanked(w.ctx))
	w.check(loser.PlayRanked(w.ctx))
	w.await("the match", func() bool { return winner.Player().At.Playing && len(winner.Arena().Scores) > 0 })
	at, commands := winner.Player().At, bots.NewArenaClient(winner.session)
	w.await("the lead", func() bool {
		x, y := winner.Aim()
		w.check(commands.Steer(w.ctx, x, y))
		time.Sleep(30 * time.Millisecond) // for the rate limit
		return winner.Arena().Scores[at.Seat] >= 5
	})
	w.check(commands.Steer(w.ctx, 0, 0))
	time.Sleep(time.Second)
	w.controls.Speed.Store(0)
	time.Sleep(4 * time.Second) // for the background save
	state := w.arenaState(at.Room)
	w.equal("the winner's score", state.Scores[at.Seat], slices.Max(state.Scores))
	return arenaNotes{Key: at.Room, State: state, Coins: int64(state.Scores[at.Seat])}
}
