// SPDX-License-Identifier: MIT

package gatetest_test

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// slowReader is the gate's end of a connection. It reads one byte per millisecond, so the gate writes its
// first pong while the client's later frames are unread.
type slowReader struct{ net.Conn }

func (c slowReader) Read(p []byte) (int, error) {
	time.Sleep(time.Millisecond)
	return c.Conn.Read(p[:1])
}

func TestCloseRightAfterDialEndsTheSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Nodes: 1, Kinds: kinds})
		session, err := client.Dial(t.Context(), client.Config{
			Login: c.Login(gate.Claims{Player: ann}),
			Dial: func(context.Context, string) (net.Conn, error) {
				near, far := memory.Pipe()
				go c.Gate(0).ServeConn(slowReader{far})
				return near, nil
			},
		})
		require.NoError(t, err)
		require.NoError(t, session.Close())
		time.Sleep(time.Second)
		require.Empty(t, c.Gate(0).List())
		require.Equal(t, client.ErrClosed, session.Err())
	})
}
