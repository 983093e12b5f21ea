// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"math/rand/v2"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// peak runs the metadata stores alone, without actors: a login is a claim and a logout is a
// release. The voters, one non-voter and the node that joins hold the whole directory.
// The other non-voters are light, because 100 copies do not fit into one machine.
func peak(t *testing.T, b *compare.B, ids int) {
	debug.SetMemoryLimit(6 << 30)
	size, rate := 100, peakRate
	if ids < 100_000 { // a smoke run
		size, rate = 6, 100
	}
	charged := measureDirectory(t, b, ids)
	synctest.Test(t, func(t *testing.T) {
		c := newStores(t, size, charged)
		hosts := c.sessions[voters:]
		var next atomic.Int64
		fill(t.Context(), hosts, &next, int64(ids))

		defer arrive(rate, func() {
			s := hosts[rand.IntN(len(hosts))]
			if g, err := s.Claim(t.Context(), playerIDs(next.Add(1), 1)...); err == nil { // it may fail during an election
				time.Sleep(guestStays)
				_, _ = s.Release(t.Context(), core.IDEpoch{ID: g[0].ID, Epoch: g[0].Epoch})
			}
		})()
		time.Sleep(time.Second)
		first := c.nodes[0].Applied()
		counted := c.during(func() { time.Sleep(time.Second) })
		b.Report("peak_log_entries", float64(c.nodes[0].Applied()-first))
		reportFeed(b, "peak", counted, time.Second)

		begun := time.Now()
		joined := c.during(func() { c.join(size) })
		b.Report("join_s", time.Since(begun).Seconds())
		b.Report("join_downloads", joined[counter{what: "downloads"}])
		for _, id := range []int64{0, int64(ids) - 1} {
			_, ok := c.nodes[size].LookupClaim(playerIDs(id, 1)[0])
			compare.Check("the new node knows an old id", ok, true)
		}

		c.lose(b, "voter_lost", busiestFollower(counted, c.leader()))
		time.Sleep(3 * time.Second)
		c.lose(b, "leader_lost", c.leader())
	})
}

// fill claims the ids from next up to end, 500,000 a second.
func fill(ctx context.Context, hosts []*metastore.Session, next *atomic.Int64, end int64) {
	var wg sync.WaitGroup
	for i := 0; next.Load() < end; i++ {
		ids := playerIDs(next.Load(), min(claimBatch, end-next.Load()))
		next.Add(int64(len(ids)))
		wg.Go(func() {
			_, err := hosts[i%len(hosts)].Claim(ctx, ids...)
			compare.Must(err)
		})
		time.Sleep(claimBatch * time.Second / 500_000)
	}
	wg.Wait()
}

// join starts a node with the steps of troupe.Node.Start. The goroutine that applies the log
// sleeps for as long as the work takes in real time.
func (c *stores) join(i int) {
	c.open(i, false).Subscribe(func(changes []core.Change) {
		if changes[0].Type == core.ChangeRestored {
			time.Sleep(c.charged.read)
		} else {
			time.Sleep(time.Duration(len(changes)) * c.charged.apply)
		}
	})
	c.openSession(i)
}

// lose cuts a voter off for less than its lease, so that it can return afterward.
func (c *stores) lose(b *compare.B, phase string, voter int) {
	counted := c.during(func() {
		c.cutOff(voter)
		defer c.heal()
		most, outage := watchReady(3*time.Second, func() (unready int) {
			for i, n := range c.nodes {
				if i != voter && (!n.Status().Quorum || c.sessions[i].Gate() != core.GateLive) { // as Health.Ready
					unready++
				}
			}
			return unready
		})
		b.Report(phase+"_unready", float64(most))
		b.Report(phase+"_unready_s", outage.Seconds())
	})
	b.Report(phase+"_downloads", counted[counter{what: "downloads"}])
}
