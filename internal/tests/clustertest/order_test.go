// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// placeNext is a placement on which no two nodes agree: each chooses the one
// after itself. Views that differ for a moment have the same effect.
func placeNext(_ troupe.Ref, hosts []troupe.Host, self int) int {
	return (self + 1) % len(hosts)
}

// TestClusterPlacementsDisagree: every node believes that another one is to
// claim the id, and they all say so at the same time. One of them must do it,
// and what was passed round meanwhile arrives in order.
func TestClusterPlacementsDisagree(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, size := range []int{2, 3, 4} {
		t.Run(fmt.Sprint(size), func(t *testing.T) { disagree(t, size, 1, placeNext) })
	}
	for seed := range uint64(10) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var mu sync.Mutex
		t.Run(fmt.Sprint("random ", seed), func(t *testing.T) {
			disagree(t, 2+int(seed%4), seed+1, func(_ troupe.Ref, hosts []troupe.Host, _ int) int {
				mu.Lock()
				defer mu.Unlock()
				return rng.IntN(len(hosts))
			})
		})
	}
}

// disagree has all nodes send to the same ids at once.
func disagree(t *testing.T, size int, seed uint64, place troupe.Placement) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[Notes]("notes", troupe.PlaceBy(place))}
	}
	InCluster(t, troupetest.Config{Nodes: size, Kinds: kinds, Seed: seed}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		const ids, count = 20, 10
		var senders sync.WaitGroup
		for node := range size {
			senders.Go(func() {
				for seq := range int64(count) {
					for id := range int64(ids) {
						err := c.Node(node).Send(troupe.ID("notes", id), "Note", int64(node+1), seq+1)
						require.NoError(t, err)
					}
					time.Sleep(time.Millisecond)
				}
			})
		}
		senders.Wait()
		start := time.Now()
		for id := range int64(ids) {
			owner, err := Where(c.Node(0), troupe.ID("notes", id))
			require.NoError(t, err)
			for node := 1; node < size; node++ {
				at, err := Where(c.Node(node), troupe.ID("notes", id))
				require.NoError(t, err)
				require.Equal(t, owner, at)
			}
		}
		require.Less(t, time.Since(start), 5*time.Second)
		time.Sleep(time.Second)
		w.CheckOrder(true)
		require.Equal(t, size*ids*count+size*ids, w.Count(), "messages were lost")
	})
}

var ringSeeds = flag.Uint64("cluster.ringseeds", 1, "seeds of TestClusterFlushRing; more find more")

const ringDesks = 20

// ringDesk is a shard that sends numbered notes to two others when it serves.
type ringDesk struct {
	troupe.Actor
	w    *World
	life int64 // tells activations apart, also those of one epoch
	sent [ringDesks]int64
}

func (d *ringDesk) OnActivate(context.Context) error {
	d.w, _ = troupe.Service[*World](d)
	d.life = int64(d.w.Count() + 1)
	return nil
}

// Serve sends the notes.
func (d *ringDesk) Serve(context.Context) error {
	d.w.note(run{ref: d.Ref(), node: d.Node().Name(), epoch: d.Fence().Epoch})
	for _, to := range [2]int64{(d.ID() + 1) % ringDesks, (7*d.ID() + 3) % ringDesks} {
		if to != d.ID() {
			d.sent[to]++
			_ = troupe.SendFrom(d, troupe.ID("desk", to), "Hear", d.life*ringDesks+d.ID(), d.sent[to])
		}
	}
	return nil
}

// Hear records a note.
func (d *ringDesk) Hear(_ context.Context, sender, seq int64) error {
	d.w.note(run{ref: d.Ref(), node: d.Node().Name(), epoch: d.Fence().Epoch, Sender: sender, Seq: seq})
	return nil
}

// flushLog keeps what nodes say about flushes that they have given up.
type flushLog struct {
	slog.Handler
	mu   sync.Mutex
	list []string
}

func (l *flushLog) Enabled(context.Context, slog.Level) bool { return true }

func (l *flushLog) WithAttrs([]slog.Attr) slog.Handler { return l }

func (l *flushLog) WithGroup(string) slog.Handler { return l }

func (l *flushLog) Handle(_ context.Context, r slog.Record) error {
	if strings.Contains(r.Message, "may be reordered") {
		text := r.Message
		r.Attrs(func(a slog.Attr) bool { text += " " + a.String(); return true })
		l.mu.Lock()
		defer l.mu.Unlock()
		l.list = append(l.list, text)
	}
	return nil
}

// TestClusterFlushRing: shards send to each other in a ring while nodes are
// paused for longer than the lease, crash, are cut off, leave and come back. All
// that live can reach each other before long, so no node may give up waiting for
// another's flush; and what was sent in order is heard in order (I11).
func TestClusterFlushRing(t *testing.T) {
	testlevel.Long(t, "a virtual minute of load")
	for seed := range *ringSeeds {
		t.Run(fmt.Sprintf("seed=%d", seed+1), func(t *testing.T) { flushRing(t, seed+1) })
	}
}

func flushRing(t *testing.T, seed uint64) {
	log := &flushLog{Handler: slog.DiscardHandler}
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Stub[ringDesk]("desk", troupe.Shards(ringDesks))}
	}
	cfg := troupetest.Config{Nodes: 5, Disk: true, Seed: seed, Kinds: kinds}
	if !*clusterLog {
		cfg.Logger = slog.New(log)
	}
	InCluster(t, cfg, func(_ *testing.T, c *troupetest.Cluster, w *World) {
		c.Network().SetAll(memory.Faults{Delay: time.Millisecond, Jitter: 4 * time.Millisecond})
		stop := make(chan struct{})
		var callers sync.WaitGroup
		for i := range c.Size() {
			for desk := range int64(ringDesks) {
				callers.Go(func() { keepServing(c, i, desk, seed, stop) })
			}
		}
		rng := rand.New(rand.NewPCG(seed, 5))
		for range 6 {
			hurt(c, rng)
			time.Sleep(time.Duration(rng.IntN(1500)) * time.Millisecond)
		}
		time.Sleep(20 * time.Second) // longer than a flush is repeated
		close(stop)
		callers.Wait()
		w.CheckOrder(false)
	})
	for _, text := range log.list {
		t.Error(text)
	}
}

// keepServing asks a node for a desk until stop is closed.
func keepServing(c *troupetest.Cluster, node int, desk int64, seed uint64, stop <-chan struct{}) {
	pace := rand.New(rand.NewPCG(seed, uint64(node*1000)+uint64(desk)))
	for {
		select {
		case <-stop:
			return
		case <-time.After(time.Duration(5+pace.IntN(400)) * time.Millisecond):
		}
		if n := c.Node(node); n != nil {
			ctx, cancel := context.WithTimeout(bg, 2*time.Second)
			_ = n.Call(ctx, troupe.ID("desk", desk), "Serve", nil)
			cancel()
		}
	}
}

// hurt does something to a node, and heals it.
func hurt(c *troupetest.Cluster, rng *rand.Rand) {
	victim := rng.IntN(c.Size())
	pause := func(most time.Duration) { time.Sleep(time.Duration(rng.Int64N(int64(most)))) }
	switch rng.IntN(6) {
	case 0:
		c.Crash(victim)
		pause(2 * TTL)
		c.Restart(victim)
	case 1:
		c.Isolate(victim)
		pause(3 * TTL)
		c.Heal()
	case 2:
		c.Stop(victim)
		pause(time.Second)
		c.Restart(victim)
	default:
		c.Pause(victim)
		time.Sleep(TTL)
		pause(2 * TTL)
		c.Resume(victim)
	}
}

// TestClusterZombiesQueue: what an actor sent to another actor on its node, and
// what was still in that one's mailbox when the node lost its lease, goes to
// the next owner. It must not be heard there after the sender's successor spoke
// (I2), whoever passes it on.
func TestClusterZombiesQueue(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		const zombie = 3
		refs := OwnedBy(t, c, 0, c.Name(zombie), 2)
		sender, target := refs[0], refs[1]
		ctx, cancel := context.WithTimeout(bg, time.Minute)
		defer cancel()
		busy := make(chan struct{})
		go func() { // the target's turn lasts longer than the lease
			defer close(busy)
			_ = c.Node(zombie).Call(ctx, target, "PassAfter", nil, int64(999), 9, 1, 3*TTL.Milliseconds())
		}()
		time.Sleep(50 * time.Millisecond)
		require.NoError(t, c.Node(zombie).Call(bg, sender, "Pass", nil, target.ID, 7, 1))
		c.Isolate(zombie)
		AwayFor(t, c.Node(1), sender, 2*TTL)
		AwayFor(t, c.Node(1), target, 2*TTL)
		require.NoError(t, c.Node(1).Call(bg, sender, "Pass", nil, target.ID, 7, 2))
		time.Sleep(TTL)
		c.Heal()
		<-busy
		c.WaitMembers(4)
		time.Sleep(2 * TTL)
		heard := []int64{}
		for _, r := range w.Snapshot() {
			if r.Sender == 7 {
				heard = append(heard, r.Seq)
			}
		}
		require.Equal(t, []int64{2}, heard, "the zombie was heard after its successor")
		stale := int64(0)
		for i := range 4 {
			stale += c.Node(i).Count("notes", troupe.CountDropStale)
		}
		require.Positive(t, stale, "the zombie's message was lost without a count")
	})
}

// TestClusterForwardedAfterLeaseEnd: the old owner's lease ends while what it forwarded is still
// in transit. The sender learns of that end before the new owner does, so the new owner would
// accept the forwarded messages after later ones.
func TestClusterForwardedAfterLeaseEnd(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4, Voters: 1, TTL: 10 * time.Second}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		l := StartLoad(c, []int{1}, OwnedBy(t, c, 1, "n3", 8), false)
		for _, ref := range OwnedBy(t, c, 3, "n2", 1) { // connects the two owners
			require.NoError(t, c.Node(1).Send(ref, "Where"))
		}
		c.Network().Set("n0", "n1", memory.Faults{Delay: 50 * time.Millisecond})
		c.Network().Set("n0", "n2", memory.Faults{Delay: 450 * time.Millisecond})
		c.Network().Set("n3", "n2", memory.Faults{Delay: 1500 * time.Millisecond})
		time.Sleep(100 * time.Millisecond)
		ctx, cancel := context.WithTimeout(bg, 1500*time.Millisecond) // too short for that route
		defer cancel()
		require.NoError(t, c.Node(3).Stop(ctx))
		time.Sleep(3 * time.Second)
		RequireNoErrors(t, l.End())
		time.Sleep(3 * time.Second)
		w.CheckOrder(false)
		l.CheckAll(w)
	})
}
