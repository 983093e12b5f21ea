// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// openWorld declines the pause by a command, and has no stakes. Its move panics for a negative number.
func openWorld() release {
	return release{
		rules: func(_ *cards.Casino, r *gameRules) { r.NoCommandPause, r.MaxPlayers, r.Grace = true, 1024, time.Hour },
		state: []orm.TypeOption{orm.FlushEvery(10 * time.Second)},
		enter: func(*cards.Player) error { return nil },
		move: func(c *cards.Casino, _ room.Seat, n int64) error {
			c.Doc.Data.Count++
			_ = make([]byte, n)
			return nil
		},
	}
}

func TestRoomWithoutStakesDeclinesThePause(t *testing.T) {
	inCasino(t, 1, openWorld(), func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2, 3, 4, 5, 6, 7)
		healthy := players[6]
		for range 5 {
			keepMoving(time.Second, -1, players[:6]...)
			require.NoError(t, healthy.move(0))
		}
		time.Sleep(time.Second)
		assert.EqualValues(t, 5, healthy.seesCasino().Count, "the panics leave no change")
		assert.False(t, w.loggedError("room: paused"))

		require.NoError(t, w.buy(7, 5, w.at(key).StepAddChips(6, 5)))
		w.within(2*time.Second, "the pause of a room with a stake", func() bool { return healthy.me().At.Paused })
	})
}

// with adds to the rules of a release.
func (r release) with(add func(c *cards.Casino, r *gameRules)) release {
	own := r.rules
	r.rules = func(c *cards.Casino, rules *gameRules) {
		own(c, rules)
		if add != nil {
			add(c, rules)
		}
	}
	return r
}

// crowd lets the offline players 1 to count join at once, and returns their room.
func (w *casino) crowd(count int64) (key string) {
	w.t.Helper()
	var joins sync.WaitGroup
	for id := range count {
		joins.Go(func() { assert.NoError(w.t, w.call(playerRef(id+1), "Gamble")) })
	}
	joins.Wait()
	rooms := w.list()
	require.Len(w.t, rooms, 1)
	time.Sleep(11 * time.Second)
	return rooms[0].Key
}

func TestFullRoomSettlesAndLeavesAtOnce(t *testing.T) {
	testlevel.Landing(t, "1,024 players")
	const seats = 1024
	largeResults := openWorld().with(func(_ *cards.Casino, r *gameRules) {
		r.Result = func(room.Seat) cards.Prize { return cards.Prize{Gold: 1, Ballast: make([]byte, 1000)} }
	})
	inCasino(t, 1, largeResults, func(t *testing.T, w *casino) {
		key := w.crowd(seats)
		require.ErrorIs(t, w.call(playerRef(seats+1), "Sit", "casino", key), room.ErrFull)
		w.casinoSaves.Store(0)
		w.onRoom(key, func(c *cards.Casino) {
			c.SetKeepEmpty(time.Hour)
			for seat := range room.Seat(seats) { // together, these exceed the limits of a small room and MaxDocBytes
				assert.NoError(t, c.Settle(seat, cards.Prize{Gold: 10, Ballast: make([]byte, 300)}))
				c.RemovePlayer(seat)
			}
		})
		time.Sleep(2 * time.Second)
		assert.EqualValues(t, 1, w.casinoSaves.Load())
		for id := range int64(seats) {
			saved := w.stored(id + 1)
			require.Equal(t, [2]int64{11, 0}, [2]int64{saved.Gold, int64(saved.Aborted)}, "player %d", id+1)
		}
		assert.Equal(t, key, w.crowd(seats))
	})
}

func TestLargeRoomGroupsItsSaves(t *testing.T) {
	testlevel.Landing(t, "500 players")
	inCasino(t, 1, openWorld(), func(t *testing.T, w *casino) {
		key := w.crowd(500)
		ann := w.connect(501)
		w.casinoSaves.Store(0)
		require.NoError(t, ann.Gamble(t.Context()))
		time.Sleep(2 * time.Second)
		w.onRoom(key, func(c *cards.Casino) { c.RemovePlayer(500) })
		assert.EqualValues(t, 1, w.stored(501).Results, "a single player does not wait")
		time.Sleep(2 * time.Second)
		assert.EqualValues(t, 2, w.casinoSaves.Swap(0), "the presence and the confirmation wait for the flush interval")

		for seat := range room.Seat(50) { // for 10 s
			w.onRoom(key, func(c *cards.Casino) { c.RemovePlayer(seat) })
		}
		time.Sleep(600 * time.Millisecond)
		assert.LessOrEqual(t, w.casinoSaves.Load(), int64(22))
		var results int32
		for id := range int64(500) {
			results += w.stored(id + 1).Results
		}
		assert.EqualValues(t, 50, results)
	})
}

func TestBrokenMoveRestartsALargeRoomOnce(t *testing.T) {
	testlevel.Landing(t, "300 players")
	const seats, moves = 300, 4
	var instances, brokenRuns atomic.Int64
	game := openWorld().with(func(*cards.Casino, *gameRules) { instances.Add(1) })
	game.move = func(c *cards.Casino, seat room.Seat, _ int64) error {
		c.Doc.Data.Count++
		if seat%2 == 1 {
			brokenRuns.Add(1)
			panic("a fault")
		}
		return nil
	}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		key := w.crowd(seats)
		move := func(seat room.Seat) error {
			_, err := w.at(key).Move(t.Context(), seat, 0)
			return err
		}
		for range 10 { // these use up the copies of a room without a panic
			require.NoError(t, move(0))
		}
		time.Sleep(100 * time.Millisecond)
		instances.Store(0)
		require.Error(t, move(1))
		for range moves {
			for seat := range room.Seat(seats) {
				require.Equal(t, seat%2 == 1, move(seat) != nil, "seat %d", seat)
			}
		}
		assert.EqualValues(t, 1, instances.Load())
		assert.Less(t, brokenRuns.Load(), int64(seats), "most repetitions are refused without a copy")
		w.onRoom(key, func(c *cards.Casino) { assert.EqualValues(t, moves*seats/2, c.Doc.Data.Count) })
	})
}

func TestLargeRoomKeepsProgressWhileAMoveBreaksForFurtherPlayers(t *testing.T) {
	testlevel.Landing(t, "300 players")
	const seats = 300
	var instances atomic.Int64
	inCasino(t, 1, openWorld().with(func(*cards.Casino, *gameRules) { instances.Add(1) }), func(t *testing.T, w *casino) {
		key := w.crowd(seats)
		moveAll := func() {
			for seat := range room.Seat(seats) {
				_, err := w.at(key).Move(t.Context(), seat, 0)
				require.NoError(t, err)
			}
		}
		breakFor := func(seat room.Seat) {
			moveAll() // uses up the copies
			before := instances.Load()
			_, err := w.at(key).Move(t.Context(), seat, -1)
			require.Error(t, err)
			w.onRoom(key, func(*cards.Casino) {})
			require.Equal(t, before+1, instances.Load(), "the room restarts")
		}
		breakFor(0)
		for round := range 3 {
			time.Sleep(2 * time.Second) // each new instance saves once
			moveAll()
			moveAll()
			var count int64
			w.onRoom(key, func(c *cards.Casino) { count = int64(c.Doc.Data.Count) })
			time.Sleep(2 * time.Second)
			breakFor(room.Seat(round + 1))
			w.onRoom(key, func(c *cards.Casino) { assert.EqualValues(t, count, c.Doc.Data.Count, "round %d", round) })
		}

		time.Sleep(time.Minute)
		w.casinoSaves.Store(0)
		for range 10 {
			moveAll()
			time.Sleep(time.Second)
		}
		assert.Less(t, w.casinoSaves.Load(), int64(5), "a minute later, the room no longer saves each second")
	})
}

func TestHeroLeavesAnyBrokenZone(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	defects := map[string]release{
		"command": {move: func(*cards.Casino, room.Seat, int64) error { panic("a fault") }},
		"no kind": {lacksKind: true}, "before Start": {cannotStart: true}, "after Start": {cannotActivate: true}, "damaged row": {},
	}
	for name, broken := range brokenReleases {
		defects[name] = broken
	}
	for name, defect := range defects {
		t.Run(name, func(t *testing.T) {
			var ghostTicks atomic.Int64
			zone := openWorld().with(func(_ *cards.Casino, r *gameRules) {
				r.Tick, r.Result = func() {}, func(room.Seat) cards.Prize { return cards.Prize{Gold: 1} }
			})
			zone.enter = nil // each hero has a stake
			inCasino(t, 1, zone, func(t *testing.T, w *casino) {
				players, key := w.gamble(1, 2)
				ann := players[0]
				require.NoError(t, w.onPlayer(1, func(_ context.Context, p *cards.Player) error {
					p.Doc.Data.Fault = "error" // the settlement stays in the room
					return nil
				}))
				w.onRoom(key, func(c *cards.Casino) { assert.NoError(t, c.Settle(0, cards.Prize{Gold: 10})) })
				if name == "damaged row" {
					w.brokenKey.Store(new("casino/@" + key))
				}
				defect.rules = zone.with(defect.rules).rules
				w.deploy(defect)
				time.Sleep(15 * time.Second)
				if name == "command" {
					keepMoving(4*time.Second, 0, players...)
					require.True(t, ann.me().At.Paused)
				}

				require.NoError(t, ann.Leave(t.Context()))
				require.NoError(t, ann.Private(t.Context(), "race", ""), "another room, at once")
				time.Sleep(time.Minute)

				w.brokenKey.Store(nil)
				repaired := zone.with(func(c *cards.Casino, r *gameRules) {
					r.Tick = func() {
						if c.StatusAt(0) != room.Gone {
							ghostTicks.Add(1)
						}
					}
				})
				repaired.executable = "repaired"
				w.deploy(repaired)
				time.Sleep(90 * time.Second)
				assert.Zero(t, ghostTicks.Load(), "the hero was in two rooms")
				require.NoError(t, w.onPlayer(1, func(_ context.Context, p *cards.Player) error {
					p.Doc.Data.Fault = ""
					return nil
				}))
				time.Sleep(time.Minute)
				require.NoError(t, ann.Leave(t.Context()))
				const settlement, result, race = 10, 1, 5
				w.requireGold(settlement+result+race, -buyIn)
			})
		})
	}
}

func TestPageLimitsTheSeatsOfAResponse(t *testing.T) {
	testlevel.Long(t, "14,000 players")
	inCasino(t, 1, openWorld(), func(t *testing.T, w *casino) {
		for key := range int64(14) {
			players := make([]int64, 1000)
			for i := range players {
				players[i] = 1000*key + int64(i) + 1
			}
			require.NoError(t, w.open("casino", strings.Repeat("z", int(key+1)), "", players...))
		}
		var page struct{ Rooms []struct{} }
		require.NoError(t, json.Unmarshal([]byte(w.askPage(readToken, "list", "{}", http.StatusOK)), &page))
		assert.Len(t, page.Rooms, 13)
		assert.Len(t, w.roomsOnPage("", ""), 14)
	})
}
