// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// till is an actor of a pool, which stays on its node and has to save there.
type till struct{ troupe.Actor }

var tillsSaved atomic.Int64

func (l *till) Note(context.Context) error { return nil }

func (l *till) OnDeactivate(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(10 * time.Millisecond):
		tillsSaved.Add(1)
		return nil
	}
}

// sticky never comes back from Hang.
type sticky struct{ troupe.Actor }

func (s *sticky) Where(context.Context) (string, error) { return s.Node().Name(), nil }

func (s *sticky) Hang(context.Context) error {
	hang, _ := troupe.Service[chan struct{}](s)
	<-hang
	return nil
}

// TestStopAndActorThatCannotMove: one actor that does not get done keeps neither those
// that stay on the node from saving, nor the others from taking over at once.
func TestStopAndActorThatCannotMove(t *testing.T) {
	var hang chan struct{}
	InCluster(t, troupetest.Config{
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[sticky]("notes"), troupe.Pool[till]("till", troupe.Size(3))}
		},
		Setup: func(i int, n *troupe.Node) {
			if i == 0 {
				hang = make(chan struct{}) // in the bubble
			}
			troupe.Provide(n, hang)
		},
	}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		defer close(hang)
		stuck := OwnedBy(t, c, 0, c.Name(0), 1)[0]
		require.NoError(t, c.Node(0).Send(stuck, "Hang"))
		for id := range int64(3) {
			require.NoError(t, c.Node(0).Send(troupe.ID("till", id), "Note"))
		}
		time.Sleep(time.Second)
		tillsSaved.Store(0)
		ctx, cancel := context.WithTimeout(bg, 20*time.Second)
		defer cancel()
		err := c.Node(0).Stop(ctx)
		require.ErrorContains(t, err, "1 actor ")
		require.Equal(t, int64(3), tillsSaved.Load())
		began := time.Now()
		at, err := Where(c.Node(1), stuck)
		require.NoError(t, err)
		require.NotEqual(t, c.Name(0), at)
		require.Less(t, time.Since(began), time.Second, "the session was closed")
	})
}
