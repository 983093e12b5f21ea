// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

var brokenReleases = map[string]release{
	"tick":    {rules: func(_ *cards.Casino, r *gameRules) { r.Tick = func() { panic("a fault") } }},
	"status":  {rules: func(_ *cards.Casino, r *gameRules) { r.Status = func(room.Seat, room.Status) { panic("a fault") } }},
	"result":  {rules: func(_ *cards.Casino, r *gameRules) { r.Result = func(room.Seat) cards.Prize { panic("a fault") } }},
	"invalid": {rules: func(_ *cards.Casino, r *gameRules) { r.Grace = time.Second }},
	"upgrade": {state: []orm.TypeOption{
		orm.Version(2), orm.UpgradeFrom(1, func(cards.CasinoData) (cards.CasinoData, error) { panic("a fault") }),
	}},
}

func TestBadDeployPausesUntilTheRollback(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, broken := range brokenReleases {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
				players, key := w.gamble(1, 2, 3)
				ann := players[0]
				require.NoError(t, players[2].bet(30))
				require.NoError(t, players[2].session.Close())
				w.onRoom(key, func(c *cards.Casino) { c.SetTimeout(100 * time.Second) })
				w.deploy(broken)
				time.Sleep(15 * time.Second)
				require.NoError(t, players[1].Leave(t.Context()))
				require.NoError(t, w.call(playerRef(3), "Erase"))
				require.NoError(t, players[1].Play(t.Context(), "table"))
				require.NoError(t, players[1].Leave(t.Context()))
				time.Sleep(4 * time.Second)
				for range 150 {
					require.True(t, ann.me().At.Paused)
					time.Sleep(time.Second)
				}
				requireRefused(t, ann.bet(1), room.ErrPaused)
				requireRefused(t, players[1].Sit(t.Context(), "casino", key), room.ErrPaused)
				require.ErrorIs(t, w.buy(1, 5, w.at(key).StepAddChips(0, 5)), room.ErrPaused)
				assert.Empty(t, w.list())
				assert.True(t, w.loggedError("room: paused"))
				w.requireGold(-buyIn, -buyIn)

				w.deploy(release{})
				w.within(20*time.Second, "the end of the pause", func() bool { return ann.bet(1) == nil && !ann.me().At.Paused })
				w.requireGold(-buyIn, 0)
				assert.InDelta(t, 85, time.Until(ann.seesCasino().Room.Deadline).Seconds(), 15)
				assert.Len(t, w.list(), 1)
				require.NoError(t, ann.Leave(t.Context()))
				w.requireGold(30, 0, 0)
				assert.Zero(t, w.stored(1).Aborted+w.stored(2).Aborted)
			})
		})
	}
}

func TestRoomThatCannotActivateStopsItsClock(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2)
		w.onRoom(key, func(c *cards.Casino) { c.SetTimeout(time.Minute) })
		w.deploy(release{cannotActivate: true})
		time.Sleep(2 * time.Minute)
		require.True(t, players[0].me().At.Paused)
		require.NoError(t, players[1].Leave(t.Context()))
		w.deploy(release{})
		time.Sleep(20 * time.Second)
		require.NoError(t, players[0].bet(1))
		w.within(2*time.Minute, "the timeout", func() bool { return players[0].me().Results == 1 })
		w.requireGold(0, 0)
	})
}

func TestStateThatIsNotLoadedAcceptsNoDurableChange(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		_, key := w.gamble(1)
		w.deploy(brokenReleases["upgrade"])
		cheer := troupe.Arrival{At: troupe.Mark{Era: 1, Seq: 1}, Method: "Cheer"}
		_, err := troupe.DeliverLetters(t.Context(), w.Node(0), troupe.Name("casino", key), []troupe.Arrival{cheer})
		require.ErrorIs(t, err, room.ErrPaused)
		w.onRoom(key, func(c *cards.Casino) {
			assert.ErrorIs(t, troupe.RunAtomic(t.Context(), c, func(context.Context) error { return nil }), room.ErrPaused)
		})
	})
}

func TestPanicAfterTheEndKeepsTheEnd(t *testing.T) {
	halfFinish := release{rules: func(c *cards.Casino, r *gameRules) {
		r.Finish = func(bool) { panic(fmt.Sprint(c.MoveStake(room.House, 0, 1000))) }
	}}
	for name, broken := range map[string]release{"finish": halfFinish, "result": brokenReleases["result"]} {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, broken, func(t *testing.T, w *casino) {
				players, key := w.gamble(1, 2)
				w.onRoom(key, func(c *cards.Casino) {
					assert.NoError(t, c.MoveStake(1, 0, 40))
					c.End()
				})
				w.within(time.Minute, "the pause", func() bool { return players[0].me().At.Paused })
				w.deploy(release{})
				time.Sleep(15 * time.Second)
				w.requireGold(40, -40)
			})
		})
	}
}

func TestHotFixEndsThePause(t *testing.T) {
	var fixed atomic.Bool
	game := release{rules: func(_ *cards.Casino, r *gameRules) {
		r.Tick = func() {
			if !fixed.Load() {
				panic("a fault")
			}
		}
	}}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		ann := w.seat("casino", "", 1)[0]
		w.within(time.Minute, "the pause", func() bool { return ann.me().At.Paused })
		fixed.Store(true)
		w.within(70*time.Second, "its end", func() bool { return !ann.me().At.Paused })
		require.NoError(t, ann.bet(1))
	})
}

func TestPauseEndsDespiteRestarts(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, name := range []string{"tick", "upgrade", "activation"} {
		broken := brokenReleases[name]
		limited := release{state: broken.state, cannotActivate: name == "activation", rules: func(c *cards.Casino, r *gameRules) {
			r.MaxPause, r.Keep = 2*time.Minute, time.Second
			r.MaxDuration = time.Hour
			if broken.rules != nil {
				broken.rules(c, r)
			}
		}}
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, release{rules: func(_ *cards.Casino, r *gameRules) { r.Endless = false }}, func(t *testing.T, w *casino) {
				players, _ := w.gamble(1)
				for range 3 {
					w.deploy(limited)
					time.Sleep(30 * time.Second)
				}
				require.NoError(t, players[0].Leave(t.Context()))
				w.requireGold(-buyIn)
				w.within(3*time.Minute, "the deletion", func() bool { return len(w.store.Documents("troupe_room")) == 0 })
				w.requireGold(0)
				assert.Empty(t, w.store.Documents("casino"))
				assert.Empty(t, w.store.Documents("troupe_room_listing"))
			})
		})
	}
}
