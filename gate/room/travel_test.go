// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// zones is a release whose casinos are the zones of a world. A hero's body is the number of stays that it has completed:
// the ticket brings it as the level, and the result returns the next number.
type zones struct {
	// The functions are optional.
	rules    func(c *cards.Casino, r *gameRules)
	location func(refusal error) room.Destination
	// onResult runs in Options.Result.
	onResult func(ctx context.Context, p *cards.Player, r room.Result[cards.Prize]) error
}

func (z zones) release() release {
	return release{
		rules: func(c *cards.Casino, r *gameRules) {
			d := &c.Doc.Data
			r.Open = func(context.Context, room.Opening[cards.Ticket]) error {
				c.SetKeepEmpty(time.Hour)
				return nil
			}
			r.Join = func(seat room.Seat, e room.Entrant[cards.Ticket]) error {
				if int(seat) == len(d.Heroes) {
					d.Heroes = append(d.Heroes, nil)
				}
				d.Heroes[seat] = &cards.Hero{Name: e.Name, Level: e.Ticket.Level}
				return nil
			}
			r.Result = func(seat room.Seat) cards.Prize {
				level := d.Heroes[seat].Level
				d.Heroes[seat] = nil
				return cards.Prize{Ratio: float64(level + 1)}
			}
			if z.rules != nil {
				z.rules(c, r)
			}
		},
		options: func(p *cards.Player, opts *playerOptions) {
			pay := opts.Result
			opts.Name, opts.Location = nil, z.location
			opts.Result = func(ctx context.Context, r room.Result[cards.Prize]) error {
				if !r.Aborted && !r.Interim && !r.Late {
					p.Doc.Data.Level = int32(r.Value.Ratio)
				}
				err := pay(ctx, r)
				if err == nil && z.onResult != nil {
					err = z.onResult(ctx, p, r)
				}
				return err
			}
		},
	}
}

func toZone(key string) room.Destination {
	return room.Destination{Kind: "casino", Key: key, Mode: "low", Open: true}
}

func (w *casino) travel(id int64, to room.Destination) error {
	return w.onPlayer(id, func(ctx context.Context, p *cards.Player) error { return p.Travel(ctx, to) })
}

// populate connects players, and lets them travel to a zone.
func (w *casino) populate(key string, ids ...int64) (players []*bot) {
	w.t.Helper()
	for _, id := range ids {
		players = append(players, w.connect(id))
		require.NoError(w.t, w.travel(id, toZone(key)))
	}
	time.Sleep(2 * time.Second)
	return players
}

// levelsIn returns the saved bodies in a zone.
func (w *casino) levelsIn(key string) (levels []int32) {
	var saved cards.CasinoData
	_, err := w.Server(0).DB().Read(w.t.Context(), troupe.Name("casino", key), &saved)
	require.NoError(w.t, err)
	for _, hero := range saved.Heroes {
		if hero != nil {
			levels = append(levels, hero.Level)
		}
	}
	return levels
}

func (w *casino) requireIn(b *bot, key string) {
	w.t.Helper()
	w.within(time.Minute, "a seat in "+key, func() bool { return b.me().At.Playing && b.seesCasino().Room.Key == key && b.me().At.Room == key })
}

func TestTravelCarriesTheResultIntoTheNextRoom(t *testing.T) {
	var entrances []string
	game := zones{}.release()
	game.enter = func(p *cards.Player) error {
		entrances = append(entrances, p.Destination().Entrance)
		return payBuyIn(p)
	}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		ann := w.populate("town", 1)[0]
		cave := toZone("cave")
		cave.Entrance = "north"
		require.NoError(t, w.travel(1, cave))
		require.NoError(t, w.travel(1, cave), "a repetition")
		w.requireIn(ann, "cave")
		assert.Equal(t, []int32{1}, w.levelsIn("cave"))
		assert.Empty(t, w.levelsIn("town"))
		assert.Equal(t, []string{"", "north"}, entrances)
		w.requireGold(-buyIn)
		assert.NotContains(t, fmt.Sprintf("%s", w.store.Documents("player")), "Journey")

		lines := room.Destination{Kind: "casino", Mode: "high"}
		require.NoError(t, w.travel(1, lines))
		first := w.stored(1).At.Stored.Room
		require.NoError(t, w.travel(1, lines))
		assert.Equal(t, []int32{2}, w.levelsIn(first.Name))
		require.NoError(t, w.onPlayer(1, func(ctx context.Context, p *cards.Player) error {
			p.SkipLastRoom()
			return p.Travel(ctx, lines)
		}))
		assert.Empty(t, w.levelsIn(first.Name))
		assert.Equal(t, []int32{3}, w.levelsIn(w.stored(1).At.Stored.Room.Name))

		require.NoError(t, w.travel(1, room.Destination{Kind: "quiz", Mode: "easy"}))
		w.within(time.Second, "a room of another kind", func() bool { return ann.me().At.Kind == "quiz" && ann.me().At.Playing })
	})
}

func TestRefusedJourneyChangesNothing(t *testing.T) {
	inCasino(t, 1, zones{}.release(), func(t *testing.T, w *casino) {
		ann := w.populate("town", 1)[0]
		w.populate("full", 2, 3, 4, 5)
		w.populate("locked", 6)
		w.onRoom("locked", func(c *cards.Casino) { c.SetAccess(room.Locked) })
		w.populate("hostile", 7)
		w.onRoom("hostile", func(c *cards.Casino) { c.Ban(playerRef(1)) })
		w.populate("ended", 8)
		w.onRoom("ended", (*cards.Casino).End)
		w.populate("open", 9)
		before := w.stored(1)
		for to, want := range map[room.Destination]error{
			toZone("full"):                              room.ErrFull,
			toZone("locked"):                            room.ErrLocked,
			toZone("hostile"):                           room.ErrBanned,
			toZone("ended"):                             room.ErrNoRoom,
			{Kind: "casino", Key: "missing"}:            room.ErrNoRoom,
			{Kind: "casino", Key: "line\nbreak"}:        room.ErrNoRoom,
			{Kind: "casino", Key: "open", Mode: "high"}: room.ErrNoRoom,
			{Kind: "casino", Key: "new", Open: true}:    troupe.ErrBadArguments,
			{Kind: "casino", Entrance: "\xff"}:          troupe.ErrBadArguments,
			{Kind: "misspelled"}:                        troupe.ErrBadConfig,
		} {
			require.ErrorIs(t, w.travel(1, to), want, "%+v", to)
		}
		w.populate("open", 10, 11, 12) // no hold is left
		assert.Equal(t, before, w.stored(1))
		require.NoError(t, ann.bet(1))

		var err error
		for range 20 {
			err = w.travel(1, room.Destination{Kind: "casino", Key: "guessed"})
		}
		require.ErrorIs(t, err, room.ErrTooManyAttempts)
	})
}

func TestJourneyKeepsItsPlaceWhileThePlayerLeaves(t *testing.T) {
	inCasino(t, 1, zones{}.release(), func(t *testing.T, w *casino) {
		ann := w.populate("town", 1)[0]
		w.populate("cave", 2, 3, 4)
		w.connect(5)
		time.Sleep(time.Second)
		w.commit.Store(int64(100 * time.Millisecond))
		var journey sync.WaitGroup
		journey.Go(func() { assert.NoError(t, w.travel(1, toZone("cave"))) })
		time.Sleep(50 * time.Millisecond)
		require.ErrorIs(t, w.travel(5, toZone("cave")), room.ErrFull)
		journey.Wait()
		w.requireIn(ann, "cave")
	})
}

func TestJourneyTurnsBackAfterALateRefusal(t *testing.T) {
	errNoKey := errors.New("the hero has no key")
	game := zones{rules: func(c *cards.Casino, r *gameRules) {
		join := r.Join
		r.Join = func(seat room.Seat, e room.Entrant[cards.Ticket]) error {
			if c.Key() == "guarded" {
				return cards.ErrRefused
			}
			return join(seat, e)
		}
	}}.release()
	game.enter = func(p *cards.Player) error {
		if p.Destination().Key == "costly" {
			return errNoKey
		}
		return payBuyIn(p)
	}
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		ann := w.populate("town", 1)[0]
		w.populate("ending", 2)
		require.ErrorIs(t, w.travel(1, toZone("guarded")), cards.ErrRefused)
		assert.Equal(t, []int32{1}, w.levelsIn("town"))
		require.ErrorIs(t, w.travel(1, toZone("costly")), errNoKey)
		assert.Equal(t, []int32{2}, w.levelsIn("town"))

		w.commit.Store(int64(100 * time.Millisecond))
		var journey sync.WaitGroup
		journey.Go(func() { assert.ErrorIs(t, w.travel(1, toZone("ending")), room.ErrNoRoom) })
		time.Sleep(50 * time.Millisecond)
		w.onRoom("ending", (*cards.Casino).End)
		journey.Wait()
		w.requireIn(ann, "town")
		assert.Equal(t, []int32{3}, w.levelsIn("town"))
		w.requireGold(-buyIn)
	})
}

// portals lets each result of the town lead to the cave.
func portals() zones {
	return zones{onResult: func(ctx context.Context, p *cards.Player, r room.Result[cards.Prize]) error {
		if r.Room.Name != "town" || r.Aborted {
			return nil
		}
		return p.Travel(ctx, toZone("cave"))
	}}
}

func TestRoomStartsAJourney(t *testing.T) {
	game := portals()
	toCave := game.onResult
	var isFinalResultIgnored atomic.Bool
	game.onResult = func(ctx context.Context, p *cards.Player, r room.Result[cards.Prize]) error {
		if isFinalResultIgnored.Load() && !r.Interim {
			return nil
		}
		return toCave(ctx, p, r)
	}
	inCasino(t, 1, game.release(), func(t *testing.T, w *casino) {
		players := w.populate("town", 1, 2, 3, 4)
		w.populate("cave", 5)
		w.onRoom("town", func(c *cards.Casino) { c.RemovePlayer(0) })
		w.requireIn(players[0], "cave")

		require.ErrorIs(t, w.travel(2, toZone("forest")), room.ErrNotFree, "the later journey wins")
		w.requireIn(players[1], "cave")

		isFinalResultIgnored.Store(true)
		w.onRoom("town", func(c *cards.Casino) { assert.NoError(t, c.Settle(2, cards.Prize{})) })
		w.requireIn(players[2], "cave")
		assert.Equal(t, []int32{0, 1, 1, 1}, w.levelsIn("cave"))

		pass := w.stored(4).At.Stored.Pass
		w.onRoom("town", func(c *cards.Casino) { assert.NoError(t, c.Settle(3, cards.Prize{})) })
		time.Sleep(2 * time.Second)
		assert.Equal(t, pass, w.stored(4).At.Stored.Pass, "the cave is full")
		assert.Nil(t, w.stored(4).At.Stored.Journey)

		isFinalResultIgnored.Store(false)
		w.onRoom("town", func(c *cards.Casino) { c.RemovePlayer(3) })
		time.Sleep(2 * time.Second)
		w.requireIn(players[3], "town")
		assert.Equal(t, []int32{1}, w.levelsIn("town"))
	})
}

func TestJourneyIsRolledBackWithItsAtomicHandler(t *testing.T) {
	inCasino(t, 1, zones{}.release(), func(t *testing.T, w *casino) {
		ann := w.populate("town", 1)[0]
		useScroll := func(outcome error) error {
			return w.onPlayer(1, func(ctx context.Context, p *cards.Player) error {
				return troupe.RunAtomic(ctx, p, func(ctx context.Context) error { return errors.Join(p.Travel(ctx, toZone("cave")), outcome) })
			})
		}
		require.ErrorIs(t, useScroll(cards.ErrRefused), cards.ErrRefused)
		time.Sleep(2 * time.Second)
		assert.Equal(t, []int32{0}, w.levelsIn("town"))
		require.NoError(t, useScroll(nil))
		w.requireIn(ann, "cave")
	})
}

func TestJourneyWaitsForItsResult(t *testing.T) {
	inCasino(t, 1, zones{}.release(), func(t *testing.T, w *casino) {
		players := w.populate("town", 1, 2, 3, 4)
		w.populate("full", 5, 6, 7, 8)
		w.onRoom("town", func(c *cards.Casino) {
			for seat := range room.Seat(3) {
				c.HoldResult(seat, time.Minute)
			}
		})
		require.NoError(t, w.call(playerRef(4), "Set", int32(0), "error"))
		for id := range int64(4) {
			require.NoError(t, w.travel(id+1, toZone("cave")))
		}
		requireRefused(t, players[0].Gamble(t.Context()), room.ErrNotFree)
		require.ErrorIs(t, w.travel(1, toZone("full")), room.ErrFull, "the first journey continues")
		require.NoError(t, w.travel(2, toZone("forest")))
		require.NoError(t, players[2].Leave(t.Context()))
		time.Sleep(30 * time.Second)
		assert.Empty(t, w.levelsIn("cave"))

		require.NoError(t, w.call(playerRef(4), "Set", int32(0), ""))
		w.requireIn(players[0], "cave")
		w.requireIn(players[1], "forest")
		w.requireIn(players[3], "cave")
		time.Sleep(5 * time.Second)
		assert.Equal(t, []int32{1, 1}, w.levelsIn("cave"))
		assert.Equal(t, []int32{1}, w.levelsIn("forest"))
		w.requireGold(-buyIn, -buyIn, 0, -buyIn)
	})
}

func TestJourneyLeavesAPausedRoomWithoutItsResult(t *testing.T) {
	var isBroken atomic.Bool
	var late atomic.Int32
	game := zones{
		rules: func(c *cards.Casino, r *gameRules) {
			r.Every, r.Tick = time.Second, func() {
				if isBroken.Load() && c.Key() == "town" {
					panic("a fault in the tick")
				}
			}
		},
		onResult: func(_ context.Context, _ *cards.Player, r room.Result[cards.Prize]) error {
			if r.Late {
				late.Add(1)
			}
			return nil
		},
	}.release()
	inCasino(t, 1, game, func(t *testing.T, w *casino) {
		ann := w.populate("town", 1)[0]
		isBroken.Store(true)
		w.within(time.Minute, "the pause", func() bool { return ann.me().At.Paused })
		require.NoError(t, w.travel(1, toZone("cave")))
		assert.Equal(t, []int32{0}, w.levelsIn("cave"))
		require.ErrorIs(t, w.travel(1, toZone("town")), room.ErrPaused)
		require.NoError(t, w.travel(1, toZone("forest")))
		assert.Zero(t, late.Load())

		isBroken.Store(false)
		w.within(6*time.Minute, "the late result", func() bool { return late.Load() == 1 })
		w.requireIn(ann, "forest")
		w.requireGold(-buyIn)
	})
}

func TestJourneyTurnsBackFromARoomThatCannotRun(t *testing.T) {
	inCasino(t, 1, portals().release(), func(t *testing.T, w *casino) {
		ann := w.populate("town", 1)[0]
		w.brokenKey.Store(new("casino/@cave"))
		pass := w.stored(1).At.Stored.Pass
		require.Error(t, w.travel(1, toZone("cave")))
		assert.Equal(t, pass, w.stored(1).At.Stored.Pass)

		w.onRoom("town", func(c *cards.Casino) { c.RemovePlayer(0) })
		time.Sleep(5 * time.Second)
		assert.False(t, ann.me().At.Playing, "the journey tries again")
		w.requireIn(ann, "town")
	})
}

func TestPlayerWithoutASeatGoesToItsLocation(t *testing.T) {
	var hasHero atomic.Bool
	game := zones{location: func(refusal error) room.Destination {
		switch {
		case !hasHero.Load():
			return room.Destination{}
		case errors.Is(refusal, room.ErrFull):
			return toZone("town")
		}
		return toZone("cave")
	}}
	inCasino(t, 1, game.release(), func(t *testing.T, w *casino) {
		ann := w.connect(1)
		w.populate("cave", 2, 3, 4)
		assert.False(t, ann.me().At.Playing)
		hasHero.Store(true)
		require.NoError(t, w.call(playerRef(1), "Set", int32(0), ""))
		w.requireIn(ann, "cave")
		bob := w.connect(5)
		w.requireIn(bob, "town")

		require.NoError(t, ann.session.Close())
		time.Sleep(3 * time.Minute)
		assert.Len(t, w.levelsIn("cave"), 3, "a player without a client stays out")
		ann = w.connect(1)
		w.requireIn(ann, "cave")
		assert.Equal(t, []int32{0, 0, 0, 1}, w.levelsIn("cave"))

		require.NoError(t, w.onPlayer(1, func(ctx context.Context, p *cards.Player) error {
			return errors.Join(p.Leave(ctx), p.Spectate(ctx, troupe.Name("casino", "town")))
		}))
		time.Sleep(5 * time.Second)
		w.RestartAll()
		time.Sleep(20 * time.Second)
		assert.False(t, ann.me().At.Playing, "a spectator stays one")
		require.NoError(t, ann.Leave(t.Context()))
		w.requireIn(ann, "cave")

		require.NoError(t, w.call(playerRef(1), "Erase"))
		time.Sleep(10 * time.Second)
		assert.Zero(t, w.stored(1))
	})
}

func TestErasureEndsAJourney(t *testing.T) {
	inCasino(t, 1, zones{}.release(), func(t *testing.T, w *casino) {
		w.populate("town", 1)
		w.populate("cave", 2, 3, 4)
		w.onRoom("town", func(c *cards.Casino) { c.HoldResult(0, time.Minute) })
		require.NoError(t, w.travel(1, toZone("cave")))
		require.NoError(t, w.call(playerRef(1), "Erase"))
		time.Sleep(11 * time.Second)
		w.populate("cave", 5)
		time.Sleep(time.Minute)
		assert.Zero(t, w.stored(1))
	})
}

func TestJourneyEndsIfAnEarlierReleaseHasSeatedThePlayer(t *testing.T) {
	inCasino(t, 1, zones{}.release(), func(t *testing.T, w *casino) {
		ann := w.populate("town", 1)[0]
		pass := w.stored(1).At.Stored.Pass
		for _, arriving := range []int64{pass, 0} {
			kept := fmt.Appendf(nil, `{"To": {"Kind": "casino", "Mode": "high"}, "Arriving": %d}`, arriving)
			require.NoError(t, w.onPlayer(1, func(ctx context.Context, p *cards.Player) error {
				return errors.Join(json.Unmarshal(kept, &p.Doc.Data.At.Stored.Journey), p.Doc.Save(ctx))
			}))
			w.RestartAll()
			time.Sleep(20 * time.Second)
			w.requireIn(ann, "town")
			assert.Nil(t, w.stored(1).At.Stored.Journey)
		}
	})
}

// A journey has four commits. The faults fall before, into and after each of them.
func TestJourneySurvivesAFaultAtEachStep(t *testing.T) {
	testlevel.Landing(t, "a cluster for each step and fault")
	const commit = 100 * time.Millisecond
	crash := func(node int) func(*casino, *bot) *bot {
		return func(w *casino, ann *bot) *bot {
			w.Crash(node)
			w.Restart(node)
			return ann
		}
	}
	deploy := func(w *casino, ann *bot) *bot {
		w.deploy(w.release)
		return ann
	}
	logOut := func(w *casino, ann *bot) *bot {
		require.NoError(w.t, ann.session.Close())
		time.Sleep(5 * time.Second)
		w.RestartAll()
		return w.connect(1)
	}
	for _, fault := range []struct {
		name   string
		nodes  int
		inject func(*casino, *bot) *bot
	}{
		{"crash", 1, crash(0)}, {"logout", 1, logOut}, {"deploy", 1, deploy}, {"rolling deploy", 3, deploy}, {"crash of n1", 3, crash(1)}, {"crash of n2", 3, crash(2)},
	} {
		for after := commit / 2; after < 6*commit; after += commit {
			for _, byRoom := range []bool{false, true} {
				t.Run(fmt.Sprintf("%s/after=%v/byRoom=%t", fault.name, after, byRoom), func(t *testing.T) {
					inCasino(t, fault.nodes, portals().release(), func(t *testing.T, w *casino) {
						ann := w.populate("town", 1)[0]
						w.populate("cave", 2, 3, 4)
						w.commit.Store(int64(commit))
						var journey sync.WaitGroup
						journey.Go(func() { w.beginJourney(byRoom) })
						time.Sleep(after)
						ann = fault.inject(w, ann)
						journey.Wait()
						time.Sleep(20 * time.Second)
						w.requireOneSeat(ann, after > 2*commit)
					})
				})
			}
		}
	}
}

// beginJourney ignores errors, because a fault leaves the outcome unknown.
func (w *casino) beginJourney(byRoom bool) {
	if !byRoom {
		_ = w.travel(1, toZone("cave"))
		return
	}
	w.build.OnCasino <- func(c *cards.Casino) error {
		c.RemovePlayer(0)
		return nil
	}
	_ = w.call(troupe.Name("casino", "town"), "Run")
}

// requireOneSeat checks that player 1 is in the cave with the result of the town, or has never left.
func (w *casino) requireOneSeat(ann *bot, mustArrive bool) {
	w.t.Helper()
	if !mustArrive && len(w.levelsIn("town")) > 0 {
		w.requireIn(ann, "town")
		require.Equal(w.t, []int32{0}, w.levelsIn("town"))
		require.NoError(w.t, w.travel(1, toZone("cave")), "the last place is free")
	}
	w.requireIn(ann, "cave")
	require.Empty(w.t, w.levelsIn("town"))
	require.Equal(w.t, []int32{0, 0, 0, 1}, w.levelsIn("cave"))
	w.requireGold(-buyIn)
	require.Nil(w.t, w.stored(1).At.Stored.Journey)
}
