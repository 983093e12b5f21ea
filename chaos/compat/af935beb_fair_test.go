// SPDX-License-Identifier: MIT

package compat

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	arena "github.com/troupe-go/troupe/chaos/compat/af935beb"
	"github.com/troupe-go/troupe/chaos/compat/af935beb/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	leader, friend, opponent = "Ann", "鲍勃", "Cid"
	unpaid, absent, puzzler  = "Dee", "Eve", "Fay"

	puzzleKey = "daily"

	largeLevel, endedLevel = leaderboard.Board("level:1"), leaderboard.Board("level:世界")
	// The players on the levels have the IDs from 1 on. In endedLevel, the ID is also the rank.
	largeLevelSize, cheater          = 400, 17
	unpaidWinner, disqualifiedWinner = 2, 3
)

// fair is one run of the program of af935beb. In each stored fair:
//
//   - leader and friend are a party. They are in a running arena with opponent, in which leader has coins.
//   - unpaid has won an arena against absent. Only absent has got the result.
//   - The shutdown has interrupted the sessions of these five players.
//   - puzzler has made two moves in a puzzle, which rests.
//   - The list of outages has a restart.
//   - largeLevel has merged pages and a batch of receipts, and cheater is removed from it.
//   - The first season of endedLevel has paid its first rank. The other two payments have failed, and
//     disqualifiedWinner was removed afterward.
type fair struct {
	running
	*fairNotes
	controls *arena.Controls
}

// fairNotes has the random values of a fair, as its writer has seen them.
type fairNotes struct {
	Guests         map[string]guestNotes
	Party          string
	Running, Ended arenaNotes
	Outages        []outage
}

type guestNotes struct {
	Token string
	ID    int64
}

type arenaNotes struct {
	Key   string
	State arena.ArenaData
	Coins int64 // of leader or of unpaid
}

type outage struct {
	Start, End string
	Length     any
}

// runFair calls visit with a started server, whose arenas are paused.
func (s site) runFair(t *testing.T, node fairNode, notes *fairNotes, visit func(fair)) {
	t.Helper()
	w := fair{running: running{harness: newHarness(t)}, fairNotes: notes, controls: new(arena.Controls)}
	store, err := s.open(w.ctx, s.address, s.tables)
	w.check(err)
	cfg := node(s.dir, store)
	cfg.Node.Logger = w.logger()
	w.Server, err = server.New(w.ctx, cfg)
	w.check(err)
	defer w.close()
	troupe.Provide(w.Node(), w.controls)
	w.check(w.Start(w.ctx))
	visit(w)
}

func (w fair) resume() {
	w.await("the undelivered result", func() bool { return w.profile(unpaid).LastArena == w.Ended.Key })
	w.await("the failed reward", func() bool { return w.goldOf(unpaidWinner) > 0 })
	w.awaitInterruptedSessions()
	w.finishArena()
	w.finishPuzzle()
	w.closeInterruptedSession()
	w.reopen()
}

// reopen checks that nothing is lost or repeated.
func (w fair) reopen() {
	for name, gold := range map[string]int64{leader: w.Running.Coins, unpaid: w.Ended.Coins, puzzler: 111} {
		w.equal("the gold of "+name, w.profile(name).Gold, gold)
	}
	w.equal("the ratings after the stored result", []int32{w.profile(unpaid).Rating, w.profile(absent).Rating}, []int32{1008, 992})
	w.equal("the weekly coins", []int64{w.weeklyCoins(leader), w.weeklyCoins(unpaid)}, []int64{w.Running.Coins, w.Ended.Coins})
	w.expectParty()
	w.expectLevels()
	w.await("the outage since the shutdown", func() bool { return len(w.outages()) > len(w.Outages) })
	w.equal("the stored outages", w.outages()[:len(w.Outages)], w.Outages)
}

// A visitor is a connected player.
type visitor struct {
	*bots.Bot
	bots.PlayerClient
	session *client.Client
}

// connect logs a guest in, and creates it if the notes do not have it. The session lasts until the test ends.
func (w fair) connect(name string) visitor {
	w.t.Helper()
	device, bot := &client.Account{URL: w.URL(), Token: w.Guests[name].Token}, new(bots.Bot)
	session, err := client.Dial(w.ctx, client.Config{Login: device.Login, OnPush: func(push client.Push) {
		if err := bot.Take(push); err != nil {
			w.t.Error(err)
		}
	}})
	w.check(err)
	w.t.Cleanup(func() { _ = session.Close() }) // its server has stopped
	v := visitor{Bot: bot, PlayerClient: bots.NewPlayerClient(session), session: session}
	id, err := v.Number(w.ctx)
	w.check(err)
	if known, ok := w.Guests[name]; ok {
		w.equal("the ID of "+name, id, known.ID)
	} else {
		w.check(v.Rename(w.ctx, name))
	}
	w.Guests[name] = guestNotes{Token: device.Token, ID: id}
	return v
}

func (w fair) refOf(name string) troupe.Ref { return troupe.ID("player", w.Guests[name].ID) }

func (w fair) profile(name string) arena.PlayerData {
	return readStored[arena.PlayerData](w.running, w.refOf(name))
}

func (w fair) goldOf(id int64) int64 {
	return readStored[arena.PlayerData](w.running, troupe.ID("player", id)).Gold
}

func (w fair) arenaState(key string) arena.ArenaData {
	return readStored[arena.ArenaData](w.running, troupe.Name("arena", key))
}

// decodeRow decodes the first row of one of the library's tables whose key has a prefix, if there is one.
func (w fair) decodeRow(table, keyPrefix string, into any) {
	w.t.Helper()
	rows, err := private.Of(w.DB()).Store().Find(w.ctx, &orm.Table{Name: table}, orm.Query{Limit: 100})
	w.check(err)
	i := slices.IndexFunc(rows, func(r orm.Row) bool { return strings.HasPrefix(r.Key, keyPrefix) })
	if i >= 0 {
		w.check(json.Unmarshal(rows[i].Data, into))
	}
}

func (w fair) outages() []outage {
	var row struct{ Outages []outage }
	w.decodeRow("troupe_room_outages", "", &row)
	return row.Outages
}

// awaitInterruptedSessions waits until the gateway has taken the stored list over.
func (w fair) awaitInterruptedSessions() {
	w.await("the list of interrupted sessions", func() bool {
		var lists map[string][]struct{ Player troupe.Ref }
		w.decodeRow("troupe_cluster", "troupe:sessions", &lists)
		return len(lists[w.Node().Name()]) == 5
	})
}

// closeInterruptedSession saves the minute that the gateway would wait for a player. Only a player in its list gets the event.
func (w fair) closeInterruptedSession() {
	gates, _ := troupe.Service[private.Gates](w.Node())
	w.await("the end of the interrupted session", func() bool {
		gates.CloseInterrupted(w.ctx, w.refOf(absent))
		_, closed := w.controls.Closed.Load(w.refOf(absent))
		return closed
	})
}

func (w fair) finishArena() {
	w.equal("the stored arena", w.arenaState(w.Running.Key), w.Running.State)
	for _, name := range []string{leader, friend, opponent} {
		v, seat := w.connect(name), w.profile(name).At.Seat
		w.await("the arena of "+name, func() bool { return v.Arena().Room.Key == w.Running.Key })
		w.equal("the scores that "+name+" sees", v.Arena().Scores, w.Running.State.Scores)
		w.equal("the name on the seat", v.Arena().Room.Members[seat].Name, name)
		w.check(bots.NewArenaClient(v.session).Steer(w.ctx, 0, 0))
		w.check(v.session.Close())
	}
	w.controls.Speed.Store(1000)
	for _, name := range []string{leader, friend, opponent} {
		w.await("the result of "+name, func() bool { return w.profile(name).LastArena == w.Running.Key })
	}
}

// finishPuzzle relies on the outage since the shutdown, without which the time for the move would be over.
func (w fair) finishPuzzle() {
	v := w.connect(puzzler)
	w.await("the extended deadline", func() bool {
		deadline, err := arena.PuzzleNamed(w.Node(), puzzleKey).NextMove(w.ctx)
		w.check(err)
		return time.Until(deadline) > arena.MoveTime/2
	})
	w.check(bots.NewPuzzleClient(v.session).Place(w.ctx, 100))
	w.await("the result of the puzzle", func() bool { return w.profile(puzzler).LastArena == puzzleKey })
	w.check(v.session.Close())
}

func (w fair) expectParty() {
	v := w.connect(puzzler)
	w.check(v.JoinParty(w.ctx, w.Party))
	w.await("the party", func() bool { return len(v.Player().At.Party.Members) > 0 })
	var members []string
	for _, m := range v.Player().At.Party.Members {
		members = append(members, fmt.Sprint(m.ID, " ", m.Name))
	}
	w.equal("the party", members, []string{"1 " + leader, "2 " + friend, "3 " + puzzler})
	w.equal("the code in a member's document", w.profile(friend).At.Party.Code, w.Party)
	w.check(v.session.Close())
}

// weeklyCoins adds the seasons up, because a week can end at any time.
func (w fair) weeklyCoins(name string) (coins int64) {
	rankings, err := leaderboard.Export(w.ctx, w.Node(), w.refOf(name))
	w.check(err)
	for _, r := range rankings {
		coins += r.Own.Score
	}
	return coins
}

// levelScores returns the submissions to a level, in order. Many scores are equal.
func levelScores(players int64) (scores []leaderboard.Score) {
	for id := int64(1); id <= players; id++ {
		scores = append(scores, leaderboard.Score{Player: troupe.ID("player", id), ID: "first try", Value: 10 - id%7, Label: fmt.Sprint("玩家 ", id)})
	}
	return scores
}

func (w fair) expectLevels() {
	boards, err := leaderboard.Boards(w.ctx, w.Node(), "", 10)
	w.check(err)
	slices.Sort(boards)
	w.equal("the boards", boards, []leaderboard.Board{largeLevel, endedLevel, arena.Weekly})
	w.expectLevel(largeLevel, largeLevelSize, cheater)
	w.expectLevel(endedLevel, 4, disqualifiedWinner)
	w.equal("the rewards", []int64{w.goldOf(1), w.goldOf(2), w.goldOf(3), w.goldOf(4)}, []int64{60, 30, 0, 0})
	indexed, err := leaderboard.Export(w.ctx, w.Node(), troupe.ID("player", 1))
	w.check(err)
	w.equal("the seasons that the index has for a player", len(indexed), 2)
}

// expectLevel checks the entries of a level's first season with their order, and a receipt.
func (w fair) expectLevel(level leaderboard.Board, players, removed int64) {
	scores := levelScores(players)
	_, err := level.Submit(w.ctx, w.Node(), scores[0]) // a repetition
	w.check(err)
	scores = slices.DeleteFunc(scores, func(s leaderboard.Score) bool { return s.Player.ID == removed })
	slices.SortStableFunc(scores, func(a, b leaderboard.Score) int { return cmp.Compare(b.Value, a.Value) })
	var want []leaderboard.Entry
	for i, s := range scores {
		want = append(want, leaderboard.Entry{Rank: int64(i + 1), Player: s.Player, Score: s.Value, Label: s.Label})
	}
	got, err := level.Season(1).Top(w.ctx, w.Node(), 1000)
	w.check(err)
	w.equal(fmt.Sprint("the entries of ", level), got.Entries, want)
}
