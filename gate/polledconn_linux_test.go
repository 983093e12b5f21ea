// SPDX-License-Identifier: MIT

package gate

import (
	"io"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestCloseDuringAnEmptyRead: the last data and the close arrive after the system call of a Read has
// found nothing, and another worker records their only event before that Read returns.
func TestCloseDuringAnEmptyRead(t *testing.T) {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, syscall.Close(pair[0])) })
	c, client := &polledConn{fd: pair[0]}, adopt(pair[1])
	c.state.Store(connRuns)
	buffer := make([]byte, 64)

	// The test cannot pause a Read, so it records the event before the Read and sends after it.
	require.False(t, c.arrived(true))
	_, err = c.Read(buffer)
	require.ErrorIs(t, err, errNothing)
	_, err = io.WriteString(client, "last")
	require.NoError(t, err)
	require.NoError(t, client.Close())
	require.False(t, c.park())

	n, err := c.Read(buffer)
	require.NoError(t, err)
	require.Equal(t, "last", string(buffer[:n]))
	_, err = c.Read(buffer)
	require.ErrorIs(t, err, io.EOF)
}
