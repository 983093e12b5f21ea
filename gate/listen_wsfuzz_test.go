// SPDX-License-Identifier: MIT

package gate

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// upgrade is the request of a client that asks for a WebSocket.
func upgrade(t testing.TB) *http.Request {
	t.Helper()
	r, err := http.NewRequestWithContext(context.Background(), http.MethodGet, "http://gate/", http.NoBody)
	require.NoError(t, err)
	for name, value := range map[string]string{
		"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
		"Sec-WebSocket-Key": "AAAAAAAAAAAAAAAAAAAAAA==", "Sec-WebSocket-Protocol": Subprotocol,
	} {
		r.Header.Set(name, value)
	}
	return r
}

// hijacked answers a request with a connection of the test's.
type hijacked struct {
	*httptest.ResponseRecorder
	conn net.Conn
}

func (h *hijacked) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return h.conn, bufio.NewReadWriter(bufio.NewReader(h.conn), bufio.NewWriter(h.conn)), nil
}

// streamOf serves data to one side of a connection, whose other side handle gets.
// It returns when handle has returned.
func streamOf(data []byte, handle func(net.Conn)) {
	client, server := net.Pipe()
	handled, read := make(chan struct{}), make(chan struct{})
	go func() { defer close(handled); handle(server) }()
	go func() { defer close(read); _, _ = io.Copy(io.Discard, client) }()
	_ = client.SetWriteDeadline(time.Now().Add(10 * time.Second))
	_, _ = client.Write(data)
	_ = client.Close()
	<-handled
	<-read
}

// FuzzWSFrame sends arbitrary bytes through an open WebSocket.
//
// The gate neither panics nor hangs, whether the client has logged in or not.
func FuzzWSFrame(f *testing.F) {
	message := func(final bool, opcode byte, payload []byte) []byte {
		b := appendWSFrame(nil, final, opcode, len(payload))
		copy(b[len(b)-len(payload):], payload) // the mask is zero
		return b
	}
	f.Add(true, message(true, 2, (&frame.Request{Seq: 1, Method: methodEcho, Args: []byte("x")}).Append(nil)))
	f.Add(true, append(message(false, 2, []byte{0, 0}), message(true, 0, []byte{0, 9})...))
	f.Add(true, append(message(true, 9, []byte("ping")), message(true, 8, []byte{3, 0xe8})...))
	f.Add(false, message(true, 1, []byte("text")))
	f.Add(false, message(true, 2, make([]byte, 70000)))
	f.Add(false, []byte{0x82, 0xff, 0x80, 0, 0, 0, 0, 0, 0, 0, 1, 2, 3, 4}) // a length of 2^63
	f.Add(false, []byte{0x82, 0x05, 1, 2, 3, 4, 5})                         // not masked
	f.Add(false, []byte{0xc2, 0x81, 0, 0, 0, 0, 1})                         // a reserved bit
	hello := message(true, 2, (&frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(player7), Device: "dev"}).Append(nil))

	g, err := New(Config{
		Name: "g", Backend: newFakeBackend(), Keys: testKeys, Logger: quietLog(),
		Timeouts: Timeouts{Linger: time.Millisecond}, Limits: Limits{MessagesPerSecond: -1, BytesPerSecond: -1},
	})
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { stopGate(f, g) })
	f.Fuzz(func(t *testing.T, loggedIn bool, data []byte) {
		if loggedIn {
			data = append(append([]byte(nil), hello...), data...)
		}
		streamOf(data, func(server net.Conn) {
			g.WebSocketHandler().ServeHTTP(&hijacked{httptest.NewRecorder(), server}, upgrade(t))
		})
	})
}
