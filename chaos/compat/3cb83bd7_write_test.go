// SPDX-License-Identifier: MIT

package compat

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	room "github.com/troupe-go/troupe/chaos/compat/3cb83bd7"
	"github.com/troupe-go/troupe/chaos/compat/3cb83bd7/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
)

// storedSeason is the length of a season while a club is written. The third season must last until the shutdown.
const storedSeason = 18 * time.Second

// storeClusterClubs creates a cluster's club in each database and packs it into dir. It runs only with -write.
func storeClusterClubs(t *testing.T, dir string) {
	createFolder(t, dir)
	types := clubTables("troupe_cluster", "troupe_clock")
	storeEach(t, databases, func(t *testing.T, d database) {
		s := site{database: d, dir: t.TempDir(), address: d.create(t, types), tables: prefix}
		writeClub(t, s.clubVoter, func() {})
		pack(t, s.dir, filepath.Join(dir, d.name+".node.tar.gz"))
		d.save(t, s.address, dir, types)
	})
}

// storeStandaloneClubs does the same for a standalone node. It runs only with -write.
func storeStandaloneClubs(t *testing.T, dir string) {
	createFolder(t, dir)
	createFolder(t, filepath.Join(dir, crashedFolder))
	types := clubTables("troupe_cluster", "troupe_clock", "troupe_queue")
	storeEach(t, standaloneDatabases, func(t *testing.T, d database) {
		var s site
		if d.isWhole() {
			s = newStandaloneSite(t)
		} else {
			s = site{database: d, dir: t.TempDir(), address: d.create(t, types), tables: prefix}
		}
		writeClub(t, s.clubStandalone, func() {
			if d.isShared() {
				d.save(t, s.address, filepath.Join(dir, crashedFolder), types)
			}
		})
		pack(t, s.dir, filepath.Join(dir, d.name+".node.tar.gz"))
		d.save(t, s.address, dir, types)
	})
}

// storeEach calls store for all databases at once. It returns when the third season has ended everywhere.
func storeEach(t *testing.T, all []database, store func(*testing.T, database)) {
	var stores sync.WaitGroup
	for _, d := range all {
		stores.Go(func() { t.Run("write/"+d.name, func(t *testing.T) { store(t, d) }) })
	}
	stores.Wait()
	if t.Failed() {
		t.FailNow()
	}
	time.Sleep(storedSeason)
}

// writeClub runs the program twice. It calls last before the second shutdown.
func writeClub(t *testing.T, node clubNode, last func()) {
	runClub(t, node, room.Config{Tries: 1, League: leaderboard.Rules{Scoring: leaderboard.Sum}}, func(w club) {
		w.startRefusing(deadReason, deadMail)
		w.write(addressee, clubMail[0])
		w.write(cursed, deadMail)
		w.expectMail(addressee, clubMail[0])
		w.await("the dead letter", func() bool { return len(w.deadLetters()) == 1 })

		w.fillSeason(1)
		sessions := w.search(veterans)
		w.awaitSeats(veterans)
		w.finishGame(veterans, 1)
		w.disconnect(sessions)
	})

	var rewards payments
	cfg := room.Config{
		Tries:      1000,
		League:     leaderboard.Rules{Scoring: leaderboard.Sum, Reset: fmt.Sprint("@every ", storedSeason), Keep: time.Hour, SeasonEnded: rewards.pay},
		BeginError: refuseNewcomers,
	}
	var sessions []*client.Client // open until after the shutdown, because the end of a session cancels a search
	var end time.Time
	runClub(t, node, cfg, func(w club) {
		w.startRefusing("not now", clubMail[1])
		w.fillSeason(2)
		end = w.fillSeason(3).End

		sessions = w.search(veterans)
		w.awaitSeats(veterans)
		sessions = append(sessions, w.search(newcomers)...)
		w.await("the failed match", func() bool { return strings.Contains(w.log.String(), "match delayed") })
		w.writePendingMail()
		w.await("the rewards", func() bool { return slices.Equal(rewards.paid(), []int64{1, 2}) })
		w.play(veterans, storedMoves)
		w.expectStoredGames()
		last()
	})
	for _, session := range sessions {
		_ = session.Close() // its server has stopped
	}
	if time.Now().After(end) {
		t.Fatal("the third season has ended before the shutdown")
	}
}

func refuseNewcomers(match matchmaking.Match[room.Ticket]) error {
	if slices.Contains(newcomers, match.Players()[0].Ticket.Name) {
		return errors.New("no room is free")
	}
	return nil
}

// startRefusing starts the server, whose inboxes refuse one text.
func (w club) startRefusing(reason, refused string) {
	troupe.Provide(w.Node(), room.Policy(func(text string) error {
		if text == refused {
			return errors.New(reason)
		}
		return nil
	}))
	w.check(w.Start(w.ctx))
}

// fillSeason waits for a season, and submits its scores.
func (w club) fillSeason(number int64) (current leaderboard.Season) {
	w.await("the season", func() bool {
		seasons, err := room.League.Seasons(w.ctx, w.Node())
		w.check(err)
		current = seasons[0]
		return current.Number == number
	})
	for _, score := range leagueScores(number) {
		_, err := room.League.Submit(w.ctx, w.Node(), score)
		w.check(err)
	}
	return current
}

// search connects the players, and lets them search for a game.
func (w club) search(players []string) (sessions []*client.Client) {
	for _, name := range players {
		session := w.connect(name)
		w.check(bots.NewPlayerClient(session).Play(w.ctx, name))
		sessions = append(sessions, session)
	}
	return sessions
}

func (w club) disconnect(sessions []*client.Client) {
	for _, session := range sessions {
		w.check(session.Close())
	}
}

func (w club) writePendingMail() {
	w.write(addressee, clubMail[1])
	w.write(addressee, clubMail[2])
	w.await("a failed delivery", func() bool { return w.queue().Status(w.ctx).InTrouble == 1 })
	w.await("an empty outbox", func() bool {
		box, _, err := w.DB().StoredOutbox(w.ctx, troupe.ID("inbox", writer))
		w.check(err)
		return len(box.Out) == 0
	})
}
