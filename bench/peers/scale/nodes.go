// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

type guest struct{ troupe.Actor }

// Hello returns the index of the log entry that claimed the actor.
func (g *guest) Hello(context.Context) (uint64, error) { return g.Fence().Epoch, nil }

// guestStays is short, so that soon as many guests leave as arrive.
const guestStays = 200 * time.Millisecond

// world is a cluster of whole nodes in virtual time.
type world struct {
	*troupetest.Cluster
	*meter
	size int // at the start
	ids  atomic.Int64
}

func nodeName(i int) string { return fmt.Sprint("n", i) }

func setDelays(network *memory.Network) {
	network.SetAll(memory.Faults{Delay: roundTrip / 2})
	for i := range voters * voters {
		network.Set(nodeName(i/voters), nodeName(i%voters), memory.Faults{Delay: commit / 2})
	}
}

func newWorld(t *testing.T, size int) *world {
	w := &world{meter: newMeter(), size: size}
	w.Cluster = troupetest.Start(t, troupetest.Config{
		Nodes: size, TTL: troupe.DefaultTTL,
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[guest]("guest", troupe.IdleAfter(guestStays))}
		},
		Node: func(_ int, cfg *troupe.Config) {
			inner := cfg.Cluster.Transport
			cfg.Cluster.Transport = func(tc transport.Config) transport.Config {
				tc = inner(tc)
				tc.Network = meteredNetwork{tc.Network, w.meter, cfg.Name}
				return tc
			}
		},
	})
	setDelays(w.Network())
	return w
}

// activate calls a new id from a random node.
func (w *world) activate() (index uint64, err error) {
	if n := w.Node(rand.IntN(w.size)); n != nil {
		err = n.Call(context.Background(), troupe.ID("guest", firstID+w.ids.Add(1)), "Hello", &index)
	}
	return index, err
}

func (w *world) login() { _, _ = w.activate() } // calls to a lost node fail

// rates reports what one second costs, measured over d.
func (w *world) rates(b *compare.B, phase string, d time.Duration) {
	first, err := w.activate()
	compare.Must(err)
	c := w.during(func() { time.Sleep(d) })
	last, err := w.activate()
	compare.Must(err)
	b.Report(phase+"_log_entries", float64(last-first)/d.Seconds())
	b.Report(phase+"_node_requests", c[counter{"requests", w.Name(w.size - 1)}]/d.Seconds())
	if w.size > voters { // the meter sees the log only in the feed
		reportFeed(b, phase, c, d)
	}
}

func reportFeed(b *compare.B, phase string, c counts, d time.Duration) {
	b.Report(phase+"_log_kb", c[counter{what: "log bytes"}]/1e3/d.Seconds())
	sum, most := c.ofVoters("feed requests")
	b.Report(phase+"_feed_requests", sum/d.Seconds())
	b.Report(phase+"_feed_requests_busiest", most/d.Seconds())
	sum, most = c.ofVoters("feed bytes")
	b.Report(phase+"_feed_kb", sum/1e3/d.Seconds())
	b.Report(phase+"_feed_kb_busiest", most/1e3/d.Seconds())
}

func (w *world) unready() (count int) {
	for i := range w.Size() {
		if n := w.Node(i); n != nil && !n.Health().Ready {
			count++
		}
	}
	return count
}

func (w *world) leader() int {
	for v := range voters {
		if w.Node(v).Health().Leader == w.Name(v) {
			return v
		}
	}
	panic("no leader")
}

// busiestFollower returns the voter, other than the leader, that served the most of the feed.
func busiestFollower(c counts, leader int) int {
	a, b := (leader+1)%voters, (leader+2)%voters
	if c[counter{"feed requests", nodeName(a)}] > c[counter{"feed requests", nodeName(b)}] {
		return a
	}
	return b
}

func nodes(t *testing.T, b *compare.B, size int) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, size)
		time.Sleep(4 * time.Second)
		w.rates(b, "rest", 10*time.Second)

		defer arrive(peakRate, w.login)()
		time.Sleep(time.Second)
		w.rates(b, "peak", time.Second)
		c := w.totals()
		_, most := c.ofVoters("connections")
		b.Report("connections_voter", most)
		b.Report("connections_node", c[counter{"connections", w.Name(size - 1)}])

		begun := time.Now()
		w.Add()
		b.Report("join_s", time.Since(begun).Seconds())

		c = w.during(func() {
			w.Crash(busiestFollower(c, w.leader()))
			unready, _ := watchReady(3*time.Second, w.unready)
			b.Report("voter_lost_unready", float64(unready))
		})
		b.Report("voter_lost_downloads", c[counter{what: "downloads"}])
	})
}

func election(t *testing.T, b *compare.B, trials int) {
	affected, longest := 0, time.Duration(0)
	for range trials {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, 10)
			defer arrive(100, w.login)()
			time.Sleep(time.Second + rand.N(time.Second))
			w.Crash(w.leader())
			if unready, outage := watchReady(5*time.Second, w.unready); unready > 0 {
				affected, longest = affected+1, max(longest, outage)
			}
		})
	}
	b.Report("unready_percent", 100*float64(affected)/float64(trials))
	b.Report("unready_longest_s", longest.Seconds())
}
