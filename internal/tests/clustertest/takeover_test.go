// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

var chaosSeeds = flag.Uint64("cluster.seeds", 1, "seeds of TestClusterChaos; more find more")

// TestClusterChaos crashes, restarts, isolates and heals nodes at random under
// load for two virtual minutes. Checked: epochs never go back and are one
// node's (I1, I4), senders are heard in order and at most once (I11), and after
// the last heal every actor and shard answers everywhere (I13, I14).
func TestClusterChaos(t *testing.T) {
	testlevel.Long(t, "two virtual minutes of load")
	for seed := range *chaosSeeds {
		t.Run(fmt.Sprintf("seed=%d", seed+1), func(t *testing.T) { chaos(t, seed+1) })
	}
}

func chaos(t *testing.T, seed uint64) {
	InCluster(t, troupetest.Config{Nodes: 5, Disk: true, Seed: seed}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		rng := rand.New(rand.NewPCG(seed, 5))
		refs := SomeRefs(10)
		for shard := range 4 {
			refs = append(refs, troupe.ID("shard", int64(shard)))
		}
		c.Network().SetAll(memory.Faults{Delay: time.Millisecond, Jitter: 2 * time.Millisecond})
		l := StartLoad(c, []int{4}, refs, false) // the node that is never hurt
		for range 20 {
			switch victim := rng.IntN(4); rng.IntN(6) {
			case 0:
				c.Crash(victim)
				time.Sleep(time.Duration(rng.IntN(6000)) * time.Millisecond)
				c.Restart(victim)
			case 1:
				c.Isolate(victim)
			case 2:
				c.Network().Cut(c.Name(victim), c.Name((victim+1+rng.IntN(4))%5))
			case 3:
				c.Network().Reset(c.Name(victim), c.Name((victim+1+rng.IntN(4))%5))
			case 4:
				c.Heal()
				c.WaitMembers(5)
				c.Stop(victim)
				c.Restart(victim)
			case 5:
				c.Heal()
			}
			time.Sleep(time.Duration(rng.IntN(5000)) * time.Millisecond)
			c.Heal() // one fault at a time leaves a quorum
		}
		time.Sleep(3 * TTL)
		l.End() // errors are allowed: nodes were away
		c.WaitMembers(5)
		for _, ref := range refs {
			at := map[string]bool{}
			for i := range 5 {
				node, err := Where(c.Node(i), ref)
				require.NoError(t, err, "I13: seed %d", seed)
				at[node] = true
			}
			require.Len(t, at, 1, "%v", ref)
		}
		w.CheckOrder(false)
	})
}

// TestClusterCrash kills the owner, the leader, and a node that is both.
func TestClusterCrash(t *testing.T) {
	for _, what := range []string{"owner", "leader", "both"} {
		t.Run(what, func(t *testing.T) {
			InCluster(t, troupetest.Config{Nodes: 5}, func(t *testing.T, c *troupetest.Cluster, w *World) {
				lead := leader(t, c, 4)
				victim := lead
				if what == "owner" {
					victim = (lead + 1) % 3
				}
				ask := (lead + 2) % 3
				owned := OwnedBy(t, c, ask, c.Name(victim), 3)
				other := OwnedBy(t, c, ask, c.Name(3), 3)
				time.Sleep(10 * time.Second) // nothing moves any more
				before := c.Node(3).Count("notes", troupe.CountDeactivations)
				c.Crash(victim)
				for _, ref := range other {
					at, err := Where(c.Node(4), ref)
					require.NoError(t, err)
					require.Equal(t, c.Name(3), at, "a leader's death moves nothing")
				}
				if what == "leader" {
					time.Sleep(2 * TTL)
					require.Equal(t, before, c.Node(3).Count("notes", troupe.CountDeactivations))
					return
				}
				for _, ref := range owned {
					away := AwayFor(t, c.Node(ask), ref, 2*TTL)
					// The grantor counts TTL plus 1 %; a new leader starts over.
					limit := TTL + time.Second
					if what == "both" {
						limit += 2 * time.Second // the election
					}
					require.Less(t, away, limit)
				}
			})
		})
	}
}

// TestClusterLeaderCrash: the death of the log's leader costs nobody else his lease, and what it
// owned answers elsewhere soon after its own is over.
func TestClusterLeaderCrash(t *testing.T) {
	for _, lease := range []time.Duration{TTL, 5 * time.Second} {
		for seed := range *chaosSeeds {
			t.Run(fmt.Sprintf("ttl=%v/seed=%d", lease, seed+1), func(t *testing.T) {
				InCluster(t, troupetest.Config{Nodes: 5, TTL: lease, Seed: seed + 1}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
					time.Sleep(time.Duration(seed) * 37 * time.Millisecond) // renewals are at other moments
					victim := leader(t, c, 4)
					owned := OwnedBy(t, c, 4, c.Name(victim), 1)[0]
					sessions := func() map[string]uint64 {
						s := map[string]uint64{}
						for _, m := range c.Node(4).Members() {
							if m.Name != c.Name(victim) {
								s[m.Name] = m.Session
							}
						}
						return s
					}
					before := sessions()
					c.Crash(victim)
					require.Less(t, AwayFor(t, c.Node(4), owned, 3*lease), lease+3*time.Second)
					time.Sleep(2 * lease)
					require.Equal(t, before, sessions())
				})
			})
		}
	}
}

// TestClusterDeadOwner: who calls the actors of a killed node is answered by the next owner.
// Nobody fails, each id is claimed once, and what each caller has sent arrives in order.
func TestClusterDeadOwner(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 5}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		const victim = 3
		callers := Size(1000, 10_000)
		refs := OwnedBy(t, c, 0, c.Name(victim), 100)
		before := w.Count()
		c.Crash(victim)
		killed := time.Now()
		time.Sleep(10 * time.Millisecond) // until the connections have broken
		var all sync.WaitGroup
		errs := make(chan error, 2*callers)
		for i := range callers {
			n, ref := c.Node(4*(i%2)), refs[i/2%len(refs)]
			all.Go(func() {
				ctx, cancel := context.WithTimeout(bg, 3*TTL)
				defer cancel()
				errs <- n.Send(ref, "Note", 1000+i, 1)
				errs <- n.Call(ctx, ref, "Note", nil, 1000+i, 2)
			})
		}
		all.Wait()
		close(errs)
		for err := range errs {
			require.NoError(t, err)
		}
		require.Less(t, time.Since(killed), TTL+time.Second)
		w.CheckOrder(true)
		after := w.Snapshot()[before:]
		require.Len(t, after, 2*callers)
		epochs := map[troupe.Ref]uint64{}
		for _, r := range after {
			if epochs[r.ref] == 0 {
				epochs[r.ref] = r.epoch
			}
			require.Equal(t, epochs[r.ref], r.epoch, "%v was claimed twice", r.ref)
		}
		require.Len(t, epochs, len(refs))
	})
}

// TestClusterZombie isolates an owner for longer than its lease: it must stop
// handling by itself, and what it did late must not be heard.
func TestClusterZombie(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		zombie := 3
		refs := OwnedBy(t, c, 0, c.Name(zombie), 2)
		target := OwnedBy(t, c, 0, c.Name(0), 1)[0]
		require.NoError(t, c.Node(zombie).Call(bg, refs[0], "Tick", nil))
		// A handler that outlives the lease and speaks then.
		slow := make(chan error, 1)
		go func() {
			ctx, cancel := context.WithTimeout(bg, time.Minute)
			defer cancel()
			slow <- c.Node(zombie).Call(ctx, refs[1], "PassAfter", nil, target.ID, 7, 1, 10_000)
		}()
		time.Sleep(50 * time.Millisecond)
		c.Isolate(zombie)
		cut := time.Now()
		for _, ref := range refs {
			AwayFor(t, c.Node(1), ref, 2*TTL)
		}
		require.Less(t, time.Since(cut), TTL+time.Second)
		w.checkEpochs()
		time.Sleep(2 * TTL)
		for _, r := range w.Snapshot() {
			require.False(t, r.node == c.Name(zombie) && r.at.Sub(cut) > TTL, "%v ran on the zombie %v after the cut", r.ref, r.at.Sub(cut))
		}
		time.Sleep(TTL)
		<-slow
		c.Heal()
		time.Sleep(2 * TTL)
		for _, r := range w.Snapshot() {
			require.NotEqual(t, int64(7), r.Sender, "the zombie was heard")
		}
		c.WaitMembers(4)
		for i := range 4 {
			a, err := Where(c.Node(i), refs[0])
			require.NoError(t, err)
			b, err := Where(c.Node((i+1)%4), refs[0])
			require.NoError(t, err)
			require.Equal(t, a, b)
		}
	})
}

// TestClusterShortCut isolates an owner for less than its lease: it keeps what
// it owns.
func TestClusterShortCut(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		ref := OwnedBy(t, c, 0, c.Name(3), 1)[0]
		require.NoError(t, c.Node(0).Call(bg, ref, "Note", nil, 1, 1))
		c.Isolate(3)
		time.Sleep(TTL / 3)
		c.Heal()
		time.Sleep(TTL)
		at, err := Where(c.Node(0), ref)
		require.NoError(t, err)
		require.Equal(t, c.Name(3), at)
		var n int64
		require.NoError(t, c.Node(0).Call(bg, ref, "Count", &n))
		require.EqualValues(t, 1, n)
	})
}

// TestClusterOneWay cuts single directions between an owner and everybody.
func TestClusterOneWay(t *testing.T) {
	for _, in := range []bool{true, false} {
		t.Run(map[bool]string{true: "in", false: "out"}[in], func(t *testing.T) {
			InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
				ref := OwnedBy(t, c, 0, c.Name(3), 1)[0]
				require.NoError(t, c.Node(0).Call(bg, ref, "Tick", nil))
				for i := range 3 {
					if in {
						c.Network().Cut(c.Name(i), c.Name(3))
					} else {
						c.Network().Cut(c.Name(3), c.Name(i))
					}
				}
				away := AwayFor(t, c.Node(0), ref, 10*TTL)
				t.Log("away for", away)
				c.Heal()
				time.Sleep(3 * TTL)
				c.WaitMembers(4)
				for i := range 4 {
					_, err := Where(c.Node(i), ref)
					require.NoError(t, err)
				}
			})
		})
	}
}

// TestClusterMinority: a node without the others says so in bounded time.
func TestClusterMinority(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[Notes]("local", troupe.PlaceBy(troupe.PlaceLocal))}
	}
	InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		c.Isolate(0)
		time.Sleep(10 * time.Millisecond)
		for wait := range 3 {
			begin := time.Now()
			ctx, cancel := context.WithTimeout(bg, 20*time.Second)
			// Placed here: it needs a claim, for which there is no quorum.
			err := c.Node(0).Call(ctx, troupe.ID("local", int64(100+wait)), "Where", nil)
			cancel()
			require.ErrorIs(t, err, troupe.ErrNoQuorum)
			require.Less(t, time.Since(begin), 12*time.Second)
			time.Sleep(TTL)
		}
		require.False(t, c.Node(0).Health().Ready)
		c.Heal()
		time.Sleep(2 * TTL)
		_, err := Where(c.Node(0), troupe.ID("local", 1))
		require.NoError(t, err)
		require.True(t, c.Node(0).Health().Ready)
	})
}

// TestClusterRestart restarts a crashed voter before its lease is over: the
// secret in its data directory lets it take its own place at once.
func TestClusterRestart(t *testing.T) {
	InCluster(t, troupetest.Config{Disk: true}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		ref := OwnedBy(t, c, 0, c.Name(2), 1)[0]
		c.Crash(2)
		begin := time.Now()
		c.Restart(2)
		require.Less(t, time.Since(begin), TTL, "it waited for its own lease")
		AwayFor(t, c.Node(0), ref, TTL)
		require.Less(t, time.Since(begin), TTL)
		c.WaitMembers(3)
	})
}

// TestClusterCrashSavesNothing: a crash does not run OnDeactivate.
func TestClusterCrashSavesNothing(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		ref := OwnedBy(t, c, 0, c.Name(3), 1)[0]
		require.NoError(t, c.Node(0).Call(bg, ref, "Note", nil, 1, 1))
		n := w.Count()
		for range 50 {
			_ = c.Node(3).Send(ref, "Note", 2, 1) // queued
		}
		c.Crash(3)
		require.LessOrEqual(t, w.Count(), n+50)
		done := w.Count()
		time.Sleep(time.Second)
		require.Equal(t, done, w.Count())
		require.NotContains(t, w.KV, ref.String(), "OnDeactivate ran")
	})
}

// TestClusterPause stops the owner's process for less than its lease, and for
// longer. It loses its actors in the second case only, and is not heard while
// it stands still.
func TestClusterPause(t *testing.T) {
	for name, d := range map[string]time.Duration{"below the lease": TTL / 2, "above the lease": 3 * TTL} {
		t.Run(name, func(t *testing.T) {
			InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
				const owner = 3
				ref := OwnedBy(t, c, 0, c.Name(owner), 1)[0]
				require.NoError(t, c.Node(0).Call(bg, ref, "Tick", nil))
				time.Sleep(time.Second)
				c.Pause(owner)
				before := ranOn(w, ref, c.Name(owner))
				time.Sleep(d)
				require.Equal(t, before, ranOn(w, ref, c.Name(owner)), "handlers began in a process that stood still")
				c.Resume(owner)
				time.Sleep(TTL)
				at, err := Where(c.Node(1), ref)
				require.NoError(t, err)
				if d < TTL {
					require.Equal(t, c.Name(owner), at)
					require.Greater(t, ranOn(w, ref, c.Name(owner)), before+10, "its timer goes on")
					return
				}
				require.NotEqual(t, before, 0)
				epochs := map[uint64]bool{}
				for _, r := range w.Snapshot() {
					if r.ref == ref {
						epochs[r.epoch] = true
					}
				}
				require.Len(t, epochs, 2, "another activation took over")
			})
		})
	}
}

// ranOn counts what ref has run on a node.
func ranOn(w *World, ref troupe.Ref, node string) int {
	count := 0
	for _, r := range w.Snapshot() {
		if r.ref == ref && r.node == node {
			count++
		}
	}
	return count
}

// heir tells whether its predecessors have left in order.
type heir struct{ troupe.Actor }

// Compare returns the actor's fence, and what it knows of the time since another.
func (h *heir) Compare(_ context.Context, since troupe.Fence) (troupe.Fence, bool, error) {
	return h.Fence(), h.Undisturbed(since), nil
}

// TestClusterUndisturbed: an activation knows that those before it have left in order,
// until a node crashes that owned something.
func TestClusterUndisturbed(t *testing.T) {
	testlevel.Long(t, "virtual minutes of load")
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[heir]("heir", troupe.IdleAfter(time.Minute), OnNode("n0"))}
	}
	InCluster(t, troupetest.Config{Nodes: 3, Disk: true, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		ask := func(since troupe.Fence) (own troupe.Fence, calm bool) {
			require.NoError(t, c.Node(1).Call(bg, troupe.ID("heir", 1), "Compare", troupe.Results(&own, &calm), since))
			return own, calm
		}
		first, calm := ask(troupe.Fence{})
		require.False(t, calm, "nothing is known of a fence of no generation")
		_, calm = ask(first)
		require.False(t, calm, "itself")
		time.Sleep(5 * time.Minute)
		second, calm := ask(first)
		require.True(t, first.Less(second))
		require.True(t, calm, "it was passivated")

		require.NoError(t, c.Node(2).Call(bg, troupe.ID("heir", 2), "Compare", nil, first))
		c.Stop(2) // which owns nothing
		time.Sleep(5 * time.Minute)
		third, calm := ask(second)
		require.True(t, second.Less(third))
		require.True(t, calm, "a node has left in order")

		c.Crash(0)
		c.Restart(0)
		c.WaitMembers(2)
		fourth, calm := ask(third)
		require.True(t, third.Less(fourth))
		require.False(t, calm, "the owner has crashed")
		time.Sleep(5 * time.Minute)
		_, calm = ask(fourth)
		require.True(t, calm)
	})
}

// TestClusterStopsAsAWhole: when all nodes are stopped, at once or in turn, the last
// ones have nobody to hand over to and no majority. They save their actors, and no
// Stop calls that a failure.
func TestClusterStopsAsAWhole(t *testing.T) {
	for name, pause := range map[string]time.Duration{"at once": 0, "a moment apart": 20 * time.Millisecond, "in turn": time.Minute} {
		t.Run(name, func(t *testing.T) {
			InCluster(t, troupetest.Config{}, func(t *testing.T, c *troupetest.Cluster, w *World) {
				refs := SomeRefs(30)
				for i, ref := range refs {
					require.NoError(t, c.Node(i%3).Call(bg, ref, "Note", nil, 1, 1))
				}
				errs := make(chan error, c.Size())
				began := time.Now()
				for i := range c.Size() {
					n := c.Node(i)
					stop := func() {
						ctx, cancel := context.WithTimeout(bg, 30*time.Second)
						defer cancel()
						errs <- n.Stop(ctx)
					}
					if pause == time.Minute {
						stop()
						continue
					}
					go stop()
					time.Sleep(pause)
				}
				for range c.Size() {
					require.NoError(t, <-errs)
				}
				require.Less(t, time.Since(began), 3*TTL)
				w.Mu.Lock()
				defer w.Mu.Unlock()
				for _, ref := range refs {
					require.Equal(t, int64(1), w.KV[ref.String()], "%v was not saved", ref)
				}
			})
		})
	}
}
