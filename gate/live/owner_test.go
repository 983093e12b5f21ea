// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/troupetest"
)

// soloist shows the number of its activation to its own client.
type soloist struct {
	troupe.Actor
	client gate.Presence
	state  live.Value[hands]
	view   live.View
}

func (s *soloist) OnActivate(context.Context) error {
	activations, _ := troupe.Service[*atomic.Int32](s)
	s.state.Data.Turn = activations.Add(1)
	return s.view.Show(s, &s.state, live.Owner(&s.client))
}

func (s *soloist) Session(_ context.Context, e gate.SessionEvent) error { return s.client.Handle(s, e) }
func (*soloist) Wake(context.Context) error                             { return nil }

// TestOwnerFollowsTheActor: whatever ends the instance of a player on node 2, its idle client at the
// gate of node 0 sees the next instance long before the next regular Alive event.
func TestOwnerFollowsTheActor(t *testing.T) {
	ref := troupe.ID("soloist", 1)
	for name, end := range map[string]func(context.Context, *gatetest.Cluster) error{
		"panics":        func(ctx context.Context, c *gatetest.Cluster) error { return c.Node(2).Inspect().Panic(ctx, ref) },
		"is passivated": func(ctx context.Context, c *gatetest.Cluster) error { return c.Node(2).Inspect().Passivate(ctx, ref) },
		"moves": func(ctx context.Context, c *gatetest.Cluster) error {
			return c.Node(2).Inspect().Move(ctx, ref, c.Name(1))
		},
		"node stops": func(_ context.Context, c *gatetest.Cluster) error { c.Stop(2); return nil },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var activations, seen atomic.Int32
				c := gatetest.Start(t, troupetest.Config{
					Kinds: func(int) []troupe.Kind {
						return []troupe.Kind{troupe.Virtual[soloist]("soloist", troupe.PlaceBy(troupe.PlaceLocal))}
					},
					Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, &activations) },
				}, func(_ int, g *gate.Config) { g.Timeouts.Announce = time.Minute })
				require.NoError(t, c.Node(2).Call(t.Context(), ref, "Wake", nil))
				var mirror live.Mirror[hands]
				c.Dial(ref, client.Config{Login: c.Login(gate.Claims{Player: ref, Gate: c.Name(0)}), OnPush: func(p client.Push) {
					if _, err := mirror.Take(p.Event, p.Data); err != nil {
						t.Error(err)
					}
					seen.Store(mirror.State.Turn)
				}})
				time.Sleep(2 * time.Second)
				require.EqualValues(t, 1, seen.Load())
				require.NoError(t, end(t.Context(), c))
				time.Sleep(1500 * time.Millisecond)
				require.EqualValues(t, 2, seen.Load())
			})
		})
	}
}

// TestPlayerReturnsWhenItsNodeLeaves: the gate activates the actor of an idle client again, even if
// the old instance has not reported its end.
func TestPlayerReturnsWhenItsNodeLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[viewless]("viewless", troupe.PlaceBy(troupe.PlaceLocal))}
		}}, func(_ int, g *gate.Config) { g.Timeouts.Announce = time.Minute })
		ref := troupe.ID("viewless", 1)
		require.NoError(t, c.Node(2).Call(t.Context(), ref, "Session", nil, gate.SessionEvent{}))
		c.Dial(ref, client.Config{Login: c.Login(gate.Claims{Player: ref, Gate: c.Name(0)})})
		c.Stop(2)
		time.Sleep(1500 * time.Millisecond)
		require.Equal(t, 1, c.Node(0).Active("viewless")+c.Node(1).Active("viewless"))
	})
}

type viewless struct{ troupe.Actor }

func (*viewless) Session(context.Context, gate.SessionEvent) error { return nil }
