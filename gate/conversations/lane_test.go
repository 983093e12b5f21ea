// SPDX-License-Identifier: MIT

package conversations

import (
	"fmt"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/lane"
)

// lossySocket drops every third datagram that arrives.
type lossySocket struct {
	*net.UDPConn
	arrived int
}

func (s *lossySocket) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	if s.arrived++; s.arrived%3 == 0 {
		_, _, _ = s.UDPConn.ReadFromUDPAddrPort(b)
	}
	return s.UDPConn.ReadFromUDPAddrPort(b)
}

// TestCSharpLane makes calls until the gate has received bytes of the C# client by lane first.
func TestCSharpLane(t *testing.T) {
	t.Parallel()
	dll := csharp(t)
	if dll == "" {
		t.Skip("a long test that needs dotnet")
	}
	for _, web := range []bool{false, true} {
		for first, begun := uint64(0), time.Now(); first < 100; {
			first += callOverLane(t, dll, web, 100-first, begun.Add(5*patience))
		}
	}
}

// callOverLane returns the bytes that came by lane first, when they are enough or the lane rests. A busy
// machine delays datagrams like a queue does, and the lane then rests for a minute (LN4).
func callOverLane(t *testing.T, dll string, web bool, enough uint64, deadline time.Time) uint64 {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	udp, err := lane.Serve(&lossySocket{UDPConn: socket}, lane.Config{Addr: "127.0.0.1:0"})
	require.NoError(t, err)
	w := newWorld(t, time.Minute, func(node int, cfg *gate.Config) {
		if node == 0 {
			cfg.Lane = udp
		}
	})
	p := program("dotnet", dll, "play")(t)
	p.login("ticket " + url("n0", web) + " " + w.token(7))
	p.obey(script{}, line{"start", []string{"phone"}}, w.ports, web)
	p.see("state connected n0")
	for i := 1; ; i++ {
		stats := udp.Stats()
		require.True(t, time.Now().Before(deadline), "%+v", stats)
		if stats.BytesFirst >= enough || stats.Lanes[lane.Resting] > 0 {
			return stats.BytesFirst
		}
		p.obey(script{}, line{"call", []string{"a", "Say", "so"}}, w.ports, web)
		p.see(fmt.Sprint("reply a so ", i))
	}
}
