// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/tests/clustertest"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/troupetest"
)

// olderReader fails its test for a frame that a node of 3ea76194 could not read.
type olderReader struct{ t *testing.T }

func (r olderReader) Intercept(from, _ string, _ transport.Lane, b []byte, deliver func([]byte)) {
	const unknownFlag = 0x80
	if len(b) > 1 && (b[0] > frame.TypeWatch || b[0] == frame.TypeMessage && b[1]&unknownFlag != 0) {
		r.t.Errorf("%s has sent a frame that begins with %x", from, b[:2])
	}
	deliver(b)
}

const gongs troupe.ActorTopic[int] = "gongs"

// Tower asks its bells, and publishes to them.
type Tower struct{ troupe.Actor }

type towerCounts struct{ replies, gongs atomic.Int64 }

func (t *Tower) Ring(ctx context.Context, bells int64) error {
	counts, _ := troupe.Service[*towerCounts](t)
	for id := range bells {
		troupe.AskFrom[struct{}](ctx, t, troupe.ID("bell", id), "Swing").Then(func(_ context.Context, _ struct{}, err error) {
			if err == nil {
				counts.replies.Add(1)
			}
		})
	}
	return nil
}

func (t *Tower) Gong(context.Context) error { return gongs.Publish(t, 1) }

type Bell struct{ troupe.Actor }

func (b *Bell) OnActivate(context.Context) error {
	counts, _ := troupe.Service[*towerCounts](b)
	_, err := gongs.Subscribe(b, troupe.ID("tower", 1), func(context.Context, int) { counts.gongs.Add(1) })
	return err
}

func (*Bell) OnDeactivate(context.Context) error {
	time.Sleep(20 * time.Millisecond)
	return nil
}

func (*Bell) Swing(context.Context) error { return nil }

// The tower is on n0, and its bells move from n2 to n1.
func TestOlderNodeGetsNoForwardedCallOrFanOut(t *testing.T) {
	for role, older := range map[string]int{"next owner": 1, "previous owner": 2} {
		t.Run(role, func(t *testing.T) {
			const bells = 3
			var counts towerCounts
			cfg := troupetest.Config{
				Voters: 1,
				Setup:  func(_ int, n *troupe.Node) { troupe.Provide(n, &counts) },
				Kinds: func(int) []troupe.Kind {
					last := troupe.PlaceBy(func(_ troupe.Ref, hosts []troupe.Host, _ int) int { return len(hosts) - 1 })
					return []troupe.Kind{troupe.Virtual[Tower]("tower", clustertest.OnNode("n0")), troupe.Virtual[Bell]("bell", last)}
				},
				Node: func(i int, cfg *troupe.Config) {
					if i != older {
						return
					}
					troupe.ForgetLoadFrames(cfg.Cluster)
					interceptWith(cfg, olderReader{t})
				},
			}
			clustertest.InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
				n, tower := c.Node(0), troupe.ID("tower", 1)
				ringAndGong := func() {
					require.NoError(t, n.Call(bg, tower, "Ring", nil, int64(bells)))
					time.Sleep(time.Second)
					require.NoError(t, n.Call(bg, tower, "Gong", nil))
					time.Sleep(time.Second)
				}
				ringAndGong()
				stopped := make(chan error, 1)
				go func() { stopped <- c.Node(2).Stop(bg) }()
				time.Sleep(10 * time.Millisecond)
				ringAndGong()
				require.NoError(t, <-stopped)
				require.EqualValues(t, 2*bells, counts.replies.Load())
				require.EqualValues(t, 2*bells, counts.gongs.Load())
			})
		})
	}
}
