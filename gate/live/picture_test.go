// SPDX-License-Identifier: MIT

// Tests that a client's picture becomes right after each kind of loss. TestPictures in package roommodel mixes the losses.

package live_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// The nodes of a fairground.
const gateNode, visitorNode, fairNode = 0, 1, 2

var fairRef = troupe.ID("fair", 1)

// A stall is a value of a fair's space. A placard is the state of a view.
type (
	stall struct {
		Cell  int32
		Text  string `live:"all"`
		Round int64  `live:"all"`
	}
	placard struct {
		Text  string `live:"all"`
		Round int64  `live:"all"`
	}
	pocket struct {
		Gold int64 `live:"owner"`
	}
)

func (*stall) LiveView() int32  { return 41 }
func (placard) LiveView() int32 { return 42 }
func (pocket) LiveView() int32  { return 43 }

// A fairPlan is the service that describes a fair.
type fairPlan struct {
	// The visitors are spread over the stalls, each of which is out of sight of the others.
	stalls, stallBytes, placardBytes int
	maxMessageBytes                  int

	// round is shown by the stalls at the next tick.
	round atomic.Int64
	// viewersToLose is the number of viewers that the visitors will not pass on.
	viewersToLose atomic.Int64
	viewers       atomic.Int64 // that the fair has received
}

type fair struct {
	troupe.Actor
	plan    *fairPlan
	space   live.Space[stall]
	placard live.Value[placard]
	view    live.View
}

func (f *fair) OnActivate(context.Context) error {
	f.plan, _ = troupe.Service[*fairPlan](f)
	err := f.space.Open(f, live.Grid{Size: 100, Cell: 1}, func(s *stall) (x, y float32) { return float32(s.Cell), 0 })
	if err != nil {
		return err
	}
	stalls := make([]stall, f.plan.stalls)
	for i := range stalls {
		stalls[i] = stall{Cell: 2 * int32(i), Text: strings.Repeat("x", f.plan.stallBytes)}
		f.space.Add(&stalls[i])
	}
	f.space.Tick()
	f.placard.Data = placard{Text: strings.Repeat("x", f.plan.placardBytes), Round: f.plan.round.Load()}
	_, err = f.Every(100*time.Millisecond, func(context.Context) {
		for i := range stalls {
			stalls[i].Round = f.plan.round.Load()
		}
		f.space.Tick()
	})
	return errors.Join(err, f.view.Show(f, &f.placard))
}

func (f *fair) Enter(_ context.Context, who gate.Viewer) error {
	f.plan.viewers.Add(1)
	f.space.Watch(1+int32(who.Player.ID)%int32(f.plan.stalls), who)
	f.view.Add(who)
	return nil
}

func (f *fair) Dismiss(_ context.Context, player troupe.Ref) error {
	f.space.Unwatch(player)
	f.view.Remove(player)
	return nil
}

func (*fair) Wake(context.Context) error { return nil }

type visitor struct {
	troupe.Actor
	client gate.Presence
	pocket live.Value[pocket]
	view   live.View
	left   bool
}

func (v *visitor) OnActivate(context.Context) error {
	return v.view.Show(v, &v.pocket, live.Owner(&v.client))
}

func (v *visitor) Session(_ context.Context, e gate.SessionEvent) error {
	if err := v.client.Handle(v, e); err != nil || !e.Change.Renews() || v.left {
		return err
	}
	if plan, _ := troupe.Service[*fairPlan](v); plan.viewersToLose.Add(-1) >= 0 {
		return nil
	}
	return troupe.SendFrom(v, fairRef, "Enter", v.client.Viewer(v))
}

func (v *visitor) Earn(_ context.Context, gold int64) error {
	v.pocket.Data.Gold += gold
	return nil
}

func (v *visitor) Leave(context.Context) error {
	v.left = true
	return nil
}

// A fairground is a cluster with send queues of 1 MiB.
type fairground struct {
	*gatetest.Cluster
	t       *testing.T
	plan    *fairPlan
	screens []*screen
	lossy   atomic.Int64 // the reports of all clients
}

type screen struct {
	session *client.Client
	mu      sync.Mutex
	stalls  live.SpaceMirror[stall]
	placard live.Mirror[placard]
	pocket  live.Mirror[pocket]
}

func withFairground(t *testing.T, plan *fairPlan, test func(*testing.T, *fairground)) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		here := troupe.PlaceBy(troupe.PlaceLocal)
		g := &fairground{t: t, plan: plan, Cluster: gatetest.Start(t, troupetest.Config{
			Nodes: 4, Voters: 1,
			Kinds: func(int) []troupe.Kind {
				return []troupe.Kind{troupe.Virtual[fair]("fair", here), troupe.Virtual[visitor]("visitor", here)}
			},
			Node: func(_ int, cfg *troupe.Config) {
				cfg.MaxMessageBytes = plan.maxMessageBytes
				inMemory := cfg.Cluster.Transport
				cfg.Cluster.Transport = func(links transport.Config) transport.Config {
					links.QueueBytes = 1 << 20
					return inMemory(links)
				}
			},
			Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, plan) },
		})}
		g.Network().SetAll(memory.Faults{Delay: time.Millisecond, Bandwidth: 125_000_000})
		require.NoError(t, g.Node(fairNode).Call(t.Context(), fairRef, "Wake", nil))
		test(t, g)
	})
}

// admit connects visitors one after the other, and waits for their pictures.
func (g *fairground) admit(visitors int, dial func(troupe.Ref, client.Config) *client.Client) {
	for id := range int64(visitors) {
		ref, s := troupe.ID("visitor", id+1), new(screen)
		require.NoError(g.t, g.Node(visitorNode).Call(g.t.Context(), ref, "Earn", nil, int64(0)))
		s.session = dial(ref, client.Config{
			Login: g.Login(gate.Claims{Player: ref, Gate: g.Name(gateNode)}),
			OnState: func(e client.Event) {
				if e.State == client.Lossy {
					g.lossy.Add(1)
				}
			},
			OnPush: func(p client.Push) {
				s.mu.Lock()
				defer s.mu.Unlock()
				_, stallsErr := s.stalls.Take(p.Event, p.Data)
				_, placardErr := s.placard.Take(p.Event, p.Data)
				_, pocketErr := s.pocket.Take(p.Event, p.Data)
				assert.NoError(g.t, errors.Join(stallsErr, placardErr, pocketErr))
			},
		})
		g.screens = append(g.screens, s)
		time.Sleep(50 * time.Millisecond)
	}
	time.Sleep(3 * time.Second)
	require.Empty(g.t, g.wrongPictures(0))
}

// wrongPictures describes the screens that lack the present round of their stall, or that round of the placard.
func (g *fairground) wrongPictures(placardRound int64) (wrong []string) {
	for i, s := range g.screens {
		s.mu.Lock()
		own, shown := s.stalls.Own(), s.placard.State
		switch {
		case own == nil || len(own.State.Text) != g.plan.stallBytes || own.State.Round != g.plan.round.Load():
			wrong = append(wrong, fmt.Sprint("the stall of visitor ", i+1))
		case len(shown.Text) != g.plan.placardBytes || shown.Round != placardRound:
			wrong = append(wrong, fmt.Sprint("the placard of visitor ", i+1))
		}
		s.mu.Unlock()
	}
	return wrong
}

// lose resets the connection between two nodes after a time, and loses all that from has sent since the call.
func (g *fairground) lose(from, to int, after time.Duration, send func()) {
	g.Network().Set(g.Name(from), g.Name(to), memory.Faults{Delay: 2 * after})
	send()
	time.Sleep(after)
	g.Network().Reset(g.Name(from), g.Name(to))
	g.Network().Set(g.Name(from), g.Name(to), memory.Faults{Delay: time.Millisecond})
}

func (g *fairground) loseLastFrame() {
	g.lose(fairNode, gateNode, 200*time.Millisecond, func() { g.plan.round.Add(1) })
	require.Len(g.t, g.wrongPictures(0), len(g.screens))
}

// moveFair gives the next instance another round.
func (g *fairground) moveFair() {
	g.plan.round.Add(1)
	g.plan.viewers.Store(0)
	require.NoError(g.t, g.Node(fairNode).Inspect().Move(g.t.Context(), fairRef, g.Name(3)))
}

func TestCrowdSharesItsSnapshotsAfterAMove(t *testing.T) {
	withFairground(t, &fairPlan{stalls: 1, stallBytes: 100 << 10, placardBytes: 10 << 10}, func(t *testing.T, g *fairground) {
		g.admit(50, g.Dial)
		g.moveFair()
		time.Sleep(500 * time.Millisecond)
		require.Empty(t, g.wrongPictures(1))
		time.Sleep(10 * time.Second)
		require.EqualValues(t, 2*50, g.plan.viewers.Load(), "the space and the view each ask for one renewal")
		require.Zero(t, g.lossy.Load())
	})
}

func TestSnapshotsThatOverflowTheSendQueueFollowLater(t *testing.T) {
	withFairground(t, &fairPlan{stalls: 30, stallBytes: 100 << 10}, func(t *testing.T, g *fairground) {
		g.admit(30, g.Dial)
		g.moveFair()
		time.Sleep(500 * time.Millisecond)
		require.NotEmpty(t, g.wrongPictures(1), "the queue has refused snapshots")
		time.Sleep(20 * time.Second)
		require.Empty(t, g.wrongPictures(1))
		require.Zero(t, g.lossy.Load())
	})
}

func TestLargeSnapshotArrivesOnce(t *testing.T) {
	withFairground(t, &fairPlan{stalls: 1, stallBytes: 500 << 10}, func(t *testing.T, g *fairground) {
		g.admit(1, g.Link(gatetest.LinkConfig{RoundTrip: 30 * time.Millisecond, BytesPerSecond: 500_000}).Dial)
		time.Sleep(10 * time.Second)
		require.EqualValues(t, 1, g.plan.viewers.Load())
	})
}

func TestFramesBehindALargeSnapshotAreKept(t *testing.T) {
	withFairground(t, &fairPlan{stalls: 1, stallBytes: 500 << 10}, func(t *testing.T, g *fairground) {
		var changes sync.WaitGroup
		defer changes.Wait()
		changes.Go(func() {
			for range 25 {
				g.plan.round.Add(1)
				time.Sleep(100 * time.Millisecond)
			}
		})
		g.admit(1, func(_ troupe.Ref, cfg client.Config) *client.Client {
			cfg.Dial = func(context.Context, string) (net.Conn, error) {
				ours, theirs := memory.Pipe()
				go g.Gate(gateNode).ServeConn(narrowConn{theirs, 500_000})
				return ours, nil
			}
			session, err := client.Dial(t.Context(), cfg)
			require.NoError(t, err)
			t.Cleanup(func() { _ = session.Close() })
			return session
		})
		time.Sleep(10 * time.Second)
		require.EqualValues(t, 1, g.plan.viewers.Load())
	})
}

func TestSnapshotsFitIntoSmallMessages(t *testing.T) {
	plan := &fairPlan{stalls: 1, stallBytes: 100 << 10, placardBytes: 100 << 10, maxMessageBytes: 32 << 10}
	withFairground(t, plan, func(t *testing.T, g *fairground) {
		g.admit(1, g.Dial)
		time.Sleep(10 * time.Second)
		require.EqualValues(t, 1, g.plan.viewers.Load())
	})
}

func TestLostLastFrameCausesOneSnapshot(t *testing.T) {
	withFairground(t, &fairPlan{stalls: 1}, func(t *testing.T, g *fairground) {
		g.admit(2, g.Dial)
		g.loseLastFrame()
		time.Sleep(4 * time.Second)
		require.Empty(t, g.wrongPictures(0))
		time.Sleep(time.Minute)
		require.EqualValues(t, 4, g.plan.viewers.Load())
		require.Zero(t, g.lossy.Load())
	})
}

func TestLostRenewalIsRepeated(t *testing.T) {
	for name, cause := range map[string]func(*fairground){
		"lost frame": (*fairground).loseLastFrame,
		"resume":     func(g *fairground) { g.screens[0].session.Break() },
		"other gate": func(g *fairground) { require.NoError(g.t, g.Gate(gateNode).Drain(g.t.Context())) },
	} {
		t.Run(name, func(t *testing.T) {
			withFairground(t, &fairPlan{stalls: 1}, func(t *testing.T, g *fairground) {
				g.admit(1, g.Dial)
				g.plan.viewersToLose.Store(2)
				cause(g)
				time.Sleep(20 * time.Second)
				require.EqualValues(t, 2, g.plan.viewers.Load())
				require.Empty(t, g.wrongPictures(0))
			})
		})
	}
}

func TestLostRemovalIsRepeated(t *testing.T) {
	withFairground(t, &fairPlan{stalls: 1}, func(t *testing.T, g *fairground) {
		g.admit(1, g.Dial)
		ref, s := troupe.ID("visitor", 1), g.screens[0]
		require.NoError(t, g.Node(visitorNode).Call(t.Context(), ref, "Leave", nil))
		g.lose(fairNode, gateNode, 200*time.Millisecond, func() {
			require.NoError(t, g.Node(fairNode).Call(t.Context(), fairRef, "Dismiss", nil, ref))
		})
		time.Sleep(4 * time.Second)
		s.mu.Lock()
		defer s.mu.Unlock()
		require.Nil(t, s.stalls.Own())
		require.False(t, s.placard.Shown())
	})
}

func TestOwnViewOutlastsALostMissedEvent(t *testing.T) {
	withFairground(t, &fairPlan{stalls: 1}, func(t *testing.T, g *fairground) {
		g.admit(1, g.Dial)
		ref, s := troupe.ID("visitor", 1), g.screens[0]
		require.NoError(t, g.Node(visitorNode).Call(t.Context(), ref, "Leave", nil))
		g.lose(visitorNode, gateNode, 200*time.Millisecond, func() {
			require.NoError(t, g.Node(visitorNode).Call(t.Context(), ref, "Earn", nil, int64(7)))
		})
		require.Eventually(t, func() bool { return g.lossy.Load() > 0 }, time.Minute, time.Millisecond)
		g.lose(gateNode, visitorNode, 1100*time.Millisecond, func() {}) // the gate's next upkeep sends the event
		time.Sleep(10 * time.Second)
		s.mu.Lock()
		defer s.mu.Unlock()
		require.EqualValues(t, 7, s.pocket.State.Gold)
	})
}
