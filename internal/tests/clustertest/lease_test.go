// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// TestClusterLeaseGivenUp: a lease that the log grants after the caller's context has
// ended is given back.
func TestClusterLeaseGivenUp(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 5}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		c.Isolate(leader(t, c, 4))
		short, cancel := context.WithTimeout(bg, 300*time.Millisecond)
		defer cancel()
		_, err := c.Node(4).AcquireLease(short, "x", 0)
		require.ErrorIs(t, err, troupe.ErrNoQuorum)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		time.Sleep(5 * time.Second)
		limited, cancel := context.WithTimeout(bg, 5*time.Second)
		defer cancel()
		l, err := c.Node(3).WaitLease(limited, "x", 0)
		require.NoError(t, err)
		require.NoError(t, l.Release(bg))
		l, err = c.Node(4).WaitLease(limited, "x", 0)
		require.NoError(t, err, "the node that gave up may have it again")
		require.NoError(t, l.Release(bg))
	})
}

// TestClusterLeaseCutOff: a lease ends with its node's session, also while a renewal is
// under way: another node may have it from then on.
func TestClusterLeaseCutOff(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		l, err := c.Node(3).AcquireLease(bg, "x", 10*time.Second)
		require.NoError(t, err)
		time.Sleep(2400 * time.Millisecond) // just before it is renewed
		c.Isolate(3)
		next, err := c.Node(0).WaitLease(bg, "x", 0)
		require.NoError(t, err)
		require.Greater(t, next.Epoch(), l.Epoch())
		require.ErrorIs(t, l.Err(), troupe.ErrLeaseLost, "two holders")
	})
}

// TestClusterAskedWhileJoining: a node may be asked for anything while Start is at work.
func TestClusterAskedWhileJoining(t *testing.T) {
	refused := 0
	setup := func(i int, n *troupe.Node) {
		if i != 0 {
			return
		}
		go func() {
			for !n.Health().Ready {
				time.Sleep(time.Millisecond)
				if n.Health().State == "new" {
					continue
				}
				_ = n.Send(troupe.ID("notes", 1), "Note", 0, 0)
				_ = n.Send(troupe.ID("asker", 0), "Ask")
				_ = troupe.Publish(n, "news", News{})
				_, _ = n.Members(), n.Voters()
				_, err := n.AcquireLease(bg, "x", 0)
				_, err2 := n.NewIDSource(bg, "items", since1999)
				if errors.Is(err, troupe.ErrStopped) && errors.Is(err2, troupe.ErrStopped) {
					refused++
				}
			}
		}()
	}
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[Notes]("notes"), troupe.Pool[asker]("asker")}
	}
	InCluster(t, troupetest.Config{Setup: setup, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		time.Sleep(3 * time.Second) // locateLater pauses for up to a second, and the claim follows
		require.NotZero(t, refused)
		require.GreaterOrEqual(t, w.Count(), refused, "what was sent meanwhile has waited")
		_, err := c.Node(0).NewIDSource(bg, "items", since1999)
		require.NoError(t, err)
	})
}

// asker is an actor that calls another.
type asker struct{ troupe.Actor }

func (a *asker) Ask(ctx context.Context) error {
	return troupe.CallFrom(ctx, a, troupe.ID("notes", 2), "Note", nil, 0, 0)
}
