// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/sleep"
)

// link is the Peers of a non-voter. It records the feed's requests and can delay the answers.
type link struct {
	memPeers
	delay func(op byte, size int) time.Duration // optional

	requests atomic.Int64
	followed atomic.Value // address of the last request
	stuck    atomic.Value // address of a voter that seems to have no new entries
}

func (l *link) Call(ctx context.Context, addr string, req []byte) ([]byte, error) {
	if req[0] == opFeed {
		l.requests.Add(1)
		l.followed.Store(addr)
		if l.stuck.Load() == addr {
			sleep.For(ctx, feedPoll/20)
			return []byte{statusOK, 0}, nil
		}
	}
	ans, err := l.memPeers.Call(ctx, addr, req)
	if l.delay != nil && (req[0] == opFeed || req[0] == opSnapshot) {
		sleep.For(ctx, time.Microsecond+l.delay(req[0], len(ans)))
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	return ans, err
}

// follower starts a non-voter. Its seeds default to the voters.
func (c *cluster) follower(name string, delay func(op byte, size int) time.Duration, seeds ...string) (*Node, *link) {
	if seeds == nil {
		for _, s := range c.nodes["n1"].cfg.Bootstrap.Servers {
			seeds = append(seeds, s.Addr)
		}
	}
	l := &link{memPeers: memPeers{c.net, name}, delay: delay}
	return c.open(Config{ID: name, Seeds: seeds, Peers: l}), l
}

// busy commits 1,000 entries a second until stop is called.
func (c *cluster) busy(s *Session) (stop func()) {
	ctx, cancel := context.WithCancel(c.t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		for k := int64(1 << 32); ctx.Err() == nil; k++ {
			_, _ = s.Claim(ctx, id(k))
			sleep.For(ctx, time.Millisecond)
		}
	})
	return func() { cancel(); wg.Wait() }
}

// fill adds about the given number of bytes to the state and to the log.
func (c *cluster) fill(s *Session, bytes int) {
	const each = 32 << 10
	for range bytes / each {
		_, err := s.Put(c.t.Context(), fmt.Sprint("fill/", s.n.Applied()), make([]byte, each), false)
		require.NoError(c.t, err)
	}
}

func (c *cluster) catchesUp(n *Node, within time.Duration) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), within)
	defer cancel()
	require.NoError(c.t, n.WaitApplied(ctx, c.nodes["n1"].Applied()))
	require.NoError(c.t, n.WaitReady(ctx))
}

func TestFeedPace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		f, l := c.follower("f1", nil)
		c.ready()
		voter, own := c.open1("n1"), c.open1("f1")
		time.Sleep(time.Second)
		for k := range int64(feedBurst / 2) {
			g := c.claim(voter, k)
			synctest.Wait()
			require.GreaterOrEqual(t, f.Applied(), g.Epoch, "a quiet log is not paced")
		}

		defer c.busy(voter)()
		before := l.requests.Load()
		time.Sleep(time.Second)
		require.InDelta(t, 120, l.requests.Load()-before, 30, "requests for 1,000 entries")
		require.Empty(t, f.replica.recent, "a non-voter keeps no entries")

		begun := time.Now()
		for k := int64(100); k < 105; k++ {
			_, err := own.Release(t.Context(), core.IDEpoch{ID: id(k), Epoch: c.claim(own, k).Epoch})
			require.NoError(t, err)
			c.claim(voter, k)
			require.ErrorIs(t, c.claim(own, k).Err, ErrOwned)
			synctest.Wait()
			_, ok := f.LookupClaim(id(k))
			require.True(t, ok, "the loser of a claim finds the owner")
		}
		require.Zero(t, time.Since(begun), "callers that need the local copy do not wait for the pace")
	})
}

func TestQuorumOutlastsOneVoter(t *testing.T) {
	for _, tc := range []struct {
		name           string
		leader, silent bool // which voter is cut off; from the non-voters too
	}{{"silent follower", false, true}, {"silent leader", true, true}, {"partitioned follower", false, false}} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				// Even several split votes end within 2 s.
				c := newClusterOf(t, 3, Config{ElectionTimeout: 100 * time.Millisecond})
				lost := c.leader("")
				if !tc.leader {
					lost = map[string]string{"n1": "n2", "n2": "n3", "n3": "n1"}[lost]
				}
				for name := range c.nodes {
					c.open1(name)
				}
				c.follower("f1", nil, lost)
				c.ready()
				time.Sleep(100 * time.Millisecond) // until the copy of f1 names the other voters
				c.net.isolate(lost, true)
				c.net.set(lost, "f1", tc.silent)
				for range 400 {
					time.Sleep(10 * time.Millisecond)
					for name, n := range c.nodes {
						require.True(t, name == lost || n.Status().Quorum, name)
					}
				}

				c.net.isolate(c.leader(lost), true)
				time.Sleep(quorumWindow + 500*time.Millisecond)
				for name, n := range c.nodes {
					require.False(t, n.Status().Quorum, "%s without a majority", name)
				}
			})
		})
	}
}

func TestFollowersSpreadOverVoters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3)
		n, _ := c.follower("f1", nil)
		c.ready()
		f, chosen := &follower{n: n}, map[string]int{}
		defer f.probes.Wait()
		for range 100 {
			chosen[f.choose(t.Context(), "")]++
			require.NotEqual(t, "n2", f.choose(t.Context(), "n2"))
		}
		require.Len(t, chosen, 3)
	})
}

func TestFollowerChoosesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		n, _ := c.follower("f1", nil)
		c.ready()
		require.NoError(t, n.Close()) // its feed runs below instead
		ctx, cancel := context.WithTimeout(t.Context(), followFor+quorumWindow)
		defer cancel()
		require.NoError(t, (&follower{n: n, timeout: minFeedTimeout}).follow(ctx, "n1"))
	})
}

func TestFollowerLeavesStuckVoter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3)
		f, l := c.follower("f1", nil)
		c.ready()
		l.stuck.Store(l.followed.Load())
		time.Sleep(quorumWindow)
		c.catchesUp(f, time.Second)
	})
}

func TestFollowerOnSlowLink(t *testing.T) {
	for name, delay := range map[string]func(byte, int) time.Duration{
		"slow voter":    func(byte, int) time.Duration { return 1500 * time.Millisecond },
		"50 kB/s":       func(_ byte, size int) time.Duration { return time.Duration(size) * time.Second / 50_000 },
		"slow snapshot": func(op byte, _ int) time.Duration { return map[byte]time.Duration{opSnapshot: 5 * time.Second}[op] },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newClusterOf(t, 1, Config{FeedBytes: 2 * feedChunk})
				c.ready()
				s := c.open1("n1")
				c.fill(s, 3*feedChunk)
				f, _ := c.follower("f1", delay)
				c.catchesUp(f, time.Minute) // by snapshot
				time.Sleep(5 * time.Second)
				c.fill(s, feedChunk+feedChunk/2)
				c.catchesUp(f, time.Minute) // by large answers
			})
		})
	}
}
