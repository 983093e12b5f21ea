// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/sleep"
)

// movable starts three voters that keep what they know. come starts one at an address, and
// makes that known as a troupe.Node does. A search for seeds takes as long as searching says.
func movable(t *testing.T, searching time.Duration) (c *cluster, come func(name, addr string) chan error) {
	c = &cluster{t: t, net: newMemNet(), nodes: map[string]*Node{}}
	t.Cleanup(c.close)
	b := &Bootstrap{Cluster: testCluster, Servers: []Server{{"n1", "n1"}, {"n2", "n2"}, {"n3", "n3"}}}
	kept := map[string]*Memory{"n1": NewMemory(), "n2": NewMemory(), "n3": NewMemory()}
	come = func(name, addr string) chan error {
		n := c.open(Config{
			ID: name, Addr: addr, Voter: true, Bootstrap: b, Memory: kept[name],
			FindSeeds: func(ctx context.Context) []string {
				sleep.For(ctx, searching)
				if ctx.Err() != nil {
					return nil
				}
				return []string{"a1", "a2", "a3", "n1", "n2", "n3"}
			},
		})
		joined := make(chan error, 1)
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
			defer cancel()
			if n.KnownAt() == addr {
				joined <- nil
				return
			}
			joined <- n.Join(ctx)
		}()
		return joined
	}
	for name := range kept {
		require.NoError(t, <-come(name, name))
	}
	c.ready()
	for name := range kept {
		c.open1(name)
	}
	return c, come
}

func addresses(n *Node) map[string]string {
	at := map[string]string{}
	for _, v := range n.Voters() {
		at[v.ID] = v.Addr
	}
	return at
}

// TestLoneVoterMoves: the only voter has nobody to tell but itself, and those that follow it.
func TestLoneVoterMoves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, net: newMemNet(), nodes: map[string]*Node{}}
		t.Cleanup(c.close)
		kept, b := NewMemory(), &Bootstrap{Cluster: testCluster, Servers: []Server{{"n1", "n1"}}}
		for i, addr := range []string{"n1", "a1"} {
			n := c.open(Config{ID: "n1", Addr: addr, Voter: true, Bootstrap: b, Memory: kept})
			require.Equal(t, "n1", n.KnownAt())
			require.NoError(t, n.Join(t.Context()))
			require.Equal(t, addr, n.KnownAt())
			c.ready()
			follower := c.open(Config{ID: "w-" + addr, Seeds: []string{addr}})
			require.NoError(t, follower.WaitReady(t.Context()))
			require.NoError(t, c.claim(c.open1("w-"+addr), int64(i)).Err)
			c.stop("w-" + addr)
			c.stop("n1")
			time.Sleep(time.Minute)
		}
	})
}

// TestVoterMoves: one of the first voters comes back at another address.
func TestVoterMoves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, come := movable(t, 0)
		for i, leads := range []bool{false, true} {
			name := c.leader("")
			if !leads {
				for other := range c.nodes {
					if other != name {
						name = other
						break
					}
				}
			}
			c.stop(name)
			time.Sleep(time.Minute) // Raft tries ever less often
			begun := time.Now()
			require.NoError(t, <-come(name, "a"+name[1:]))
			c.ready()
			t.Log(name, "is back after", time.Since(begun))
			require.Less(t, time.Since(begun), 15*time.Second)
			require.NoError(t, c.claim(c.open1(name), int64(i)).Err)
			require.Equal(t, "a"+name[1:], addresses(c.nodes[c.leader("")])[name])
		}
		c.sameHash()
	})
}
