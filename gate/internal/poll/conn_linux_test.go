// SPDX-License-Identifier: MIT

package poll

import (
	"io"
	"math/rand/v2"
	"os"
	"syscall"
	"testing"
	"time"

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
	require.ErrorIs(t, err, ErrNothing)
	_, err = io.WriteString(client, "last")
	require.NoError(t, err)
	require.NoError(t, client.Close())
	require.False(t, c.Park())

	n, err := c.Read(buffer)
	require.NoError(t, err)
	require.Equal(t, "last", string(buffer[:n]))
	_, err = c.Read(buffer)
	require.ErrorIs(t, err, io.EOF)
}

// TestWriteWithoutDescriptors: a write to a full socket completes, times out or ends with Close, also
// in a process that cannot open another file. The test must not run in parallel with others.
func TestWriteWithoutDescriptors(t *testing.T) {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	require.NoError(t, err)
	c, client := &polledConn{pool: newPool(t), fd: pair[0], fresh: true}, adopt(pair[1])
	defer client.Close()

	var limit syscall.Rlimit
	require.NoError(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit))
	require.NoError(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Max: limit.Max}))
	defer func() { require.NoError(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit)) }()

	sent := make([]byte, 2<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(sent)
	require.NoError(t, c.SetWriteDeadline(time.Now().Add(20*time.Millisecond)))
	n, err := c.Write(sent)
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)

	require.NoError(t, c.SetWriteDeadline(time.Time{}))
	done := make(chan error, 1)
	write := func(p []byte) { _, err := c.Write(p); done <- err }
	go write(sent[n:])
	got := make([]byte, len(sent))
	require.NoError(t, client.SetReadDeadline(time.Now().Add(patience)))
	_, err = io.ReadFull(client, got)
	require.NoError(t, err)
	require.NoError(t, <-done)
	require.Equal(t, sent, got)

	go write(sent)
	_, err = client.Read(got[:1])
	require.NoError(t, err)
	require.NoError(t, c.Close())
	require.Error(t, <-done)
}
