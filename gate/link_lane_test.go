// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/lane"
)

func listenLane(t *testing.T) *lane.Listener {
	t.Helper()
	udp, err := lane.Listen("127.0.0.1:0", lane.Config{Addr: "127.0.0.1:0"})
	require.NoError(t, err)
	return udp
}

// lossyUDP drops every fourth datagram that it is asked to send.
type lossyUDP struct {
	net.Conn
	sent atomic.Int32
}

func (c *lossyUDP) Write(b []byte) (int, error) {
	if c.sent.Add(1)%4 == 3 {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func dialLossy(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := lane.Dial(ctx, addr)
	return &lossyUDP{Conn: conn}, err
}

// slowTCP lets the copies by UDP arrive first. On loopback, a gate with one processor may never see that otherwise.
type slowTCP struct{ net.Conn }

func (c slowTCP) Write(b []byte) (int, error) {
	time.Sleep(10 * time.Millisecond)
	return c.Conn.Write(b)
}

func dialSlow(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	return slowTCP{conn}, err
}

type laneCounters struct {
	Counters
	copied   atomic.Bool
	received sync.Map
}

// Lanes notes that a lane has copied bytes. On a busy machine, it can be resting by the time of the report.
func (c *laneCounters) Lanes(state string, n int) {
	if n > 0 && (state == "on" || state == "resting") {
		c.copied.Store(true)
	}
}

func (c *laneCounters) LaneDatagrams(result string, n uint64) { c.LaneBytes("datagrams "+result, n) }

func (c *laneCounters) LaneBytes(result string, n uint64) {
	if n > 0 {
		c.received.Store(result, true)
	}
}

func TestLaneOverSockets(t *testing.T) {
	for name, listen := range map[string]func(testing.TB, *Gate) string{"tcp": listenTCP, "websocket": listenWebSocket} {
		t.Run(name, func(t *testing.T) {
			udp, metrics := listenLane(t), new(laneCounters)
			g := newTestGate(t, newFakeBackend(), func(cfg *Config) { cfg.Lane, cfg.Metrics, cfg.Limits.BytesPerSecond = udp, metrics, -1 })
			c := dialClient(t, listen(t, g), player7, func(cfg *client.Config) {
				cfg.Dial, cfg.Lane, cfg.CallTimeout = dialSlow, dialLossy, patience
			})
			for i, begun := 0, time.Now(); !metrics.copied.Load() || udp.Stats().BytesFirst == 0; i++ {
				require.Less(t, time.Since(begun), patience)
				args := strings.Repeat(string(rune('a'+i%26)), 1+i*i%9000)
				reply, err := c.Call(t.Context(), methodEcho, []byte(args))
				require.NoError(t, err)
				require.Equal(t, args, string(reply))
			}
			require.Eventually(t, func() bool { // the gate reports the datagrams after the lanes
				_, reported := metrics.received.Load("datagrams received")
				return reported
			}, patience, time.Millisecond)

			require.NoError(t, g.Kick(g.List()[0].Session.ID, "enough"))
			<-c.Done()
			require.ErrorContains(t, c.Err(), "enough")
			require.Eventually(t, func() bool { return udp.Stats().Lanes == [4]int{} }, patience, time.Millisecond)
		})
	}
}

func TestLaneOffers(t *testing.T) {
	want, ping := frame.AppendWantLane(nil), new(frame.Ping).Append(nil)
	login := func(udp *lane.Listener, version uint64) *rawConn {
		c := dialRaw(t, listenTCP(t, newTestGate(t, newFakeBackend(), func(cfg *Config) { cfg.Lane = udp })))
		c.hello(frame.Hello{MinVersion: 1, MaxVersion: version, Token: loginToken(player7)})
		c.send(want)
		return c
	}
	login(listenLane(t), frame.VersionListEdits).expectGoodbye(frame.ReasonProtocol)

	c := login(nil, frame.VersionMobile)
	c.send(ping)
	c.expect(frame.KindPong)
	require.NoError(t, c.Close())

	udp := listenLane(t)
	c = login(udp, frame.VersionMobile)
	offer, err := frame.ParseLane(c.expect(frame.KindLane))
	require.NoError(t, err)
	require.Equal(t, udp.LocalAddr().String(), offer.Addr)
	c.send(append(want, ping...))
	c.expect(frame.KindPong) // and no second offer
	c.send([]byte{0, 0, 0, 1, 99})
	c.expectGoodbye(frame.ReasonProtocol)
}

func TestALaneDoesNotLiftTheIdleTimeout(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(cfg *Config) { cfg.Lane, cfg.Timeouts.Idle = listenLane(t), 200*time.Millisecond })
	c := dialRaw(t, listenTCP(t, g))
	c.send(frame.AppendWantLane((&frame.Hello{MinVersion: 1, MaxVersion: 4, Token: loginToken(player7)}).Append(nil)))
	c.expectGoodbye(frame.ReasonTimeout)
}

// publicSocket claims an address that is not loopback.
type publicSocket struct{ *net.UDPConn }

func (publicSocket) LocalAddr() net.Addr { return &net.UDPAddr{IP: net.IPv4zero, Port: 7070} }

func TestAPublicLaneNeedsTLS(t *testing.T) {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	udp, err := lane.Serve(publicSocket{socket}, lane.Config{Addr: "gate.example:7070"})
	require.NoError(t, err)
	_, err = New(Config{Name: "g", Backend: newFakeBackend(), Lane: udp})
	require.ErrorIs(t, err, ErrConfig)
	newTestGate(t, newFakeBackend(), func(cfg *Config) { cfg.Lane, cfg.PlainText = udp, true })
}
