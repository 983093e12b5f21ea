// SPDX-License-Identifier: MIT

package gatetest_test

import (
	"context"
	"fmt"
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
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

type dial struct {
	Ticks int32 `live:"all"`
}

func (*dial) LiveView() int32 { return 1 }

// clock is a player whose view ticks.
type clock struct {
	troupe.Actor
	client gate.Presence
	dial   live.Value[dial]
	view   live.View
	ticker troupe.Timer
}

func (c *clock) OnActivate(context.Context) error {
	return c.view.Show(c, &c.dial, live.Owner(&c.client))
}

func (c *clock) Session(_ context.Context, e gate.SessionEvent) error { return c.client.Handle(c, e) }

// Tick sets the interval of the ticks. 0 stops them.
func (c *clock) Tick(_ context.Context, interval time.Duration) (err error) {
	c.ticker.Stop()
	if interval > 0 {
		c.ticker, err = c.Every(interval, func(context.Context) { c.dial.Data.Ticks++ })
	}
	return err
}

// A viewer is a client that only watches a clock.
type viewer struct {
	*client.Client
	t      *testing.T
	c      *gatetest.Cluster
	link   *gatetest.Link
	pushes atomic.Int32
}

func watchClock(t *testing.T, link gatetest.LinkConfig, test func(*testing.T, *viewer)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		v := &viewer{t: t}
		v.c = gatetest.Start(t, troupetest.Config{Nodes: 1, Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[clock]("player")} }})
		v.link = v.c.Link(link)
		v.Client = v.link.Dial(ann, client.Config{OnPush: func(client.Push) { v.pushes.Add(1) }})
		test(t, v)
	})
}

func (v *viewer) tick(interval time.Duration) {
	require.NoError(v.t, v.c.Node(0).Call(v.t.Context(), ann, "Tick", nil, interval))
}

func TestATickingViewSurvivesASilentCut(t *testing.T) {
	for _, rate := range []time.Duration{1, 2, 5, 20, 60} {
		t.Run(fmt.Sprintf("%d Hz", rate), func(t *testing.T) {
			watchClock(t, gatetest.LinkConfig{RoundTrip: roundTrip}, func(t *testing.T, v *viewer) {
				v.tick(time.Second / rate)
				for cuts := 1; cuts <= 6; cuts++ {
					time.Sleep(6*time.Second + time.Duration(cuts)*1300*time.Millisecond) // each cut has another phase
					v.link.Cut()
					before := v.pushes.Load()
					time.Sleep(3 * time.Second)
					require.Equal(t, client.Stats{Connects: 1 + cuts, Resumes: cuts}, v.Stats())
					require.Greater(t, v.pushes.Load(), before+1)
				}
			})
		})
	}
}

func TestAnIdleClientResumesAfterOneHeartbeat(t *testing.T) {
	watchClock(t, gatetest.LinkConfig{RoundTrip: roundTrip}, func(t *testing.T, v *viewer) {
		for cuts := 1; cuts <= 3; cuts++ {
			time.Sleep(61 * time.Second) // just after a heartbeat
			v.link.Cut()
			time.Sleep(16500 * time.Millisecond)
			require.Equal(t, cuts, v.Stats().Resumes)
		}
	})
}

func TestAWatcherOnABadLinkStaysConnected(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, link := range map[string]gatetest.LinkConfig{
		"long":   {RoundTrip: 3 * time.Second},
		"lossy":  {RoundTrip: roundTrip, Loss: 0.03},
		"narrow": {RoundTrip: 600 * time.Millisecond, BytesPerSecond: 4000},
	} {
		t.Run(name, func(t *testing.T) {
			watchClock(t, link, func(t *testing.T, v *viewer) {
				for _, interval := range []time.Duration{50 * time.Millisecond, 0, time.Second, 0, 1900 * time.Millisecond, 50 * time.Millisecond, 0} {
					v.tick(interval)
					time.Sleep(time.Minute)
					_, err := v.c.Gate(0).Broadcast(gate.Push{Event: 1, Data: make([]byte, 100_000)})
					require.NoError(t, err)
					time.Sleep(time.Minute)
				}
				require.Equal(t, client.Stats{Connects: 1}, v.Stats())
			})
		})
	}
}
