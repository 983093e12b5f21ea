// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/modelservers"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// maxDocBytes is the limit of a realm. Three bytes of Ballast take four.
const maxDocBytes = 64 << 10

// A realm is a casino with places: "low" has two lines, and "map0" to "map9" have one.
type realm struct {
	*casino
	lacksPlaces atomic.Bool
}

func newRealm(nodes int, first release) *realm {
	c := &casino{nodes: nodes, release: first}
	c.build.OnCasino, c.build.OnPlayer = make(chan func(*cards.Casino) error, 1), make(chan func(context.Context, *cards.Player) error, 1)
	return &realm{casino: c}
}

func inRealm(t *testing.T, nodes int, first release, test func(t *testing.T, w *realm)) {
	t.Helper()
	r := newRealm(nodes, first)
	inGame(t, nodes, r.assembly, func(t *testing.T, w *world) {
		r.world = w
		test(t, r)
	})
}

func (w *realm) assembly(node int) server.Config {
	cfg := w.casino.assembly(node)
	cfg.DB.MaxDocBytes = maxDocBytes
	cfg.Parts[1] = room.Part(room.Config{MaxParty: 3, PublicRooms: true, Places: w.places})
	return cfg
}

func (w *realm) places(_ *troupe.Node, kind, name string) (lines int) {
	switch {
	case kind != "casino" || w.lacksPlaces.Load():
		return 0
	case name == "low":
		return 2
	case len(name) == 4 && strings.HasPrefix(name, "map"):
		return 1
	}
	return 0
}

// saved returns the saved state of a room, which is zero after its deletion.
func (w *realm) saved(key string) (data cards.CasinoData) {
	_, err := w.Server(0).DB().Read(w.t.Context(), troupe.Name("casino", key), &data)
	require.NoError(w.t, err)
	return data
}

func TestPlaceOpensAtItsFirstMessage(t *testing.T) {
	var openings atomic.Int32
	game := release{rules: func(c *cards.Casino, r *gameRules) {
		r.Endless, r.MaxDuration = false, time.Minute
		r.Open = func(_ context.Context, o room.Opening[cards.Ticket]) error {
			assert.Equal(t, c.Key(), o.Mode)
			assert.Empty(t, o.Players)
			if o.Mode == "map9" {
				return cards.ErrRefused
			}
			openings.Add(1)
			c.Doc.Data.Count = 10
			return nil
		}
	}}
	inRealm(t, 1, game, func(t *testing.T, w *realm) {
		w.queue = troupetest.NewQueue(t)
		w.deploy(game)
		require.NoError(t, w.at("map0").Cheer(t.Context()))
		w.onRoom("map0", func(c *cards.Casino) {
			assert.NoError(t, cards.CasinoAt(c, troupe.Name("casino", "map1")).DurableCheer())
			assert.NoError(t, cards.CasinoAt(c, troupe.Name("casino", "map2")).At(time.Now().Add(time.Minute)).DurableCheer())
			c.SetTimeout(time.Second)
			c.End()
		})
		require.ErrorContains(t, w.at("map9").Cheer(t.Context()), cards.ErrRefused.Text)
		require.ErrorIs(t, w.open("casino", "map3", "", 1), troupe.ErrBadArguments)
		require.ErrorIs(t, w.open("casino", "private", "low", 1), room.ErrNotOpened)

		time.Sleep(3 * time.Minute)
		assert.Zero(t, w.Node(0).Active("casino"), "places without ticks rest")
		w.lacksPlaces.Store(true)
		w.deploy(game)
		w.onRoom("map0", func(*cards.Casino) {})
		time.Sleep(2 * time.Minute)
		for _, key := range []string{"map0", "map1", "map2"} {
			assert.EqualValues(t, 11, w.saved(key).Count, key)
		}
		assert.EqualValues(t, 3, openings.Load())
		assert.Len(t, w.store.Documents("casino"), 3)
	})
}

func TestPlaceOpensLinesUpToItsLimit(t *testing.T) {
	pairs := release{rules: func(c *cards.Casino, r *gameRules) {
		r.Open = func(context.Context, room.Opening[cards.Ticket]) error { return c.SetMaxPlayers(2) }
		r.Join = func(_ room.Seat, e room.Entrant[cards.Ticket]) error {
			if e.Player.ID == 9 {
				return cards.ErrRefused
			}
			return nil
		}
	}}
	inRealm(t, 1, pairs, func(t *testing.T, w *realm) {
		requireRefused(t, w.connect(9).Gamble(t.Context()), cards.ErrRefused)
		require.Len(t, w.store.Documents("troupe_room"), 1, "a refusal opens no further line")
		players, _ := w.gamble(1, 2, 3, 4)
		for i, want := range []string{"low", "low", "low~2", "low~2"} {
			assert.Equal(t, want, players[i].me().At.Room)
		}
		last := w.connect(5)
		requireRefused(t, last.Gamble(t.Context()), room.ErrFull)
		for _, key := range []string{"low~3", "low~1", "low~02", "elsewhere"} {
			requireRefused(t, last.Sit(t.Context(), "casino", key), room.ErrNoRoom)
		}
		for _, b := range players {
			require.NoError(t, b.Leave(t.Context()))
		}
		time.Sleep(2 * time.Minute)
		assert.Len(t, w.list(), 2)
		require.NoError(t, last.Sit(t.Context(), "casino", "low~2"))
		assert.Len(t, w.store.Documents("troupe_room"), 2)
	})
}

func TestPlaceOpensForAClient(t *testing.T) {
	inRealm(t, 1, release{}, func(t *testing.T, w *realm) {
		require.NoError(t, w.connect(1).Sit(t.Context(), "casino", "low~2"))
		require.NoError(t, w.connect(2).Look(t.Context(), "casino", "map0"))
		requireRefused(t, w.connect(3).Sit(t.Context(), "casino", "map10"), room.ErrNoRoom)
		assert.Len(t, w.store.RowTokens("casino"), 2, "an unknown key leaves no row")
	})
}

func TestRunningRoomBecomesALine(t *testing.T) {
	inRealm(t, 1, release{}, func(t *testing.T, w *realm) {
		w.lacksPlaces.Store(true)
		players, key := w.gamble(1)
		w.onRoom(key, func(c *cards.Casino) {
			c.Doc.Data.Count = 7
			c.SetKeepEmpty(time.Minute)
		})
		w.lacksPlaces.Store(false)
		w.deploy(release{})
		time.Sleep(15 * time.Second)
		require.NoError(t, players[0].Leave(t.Context()))
		time.Sleep(2 * time.Minute)
		next, nextKey := w.gamble(2)
		assert.Equal(t, []any{key, int64(7)}, []any{nextKey, next[0].seesCasino().Count})
	})
}

func TestOrdinaryRoomBecomesNoLine(t *testing.T) {
	inRealm(t, 1, release{}, func(t *testing.T, w *realm) {
		w.lacksPlaces.Store(true)
		players, _ := w.gamble(1)
		w.lacksPlaces.Store(false)
		w.deploy(release{})
		time.Sleep(15 * time.Second)
		require.NoError(t, players[0].Leave(t.Context()))
		time.Sleep(2 * time.Minute)
		_, key := w.gamble(2)
		assert.Equal(t, "low", key)
	})
}

func TestNodeWithoutAPlaceOpensNoRoomForIt(t *testing.T) {
	w := newRealm(3, release{})
	assembly := func(node int) server.Config {
		cfg := w.assembly(node)
		if node > 0 {
			cfg.Parts[1] = room.Part(room.Config{MaxParty: 3, PublicRooms: true, Places: func(*troupe.Node, string, string) int { return 0 }})
		}
		return cfg
	}
	inGame(t, 3, assembly, func(t *testing.T, started *world) {
		w.world = started
		refused := 0
		for id := int64(1); id <= 20; id++ {
			w.connect(id)
			name := fmt.Sprint("map", id%10)
			err := w.onPlayer(id, func(ctx context.Context, p *cards.Player) error {
				if p.Node().Name() != w.Name(0) {
					return nil
				}
				return p.JoinOrOpen(ctx, "casino", name)
			})
			if err != nil {
				require.ErrorIs(t, err, room.ErrNoRoom)
				refused++
			}
			assert.Contains(t, []string{"", name}, w.stored(id).At.Stored.Room.Name)
		}
		assert.Positive(t, refused)
	})
}

func TestDeletedPlaceAcceptsNoChange(t *testing.T) {
	game := release{rules: func(_ *cards.Casino, r *gameRules) { r.Keep = 5 * time.Second }}
	inRealm(t, 1, game, func(t *testing.T, w *realm) {
		w.queue = troupetest.NewQueue(t)
		w.deploy(game)
		require.NoError(t, w.at("map0").DeleteRoom(t.Context()))
		w.onRoom("map0", func(c *cards.Casino) {
			assert.ErrorIs(t, troupe.RunAtomic(t.Context(), c, c.Cheer), room.ErrNoRoom)
		})
		w.onRoom("map1", func(c *cards.Casino) {
			assert.NoError(t, cards.CasinoAt(c, troupe.Name("casino", "map0")).DurableCheer())
		})
		time.Sleep(5 * time.Minute)
		assert.EqualValues(t, 1, w.saved("map0").Count, "the message has reached the new place")
	})
}

// A tickLog has the last tick of each place.
type tickLog struct {
	mu   sync.Mutex
	last map[string]time.Time
}

func (l *tickLog) game() release {
	l.last = map[string]time.Time{}
	return release{rules: func(c *cards.Casino, r *gameRules) {
		if c.Key() == "low" {
			return
		}
		r.Every, r.Tick = 250*time.Millisecond, func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.last[c.Key()] = time.Now()
		}
	}}
}

// requireTicks waits, and checks that all ten maps tick then.
func (l *tickLog) requireTicks(t *testing.T, after time.Duration) {
	t.Helper()
	time.Sleep(after)
	l.mu.Lock()
	defer l.mu.Unlock()
	require.Len(t, l.last, 10)
	for key, last := range l.last {
		require.LessOrEqual(t, time.Since(last), 250*time.Millisecond, key)
	}
}

func openMaps(t *testing.T, node *troupe.Node) {
	for i := range 10 {
		require.NoError(t, cards.CasinoAt(node, troupe.Name("casino", fmt.Sprint("map", i))).Cheer(t.Context()))
	}
}

func TestEmptyPlacesTickSoonAfterACrash(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	var ticks tickLog
	inRealm(t, 3, ticks.game(), func(t *testing.T, w *realm) {
		openMaps(t, w.Node(0))
		require.NoError(t, w.at("low").Cheer(t.Context()))
		time.Sleep(10 * time.Second)
		for node := range w.nodes {
			w.Crash(node)
			ticks.requireTicks(t, troupe.DefaultTTL+5*time.Second)
			w.Restart(node)
			time.Sleep(5 * time.Second)
		}
		w.Stop(0)
		ticks.requireTicks(t, 2*time.Second)
		w.RestartAll()
		ticks.requireTicks(t, 5*time.Second)
		_, isActive := w.Node(0).Inspect().Where(troupe.Name("casino", "low"))
		assert.False(t, isActive, "a place without ticks stays at rest")

		w.build.OnCasino <- func(*cards.Casino) error { panic("a fault in a handler") }
		require.ErrorIs(t, w.at("map0").Run(t.Context()), troupe.ErrPanic)
		ticks.requireTicks(t, 3*time.Second)
	})
}

func TestEmptyPlacesTickSoonAfterAStandaloneCrash(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ticks tickLog
		w := newRealm(1, ticks.game())
		s := modelservers.Start(t, modelservers.Config{Nodes: 1, Store: ormtest.NewMemory(), Server: func() server.Config { return w.assembly(0) }})
		openMaps(t, s.Node(0))
		s.Crash(0)
		time.Sleep(time.Second)
		s.Restart(0)
		ticks.requireTicks(t, 3*time.Second)
	})
}

func TestOnlyAnOperatorDeletesAPlace(t *testing.T) {
	inRealm(t, 1, release{rules: func(_ *cards.Casino, r *gameRules) { r.Keep = time.Second }}, func(t *testing.T, w *realm) {
		const body = `{"ref": "casino/low", "why": "a test"}`
		players, _ := w.gamble(1, 2)
		require.NoError(t, w.at("low").Cheer(t.Context()))
		require.NoError(t, players[0].bet(60))
		w.askPage(supportToken, "delete", body, http.StatusForbidden)
		w.askPage(supportToken, "abort", body, http.StatusOK)
		w.requireGold(0, 0)
		time.Sleep(20 * time.Second)
		require.EqualValues(t, 1, w.saved("low").Count)
		for _, kind := range w.Node(0).Kinds() {
			isForSupport := func(m troupe.AnyMethod) bool { return m.Info().Name == "DeleteRoom" && m.Info().Support }
			require.False(t, slices.ContainsFunc(kind.Methods, isForSupport), kind.Name)
		}

		require.NoError(t, players[0].Gamble(t.Context()))
		require.NoError(t, w.at("low").DeleteRoom(t.Context()))
		w.requireGold(0, 0)
		w.within(20*time.Second, "the deletion", func() bool { return w.saved("low").Count == 0 })
		time.Sleep(10 * time.Second)
		next, key := w.gamble(3)
		assert.Equal(t, []any{"low", int64(0)}, []any{key, next[0].seesCasino().Count})
	})
}
