// SPDX-License-Identifier: MIT

package gate

import (
	"io"
	"math/rand/v2"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestWriteWithoutDescriptors: a write to a full socket completes, times out or ends with Close, also
// in a process that cannot open another file. The test must not run in parallel with others.
func TestWriteWithoutDescriptors(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	require.NoError(t, err)
	c, client := &polledConn{pool: &g.readers, fd: pair[0], fresh: true}, adopt(pair[1])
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
