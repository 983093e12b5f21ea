// SPDX-License-Identifier: MIT

package live_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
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
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

type citizen struct {
	Pos  [2]float32 `live:"all,step=1/32,pack=16"`
	Name string     `live:"all"`
	Now  int64      `live:"all"` // of the client's own value: the time of the tick
}

func (*citizen) LiveView() int32 { return 40 }

// A crowd is a service that describes the square of a test.
type crowd struct {
	size, moving int
	snapshots    atomic.Int64
}

// A square is a player that is its own zone.
type square struct {
	troupe.Actor
	client gate.Presence
	space  live.Space[citizen]
	crowd  *crowd
}

func (s *square) OnActivate(context.Context) error {
	s.crowd, _ = troupe.Service[*crowd](s)
	err := s.space.Open(s, live.Grid{Size: 100, Cell: 100}, func(c *citizen) (x, y float32) { return c.Pos[0], c.Pos[1] })
	if err != nil {
		return err
	}
	citizens := make([]citizen, s.crowd.size)
	for i := range citizens {
		citizens[i].Name = fmt.Sprint("citizen ", i)
		s.space.Add(&citizens[i])
	}
	ticks := 0
	_, err = s.Every(100*time.Millisecond, func(context.Context) {
		ticks++
		for i := range s.crowd.moving {
			citizens[i].Pos = [2]float32{float32((ticks*13 + i) % 97), float32((ticks*29 + i) % 89)}
		}
		citizens[0].Now = time.Now().UnixMilli()
		s.space.Tick()
	})
	return err
}

func (s *square) Session(_ context.Context, e gate.SessionEvent) error {
	err := s.client.Handle(s, e)
	if e.Change.Renews() {
		s.crowd.snapshots.Add(1)
		s.space.Watch(1, s.client.Viewer(s))
	}
	return err
}

// A narrowConn is the gate's end of a connection with a bandwidth.
type narrowConn struct {
	net.Conn
	bytesPerSecond time.Duration
}

func (c narrowConn) Write(b []byte) (int, error) {
	const packet = 1000
	for sent := 0; sent < len(b); sent += packet {
		part := b[sent:min(len(b), sent+packet)]
		time.Sleep(time.Duration(len(part)) * time.Second / c.bytesPerSecond)
		if _, err := c.Conn.Write(part); err != nil {
			return sent, err
		}
	}
	return len(b), nil
}

// A route connects a client to the gate.
type route func(t *testing.T, c *gatetest.Cluster, cfg client.Config) *client.Client

// piped returns a route on which connect passes one end of the client's connection to the gate.
func piped(connect func(g *gate.Gate, conn net.Conn)) route {
	return func(t *testing.T, c *gatetest.Cluster, cfg client.Config) *client.Client {
		cfg.Login = c.Login(gate.Claims{Player: troupe.ID("player", 1)})
		cfg.Dial = func(context.Context, string) (net.Conn, error) {
			ours, theirs := memory.Pipe()
			go connect(c.Gate(0), theirs)
			return ours, nil
		}
		session, err := client.Dial(t.Context(), cfg)
		require.NoError(t, err)
		return session
	}
}

func direct(bytesPerSecond int) route {
	return piped(func(g *gate.Gate, conn net.Conn) { g.ServeConn(narrowConn{conn, time.Duration(bytesPerSecond)}) })
}

// proxied returns a route whose proxy takes the gate's bytes at once. It lowers the client's newest version.
func proxied(bytesPerSecond int, version byte) route {
	return piped(func(g *gate.Gate, conn net.Conn) {
		upstream, gates := memory.Pipe()
		go g.ServeConn(gates)
		go func() {
			_, _ = io.Copy(narrowConn{conn, time.Duration(bytesPerSecond)}, upstream)
			_ = conn.Close()
		}()
		const maxVersionAt = frame.HeaderBytes + 2
		hello := make([]byte, maxVersionAt+1)
		_, _ = io.ReadFull(conn, hello)
		hello[maxVersionAt] = version
		_, _ = io.Copy(upstream, io.MultiReader(bytes.NewReader(hello), conn))
		_ = upstream.Close()
	})
}

func linked(link gatetest.LinkConfig) route {
	return func(_ *testing.T, c *gatetest.Cluster, cfg client.Config) *client.Client {
		return c.Link(link).Dial(troupe.ID("player", 1), cfg)
	}
}

// oldestPicture returns the largest age of the client's picture in 20 s, after the first 10 s.
func oldestPicture(t *testing.T, of *crowd, connect route) (oldest time.Duration) {
	c := gatetest.Start(t, troupetest.Config{
		Nodes: 1, Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[square]("player")} },
		Setup: func(_ int, node *troupe.Node) { troupe.Provide(node, of) },
	})
	var mu sync.Mutex
	var near live.SpaceMirror[citizen]
	session := connect(t, c, client.Config{
		OnPush: func(p client.Push) {
			mu.Lock()
			defer mu.Unlock()
			_, err := near.Take(p.Event, p.Data)
			assert.NoError(t, err)
		},
	})
	time.Sleep(10 * time.Second)
	for range 400 {
		time.Sleep(50 * time.Millisecond)
		var shownAt int64
		mu.Lock()
		if own := near.Own(); own != nil {
			shownAt = own.State.Now
		}
		mu.Unlock()
		oldest = max(oldest, time.Since(time.UnixMilli(shownAt)))
	}
	require.NoError(t, session.Close())
	time.Sleep(5 * time.Second) // the last write ends
	return oldest
}

// Each moving value needs 60 bytes a second. The time is virtual, so the limits do not depend on the machine.
func TestSlowClientSeesThePresent(t *testing.T) {
	for name, c := range map[string]struct {
		size  int
		route route
	}{
		"small crowd":             {100, direct(4_000)},
		"large crowd":             {1000, direct(40_000)},
		"small crowd, proxy":      {100, proxied(4_000, frame.VersionNewest)},
		"large crowd, proxy":      {1000, proxied(40_000, frame.VersionNewest)},
		"slightly slow, proxy":    {500, proxied(28_000, frame.VersionNewest)},
		"client of version 5":     {500, proxied(20_000, frame.VersionPatches)},
		"round trip of 100 ms":    {500, linked(gatetest.LinkConfig{BytesPerSecond: 22_000, RoundTrip: 100 * time.Millisecond})},
		"lane that has no losses": {500, linked(gatetest.LinkConfig{BytesPerSecond: 22_000, Lane: true})},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				assert.LessOrEqual(t, oldestPicture(t, &crowd{size: c.size, moving: c.size}, c.route), 1500*time.Millisecond)
			})
		})
	}
}

func TestFastClientLosesNothing(t *testing.T) {
	for name, link := range map[string]gatetest.LinkConfig{
		"300 ms":           {RoundTrip: 300 * time.Millisecond},
		"1.5 s":            {RoundTrip: 1500 * time.Millisecond},
		"300 ms with loss": {RoundTrip: 300 * time.Millisecond, Loss: 0.02},
		"lane with loss":   {RoundTrip: 300 * time.Millisecond, Loss: 0.05, Lane: true},
		"just fast enough": {RoundTrip: 300 * time.Millisecond, BytesPerSecond: 15_000},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				town := &crowd{size: 200, moving: 200}
				oldestPicture(t, town, linked(link))
				assert.EqualValues(t, 1, town.snapshots.Load())
			})
		})
	}
}

func TestSlowSnapshotCausesNoFurtherSnapshot(t *testing.T) {
	for _, connect := range []route{direct(40_000), proxied(40_000, frame.VersionPatches)} {
		synctest.Test(t, func(t *testing.T) {
			town := &crowd{size: 4000, moving: 300}
			assert.Less(t, oldestPicture(t, town, connect), 300*time.Millisecond)
			assert.EqualValues(t, 1, town.snapshots.Load())
		})
	}
}
