// SPDX-License-Identifier: MIT

package shards

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/internal/sleep"
)

// A market has clients that trade and earn between random purses.
type market struct {
	*game
	purses    []troupe.Ref
	committed atomic.Int64
	stop      func()
}

func (g *game) startMarket() *market {
	m := &market{game: g, purses: purses(64)}
	for few := range slices.Chunk(m.purses, 4) { // on a busy machine, 64 first loads at once exceed their timeout
		each(g.t, few, g.call(walk))
	}
	ctx, cancel := context.WithCancel(g.t.Context())
	var clients sync.WaitGroup
	for range 4 {
		clients.Go(func() {
			for sleep.For(ctx, 10*time.Millisecond) {
				m.tradeAtRandom(ctx)
			}
		})
	}
	m.stop = func() {
		cancel()
		clients.Wait()
	}
	g.t.Cleanup(m.stop)
	m.awaitTrades()
	return m
}

func (m *market) tradeAtRandom(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	order := rand.Perm(len(m.purses))
	if m.trade(ctx, m.purses[order[0]], m.purses[order[1]]) == nil {
		m.committed.Add(1)
	}
}

// awaitTrades returns when further trades have been committed.
func (m *market) awaitTrades() {
	m.t.Helper()
	goal := m.committed.Load() + 20
	m.await("trades", func() bool { return m.committed.Load() >= goal })
}

func (m *market) close() {
	m.awaitTrades()
	m.stop()
	m.checkGold(m.purses, 0)
}

// The fail points of MongoDB that hold a two-phase commit at its coordinator. All shards have prepared at both.
const (
	beforeDecision = "hangBeforeWritingDecision"
	afterDecision  = "hangBeforeSendingCommit"
)

// holdCommits makes a shard hold the commits that it coordinates. entered waits until it holds one.
func holdCommits(c *mongotest.Cluster, addr, failPoint string) (entered, release func()) {
	configure := func(mode string) bson.Raw {
		return c.Run(addr, bson.D{{Key: "configureFailPoint", Value: failPoint}, {Key: "mode", Value: mode}})
	}
	count := configure("alwaysOn").Lookup("count").AsInt64()
	wait := bson.D{{Key: "waitForFailPoint", Value: failPoint}, {Key: "timesEntered", Value: count + 1}} // the driver adds the required maxTimeMS
	return func() { c.Run(addr, wait) }, func() { configure("off") }
}

func TestGoldThroughKillsDuringCommits(t *testing.T) {
	m := startGame(t, mongotest.Config{Shards: 2}).startMarket()
	coordinator, participant := m.mongo.Shards[0].Members[0], m.mongo.Shards[1].Members[0]
	for _, failPoint := range []string{beforeDecision, afterDecision} {
		for _, victim := range []string{coordinator, participant, m.mongo.Addr} {
			entered, release := holdCommits(m.mongo, coordinator, failPoint)
			entered()
			require.NoError(t, m.mongo.Crash(victim))
			if victim != coordinator {
				release()
			}
			m.mongo.Restart(victim)
			for _, shard := range m.mongo.Shards {
				m.mongo.Primary(shard)
			}
			m.awaitTrades()
		}
	}
	m.close()
}

// TestGoldThroughElection kills the primary of a shard with three members, while it coordinates a commit.
func TestGoldThroughElection(t *testing.T) {
	m := startGame(t, mongotest.Config{Shards: 2, Members: 3}).startMarket()
	set := m.mongo.Shards[0]
	for _, failPoint := range []string{beforeDecision, afterDecision} {
		old := m.mongo.Primary(set)
		entered, _ := holdCommits(m.mongo, old, failPoint)
		entered()
		require.NoError(t, m.mongo.Crash(old))
		require.NotEqual(t, old, m.mongo.Primary(set))
		m.awaitTrades()
		m.mongo.Restart(old)
	}
	m.close()
}

// TestGoldThroughNewShard moves the rows itself, because the balancer would wait for 384 MB.
func TestGoldThroughNewShard(t *testing.T) {
	m := startGame(t, mongotest.Config{Shards: 2}).startMarket()
	added := m.mongo.AddShard()
	for _, first := range []int64{math.MinInt64 / 3, 0} {
		m.mongo.Run(m.mongo.Addr, bson.D{
			{Key: "moveRange", Value: database + "." + collection},
			{Key: "toShard", Value: added.Name},
			{Key: "min", Value: bson.M{"h": first}},
			{Key: "max", Value: bson.M{"h": first + math.MaxInt64/3}},
		})
		m.awaitTrades()
	}
	m.close()

	moved := 0
	for _, ref := range m.purses {
		if m.holds(added, ref) {
			moved++
		}
	}
	require.Greater(t, moved, len(m.purses)/8)
	m.await("saves without a two-phase commit", func() bool { // the store reads the new distribution
		before := m.mongo.TwoPhaseCommits()
		each(t, m.purses, m.call(earn))
		return m.mongo.TwoPhaseCommits() == before
	})
}
