// SPDX-License-Identifier: MIT

package mq

import (
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

type pipeServer struct{ end net.Conn }

func (s *pipeServer) InProcessConn() (client net.Conn, _ error) {
	s.end, client = net.Pipe()
	return client, nil
}

// TestInProcessWritesCross: both sides write and neither reads, as when the server closes a connection.
func TestInProcessWritesCross(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s pipeServer
		client, err := readingAhead{&s}.InProcessConn()
		require.NoError(t, err)
		defer client.Close()
		require.NoError(t, client.SetDeadline(time.Now().Add(time.Minute))) // it fails once the server has closed the pipe
		output := strings.Repeat("-ERR 'Maximum Control Line Exceeded'\r\n", readAheadKept/10)
		go func() {
			_, err := io.WriteString(s.end, output)
			if err == nil {
				s.end.Close()
			}
		}()
		_, err = io.WriteString(client, "PING\r\n")
		require.ErrorIs(t, err, io.ErrClosedPipe)
		got, err := io.ReadAll(client)
		require.NoError(t, err)
		require.True(t, output == string(got), "got %d of %d bytes", len(got), len(output))
	})
}

func TestInProcessReadDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s pipeServer
		client, err := readingAhead{&s}.InProcessConn()
		require.NoError(t, err)
		begin, b := time.Now(), make([]byte, 8)
		require.NoError(t, client.SetDeadline(begin.Add(time.Second)))
		_, err = client.Read(b)
		require.ErrorIs(t, err, os.ErrDeadlineExceeded)
		require.Equal(t, time.Second, time.Since(begin))

		require.NoError(t, client.SetDeadline(time.Time{}))
		_, err = io.WriteString(s.end, "PONG")
		require.NoError(t, err)
		n, err := client.Read(b)
		require.NoError(t, err)
		require.Equal(t, "PONG", string(b[:n]))

		time.AfterFunc(time.Hour, func() { client.Close() })
		_, err = client.Read(b)
		require.ErrorIs(t, err, io.ErrClosedPipe)
	})
}
