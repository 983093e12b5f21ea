// SPDX-License-Identifier: MIT

package conversations

import (
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/transport/memory"
)

// A rawClient writes and reads single frames.
type rawClient struct {
	t      *testing.T
	conn   net.Conn
	frames frame.Reader
}

// greet connects to the first gate, and returns its answer to hello.
func (w *world) greet(hello frame.Hello) (*rawClient, frame.Welcome) {
	w.t.Helper()
	near, far := memory.Pipe()
	w.t.Cleanup(func() { _ = near.Close() })
	require.NoError(w.t, near.SetDeadline(time.Now().Add(patience)))
	c := &rawClient{t: w.t, conn: near, frames: frame.Reader{Src: near, MaxBytes: 1 << 10}}
	c.send(hello.Append(nil))
	w.Gate(0).ServeConn(far)
	welcome, err := frame.ParseWelcome(c.receive(frame.KindWelcome))
	require.NoError(w.t, err)
	return c, welcome
}

func (c *rawClient) send(raw []byte) {
	c.t.Helper()
	_, err := c.conn.Write(raw)
	require.NoError(c.t, err)
}

// receive returns the body of the next frame, which must be of that kind.
func (c *rawClient) receive(kind frame.Kind) []byte {
	c.t.Helper()
	payload, err := c.frames.Next()
	require.NoError(c.t, err)
	require.Equal(c.t, kind, frame.Kind(payload[0]))
	return payload[1:]
}

// No client in this repository speaks these versions, so the test has their frames in hexadecimal.
func TestGateServesVersions1And2(t *testing.T) {
	t.Parallel()
	const (
		sayHello, helloReply = "0000000c02010000020a0568656c6c6f", "0101000a0568656c6c6f1001"
		shoutHo, hoPush      = "0000000902020101030a02686f", "02010a02686f1002"
		ping, pongWithNoTime = "00000003040501", "0502"
	)
	for _, version := range []uint64{frame.Version, frame.VersionListEdits} {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, time.Minute)
			hello := frame.Hello{MinVersion: version, MaxVersion: version, Token: w.token(7), Device: "phone"}
			c, welcome := w.greet(hello)
			require.Equal(t, version, welcome.Version)
			c.send(fromHex(t, sayHello))
			require.Equal(t, fromHex(t, helloReply), c.receive(frame.KindReply))
			c.send(fromHex(t, shoutHo))
			require.Equal(t, fromHex(t, hoPush), c.receive(frame.KindPush))
			c.send(fromHex(t, ping))
			require.Equal(t, fromHex(t, pongWithNoTime), c.receive(frame.KindPong))
			require.NoError(t, c.conn.Close())

			hello.Resume, hello.Token, hello.LastSeq = true, welcome.Token, 1
			c, welcome = w.greet(hello)
			require.True(t, welcome.Resumed)
			require.Equal(t, version, welcome.Version)
			require.Equal(t, fromHex(t, hoPush), c.receive(frame.KindPush), "the unacknowledged push arrives again")
		})
	}
}
