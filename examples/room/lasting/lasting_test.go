// SPDX-License-Identifier: MIT

package lasting

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// world is a cluster of one node, in virtual time.
type world struct {
	*troupetest.Cluster
	t *testing.T
}

func run(t *testing.T, test func(t *testing.T, w world)) {
	synctest.Test(t, func(t *testing.T) {
		w := world{t: t}
		w.Cluster = troupetest.Start(t, troupetest.Config{Nodes: 1, Disk: true, Server: func(int) server.Config {
			cfg := Config()
			cfg.Parts = append(cfg.Parts, gate.Part(gate.PartConfig{}), server.Part{Name: "queue", Setup: joinQueue})
			return cfg
		}})
		test(t, w)
		require.Empty(t, w.Queue().Dead())
	})
}

// joinQueue stands in for mq.Part.
func joinQueue(_ context.Context, s *server.Server) error {
	queue, _ := server.Shared[*troupetest.Queue](s)
	queue.Join(s.Node())
	return nil
}

func (w world) player(id int64) PlayerRef { return PlayerOf(w.Node(0), id) }

func (w world) grant(id int64, goods ...Goods) {
	for _, g := range goods {
		require.NoError(w.t, w.player(id).Grant(w.t.Context(), g))
	}
}

// crash returns when the durable messages that it has interrupted are processed.
func (w world) crash() {
	w.Crash(0)
	w.Restart(0)
	time.Sleep(20 * time.Second)
}

func saved[T any](w world, ref troupe.Ref) (data T) {
	_, err := w.Server(0).DB().Read(w.t.Context(), ref, &data)
	require.NoError(w.t, err)
	return data
}

func (w world) bag(id int64) Bag { return saved[PlayerData](w, w.player(id).Ref()).Bag }

func (w world) region(name string) RegionData {
	return saved[RegionData](w, troupe.Name("region", name))
}

// openLots counts the stored lots that have goods.
func (w world) openLots() int64 {
	lots, err := orm.Count[LotData](w.t.Context(), w.Server(0).DB(), orm.Where("Seller", orm.Gt, int64(0)))
	require.NoError(w.t, err)
	return lots
}

func TestBuildingIsPaidOnce(t *testing.T) {
	run(t, func(t *testing.T, w world) {
		ctx := t.Context()
		w.grant(1, Goods{"wood", 25})
		require.NoError(t, w.player(1).Build(ctx, "north", 7))
		w.crash()
		require.ErrorIs(t, w.player(1).Build(ctx, "north", 7), ErrTaken)
		require.ErrorIs(t, w.player(1).Build(ctx, "atlantis", 7), ErrInvalid)
		require.ErrorIs(t, w.player(2).Build(ctx, "north", 8), ErrNotEnough)
		require.Equal(t, Bag{"wood": 15}, w.bag(1))
		require.Len(t, w.region("north").Buildings, 1)
	})
}

func TestChestConservesGoods(t *testing.T) {
	run(t, func(t *testing.T, w world) {
		ctx := t.Context()
		for id := range int64(3) {
			w.grant(1+id, gold(100))
		}
		require.NoError(t, ChestOf(w.Node(0), 9).Share(ctx, []int64{1, 2}))
		require.NoError(t, w.player(1).Deposit(ctx, 1, 9, gold(60)))
		require.NoError(t, w.player(2).Withdraw(ctx, 1, 9, gold(20)))
		w.crash()
		require.ErrorIs(t, w.player(2).Withdraw(ctx, 1, 9, gold(20)), ErrDone)
		require.ErrorIs(t, w.player(2).Withdraw(ctx, 2, 9, gold(41)), ErrNotEnough)
		require.ErrorIs(t, w.player(2).Withdraw(ctx, 2, 9, gold(-1)), ErrNotEnough)
		require.ErrorIs(t, w.player(3).Withdraw(ctx, 1, 9, gold(1)), ErrNotYours)
		chest := saved[ChestData](w, troupe.ID("chest", 9)).Bag
		require.Equal(t, []Bag{{"gold": 40}, {"gold": 120}, {"gold": 100}, {"gold": 40}}, []Bag{w.bag(1), w.bag(2), w.bag(3), chest})
	})
}

// More marches than an outbox holds cross two regions without players.
func TestMarchesReturnThroughCrashes(t *testing.T) {
	run(t, func(t *testing.T, w world) {
		const marches = 300
		w.grant(1, Goods{"soldier", marches})
		for request := range int64(marches) {
			require.NoError(t, w.player(1).SendTroops(t.Context(), 1+request, 1, []string{"north", "south"}))
			synctest.Wait()
		}
		w.crash()
		require.Len(t, w.region("north").Marches, marches)
		time.Sleep(marchTime - 19*time.Second)
		w.crash()
		require.Len(t, w.region("south").Marches, marches)
		time.Sleep(marchTime + 10*time.Second)
		require.Equal(t, Bag{"soldier": marches}, w.bag(1))
		require.Empty(t, append(w.region("north").Marches, w.region("south").Marches...))
	})
}

func TestBadBidsChangeNothing(t *testing.T) {
	run(t, func(t *testing.T, w world) {
		ctx, offer := t.Context(), Offer{Goods{"ore", 1}, 10, 50, time.Minute}
		w.grant(1, Goods{"ore", 2})
		w.grant(2, gold(200))
		require.NoError(t, w.player(1).Sell(ctx, 1, offer))
		require.ErrorIs(t, w.player(1).Sell(ctx, 1, offer), ErrDone)
		time.Sleep(time.Second)
		for price, want := range map[int64]error{-1: ErrNotEnough, 9: ErrPrice, 51: ErrPrice, 201: ErrNotEnough} {
			require.ErrorIs(t, w.player(2).Bid(ctx, "1-1", price), want)
		}
		require.ErrorIs(t, w.player(2).Bid(ctx, "1-2", 20), ErrClosed)
		require.NoError(t, w.player(2).Bid(ctx, "1-1", 20))
		require.ErrorIs(t, w.player(2).Bid(ctx, "1-1", 20), ErrPrice)
		require.NoError(t, w.player(2).Bid(ctx, "1-1", 50))
		require.ErrorIs(t, w.player(2).Bid(ctx, "1-1", 50), ErrClosed)
		time.Sleep(5 * time.Second)
		require.Equal(t, []Bag{{"gold": 50, "ore": 1}, {"gold": 150, "ore": 1}}, []Bag{w.bag(1), w.bag(2)})
	})
}

// Each seller lists four lots at the same time. The first gets no bid, the second one, the third two, and the
// fourth is bought. The node crashes after the listings, after the bids, and while the lots end.
func TestAuctionHouse(t *testing.T) {
	sellers := int64(60)
	if testlevel.IsLong() {
		sellers = 25_000
	}
	const duration = 3 * time.Minute
	run(t, func(t *testing.T, w world) {
		ctx := t.Context()
		buyout := func(seller int64) int64 { return 50 + seller%60 }
		w.eachOf(sellers, func(id int64) {
			assert.NoError(t, w.player(id).Grant(ctx, gold(1000)))
			assert.NoError(t, w.player(id).Grant(ctx, Goods{"ore", 3}))
			assert.NoError(t, w.player(id).Grant(ctx, Goods{"ore2", 1}))
			for i, item := range []string{"ore", "ore", "ore2", "ore"} {
				assert.NoError(t, w.player(id).Sell(ctx, int64(1+i), Offer{Goods{item, 1}, 10, buyout(id), duration}))
			}
		})
		end := time.Now().Add(duration)
		w.crash()
		require.EqualValues(t, 4*sellers, w.openLots())

		var found []Listing
		for after := ""; len(found) < 200; {
			page, err := w.player(1).Browse(ctx, "ore", after)
			require.NoError(t, err)
			if len(page) == 0 {
				break
			}
			found, after = append(found, page...), page[len(page)-1].Shelf
		}
		require.Len(t, found, int(min(3*sellers, 200)))
		for i, lot := range found[1:] {
			require.Equal(t, "ore", lot.Offer.Goods.Item)
			require.NotEqual(t, found[i].Key, lot.Key)
			require.LessOrEqual(t, found[i].Offer.Buyout, lot.Offer.Buyout)
		}

		next := func(id int64) int64 { return id%sellers + 1 }
		w.eachOf(sellers, func(id int64) {
			lot, buyer := func(number int) string { return fmt.Sprint(id, "-", number) }, w.player(next(id))
			assert.NoError(t, buyer.Bid(ctx, lot(2), 11))
			assert.NoError(t, w.player(next(next(id))).Bid(ctx, lot(3), 12))
			assert.NoError(t, buyer.Bid(ctx, lot(3), 13))
			assert.NoError(t, buyer.Bid(ctx, lot(4), buyout(id)))
		})
		w.crash()
		require.EqualValues(t, 3*sellers, w.openLots())

		time.Sleep(time.Until(end) + time.Second)
		w.crash()
		for deadline := time.Now().Add(10 * time.Minute); w.openLots() > 0; time.Sleep(20 * time.Second) {
			require.True(t, time.Now().Before(deadline), "%d lots have not ended", w.openLots())
		}
		time.Sleep(20 * time.Second)
		for id := int64(1); id <= sellers; id++ {
			require.Equal(t, Bag{"gold": 1000 - buyout(id) + buyout(next(id)), "ore": 3, "ore2": 1}, w.bag(next(id)), "player %d", next(id))
		}
	})
}

// eachOf calls do with the IDs from 1 to count, several at a time.
func (w world) eachOf(count int64, do func(id int64)) {
	const workers = 20
	var all sync.WaitGroup
	for first := range int64(workers) {
		all.Go(func() {
			for id := 1 + first; id <= count && !w.t.Failed(); id += workers {
				do(id)
			}
		})
	}
	all.Wait()
	require.False(w.t, w.t.Failed())
}
