// SPDX-License-Identifier: MIT

//go:build unix

package shards

import (
	"context"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/chaos/internal/roomgame"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/serving"
)

// TestFailedShard crashes one shard, and then lets the other fall silent. One of them has the library's own rows.
func TestFailedShard(t *testing.T) {
	t.Run("cluster", func(t *testing.T) { startGame(t, mongotest.Config{Shards: 2}).failEachShard() })
	t.Run("standalone", func(t *testing.T) { deploy(t, mongotest.Config{Shards: 2}, nil).failEachShard() })
}

func (g *game) failEachShard() {
	t := g.t
	all, guests := purses(256), g.guests(32)
	each(t, all, g.call(earn))
	each(t, guests, (*guest).signUp)
	each(t, guests, (*guest).login)
	each(t, guests, (*guest).logout)

	seated := g.guests(16 * roomgame.Seats)
	each(t, seated, (*guest).signUp)
	each(t, seated, (*guest).login)
	each(t, seated, (*guest).join)
	hosts := hostsOf(seated)
	each(t, hosts, (*guest).kickoff)

	crashed, silent := g.mongo.Shards[0].Members[0], g.mongo.Shards[1].Members[0]
	g.playDuringOutage(g.mongo.Shards[0], all, guests, hosts, outage{
		begin: func() { require.NoError(t, g.mongo.Crash(crashed)) },
		end:   func() { g.mongo.Restart(crashed) },
	})
	g.playDuringOutage(g.mongo.Shards[1], all, guests, hosts, outage{
		begin: func() { g.mongo.Process(silent).Signal(syscall.SIGSTOP) },
		end:   func() { g.mongo.Process(silent).Signal(syscall.SIGCONT) },
	})
	g.checkGold(all, len(all))
	each(t, hosts, (*guest).quit)
	each(t, seated, (*guest).awaitPrize)
}

type outage struct{ begin, end func() }

func (g *game) playDuringOutage(shard mongotest.ReplicaSet, all []troupe.Ref, guests, hosts []*guest, o outage) {
	t := g.t
	var stopped, healthy []troupe.Ref
	for _, ref := range all {
		if g.holds(shard, ref) {
			stopped = append(stopped, ref)
		} else {
			healthy = append(healthy, ref)
		}
	}
	healthyGuests := slices.DeleteFunc(slices.Clone(guests), func(u *guest) bool { return g.holds(shard, u.ref) })
	require.NotEmpty(t, healthyGuests)
	healthyHosts := slices.DeleteFunc(slices.Clone(hosts), func(u *guest) bool { return g.holds(shard, u.room()) })
	each(t, all, g.call(walk))
	each(t, stopped[:len(stopped)/2], g.passivate)

	o.begin()
	began := time.Now()
	// More requests wait for the shard than the store has writers or connections: saves, loads and trades.
	var waiting sync.WaitGroup
	for i, ref := range stopped {
		waiting.Go(func() {
			if i%4 == 0 {
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				assert.Error(t, g.trade(ctx, ref, stopped[(i+1)%len(stopped)]))
			} else if err := g.call(walk)(ref); i >= len(stopped)/2 {
				assert.NoError(t, err, "a save waits for its shard")
			}
		})
	}
	rounds := 0
	for ; rounds < 2 || time.Since(began) < 2*serving.DatabasePatience; rounds++ {
		each(t, healthy, g.call(walk))
		each(t, healthy, g.passivate)
		each(t, healthy[1:17], func(ref troupe.Ref) error { return g.tradeUntilCommitted(ref, healthy[0]) })
		each(t, healthyGuests, (*guest).login)
		each(t, healthyGuests, (*guest).logout)
		require.True(t, g.Node().Health().Ready, "%+v", g.Node().Health())
		require.Zero(t, g.DB().CannotSaveSince())
	}
	each(t, healthyHosts, (*guest).awaitTwoTurns)
	t.Logf("%d rounds in %v without %s", rounds, time.Since(began).Round(time.Second), shard.Name)
	g.await("the reminders of the other shard", func() bool {
		due, err := g.DB().Due(private.AllowPartial(t.Context()), time.Now().Add(reminderDelay), 2*len(all))
		return err == nil && len(due) == len(healthy)
	})
	o.end()
	waiting.Wait()
}
