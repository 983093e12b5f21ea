// SPDX-License-Identifier: MIT

package gate

import (
	"io"
	"net"
	"os"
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

	require.NoError(t, socket.SetWriteDeadline(time.Now().Add(100*time.Millisecond)))
	written, err := socket.Write(make([]byte, 32<<20))
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)
	require.Positive(t, poll.Unsent(innermost(wrapped)))

	_, err = io.CopyN(io.Discard, reader, int64(written))
	require.NoError(t, err)
	require.Zero(t, poll.Unsent(innermost(wrapped)))
	require.NoError(t, socket.Close())
	require.Zero(t, poll.Unsent(innermost(wrapped)))
}
