// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/troupetest"
)

func TestStakesAreExactAfterAWinnerHasLeft(t *testing.T) {
	ends := map[string]func(w *casino, key string){
		"end": func(w *casino, key string) { w.onRoom(key, (*cards.Casino).End) },
		"abort with another fee": func(w *casino, _ string) {
			w.deploy(release{enter: func(p *cards.Player) error { return p.PayIn(7) }})
			require.NoError(w.t, w.call(playerRef(2), "AbortRoom"))
		},
		"oversized state": func(w *casino, key string) {
			w.onRoom(key, func(c *cards.Casino) {
				c.Doc.Data.Ballast = make([]byte, 2<<20)
				c.End()
			})
		},
		"unreadable state": func(w *casino, key string) {
			w.deploy(brokenReleases["upgrade"])
			require.NoError(w.t, w.call(troupe.Name("casino", key), "AbortRoom"))
		},
	}
	for name, end := range ends {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
				players, key := w.gamble(1, 2, 3)
				require.NoError(t, w.buy(2, 500, w.at(key).StepAddChips(1, 500)))
				w.onRoom(key, func(c *cards.Casino) { assert.NoError(t, c.MoveStake(1, 0, 250)) })
				require.NoError(t, players[0].bet(11))
				require.NoError(t, players[2].bet(40))
				requireRefused(t, players[2].bet(61), room.ErrAmount)
				requireRefused(t, players[2].bet(-1), room.ErrAmount)
				require.NoError(t, players[0].Leave(t.Context()))
				end(w, key)
				w.requireGold(239, -245, 6)
			})
		})
	}
}

func TestStepGetsTheChecksOfACommand(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2)
		require.NoError(t, w.call(playerRef(2), "Set", 0, "error"))
		require.NoError(t, players[1].Leave(t.Context()))
		for _, seat := range []room.Seat{room.Spectator, 1, 2} {
			require.ErrorIs(t, w.buy(2, 5, w.at(key).StepAddCount(5, seat)), room.ErrNoSeat)
		}
		next, _ := w.gamble(3)
		require.EqualValues(t, 1, next[0].me().At.Seat, "a failing result does not block its seat")
		require.ErrorIs(t, w.buy(2, 5, w.at(key).StepAddChips(1, 5)), room.ErrNoSeat)

		w.onRoom(key, (*cards.Casino).End)
		require.ErrorIs(t, w.buy(1, 5, w.at(key).StepAddCount(5, 0)), room.ErrNoSeat)
		w.deploy(release{})
		require.NoError(t, w.call(playerRef(2), "Set", 0, ""))
		w.within(3*time.Minute, "the result", func() bool { return w.stored(2).Results == 1 })
		w.requireGold(0, 0, 0)
	})
}

func TestPurchaseWithoutPayInIsRefused(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		_, key := w.gamble(1, 2, 3)
		require.ErrorContains(t, w.buy(1, 500, w.at(key).StepAddCount(500, 0)), "must call PayIn")
		require.ErrorContains(t, w.buy(3, 500, w.at(key).StepAddCount(500, 0)), "must call PayIn", "for the seat of another player")
		require.NoError(t, w.buy(2, 500, w.at(key).StepAddChips(1, 500)))
		require.NoError(t, w.buy(3, 7, w.at(key).StepAddChips(2, 0)), "an abort need not return this price")
		require.NoError(t, troupe.Atomically(t.Context(), w.Node(0), w.at(key).StepAddCount(1, 0)), "no player pays")
		w.onRoom(key, func(c *cards.Casino) { assert.EqualValues(t, 1, c.Doc.Data.Count) })
		require.NoError(t, w.call(playerRef(1), "AbortRoom"))
		w.requireGold(0, 0, -7)
	})
}

func TestPanicOfStepKeepsOtherMoves(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2)
		for range 7 {
			require.NoError(t, players[1].bet(10))
			require.ErrorIs(t, w.buy(1, 5, w.at(key).StepAddCount(-1, 0)), troupe.ErrPanic)
		}
		w.onRoom(key, func(c *cards.Casino) { assert.Equal(t, []int64{70, 0}, []int64{c.StakeAt(room.Pot), c.Doc.Data.Count}) })
		w.requireGold(-buyIn, -buyIn)
	})
}

func TestStakesNeedAResultFunction(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		w.gamble(1)
		w.deploy(release{lacksResult: true})
		require.ErrorIs(t, w.call(playerRef(2), "Gamble"), troupe.ErrBadConfig)
		require.NoError(t, w.call(playerRef(1), "Leave"))
		w.requireGold(-buyIn, 0)
		w.deploy(release{})
		w.within(3*time.Minute, "the payout", func() bool { return w.stored(1).Gold == 0 })
	})
}

func TestAtomicHandlerTakesNoSeat(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		for _, take := range []func(*cards.Player, context.Context, string, string) error{(*cards.Player).PlayPrivately, (*cards.Player).JoinOrOpen} {
			require.ErrorIs(t, w.onPlayer(1, func(ctx context.Context, p *cards.Player) error {
				return troupe.RunAtomic(ctx, p, func(ctx context.Context) error { return take(p, ctx, "casino", "low") })
			}), troupe.ErrBadConfig)
		}
		assert.Empty(t, w.store.Documents("troupe_room"))
	})
}

func TestBothPlayersCallForTheRematch(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players := []*bot{w.connect(1), w.connect(2)}
		w.commit.Store(int64(5 * time.Millisecond))
		var calls sync.WaitGroup
		for _, b := range players {
			calls.Go(func() { assert.NoError(t, b.Challenge(t.Context(), "rematch", 3-b.id)) })
		}
		calls.Wait()
		w.requireGold(-buyIn, -buyIn)
		require.NoError(t, w.call(playerRef(1), "AbortRoom"))
		w.requireGold(0, 0)
	})
}

func TestPanicInEnterIsAnError(t *testing.T) {
	inCasino(t, 1, release{enter: func(p *cards.Player) error { panic(fmt.Sprint(payBuyIn(p))) }}, func(t *testing.T, w *casino) {
		require.Error(t, w.open("casino", "first", "", 1))
		assert.True(t, w.loggedError("room: Enter panicked"))
		w.requireGold(0)
	})
}

func TestRoomThatIsNotOpenHasNoDurableMessages(t *testing.T) {
	game := release{rules: func(c *cards.Casino, r *gameRules) {
		r.Open = func(_ context.Context, o room.Opening[cards.Ticket]) error {
			err := cards.CasinoAt(c, troupe.Name("casino", o.Mode)).DurableCheer()
			if c.Key() == "refused" {
				return cards.ErrRefused
			}
			return err
		}
	}}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		w.queue = troupetest.NewQueue(t)
		w.deploy(game)
		ann := w.seat("casino", "deleted", 1)[0]
		require.ErrorIs(t, w.open("casino", "refused", "first", 2), cards.ErrRefused)
		time.Sleep(3 * time.Second)
		_, err := troupe.DeliverLetters(t.Context(), w.Node(0), troupe.Name("casino", "deleted"), nil) // as the queue's sweep does
		require.NoError(t, err)
		time.Sleep(3 * time.Second)
		assert.Zero(t, ann.seesCasino().Count)
		found, err := w.Server(0).DB().Read(t.Context(), troupe.Name("casino", "deleted"), new(cards.CasinoData))
		require.NoError(t, err)
		assert.False(t, found)
	})
}

func TestHistoryNamesTheRoomOfAPrize(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		_, key := w.gamble(1)
		w.onRoom(key, (*cards.Casino).End)
		w.requireGold(0)
		assert.Contains(t, fmt.Sprint(w.store.Documents(journal.Table("player"))), "result of casino/"+key)
	})
}

func TestNewRoundKeepsInfo(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players, key := w.gamble(1)
		w.onRoom(key, func(c *cards.Casino) { c.Doc.Data = cards.CasinoData{Count: 1} })
		seen := players[0].seesCasino()
		assert.Equal(t, []any{int64(1), key}, []any{seen.Count, seen.Room.Key})
	})
}

func TestDeletedRoomDoesNotActivateFormerSpectator(t *testing.T) {
	inCasino(t, 1, release{rules: func(_ *cards.Casino, r *gameRules) { r.Keep = 10 * time.Second }}, func(t *testing.T, w *casino) {
		_, key := w.gamble(1)
		spectator := w.connect(2)
		require.NoError(t, spectator.Look(t.Context(), "casino", key))
		require.NoError(t, spectator.session.Close())
		w.onRoom(key, (*cards.Casino).End)
		require.NoError(t, w.Node(0).Inspect().Passivate(t.Context(), playerRef(2)))
		time.Sleep(15 * time.Second)
		require.Empty(t, w.store.Documents("troupe_room"))
		assert.EqualValues(t, 1, w.Node(0).Active("player"))
	})
}
