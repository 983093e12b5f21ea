// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

// inLastingRooms runs a test with a place, and with an endless room.
func inLastingRooms(t *testing.T, game release, test func(t *testing.T, w *realm)) {
	t.Helper()
	for _, name := range []string{"place", "endless"} {
		t.Run(name, func(t *testing.T) {
			inRealm(t, 1, game, func(t *testing.T, w *realm) {
				w.lacksPlaces.Store(name == "endless")
				test(t, w)
			})
		})
	}
}

func resize(c *cards.Casino, bytes int) { _ = c.Resize(context.Background(), bytes) } // it never fails

func TestFullRoomRefusesGrowth(t *testing.T) {
	game := release{
		move: func(c *cards.Casino, _ room.Seat, n int64) error { return c.Resize(context.Background(), int(n)) },
		rules: func(c *cards.Casino, r *gameRules) {
			r.Result = func(room.Seat) cards.Prize {
				resize(c, 12_000)
				return cards.Prize{Gold: 7}
			}
		},
	}
	inLastingRooms(t, game, func(t *testing.T, w *realm) {
		w.queue = troupetest.NewQueue(t)
		w.deploy(game)
		players, key := w.gamble(1, 2)
		requireSaved := func(bytes int) {
			t.Helper()
			time.Sleep(3 * time.Second)
			require.Equal(t, 1+bytes, len(w.saved(key).Ballast))
		}
		atomically := func(bytes int) error {
			w.build.OnCasino <- func(c *cards.Casino) error {
				return troupe.RunAtomic(t.Context(), c, func(ctx context.Context) error { return c.Resize(ctx, bytes) })
			}
			return w.at(key).Run(t.Context())
		}
		requireRefusals := func(bytes int) {
			t.Helper()
			require.ErrorIs(t, w.at(key).Resize(t.Context(), bytes), troupe.ErrTooLarge)
			require.ErrorIs(t, atomically(bytes), troupe.ErrTooLarge)
			for range 10 {
				require.Error(t, players[0].move(int64(bytes)))
			}
		}
		require.ErrorIs(t, atomically(50_000), troupe.ErrTooLarge)
		require.NoError(t, w.at(key).Resize(t.Context(), 40_000))
		requireSaved(40_000)
		requireRefusals(10_000)
		requireSaved(40_000)

		require.NoError(t, players[1].Leave(t.Context()))
		w.requireGold(-buyIn, 7)
		requireSaved(52_000)
		w.deploy(game)
		time.Sleep(15 * time.Second)
		requireRefusals(100)
		w.gamble(3)
		requireSaved(52_000)
		require.NoError(t, players[0].move(-100))
		require.NoError(t, atomically(-100))
		w.onRoom(key, func(c *cards.Casino) {
			assert.NoError(t, cards.CasinoAt(c, c.Ref()).DurableResize(-100))
			assert.NoError(t, cards.CasinoAt(c, c.Ref()).DurableResize(1000))
		})
		requireSaved(51_700)
	})
}

func TestCommandsCannotPauseARoom(t *testing.T) {
	game := release{move: func(c *cards.Casino, _ room.Seat, n int64) error { return c.Resize(context.Background(), int(n)) }}
	for name, c := range map[string]struct {
		filled, calls int
		pause         time.Duration
		growth        func(call int) int64
	}{
		"burst":                {calls: 40, growth: func(int) int64 { return 5000 }},
		"after harmless calls": {filled: 48_000, calls: 400, pause: 50 * time.Millisecond, growth: func(call int) int64 { return int64(call % 20 / 10 * 1000) }},
		"a few bytes":          {filled: 48_000, calls: 400, pause: 300 * time.Millisecond, growth: func(int) int64 { return 21 }},
	} {
		t.Run(name, func(t *testing.T) {
			inRealm(t, 1, game, func(t *testing.T, w *realm) {
				players, key := w.gamble(1)
				require.NoError(t, w.at(key).Resize(t.Context(), c.filled))
				time.Sleep(3 * time.Second)
				accepted, refused := 1+c.filled, 0
				for call := range c.calls {
					if err := players[0].move(c.growth(call)); err == nil {
						accepted += int(c.growth(call))
					} else {
						require.ErrorContains(t, err, troupe.ErrTooLarge.Error())
						refused++
					}
					time.Sleep(c.pause)
				}
				time.Sleep(3 * time.Second)
				assert.Positive(t, refused)
				assert.False(t, players[0].me().At.Paused)
				assert.Equal(t, accepted, len(w.saved(key).Ballast), "no accepted change is lost")
				assert.Less(t, accepted, maxDocBytes)
				assert.NoError(t, players[0].move(-100))
			})
		})
	}
}

func TestChangeBeyondTheReserveIsUndone(t *testing.T) {
	inLastingRooms(t, release{}, func(t *testing.T, w *realm) {
		players, key := w.gamble(1, 2)
		require.NoError(t, w.at(key).Cheer(t.Context()))
		time.Sleep(2 * time.Second)
		require.NoError(t, w.at(key).Resize(t.Context(), 4*maxDocBytes))
		require.NoError(t, players[1].Leave(t.Context()))
		w.requireGold(-buyIn, 0)
		require.ErrorIs(t, w.at(key).Resize(t.Context(), 4*maxDocBytes), troupe.ErrTooLarge)

		w.onRoom(key, func(c *cards.Casino) { c.After(0, func(context.Context) { resize(c, 4*maxDocBytes) }) })
		time.Sleep(5 * time.Second)
		require.NoError(t, w.at(key).Cheer(t.Context()))
		time.Sleep(2 * time.Second)
		assert.EqualValues(t, 2, w.saved(key).Count, "the room saves again without a join or a result")
		assert.Len(t, w.saved(key).Ballast, 1)
		assert.Zero(t, w.stored(2).Aborted)
	})
}

func TestPlayersLeaveARoomThatItsRulesHaveFilled(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, c := range map[string]struct {
		perTick, perResult int
		gold               int64
	}{
		"small ticks":  {perTick: 10_000, perResult: 1000, gold: 7},
		"a huge tick":  {perTick: 4 * maxDocBytes, gold: 7},
		"huge results": {perResult: 4 * maxDocBytes},
	} {
		game := release{rules: func(casino *cards.Casino, r *gameRules) {
			r.Every, r.Tick = time.Second, func() { resize(casino, c.perTick) }
			r.Result = func(room.Seat) cards.Prize {
				resize(casino, c.perResult)
				return cards.Prize{Gold: 7}
			}
		}}
		t.Run(name, func(t *testing.T) {
			inLastingRooms(t, release{}, func(t *testing.T, w *realm) {
				players, key := w.gamble(1, 2)
				require.NoError(t, w.at(key).Cheer(t.Context()))
				w.deploy(game)
				time.Sleep(40 * time.Second)
				require.NoError(t, players[1].Leave(t.Context()))
				time.Sleep(10 * time.Second)
				w.requireGold(-buyIn, c.gold)
				assert.True(t, players[0].me().At.Paused)
				assert.EqualValues(t, 1, w.saved(key).Count)
			})
		})
	}
}

func TestLongPauseKeepsTheState(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	releases := map[string]release{"missing kind": {lacksKind: true}, "activation": {cannotActivate: true}}
	for _, name := range []string{"tick", "upgrade"} {
		releases[name] = brokenReleases[name]
	}
	for name, broken := range releases {
		t.Run(name, func(t *testing.T) {
			working := release{rules: func(_ *cards.Casino, r *gameRules) { r.MaxPause, r.Keep = time.Minute, time.Second }}
			fault := broken.rules
			broken.rules = func(c *cards.Casino, r *gameRules) {
				working.rules(c, r)
				r.Endless = false
				if fault != nil {
					fault(c, r)
				}
			}
			inLastingRooms(t, working, func(t *testing.T, w *realm) {
				players, key := w.gamble(1, 2)
				w.onRoom(key, func(c *cards.Casino) {
					c.Doc.Data.Count = 7
					c.SetKeepEmpty(time.Hour)
				})
				w.deploy(broken)
				time.Sleep(40 * time.Second)
				require.NoError(t, players[1].Leave(t.Context()))
				w.within(5*time.Minute, "the stake of the leaver", func() bool { return w.stored(2).Gold == 0 })
				if name != "activation" {
					w.requireGold(-buyIn, 0)
					require.NoError(t, w.call(playerRef(1), "AbortRoom"))
				}
				time.Sleep(time.Minute)
				w.requireGold(0, 0)

				var gone atomic.Int32
				w.deploy(release{rules: func(_ *cards.Casino, r *gameRules) {
					r.Status = func(_ room.Seat, status room.Status) {
						if status == room.Gone {
							gone.Add(1)
						}
					}
				}})
				time.Sleep(10 * time.Second)
				w.onRoom(key, func(c *cards.Casino) { assert.EqualValues(t, 7, c.Doc.Data.Count) })
				time.Sleep(2 * time.Second)
				require.NoError(t, w.connect(3).Sit(t.Context(), "casino", key))
				w.requireGold(0, 0, -buyIn)
				if name == "upgrade" || name == "missing kind" {
					assert.EqualValues(t, 2, gone.Load(), "the rules learn of the players who have left")
				}
			})
		})
	}
}

func TestOpenFailsUnlessThePlayersGetTheRoom(t *testing.T) {
	inCasino(t, 1, release{rules: func(_ *cards.Casino, r *gameRules) { r.Keep = time.Second }}, func(t *testing.T, w *casino) {
		ref := troupe.Name("casino", "key")
		requireResult := func(id int64, want error) {
			t.Helper()
			require.ErrorIs(t, w.open(ref.Kind, ref.Name, "", id), want)
			require.ErrorIs(t, w.onPlayer(id, func(ctx context.Context, p *cards.Player) error { return room.Open(ctx, p, ref, "", p.Ref()) }), want)
		}
		requireResult(1, nil)
		requireResult(2, room.ErrLocked)
		w.onRoom(ref.Name, func(c *cards.Casino) { c.SetAccess(room.ByKey) })
		requireResult(2, nil)
		w.onRoom(ref.Name, (*cards.Casino).End)
		requireResult(2, room.ErrNoRoom)
		w.within(time.Minute, "the deletion", func() bool { return len(w.store.Documents("casino")) == 0 })
		requireResult(1, room.ErrNoRoom)
	})
}

func TestNoRuleSeesADiscardedState(t *testing.T) {
	var emptyCalls atomic.Int32
	script := cards.Script{Rules: func(r *cards.Ring) gameRules {
		rules := new(zone).script().Rules(r)
		countIfEmpty := func() {
			if len(r.Doc.Data.Fighters) == 0 {
				emptyCalls.Add(1)
			}
		}
		r.Area.Center = func(room.Seat) *cards.Fighter {
			countIfEmpty()
			return nil
		}
		rules.Show = func(room.Seat, room.Audience) { countIfEmpty() }
		rules.Result = func(room.Seat) cards.Prize { return cards.Prize{Ballast: make([]byte, 2<<20)} }
		return rules
	}}
	inRing(t, 1, script, func(t *testing.T, w *ringWorld) {
		ann, bob := w.connect(1), w.connect(2)
		require.NoError(t, w.open("ring", "first", "", 1, 2))
		time.Sleep(time.Second)
		require.NoError(t, ann.Leave(t.Context()))
		require.True(t, w.loggedError("room: aborted"))
		require.NoError(t, bob.Look(t.Context(), "ring", "first"))
		w.RestartAll()
		time.Sleep(15 * time.Second)
		require.NoError(t, bob.Look(t.Context(), "ring", "first"))
		assert.Zero(t, emptyCalls.Load())
	})
}

func TestFormerPlayersAreNoSpectators(t *testing.T) {
	game := release{rules: func(_ *cards.Casino, r *gameRules) { r.MaxSpectators, r.Grace = 1, 10*time.Second }}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2)
		require.NoError(t, players[1].session.Close())
		time.Sleep(25 * time.Second)
		next, _ := w.gamble(3)
		require.EqualValues(t, 1, next[0].me().At.Seat)
		require.NoError(t, w.connect(4).Look(t.Context(), "casino", key))
		requireRefused(t, w.connect(5).Look(t.Context(), "casino", key), room.ErrFull)
	})
}

func TestLostLeaseReportsNoLossOfTheWatchdog(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCasino(t, 3, release{}, func(t *testing.T, w *casino) {
		w.pairs(1)
		time.Sleep(10 * time.Second)
		host, _ := w.Node(0).Inspect().Where(troupe.ID("troupe.room.watchdog", 0))
		for node := range w.nodes {
			if w.Name(node) == host {
				w.Pause(node)
				time.Sleep(3 * troupe.DefaultTTL)
				w.Resume(node)
			}
		}
		time.Sleep(10 * time.Second)
		require.Contains(t, w.log.String(), "lease")
		assert.NotRegexp(t, `level=ERROR.*troupe\.room\.watchdog`, w.log.String())
	})
}
