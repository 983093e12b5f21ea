// SPDX-License-Identifier: MIT

package room_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// movableDuel is fragileDuel with rooms that a test can move.
var movableDuel = release{rules: fragileDuel.rules, move: fragileDuel.move, movable: true}

// openDuel seats two players in the room "duel" with the first one's ID. That player loses at the timeout.
func (w *casino) openDuel(id, opponentID int64) (player, opponent *bot) {
	w.t.Helper()
	player, opponent = w.connect(id), w.connect(opponentID)
	require.NoError(w.t, w.open("casino", duelOf(id).Name, "low", id, opponentID))
	time.Sleep(1200 * time.Millisecond) // a check of the room between the next two moves could pause it
	return player, opponent
}

func duelOf(id int64) troupe.Ref { return troupe.Name("casino", fmt.Sprint("duel", id)) }

// failForOne lets a move panic, and then another succeed.
func (w *casino) failForOne(victim, opponent *bot) {
	w.t.Helper()
	require.Error(w.t, victim.move(-1))
	time.Sleep(time.Millisecond) // only a later success counts
	require.NoError(w.t, opponent.move(0))
}

func (w *casino) moveToNextNode(ref troupe.Ref) {
	w.t.Helper()
	from := w.nodeOf(ref)
	require.NoError(w.t, w.Node(from).Inspect().Move(w.t.Context(), ref, w.Name((from+1)%w.nodes)))
}

func (w *casino) hasLost(id int64) bool {
	saved := w.stored(id)
	return !saved.At.Playing && saved.Gold < 0
}

func (w *casino) disconnect(players ...*bot) {
	for _, b := range players {
		require.NoError(w.t, b.session.Close())
	}
}

func (w *casino) loggedPanics(ref troupe.Ref, id int64) int {
	line := regexp.MustCompile(fmt.Sprintf(`room: command panicked.* room=%v player=%v command=Move `, ref, playerRef(id)))
	return len(line.FindAllString(w.log.String(), -1))
}

func TestAtMostFourPlayersLoseToOneCommand(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	restart := func(w *casino, _ *bot) { w.deploy(w.release) }
	for name, c := range map[string]struct {
		nodes int
		// atOnce follows each panic, and between follows each duel.
		atOnce, between func(w *casino, victim *bot)
	}{
		"slow victims":            {nodes: 1, between: func(*casino, *bot) { time.Sleep(11 * time.Minute) }},
		"restarts":                {nodes: 1, between: restart},
		"restarts of a cluster":   {nodes: 3, between: restart},
		"a move after each panic": {nodes: 3, atOnce: func(w *casino, victim *bot) { w.moveToNextNode(duelOf(victim.id)) }},
		"a restart after each panic": {nodes: 1, atOnce: func(w *casino, victim *bot) {
			w.disconnect(victim)
			restart(w, victim)
		}},
		"crashes": {nodes: 1, between: func(w *casino, _ *bot) {
			w.Crash(0)
			w.Restart(0)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inCasino(t, c.nodes, movableDuel, func(t *testing.T, w *casino) {
				victims := []int64{1, 2, 3, 4, 5, 6}
				for _, id := range victims {
					victim, opponent := w.openDuel(id, 100+id)
					w.failForOne(victim, opponent)
					if c.atOnce != nil {
						c.atOnce(w, victim)
					}
					time.Sleep(time.Minute)
					w.disconnect(victim, opponent)
					if c.between != nil {
						c.between(w, victim)
					}
				}
				time.Sleep(3 * time.Minute)
				for _, id := range victims {
					assert.Equal(t, id <= 4, w.hasLost(id), "player %d", id)
					assert.Equal(t, 1, w.loggedPanics(duelOf(id), id), "player %d", id)
				}
			})
		})
	}
}

func TestVictimsOutlastTheirBuild(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCasino(t, 1, fragileDuel, func(t *testing.T, w *casino) {
		for id := int64(1); id <= 5; id++ {
			next := fragileDuel
			next.executable = identity.Build(fmt.Sprint("build", id))
			w.deploy(next)
			victim, opponent := w.openDuel(id, 100+id)
			require.Error(t, victim.move(-1))
			time.Sleep(40 * time.Second)
			assert.Equal(t, id <= 4, w.hasLost(id), "player %d", id)
			w.disconnect(victim, opponent)
		}
	})
}

func TestTimeoutWaitsForTheWatchdogsVictims(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCasino(t, 1, fragileDuel, func(t *testing.T, w *casino) {
		for id := int64(1); id <= 4; id++ {
			w.failForOne(w.openDuel(id, 100+id))
			time.Sleep(40 * time.Second)
		}
		w.deploy(fragileDuel)
		victim, _ := w.openDuel(5, 105)
		time.Sleep(time.Until(victim.seesCasino().Room.Deadline) - time.Second)
		w.brokenKey.Store(new("troupe.room.watchdog/0"))
		require.NoError(t, w.Node(0).Inspect().Panic(t.Context(), troupe.ID("troupe.room.watchdog", 0)))
		require.Error(t, victim.move(-1))
		time.Sleep(8 * time.Second)
		w.brokenKey.Store(nil)
		time.Sleep(time.Minute)
		assert.True(t, victim.me().At.Paused)
	})
}

func TestOneGrieferCountsOnce(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCasino(t, 1, brokenDuel, func(t *testing.T, w *casino) {
		players := w.pairs(6)
		for i := 0; i < len(players); i += 2 {
			require.Error(t, players[i].move(1))
		}
		w.within(5*time.Second, "the pause", func() bool { return players[10].me().At.Paused })
		time.Sleep(10 * time.Second)
		fixed := fragileDuel
		fixed.executable = "fixed"
		w.deploy(fixed)
		time.Sleep(2 * time.Minute)
		pauses := strings.Count(w.log.String(), "room: paused")

		griefer := w.connect(50)
		for i := range int64(6) {
			require.NoError(t, w.open("casino", fmt.Sprint("next", i), "low", 50, 51))
			keepMoving(36*time.Second, -1, griefer)
		}
		assert.EqualValues(t, -6*buyIn, w.stored(50).Gold)
		assert.Equal(t, pauses, strings.Count(w.log.String(), "room: paused"), "players whose rooms have paused are no victims")
	})
}

func TestLogNamesEachPlayerOfARoomOnce(t *testing.T) {
	inCasino(t, 1, fragileDuel, func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2, 3)
		for range 5 {
			for _, b := range players {
				require.Error(t, b.move(-1))
				require.NoError(t, b.move(1))
			}
		}
		for _, b := range players {
			assert.Equal(t, 1, w.loggedPanics(troupe.Name("casino", key), b.id))
		}
	})
}

// pauseDuels pauses the duels of the players 1 and 2 by their panics. It returns the players of the first.
func (w *casino) pauseDuels() (victim, opponent *bot) {
	w.t.Helper()
	victim, opponent = w.openDuel(1, 101)
	second, _ := w.openDuel(2, 102)
	require.Error(w.t, victim.move(-1))
	require.Error(w.t, second.move(-1))
	w.within(5*time.Second, "the pause", func() bool { return victim.me().At.Paused && second.me().At.Paused })
	return victim, opponent
}

func TestOnlyTheBlockedPlayerResumesItsRoom(t *testing.T) {
	inCasino(t, 1, fragileDuel, func(t *testing.T, w *casino) {
		victim, opponent := w.pauseDuels()
		requireRefused(t, opponent.move(0), room.ErrPaused)
		requireRefused(t, opponent.move(1), room.ErrPaused)
		requireRefused(t, opponent.move(-1), room.ErrPaused)
		bystander, _ := w.openDuel(3, 103)
		keepMoving(time.Minute, 1, bystander, opponent)
		require.True(t, victim.me().At.Paused)

		require.NoError(t, victim.move(1))
		w.within(time.Second, "the end of the pause", func() bool { return !victim.me().At.Paused })
		require.NoError(t, opponent.move(1))
	})
}

func TestOpponentWhoPanicsOnPurposeCannotResume(t *testing.T) {
	inCasino(t, 1, fragileDuel, func(t *testing.T, w *casino) {
		victim, opponent := w.openDuel(1, 2)
		require.Error(t, victim.move(-1))
		require.Error(t, opponent.move(-1))
		w.within(5*time.Second, "the pause", func() bool { return victim.me().At.Paused })
		require.NoError(t, opponent.move(1))
		requireRefused(t, opponent.move(1), room.ErrPaused)
		time.Sleep(time.Minute)
		require.True(t, victim.me().At.Paused)

		require.NoError(t, victim.move(1))
		w.within(time.Second, "the end of the pause", func() bool { return !victim.me().At.Paused })
	})
}

func TestPauseOfACommandFollowsItsRoom(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCasino(t, 2, movableDuel, func(t *testing.T, w *casino) {
		victim, opponent := w.pauseDuels()
		w.moveToNextNode(duelOf(1))
		keepMoving(time.Minute, 1, opponent)
		require.True(t, victim.me().At.Paused)

		require.NoError(t, victim.move(1))
		time.Sleep(time.Second)
		w.moveToNextNode(duelOf(1))
		time.Sleep(10 * time.Second)
		require.False(t, victim.me().At.Paused, "the first node forgets the failure")
	})
}

func TestRestartedRoomWaitsForItsBlockedPlayer(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, resume := range map[string]func(w *casino){
		"its return": func(w *casino) { w.connect(1) },
		"another build": func(w *casino) {
			w.deploy(release{rules: workingDuel.rules, move: workingDuel.move, executable: "fixed"})
		},
	} {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, fragileDuel, func(t *testing.T, w *casino) {
				victim, opponent := w.pauseDuels()
				w.disconnect(victim)
				w.deploy(fragileDuel)
				keepMoving(2*time.Minute, 1, opponent)
				require.True(t, opponent.me().At.Paused)

				resume(w)
				w.within(15*time.Second, "the end of the pause", func() bool { return opponent.move(1) == nil })
				assert.False(t, w.hasLost(1))
			})
		})
	}
}
