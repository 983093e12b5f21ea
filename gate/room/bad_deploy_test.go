// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// duel gives each move 30 s. After that time, the seat 0 loses its stake.
func duel(move func(seat room.Seat, n int64)) release {
	return release{
		rules: func(c *cards.Casino, r *gameRules) {
			r.Join = func(room.Seat, room.Entrant[cards.Ticket]) error {
				c.SetTimeout(30 * time.Second)
				return nil
			}
			r.Timeout = func() {
				_ = c.MoveStake(0, 1, buyIn) // the tests check the gold
				c.End()
			}
		},
		move: func(c *cards.Casino, seat room.Seat, n int64) error {
			move(seat, n)
			if n != 0 { // the move 0 has no effect
				c.SetTimeout(30 * time.Second)
			}
			return nil
		},
	}
}

var (
	workingDuel = duel(func(room.Seat, int64) {})
	brokenDuel  = duel(func(room.Seat, int64) { panic("a fault") })
	// fragileDuel panics for a negative number.
	fragileDuel = duel(func(_ room.Seat, n int64) { _ = make([]byte, n) })
)

// keepMoving lets players try a move every 3 s.
func keepMoving(d time.Duration, n int64, players ...*bot) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(3 * time.Second) {
		for _, b := range players {
			_ = b.move(n) // the tests check the effects
		}
	}
}

func TestBrokenCommandCostsNoStake(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, c := range map[string]struct {
		nodes, rooms int
		movers       []int
	}{
		"two rooms":               {nodes: 1, rooms: 2, movers: []int{0, 2}},
		"two rooms on many nodes": {nodes: 5, rooms: 2, movers: []int{0, 2}},
		"all players of one room": {nodes: 1, rooms: 1, movers: []int{0, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			inCasino(t, c.nodes, workingDuel, func(t *testing.T, w *casino) {
				players := w.pairs(c.rooms)
				w.deploy(brokenDuel)
				time.Sleep(5 * time.Second)
				for _, i := range c.movers {
					require.Error(t, players[i].move(1))
				}
				time.Sleep(time.Minute) // a player need not try again
				assert.True(t, players[0].me().At.Paused)
				assert.Contains(t, w.log.String(), "its command Move keeps panicking")
				requireRefused(t, players[0].move(1), room.ErrPaused)
				requireRefused(t, players[1].bet(1), room.ErrPaused)

				w.deploy(workingDuel)
				w.within(15*time.Second, "the end of the pause", func() bool { return players[0].bet(1) == nil })
				keepMoving(10*time.Second, 1, players...)
				for _, b := range players {
					assert.True(t, b.me().At.Playing && !b.me().At.Paused, "player %d", b.id)
				}
			})
		})
	}
}

func TestOneClientCannotPauseARoom(t *testing.T) {
	inCasino(t, 1, fragileDuel, func(t *testing.T, w *casino) {
		players := w.pairs(1)
		keepMoving(36*time.Second, -1, players[0])
		w.requireGold(-buyIn, buyIn)
		require.NoError(t, w.open("casino", "next", "low", 1, 2))
		keepMoving(36*time.Second, -1, players[0])
		w.requireGold(-2*buyIn, 2*buyIn)
		assert.False(t, w.loggedError("room: paused"))
	})
}

func TestCommandThatWorksForOthers(t *testing.T) {
	inCasino(t, 1, fragileDuel, func(t *testing.T, w *casino) {
		players := w.pairs(6)
		honest := players[10]
		fail := func(movers ...int) {
			for _, i := range movers {
				require.Error(t, players[i].move(-1))
			}
			time.Sleep(time.Millisecond)
			require.NoError(t, honest.move(1))
			time.Sleep(3 * time.Second)
		}
		fail(0, 2, 4, 6)
		assert.False(t, w.loggedError("room: paused"))

		fail(8)
		assert.True(t, players[0].me().At.Paused, "five players are no accident")
		assert.False(t, honest.me().At.Paused)
		requireRefused(t, players[1].move(0), room.ErrPaused)
		require.NoError(t, players[0].move(0), "another move shows that the player is not stuck")
		requireRefused(t, players[3].move(1), room.ErrPaused)
		time.Sleep(time.Second)
		assert.False(t, players[0].me().At.Paused)
		assert.True(t, players[2].me().At.Paused)
	})
}

func TestSecondPanicAtATablePausesItUntilMaxPause(t *testing.T) {
	limited := release{move: brokenDuel.move, rules: func(_ *cards.Casino, r *gameRules) { r.Endless, r.MaxPause = false, time.Minute }}
	inCasino(t, 1, limited, func(t *testing.T, w *casino) {
		players, _ := w.gamble(1, 2, 3)
		require.NoError(t, players[0].bet(40))
		require.Error(t, players[0].move(1))
		require.Error(t, players[1].move(1))
		time.Sleep(30 * time.Second)
		assert.True(t, players[2].me().At.Paused)
		time.Sleep(40 * time.Second)
		w.requireGold(0, 0, 0)
	})
}

func TestPanicJustBeforeTheTimeout(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCasino(t, 3, brokenDuel, func(t *testing.T, w *casino) {
		players := w.pairs(2)
		time.Sleep(time.Until(players[0].seesCasino().Room.Deadline) - 100*time.Millisecond)
		require.Error(t, players[0].move(1))
		require.Error(t, players[2].move(1))
		time.Sleep(20 * time.Second)
		w.requireGold(-buyIn, -buyIn, -buyIn, -buyIn)
	})
}

func TestMissingKindPausesItsRooms(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	limited := release{rules: func(c *cards.Casino, r *gameRules) {
		workingDuel.rules(c, r)
		r.Endless, r.MaxPause = false, 4*time.Minute
	}}
	ends := map[string]func(w *casino){
		"abort of the player": func(w *casino) { require.NoError(w.t, w.call(playerRef(2), "AbortRoom")) },
		"abort on the page":   func(w *casino) { w.askPage(supportToken, "abort", `{"ref": "casino/pair0", "why": "rollback"}`, 200) },
		"MaxPause":            func(*casino) { time.Sleep(4 * time.Minute) },
	}
	for name, end := range ends {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, limited, func(t *testing.T, w *casino) {
				players := w.pairs(1)
				require.NoError(t, players[0].bet(60))
				w.deploy(release{lacksKind: true})
				time.Sleep(40 * time.Second)
				assert.True(t, players[0].me().At.Paused)
				requireRefused(t, players[0].bet(1), room.ErrPaused)
				assert.Equal(t, []string{"casino/pair0"}, w.roomsOnPage("", "paused"))
				require.NoError(t, players[1].Leave(t.Context()))
				end(w)
				w.requireGold(0, 0)

				time.Sleep(2 * time.Minute)
				assert.Empty(t, w.roomsOnPage("", ""))
				w.deploy(limited)
				w.within(4*time.Minute, "the deletion of the state", func() bool { return len(w.store.Documents("casino")) == 0 })
				w.requireGold(0, 0)
			})
		})
	}
}

func TestRoomThatCouldNotRunKeepsItsTime(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, broken := range map[string]release{"missing kind": {lacksKind: true}, "OnActivate fails before Start": {cannotStart: true}} {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 3, workingDuel, func(t *testing.T, w *casino) {
				players := w.pairs(1)
				w.deploy(broken)
				time.Sleep(90 * time.Second)
				w.deploy(workingDuel)
				w.within(40*time.Second, "a move", func() bool { return players[0].move(1) == nil })
				time.Sleep(5 * time.Second)
				assert.False(t, players[0].me().At.Paused)
				w.requireGold(-buyIn, -buyIn)
			})
		})
	}
}

func TestBlockedHandlerStopsTheClock(t *testing.T) {
	inCasino(t, 1, workingDuel, func(t *testing.T, w *casino) {
		players := w.pairs(1)
		w.build.OnCasino <- func(*cards.Casino) error {
			time.Sleep(time.Minute)
			return nil
		}
		require.NoError(t, w.at("pair0").SendRun())
		time.Sleep(70 * time.Second)
		require.NoError(t, players[0].move(1))
	})
}

func TestClientsLearnThatTheDatabaseHasStoppedTheirMatch(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	ticking := release{move: workingDuel.move, rules: func(c *cards.Casino, r *gameRules) {
		workingDuel.rules(c, r)
		r.Tick = func() { c.Doc.Data.Count++ }
	}}
	for _, nodes := range []int{1, 4} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			inCasino(t, nodes, ticking, func(t *testing.T, w *casino) {
				players := w.pairs(1)
				w.down.Store(true)
				time.Sleep(6 * time.Second)
				ticks := players[0].seesCasino().Count
				for range 40 {
					for _, b := range players {
						require.True(t, b.me().At.Paused, "player %d", b.id)
						require.Zero(t, b.seesCasino().Room.Deadline)
					}
					time.Sleep(time.Second)
				}
				assert.Equal(t, ticks, players[0].seesCasino().Count)

				w.down.Store(false)
				w.within(15*time.Second, "the end of the pause", func() bool { return !players[0].me().At.Paused && !players[1].me().At.Paused })
				time.Sleep(10 * time.Second)
				assert.Greater(t, time.Until(players[0].seesCasino().Room.Deadline), 15*time.Second)
				require.NoError(t, players[0].move(1))
			})
		})
	}
}

func TestEachWayToCallACommandHasItsChecks(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	ways := map[string]func(ctx context.Context, p *cards.Player, key string, n int64) error{
		"own seat": func(ctx context.Context, p *cards.Player, _ string, n int64) error {
			seat, err := cards.CasinoOfSeat(p).Move(ctx, n)
			assert.True(t, err != nil || seat == 1)
			return err
		},
		"seat number": func(ctx context.Context, p *cards.Player, key string, n int64) error {
			_, err := cards.CasinoNamed(p, key).Move(ctx, 1, n)
			return err
		},
		"by name": func(ctx context.Context, p *cards.Player, key string, n int64) error {
			return troupe.CallFrom(ctx, p, troupe.Name("casino", key), "Move", new(room.Seat), room.Seat(1), n)
		},
	}
	bets := release{move: func(c *cards.Casino, seat room.Seat, n int64) error {
		err := c.MoveStake(seat, room.Pot, 10)
		_ = make([]byte, n)
		return err
	}}
	for name, way := range ways {
		for _, nodes := range []int{1, 4} {
			t.Run(fmt.Sprint(name, " on ", nodes), func(t *testing.T) {
				inCasino(t, nodes, bets, func(t *testing.T, w *casino) {
					players, key := w.gamble(1, 2)
					move := func(id, n int64) error {
						return w.onPlayer(id, func(ctx context.Context, p *cards.Player) error { return way(ctx, p, key, n) })
					}
					require.NoError(t, move(2, 0))
					require.NoError(t, players[0].bet(5))
					require.Error(t, move(2, -1))
					w.onRoom(key, func(c *cards.Casino) { assert.EqualValues(t, 15, c.StakeAt(room.Pot), "only the panic is rolled back") })

					require.ErrorIs(t, w.onPlayer(2, func(ctx context.Context, p *cards.Player) error {
						w.onRoom(key, func(c *cards.Casino) { c.RemovePlayer(1) })
						w.gamble(3)
						return way(ctx, p, key, 0)
					}), room.ErrNoSeat)
					w.onRoom(key, func(c *cards.Casino) { assert.EqualValues(t, buyIn, c.StakeAt(1)) })

					w.deploy(brokenReleases["invalid"])
					require.ErrorIs(t, move(3, 0), room.ErrPaused)
					require.NoError(t, w.call(playerRef(3), "AbortRoom"))
					require.ErrorIs(t, move(3, 0), room.ErrNoSeat)
					_, err := w.at("never opened").Move(t.Context(), 0, 0)
					require.Error(t, err)
				})
			})
		}
	}
}
