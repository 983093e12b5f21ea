// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/gate/room/internal/cards/bots"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/troupetest"
)

func TestSimultaneousJoinsOpenNoSurplusRoom(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, commit := range []time.Duration{5 * time.Millisecond, 300 * time.Millisecond} {
		t.Run(commit.String(), func(t *testing.T) {
			inCasino(t, 3, release{rules: func(_ *cards.Casino, r *gameRules) { r.MaxPlayers = 8 }}, func(t *testing.T, w *casino) {
				w.commit.Store(int64(commit))
				var calls sync.WaitGroup
				for id := range int64(500) {
					calls.Go(func() { assert.NoError(t, w.call(playerRef(id+1), "Gamble")) })
				}
				calls.Wait()
				w.commit.Store(0)
				sizes := map[int32]int{}
				for _, listed := range w.list() {
					sizes[listed.Players]++
				}
				assert.Equal(t, map[int32]int{8: 62, 4: 1}, sizes)
			})
		})
	}
}

func TestJoiningAndLeavingCostNoTick(t *testing.T) {
	var ticks atomic.Int64
	game := release{rules: func(c *cards.Casino, r *gameRules) {
		r.Tick = func() { c.Doc.Data.Count = ticks.Add(1) }
	}}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		players, _ := w.gamble(1, 2, 3, 4)
		w.commit.Store(int64(300 * time.Millisecond))
		begun, before := time.Now(), ticks.Load()
		var calls sync.WaitGroup
		for _, b := range players[1:] {
			calls.Go(func() {
				for range 5 {
					assert.NoError(t, b.Leave(t.Context()))
					assert.NoError(t, b.Gamble(t.Context()))
				}
			})
		}
		calls.Wait()
		assert.InDelta(t, int64(time.Since(begun)/(50*time.Millisecond)), ticks.Load()-before, 1)
		assert.Len(t, w.list(), 1)
	})
}

func TestEndlessRoomStaysSmall(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2)
		w.onRoom(key, func(c *cards.Casino) { c.RemovePlayer(1) })
		assert.EqualValues(t, room.Spectator, players[1].me().At.Seat)
		for id := range int64(100) {
			require.NoError(t, w.call(playerRef(id+3), "Gamble"))
			require.NoError(t, w.call(playerRef(id+3), "Leave"))
		}
		w.requireGold(-buyIn, 0, 0)
		assert.Len(t, players[0].seesCasino().Room.Members, 2)
		assert.Less(t, len(w.store.Documents("troupe_room")["casino/@"+key]), 1500)
	})
}

func TestPartyJoinsTogetherOrNotAtAll(t *testing.T) {
	game := release{enter: func(p *cards.Player) error {
		if !p.Client.Online() {
			return room.ErrPartyNotReady
		}
		return payBuyIn(p)
	}}
	inCasino(t, 3, game, func(t *testing.T, w *casino) {
		ctx, ann, bob := t.Context(), w.connect(1), w.connect(2)
		others, crowded := w.gamble(3, 4, 5)
		code, err := ann.CreateParty(ctx)
		require.NoError(t, err)
		require.NoError(t, bob.JoinParty(ctx, code))
		requireRefused(t, ann.Sit(ctx, "casino", crowded), room.ErrFull)
		require.NoError(t, others[0].Leave(ctx))

		require.NoError(t, bob.session.Close())
		time.Sleep(time.Second)
		requireRefused(t, ann.Gamble(ctx), room.ErrPartyNotReady)
		w.requireGold(0, 0)

		bob = w.connect(2)
		require.NoError(t, bob.Gamble(ctx))
		w.requireGold(-buyIn, -buyIn)
		assert.Equal(t, []string{crowded, crowded}, []string{ann.me().At.Room, bob.me().At.Room})
		require.NoError(t, ann.Leave(ctx))
		require.NoError(t, ann.Sit(ctx, "casino", crowded), "a member returns to its party")
	})
}

func TestRefusedPlayerGetsAnotherRoom(t *testing.T) {
	game := release{rules: func(c *cards.Casino, r *gameRules) {
		r.Join = func(seat room.Seat, _ room.Entrant[cards.Ticket]) error {
			c.Doc.Data.Count++
			if seat > 0 {
				return cards.ErrRefused
			}
			return nil
		}
	}}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2, 3, 4, 5, 6, 7)
		assert.Len(t, w.list(), 7)
		requireRefused(t, w.connect(8).Sit(t.Context(), "casino", key), cards.ErrRefused)
		w.requireGold(-buyIn, -buyIn, -buyIn, -buyIn, -buyIn, -buyIn, -buyIn, 0)
		assert.EqualValues(t, 1, players[0].seesCasino().Count, "Join is rolled back")
	})
}

func TestRefusingRoomsDoNotSplitNewcomers(t *testing.T) {
	game := release{rules: func(c *cards.Casino, r *gameRules) {
		r.Join = func(seat room.Seat, _ room.Entrant[cards.Ticket]) error {
			if seat > 1 && strings.HasPrefix(c.Key(), "late") {
				return cards.ErrRefused
			}
			c.SetAccess(room.Public)
			return nil
		}
	}}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		for id := range int64(9) {
			require.NoError(t, w.open("casino", fmt.Sprint("late", id), "low", 10+id, 20+id))
		}
		w.gamble(1, 2, 3, 4)
		assert.Len(t, w.list(), 10)
		assert.Zero(t, w.stored(4).Aborted, "each room has refused once")
	})
}

func TestQuickPlayPrefersPresentPlayers(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		_, lively := w.gamble(1)
		require.NoError(t, w.open("casino", "deserted", "low", 2, 3, 4))
		w.onRoom("deserted", func(c *cards.Casino) {
			c.SetAccess(room.Public)
			c.SetAccess(9)
		})
		assert.True(t, w.loggedError("room: bad configuration"))
		time.Sleep(20 * time.Second)
		players, last := w.gamble(5, 6, 7, 8)
		assert.Equal(t, []string{lively, "deserted"}, []string{players[0].me().At.Room, last})
	})
}

func TestWrongAttemptsDoNotBlockQuickPlay(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		ctx, ann := t.Context(), w.connect(1)
		for range 10 {
			requireRefused(t, ann.Sit(ctx, "casino", "stale"), room.ErrNoRoom)
			requireRefused(t, ann.Host(ctx, 11), cards.ErrSettings)
		}
		requireRefused(t, ann.Sit(ctx, "casino", "stale"), room.ErrTooManyAttempts)
		requireRefused(t, ann.Host(ctx, 11), room.ErrTooManyAttempts)
		require.NoError(t, ann.Gamble(ctx))
	})
}

func TestAbsentMemberWithASeatIsBusy(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		ctx, ann := t.Context(), w.connect(1)
		_, key := w.gamble(3)
		code, err := ann.CreateParty(ctx)
		require.NoError(t, err)
		require.NoError(t, w.call(playerRef(2), "JoinParty", code))
		require.NoError(t, w.open("casino", "other", "", 2))
		requireRefused(t, ann.Gamble(ctx), room.ErrPartyNotReady)
		require.NoError(t, ann.Sit(ctx, "casino", key))
	})
}

func TestBackfillAndLowerLimit(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		joinAny := func(ctx context.Context, p *cards.Player) error { return p.JoinAny(ctx, "casino", "low") }
		require.NoError(t, w.open("casino", "first", "low", 1, 2, 3))
		require.ErrorIs(t, w.onPlayer(4, joinAny), room.ErrNoRoom)
		require.ErrorIs(t, w.call(playerRef(4), "Sit", "casino", "first"), room.ErrLocked)
		w.onRoom("first", func(c *cards.Casino) { c.SetAccess(room.Public) })

		w.deploy(release{rules: func(_ *cards.Casino, r *gameRules) { r.MaxPlayers = 2 }})
		for id := range int64(2) {
			require.ErrorIs(t, w.onPlayer(4, joinAny), room.ErrNoRoom)
			require.NoError(t, w.call(playerRef(id+1), "Leave"))
		}
		require.NoError(t, w.onPlayer(4, joinAny))
		w.requireGold(0, 0, -buyIn, -buyIn)
	})
}

func TestRestingRoomsAreListedWithoutActivation(t *testing.T) {
	inCasino(t, 1, release{rules: func(_ *cards.Casino, r *gameRules) { r.Grace = 72 * time.Hour }}, func(t *testing.T, w *casino) {
		for id := range int64(5) {
			require.NoError(t, w.call(playerRef(id+1), "Gamble"))
		}
		w.onRoom(w.list()[0].Key, func(c *cards.Casino) { c.SetLabel(strings.Repeat("象", 100)) })
		before := w.list()
		require.Equal(t, room.Listing{Key: before[0].Key, Label: strings.Repeat("象", 85), Players: 1, MaxPlayers: 4}, before[0])
		time.Sleep(time.Minute)
		assert.Equal(t, before, w.list())
		w.Crash(0)
		w.Restart(0)
		assert.Equal(t, before, w.list())
		assert.Zero(t, w.Node(0).Active("casino"))
	})
}

func TestStrayListingIsRemoved(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		require.NoError(t, w.call(playerRef(1), "Gamble"))
		key := "casino/@" + w.list()[0].Key
		w.Stop(0)
		_, err := w.store.Save(t.Context(), []orm.Group{{{Table: &orm.Table{Name: "troupe_room"}, Key: key, Mode: orm.Remove}}})
		require.NoError(t, err)
		time.Sleep(10 * time.Minute)
		w.Restart(0)
		assert.Empty(t, w.list())
		time.Sleep(time.Second)
		assert.Empty(t, w.store.Documents("troupe_room_listing"))
	})
}

func TestExpiredHoldGivesNoSeat(t *testing.T) {
	game := release{enter: func(p *cards.Player) error {
		if p.ID() == 1 {
			time.Sleep(20 * time.Second)
		}
		return payBuyIn(p)
	}}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		require.Error(t, w.call(playerRef(1), "Gamble"))
		time.Sleep(10 * time.Second)
		assert.Zero(t, w.Node(0).Active("casino"))
		w.gamble(2, 3, 4, 5)
		assert.Len(t, w.list(), 1)
		time.Sleep(10 * time.Second)
		w.requireGold(0)
	})
}

func TestBanOfSpectatorLasts(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		_, key := w.gamble(1)
		bob := w.connect(2)
		require.NoError(t, bob.Look(t.Context(), "casino", key))
		w.onRoom(key, func(c *cards.Casino) {
			assert.Equal(t, []room.Entrant[cards.Ticket]{{Player: playerRef(2), Name: "name 2"}}, c.Spectators())
			c.Ban(playerRef(2))
		})
		assert.Empty(t, bob.me().At.Room+bob.seesCasino().Room.Key)
		w.deploy(release{})
		bob = w.connect(2)
		requireRefused(t, bob.Look(t.Context(), "casino", key), room.ErrBanned)
		require.NoError(t, bob.Gamble(t.Context()))
		listed, err := bob.Casinos(t.Context())
		require.NoError(t, err)
		assert.Len(t, listed, 2)
	})
}

func TestLobbyRecipe(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		ctx, ann, bob, eve := t.Context(), w.connect(1), w.connect(2), w.connect(3)
		quiz := func(b *bot) bots.QuizClient { return bots.NewQuizClient(b.session) }
		requireRefused(t, ann.Host(ctx, 11), cards.ErrSettings)
		require.NoError(t, ann.Host(ctx, 5))
		w.requireGold(-buyIn)
		at := ann.me().At

		require.NoError(t, eve.Look(ctx, "quiz", at.Room))
		requireRefused(t, eve.Sit(ctx, "quiz", at.Room), room.ErrLocked)
		requireRefused(t, eve.Accept(ctx, at.Room), room.ErrNoRoom)
		time.Sleep(time.Second)
		assert.EqualValues(t, 5, eve.seesQuiz().Settings.Rounds)
		assert.NotContains(t, fmt.Sprint(eve.me(), eve.seesQuiz()), at.Code)

		require.NoError(t, eve.Accept(ctx, at.Code))
		require.NoError(t, quiz(eve).SetReady(ctx, true))
		requireRefused(t, quiz(eve).Kick(ctx, 0, 1), cards.ErrNotHost)
		require.NoError(t, quiz(ann).Kick(ctx, 1, 1))
		time.Sleep(time.Second)
		assert.Empty(t, eve.me().At.Room+eve.me().At.Code)
		requireRefused(t, eve.Accept(ctx, at.Code), room.ErrBanned)

		require.NoError(t, bob.Accept(ctx, " "+strings.ToLower(at.Code[:5]+"-"+at.Code[5:])))
		require.NoError(t, quiz(ann).Kick(ctx, 1, 1)) // a second click spares the next player
		require.NoError(t, ann.Leave(ctx))
		requireRefused(t, quiz(bob).Begin(ctx), cards.ErrNotReady)
		require.NoError(t, quiz(bob).SetReady(ctx, true))
		require.NoError(t, quiz(bob).Begin(ctx))
		requireRefused(t, ann.Accept(ctx, at.Code), room.ErrLocked)
	})
}

func TestGuidesMatchTheGame(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/rooms/lobby.md")
	require.NoError(t, err)
	source, err := os.ReadFile("internal/cards/lobby.go")
	require.NoError(t, err)
	blocks := regexp.MustCompile("(?s)```go\r?\n(.*?)```").FindAllSubmatch(page, -1)
	require.NotEmpty(t, blocks)
	for _, block := range blocks {
		assert.Contains(t, string(source), string(block[1]))
	}
}

// BenchmarkPublicRooms measures whole calls on one node whose other rooms rest. The time of a join includes its waits for commits.
func BenchmarkPublicRooms(b *testing.B) {
	game := casino{release: release{rules: func(c *cards.Casino, r *gameRules) {
		r.Grace = 72 * time.Hour
		r.Open = func(context.Context, room.Opening[cards.Ticket]) error {
			c.SetAccess(room.Public)
			return nil
		}
	}}}
	node := troupetest.Start(b, troupetest.Config{Nodes: 1, Server: game.assembly, TTL: time.Minute}).Node(0)
	opened := int64(0)
	for _, rooms := range []int64{100, 10_000} {
		for ; opened < rooms; opened += 100 {
			var calls sync.WaitGroup
			for id := opened + 2; id < opened+102; id++ {
				calls.Go(func() { assert.NoError(b, node.Call(b.Context(), playerRef(id), "Private", nil, "casino", "low")) })
			}
			calls.Wait()
		}
		require.Eventually(b, func() bool { return node.Active("casino") == 0 }, time.Minute, time.Second)
		b.Run(fmt.Sprint("join and leave/rooms=", rooms), func(b *testing.B) {
			for b.Loop() {
				require.NoError(b, node.Call(b.Context(), playerRef(1), "Gamble", nil))
				require.NoError(b, node.Call(b.Context(), playerRef(1), "Leave", nil))
			}
		})
		b.Run(fmt.Sprint("list/rooms=", rooms), func(b *testing.B) {
			for b.Loop() {
				listed, err := room.List(b.Context(), node, "casino", "low")
				require.NoError(b, err)
				require.Len(b, listed, 100)
			}
		})
	}
}
