// SPDX-License-Identifier: MIT

// D1 for the code that starts without a message from the mailbox.

package clustertest

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// The pauses of a node, with a lease of pauseTTL.
const (
	pauseTTL   = 8 * time.Second
	shortPause = 2 * time.Second
	longPause  = 2 * pauseTTL
)

// noteRun records that a hook or handler of a has started.
func noteRun(a *troupe.Actor) {
	w, _ := troupe.Service[*World](a)
	w.note(run{ref: a.Ref(), node: a.Node().Name(), epoch: a.Fence().Epoch})
}

// restarting records its activations.
type restarting struct{ troupe.Actor }

func (f *restarting) OnActivate(context.Context) error {
	noteRun(&f.Actor)
	return nil
}

func (f *restarting) Panic(context.Context) error { panic("restarting") }

func TestShardRestartsOnlyUnderALiveLease(t *testing.T) {
	for _, pause := range []time.Duration{shortPause, longPause} {
		t.Run(pause.String(), func(t *testing.T) {
			cfg := troupetest.Config{Nodes: 2, Voters: 1, TTL: pauseTTL}
			cfg.Roles = func(node int) []string { return []string{fmt.Sprint("role", node)} }
			cfg.Kinds = func(int) []troupe.Kind {
				return []troupe.Kind{troupe.Singleton[restarting]("restarting", troupe.Role("role1"), troupe.Supervise(troupe.Supervision{Backoff: time.Second}))}
			}
			InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *World) {
				for range 2 { // the second restart has a backoff
					require.ErrorIs(t, c.Node(1).Call(bg, troupe.ID("restarting", 0), "Panic", nil), troupe.ErrPanic)
				}
				before := w.Snapshot()
				c.Pause(1)
				time.Sleep(pause)
				require.Equal(t, before, w.Snapshot(), "activated during the pause")

				c.Resume(1)
				time.Sleep(pauseTTL)
				after := w.Snapshot()
				require.Len(t, after, len(before)+1, "the shard restarts without a message")
				require.Equal(t, pause == shortPause, after[len(before)].epoch == before[0].epoch)
			})
		})
	}
}

func (*restarting) Sleep(_ context.Context, d time.Duration) error {
	time.Sleep(d)
	return nil
}

// The messages that wait for the shard are addressed to the ended lease, so none of them activates it.
func TestShardRestartsAfterOnlyStaleMessages(t *testing.T) {
	cfg := troupetest.Config{Nodes: 3, Voters: 1, TTL: pauseTTL}
	cfg.Roles = func(node int) []string { return []string{fmt.Sprint("role", node)} }
	cfg.Kinds = func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Singleton[restarting]("restarting", troupe.Role("role1"))}
	}
	InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *World) {
		shard := troupe.ID("restarting", 0)
		require.NoError(t, c.Node(2).Call(bg, shard, "Sleep", nil, time.Duration(0)))
		require.NoError(t, c.Node(2).Send(shard, "Sleep", pauseTTL+time.Second))
		require.NoError(t, c.Node(2).Send(shard, "Sleep", time.Duration(0)))
		time.Sleep(time.Second)
		c.Isolate(1)
		time.Sleep(pauseTTL + time.Second)
		c.Heal()
		time.Sleep(2 * pauseTTL)
		require.Len(t, w.Snapshot(), 2)
	})
}

// caller is a reentrant actor on the node of its ID, modulo 10.
type caller struct{ troupe.Actor }

// Ask makes another actor call Back, a second later.
func (a *caller) Ask(ctx context.Context, other int64) error {
	return troupe.CallFrom(ctx, a, troupe.ID("caller", other), "Answer", nil, a.ID())
}

func (a *caller) Answer(ctx context.Context, to int64) error {
	time.Sleep(time.Second)
	return troupe.CallFrom(ctx, a, troupe.ID("caller", to), "Back", nil)
}

func (a *caller) Back(context.Context) error {
	noteRun(&a.Actor)
	return nil
}

func TestCallBackStartsOnlyUnderALiveLease(t *testing.T) {
	for name, test := range map[string]struct {
		other int64
		pause time.Duration
	}{
		"local, renewed": {11, shortPause}, "local, expired": {11, longPause},
		"remote, renewed": {2, shortPause}, "remote, expired": {2, longPause},
	} {
		t.Run(name, func(t *testing.T) {
			byID := troupe.PlaceBy(func(ref troupe.Ref, hosts []troupe.Host, _ int) int {
				return slices.IndexFunc(hosts, func(h troupe.Host) bool { return h.Node == fmt.Sprint("n", ref.ID%10) })
			})
			cfg := troupetest.Config{Nodes: 3, Voters: 1, TTL: pauseTTL, Kinds: func(int) []troupe.Kind {
				return []troupe.Kind{troupe.Virtual[caller]("caller", troupe.Reentrant(), byID)}
			}}
			InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *World) {
				ctx, cancel := context.WithTimeout(bg, time.Minute)
				defer cancel()
				asked := make(chan error)
				go func() { asked <- c.Node(1).Call(ctx, troupe.ID("caller", 1), "Ask", nil, test.other) }()
				time.Sleep(500 * time.Millisecond)
				c.Pause(1)
				c.Network().Heal("n1", "n2") // for the call back
				c.Network().Heal("n2", "n1")
				time.Sleep(time.Second)
				c.Isolate(1) // before n2 relays a renewal
				time.Sleep(test.pause)
				duringPause := w.Count()

				c.Resume(1)
				err := <-asked
				require.Zero(t, duringPause, "called back during the pause")
				if test.pause == longPause {
					require.Error(t, err)
					require.Zero(t, w.Count())
					return
				}
				require.NoError(t, err)
				require.Equal(t, 1, w.Count())
			})
		})
	}
}
