// SPDX-License-Identifier: MIT

package gate

import (
	"io"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/poll"
)

func TestBacklogIncludesTheSocket(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	reader, err := net.Dial("tcp", listener.Addr().String())
	require.NoError(t, err)
	defer reader.Close()
	socket, err := listener.Accept()
	require.NoError(t, err)
	wrapped := &streamConn{Conn: &meteredConn{Conn: socket}}
	require.Zero(t, poll.Unsent(innermost(wrapped)))

	const size = 32 << 20 // more than the buffers of both ends
	written := make(chan error, 1)
	go func() {
		_, err := socket.Write(make([]byte, size))
		written <- err
	}()
	require.Eventually(t, func() bool { return poll.Unsent(innermost(wrapped)) > 0 }, time.Minute, time.Millisecond)

	_, err = io.CopyN(io.Discard, reader, size)
	require.NoError(t, err)
	require.NoError(t, <-written)
	require.Zero(t, poll.Unsent(innermost(wrapped)))
	require.NoError(t, socket.Close())
	require.Zero(t, poll.Unsent(innermost(wrapped)))
}
