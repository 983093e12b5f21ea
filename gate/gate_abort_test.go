// SPDX-License-Identifier: MIT

package gate

import (
	"net"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAbortSendsNoGoodbye(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	addr := listenTCP(t, g)
	c := dialRaw(t, addr)
	c.login(player7)
	g.Abort()
	_, _, err := c.next()
	require.Error(t, err, "the client received a frame")
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded)
	require.Zero(t, g.Sessions())
	require.ErrorIs(t, g.ServeTCP(mustListen(t)), ErrStopped)
}

func mustListen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	return l
}
