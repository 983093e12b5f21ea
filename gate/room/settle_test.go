// SPDX-License-Identifier: MIT

package room_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// settles pays n gold for each move.
var settles = release{move: func(c *cards.Casino, seat room.Seat, n int64) error { return c.Settle(seat, cards.Prize{Gold: n}) }}

func TestSettlementsSurviveAnAbort(t *testing.T) {
	inCasino(t, 3, settles, func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2)
		for range 5 {
			require.NoError(t, players[0].move(100))
		}
		w.requireGold(500-buyIn, -buyIn)
		require.True(t, players[0].me().At.Playing)
		w.onRoom(key, func(c *cards.Casino) {
			assert.NoError(t, c.Settle(1, cards.Prize{Gold: 7}))
			assert.NoError(t, c.AbortRoom(t.Context()))
		})
		w.requireGold(500, 7)
		assert.EqualValues(t, 6, w.stored(1).Results)
		assert.Empty(t, w.stored(1).At.Stored.Settled)
		w.onRoom(key, func(c *cards.Casino) { assert.ErrorIs(t, c.Settle(0, cards.Prize{Gold: 1}), room.ErrNoSeat) })
	})
}

func TestSettlementWithALostReplyIsPaidOnce(t *testing.T) {
	inCasino(t, 1, settles, func(t *testing.T, w *casino) {
		players, _ := w.gamble(1)
		w.requireGold(-buyIn)
		w.lateKey.Store(new("player/1"))
		require.NoError(t, players[0].move(30))
		time.Sleep(20 * time.Second)
		require.Contains(t, w.log.String(), "room: result delayed, retrying")

		require.NoError(t, players[0].move(5)) // it follows the repetition
		w.requireGold(35 - buyIn)
	})
}

func TestSettlementOfAPanicIsNotPaid(t *testing.T) {
	fumbles := release{move: func(c *cards.Casino, seat room.Seat, n int64) error { panic(settles.move(c, seat, n)) }}
	inCasino(t, 1, fumbles, func(t *testing.T, w *casino) {
		players, _ := w.gamble(1)
		require.Error(t, players[0].move(100))
		require.NoError(t, players[0].Leave(t.Context()))
		w.requireGold(0)
	})
}

func TestFailingSettlementsStopOnlyTheirPlayer(t *testing.T) {
	inCasino(t, 1, settles, func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2)
		require.NoError(t, w.call(playerRef(1), "Set", 0, "error"))
		var accepted int64
		w.onRoom(key, func(c *cards.Casino) {
			prize := cards.Prize{Gold: 1, Ballast: make([]byte, 1000)}
			for c.Settle(0, prize) == nil {
				accepted++
			}
			assert.ErrorIs(t, c.Settle(0, prize), troupe.ErrTooLarge)
		})
		assert.InDelta(t, 24, accepted, 2)
		assert.True(t, w.loggedError("room: settlement refused"))
		require.NoError(t, players[1].move(5))
		time.Sleep(5 * time.Minute)

		w.onRoom(key, func(c *cards.Casino) { c.RemovePlayer(0) })
		assert.False(t, players[0].me().At.Playing, "the retries do not delay the end of the stay")
		require.NoError(t, w.call(playerRef(1), "Set", 0, ""))
		time.Sleep(35 * time.Second)
		w.requireGold(accepted, 5-buyIn)
	})
}

func TestLeaveReturnsAfterItsSettlements(t *testing.T) {
	game := release{rules: func(c *cards.Casino, r *gameRules) {
		r.Status = func(seat room.Seat, status room.Status) {
			if status == room.Gone {
				assert.NoError(t, c.Settle(seat, cards.Prize{Gold: 30}))
			}
		}
	}}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		players, _ := w.gamble(1, 2)
		w.commit.Store(int64(50 * time.Millisecond))
		require.NoError(t, players[0].Leave(t.Context()))
		assert.EqualValues(t, 30, w.stored(1).Gold)
		w.requireGold(30, -buyIn)
	})
}

// collects has a prize of 500 for the seat 0, which only Rules.Result pays.
func collects(change func(r *gameRules)) release {
	return release{rules: func(_ *cards.Casino, r *gameRules) {
		r.Result = func(seat room.Seat) cards.Prize { return cards.Prize{Gold: 500 - 500*int64(seat)} }
		change(r)
	}}
}

func TestAbortOfAnEndlessRoomKeepsPrizes(t *testing.T) {
	for name, c := range map[string]struct {
		change func(r *gameRules)
		gold   int64
	}{
		"endless":       {func(*gameRules) {}, 500},
		"with an end":   {func(r *gameRules) { r.Endless = false }, 0},
		"with a Finish": {func(r *gameRules) { r.Finish = func(bool) {} }, 0},
		"with a panic":  {func(r *gameRules) { r.Result = func(room.Seat) cards.Prize { panic("a fault") } }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, collects(c.change), func(t *testing.T, w *casino) {
				players, _ := w.gamble(1, 2)
				require.NoError(t, players[0].bet(60))
				require.NoError(t, w.call(playerRef(2), "AbortRoom"))
				w.requireGold(c.gold, 0)
				assert.Equal(t, c.gold == 0, w.stored(1).Aborted == 1)
			})
		})
	}
}

// holds keeps the result of each leaver for a minute.
var holds = release{rules: func(c *cards.Casino, r *gameRules) {
	r.Grace = 10 * time.Second
	r.Status = func(seat room.Seat, status room.Status) {
		if status == room.Gone {
			c.HoldResult(seat, time.Minute)
		}
	}
}}

func TestLeaverPaysForItsHand(t *testing.T) {
	ways := map[string]func(w *casino, leaver *bot, key string){
		"leave":   func(w *casino, leaver *bot, _ string) { require.NoError(w.t, leaver.Leave(w.t.Context())) },
		"removal": func(w *casino, _ *bot, key string) { w.onRoom(key, func(c *cards.Casino) { c.RemovePlayer(0) }) },
		"ban":     func(w *casino, _ *bot, key string) { w.onRoom(key, func(c *cards.Casino) { c.Ban(playerRef(1)) }) },
		"grace": func(w *casino, leaver *bot, _ string) {
			require.NoError(w.t, leaver.session.Close())
			time.Sleep(25 * time.Second)
		},
	}
	for name, leave := range ways {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, holds, func(t *testing.T, w *casino) {
				players, key := w.gamble(1, 2)
				leave(w, players[0], key)
				w.requireGold(-buyIn, -buyIn)
				require.False(t, w.stored(1).At.Playing)
				require.NoError(t, w.open("casino", "next", "", 1), "the leaver is free")

				w.deploy(holds)
				time.Sleep(5 * time.Second)
				newcomer, _ := w.gamble(3)
				assert.EqualValues(t, 2, newcomer[0].me().At.Seat)
				w.onRoom(key, func(c *cards.Casino) {
					assert.NoError(t, c.MoveStake(0, 1, 40))
					c.HoldResult(0, 0)
				})
				w.requireGold(-40-buyIn, -buyIn)
				assert.True(t, w.stored(1).At.Playing, "the result does not end the next stay")
			})
		})
	}
}

func TestHoldEnds(t *testing.T) {
	ends := map[string]func(w *casino, key string){
		"expiry": func(*casino, string) { time.Sleep(70 * time.Second) },
		"end":    func(w *casino, key string) { w.onRoom(key, (*cards.Casino).End) },
		"abort":  func(w *casino, key string) { require.NoError(w.t, w.call(troupe.Name("casino", key), "AbortRoom")) },
	}
	for name, end := range ends {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, holds, func(t *testing.T, w *casino) {
				players, key := w.gamble(1)
				require.NoError(t, players[0].bet(30))
				require.NoError(t, players[0].Leave(t.Context()))
				requireRefused(t, players[0].Sit(t.Context(), "casino", key), room.ErrNotFree)
				require.NoError(t, players[0].session.Close())
				time.Sleep(20 * time.Second)
				w.requireGold(-buyIn)
				end(w, key)
				w.requireGold(0)
				w.within(3*time.Minute, "the deletion", func() bool { return len(w.store.Documents("troupe_room")) == 0 })
			})
		})
	}
}

func TestSupportAbortsThroughAHeldLeaver(t *testing.T) {
	for name, broken := range map[string]release{"missing kind": {lacksKind: true}, "unreadable state": brokenReleases["upgrade"]} {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, holds, func(t *testing.T, w *casino) {
				players, _ := w.gamble(1)
				require.NoError(t, players[0].Leave(t.Context()))
				require.ErrorIs(t, w.call(playerRef(1), "AbortRoom"), room.ErrNoSeat, "the hand is being played")
				w.deploy(broken)
				time.Sleep(20 * time.Second)
				require.NoError(t, w.call(playerRef(1), "AbortRoom"))
				w.requireGold(0)
			})
		})
	}
}

func TestErasureDoesNotEscapeAHold(t *testing.T) {
	inCasino(t, 1, holds, func(t *testing.T, w *casino) {
		_, key := w.gamble(1, 2)
		require.NoError(t, w.call(playerRef(1), "Erase"))
		w.gamble(3)
		w.onRoom(key, func(c *cards.Casino) {
			assert.NoError(t, c.MoveStake(0, 1, 40))
			c.End()
		})
		w.requireGold(0, 40, 0)
		assert.Len(t, w.store.Documents("player"), 2)
		assert.JSONEq(t, `[{"kind":"casino","mode":"low","won":"60","paid":"0"}]`, w.askPage(readToken, "house", "", http.StatusOK))
	})
}

func TestLoginFetchesResultsThatHaveFailed(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		ann := w.connect(1)
		require.NoError(t, w.call(playerRef(1), "Set", 0, "error"))
		for range 2 {
			require.NoError(t, ann.Gamble(t.Context()))
			require.NoError(t, ann.Leave(t.Context()))
		}
		time.Sleep(time.Second)
		assert.EqualValues(t, 2*buyIn, ann.me().At.Owed)
		require.NoError(t, ann.session.Close())
		time.Sleep(10 * time.Minute)

		require.NoError(t, w.call(playerRef(1), "Set", 0, ""))
		ann = w.connect(1)
		w.requireGold(0)
		assert.Zero(t, ann.me().At.Owed)
	})
}
