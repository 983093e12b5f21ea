// SPDX-License-Identifier: MIT

package realms

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// world is a cluster of one node, in virtual time.
type world struct {
	*troupetest.Cluster
	t *testing.T
}

func run(t *testing.T, test func(t *testing.T, w world)) {
	synctest.Test(t, func(t *testing.T) {
		cfg := troupetest.Config{Nodes: 1, Disk: true, Store: ormtest.NewMemory(), Server: func(int) server.Config { return Config() }}
		test(t, world{troupetest.Start(t, cfg), t})
	})
}

func (w world) player(id int64) PlayerRef { return PlayerOf(w.Node(0), id) }

func (w world) profile(id int64) Profile {
	p, err := w.player(id).Profile(w.t.Context())
	require.NoError(w.t, err)
	return p
}

func (w world) crash() {
	w.Crash(0)
	w.Restart(0)
	time.Sleep(10 * time.Second)
}

func TestGifts(t *testing.T) {
	run(t, func(t *testing.T, w world) {
		ctx := t.Context()
		for _, gift := range []Gift{
			{"new-year", 100, time.Now().Add(30 * time.Second)},
			{"new-year", 100, time.Now().Add(30 * time.Second)},
			{"launch", 5, time.Now().Add(time.Hour)},
		} {
			require.NoError(t, GiftsOf(w.Node(0)).Add(ctx, gift))
		}
		require.NoError(t, w.player(1).CollectGifts(ctx))
		w.crash()
		for range 2 {
			require.NoError(t, w.player(1).CollectGifts(ctx))
		}
		require.Equal(t, int64(105), w.profile(1).Gold)

		time.Sleep(30 * time.Second)
		require.NoError(t, w.player(2).CollectGifts(ctx))
		require.Equal(t, int64(5), w.profile(2).Gold)
	})
}

// TestGiftsAfterACorrectedClock: a login while the clock is ahead does not cost the player a gift.
func TestGiftsAfterACorrectedClock(t *testing.T) {
	store := ormtest.NewMemory()
	for _, c := range []struct {
		clock time.Duration
		gold  int64
	}{{48 * time.Hour, 0}, {0, 5}, {48 * time.Hour, 5}, {0, 5}} {
		synctest.Test(t, func(t *testing.T) {
			ctx, gift := t.Context(), Gift{"launch", 5, time.Now().Add(time.Hour)}
			time.Sleep(c.clock)
			db, err := orm.Open(ctx, store, orm.Config{Types: Config().Documents})
			require.NoError(t, err)
			node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
			require.NoError(t, err)
			troupe.Provide(node, db)
			require.NoError(t, node.Register(Config().Kinds...))
			require.NoError(t, node.Start(ctx))
			defer func() { require.NoError(t, errors.Join(node.Stop(ctx), db.Close(ctx))) }()

			require.NoError(t, GiftsOf(node).Add(ctx, gift))
			require.NoError(t, PlayerOf(node, 1).CollectGifts(ctx))
			profile, err := PlayerOf(node, 1).Profile(ctx)
			require.NoError(t, err)
			require.Equal(t, c.gold, profile.Gold)
		})
	}
}

func TestRealmMerge(t *testing.T) {
	run(t, func(t *testing.T, w world) {
		ctx := t.Context()
		for id := range int64(100) {
			require.NoError(t, w.player(id).JoinRealm(ctx, int32(1+id%2)))
		}
		require.NoError(t, MergeRealms(ctx, w.Node(0), 2, 1))
		time.Sleep(50 * time.Millisecond)
		require.Equal(t, []int32{1, 2}, []int32{w.profile(1).Realm, w.profile(99).Realm}, "the job is running")
		w.crash()
		require.NoError(t, MergeRealms(ctx, w.Node(0), 2, 1))
		for id := range int64(100) {
			require.NoError(t, w.player(id).JoinRealm(ctx, int32(1+id%2)), "a repeated request does not undo the merge")
			require.Equal(t, Profile{1, id % 2 * 1000}, w.profile(id))
		}
	})
}

// TestRandomGiftsAndMerge overlaps gifts, their collection, a merge, an erasure and a crash.
func TestRandomGiftsAndMerge(t *testing.T) {
	const players, gifts, span = 8, 3, 300 * time.Millisecond
	seeds := uint64(20)
	if !testlevel.IsLong() {
		seeds = 2
	}
	for seed := range seeds {
		run(t, func(t *testing.T, w world) {
			ctx, r := t.Context(), rand.New(rand.NewPCG(seed, 1))
			erased := r.Int64N(players)
			// Each call can be repeated, so its first attempt may fail.
			calls := []func() error{
				func() error { return MergeRealms(ctx, w.Node(0), 2, 1) },
				func() error { return w.player(erased).Erase(ctx) },
			}
			for n := range gifts {
				gift := Gift{fmt.Sprint(n), 1 << n, time.Now().Add(time.Hour)}
				calls = append(calls, func() error { return GiftsOf(w.Node(0)).Add(ctx, gift) })
			}
			for id := range int64(players) {
				require.NoError(t, w.player(id).JoinRealm(ctx, 2))
				if id != erased {
					calls = append(calls, func() error { return w.player(id).CollectGifts(ctx) })
				}
			}
			var running sync.WaitGroup
			for _, call := range calls {
				delay := time.Duration(r.Int64N(int64(span)))
				running.Go(func() {
					time.Sleep(delay)
					_ = call()
				})
			}
			running.Wait()
			time.Sleep(time.Duration(r.Int64N(int64(span)))) // the job and the saves of the gifts are under way
			w.crash()
			for _, call := range calls {
				require.NoError(t, call(), "seed %d", seed)
			}
			time.Sleep(10 * time.Second)
			for id := range int64(players) {
				want := Profile{Realm: 1, Gold: 1000 + 1<<gifts - 1}
				if id == erased {
					want = Profile{}
				}
				require.Equal(t, want, w.profile(id), "seed %d, player %d", seed, id)
			}
		})
	}
}
