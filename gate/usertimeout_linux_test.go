// SPDX-License-Identifier: MIT

package gate

import (
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestBlackholedClients: the kernel gives up a client that acknowledges nothing
// when the gate does, not after its own quarter of an hour, nor as soon as the client
// reads nothing for the time of a write.
func TestBlackholedClients(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(c *Config) { c.Timeouts.Idle = 7 * time.Second })
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	limited, err := g.listen(l)
	require.NoError(t, err)
	defer limited.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	defer client.Close()
	accepted, err := limited.Accept()
	require.NoError(t, err)
	defer accepted.Close()
	raw, err := accepted.(*meteredConn).Conn.(*polledConn).tcp.SyscallConn()
	require.NoError(t, err)
	var millis int
	require.NoError(t, raw.Control(func(fd uintptr) {
		millis, err = syscall.GetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout)
	}))
	require.NoError(t, err)
	require.Equal(t, 7000, millis)
}
