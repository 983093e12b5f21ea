// SPDX-License-Identifier: MIT

package websock

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/stretchr/testify/require"
)

// A recording is a WebSocket client that has sent fixed bytes, and discards the responses.
type recording struct {
	*httptest.ResponseRecorder
	conn net.Conn
	sent []byte
}

func (r recording) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	in := bufio.NewReaderSize(bytes.NewReader(r.sent), len(r.sent))
	_, err := in.Peek(len(r.sent))
	return r.conn, bufio.NewReadWriter(in, bufio.NewWriter(io.Discard)), err
}

// referenceMessages returns the whole messages that package websocket finds, and whether it accepts all of data.
func referenceMessages(t *testing.T, data []byte) (messages []byte, whole bool) {
	client, server := net.Pipe()
	require.NoError(t, client.Close())
	request := httptest.NewRequest(http.MethodGet, "/", nil)
	request.Header = http.Header{
		"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-Websocket-Version": {"13"}, "Sec-Websocket-Key": {"AAAAAAAAAAAAAAAAAAAAAA=="},
	}
	ws, err := websocket.Accept(recording{httptest.NewRecorder(), server, data}, request, nil)
	require.NoError(t, err)
	defer func() { _ = ws.CloseNow() }()
	ws.SetReadLimit(-1)
	for {
		kind, message, err := ws.Read(t.Context())
		if err != nil || kind == websocket.MessageText {
			return messages, errors.Is(err, io.EOF)
		}
		messages = append(messages, message...)
	}
}

// FuzzDecode compares the decoder with package websocket.
func FuzzDecode(f *testing.F) {
	f.Add(appendWSFrame(appendWSFrame(nil, false, wsBinary, 2), true, wsContinued, 200))
	f.Add(appendWSFrame(appendWSFrame(nil, true, wsPing, 4), true, wsClose, 0))
	f.Add(appendWSFrame(nil, true, wsText, 4))
	f.Add(appendWSFrame(nil, true, wsBinary, 70000))
	f.Add([]byte{0x82, 0x83, 1, 2, 3, 4, 5, 6, 7})
	f.Add([]byte{0x82, 0xff, 0x80, 0, 0, 0, 0, 0, 0, 0, 1, 2, 3, 4}) // a length of 2^63
	f.Add([]byte{0x82, 0x05, 1, 2, 3, 4, 5})                         // not masked
	f.Add([]byte{0xc2, 0x81, 0, 0, 0, 0, 1})                         // a reserved bit
	f.Fuzz(sameMessages)
}

func sameMessages(t *testing.T, data []byte) {
	want, whole := referenceMessages(t, data)
	for _, piece := range []int{1, 7, 1 << 20} { // however the bytes arrive
		f := wsFrames{cfg: &Config{MessageBytes: math.MaxInt}, now: time.Now}
		var got []byte
		var err error
		for rest := bytes.Clone(data); len(rest) > 0 && err == nil; {
			p := rest[:min(piece, len(rest))]
			rest = rest[len(p):]
			var n int
			n, err = f.decode(p)
			got = append(got, p[:n]...)
		}
		n := min(len(got), len(want))
		require.Equal(t, string(want[:n]), string(got[:n])) // one may be nil
		switch {
		case err == nil:
			require.GreaterOrEqual(t, len(got), len(want), "in pieces of %d", piece)
			require.True(t, !whole || f.inside || f.have > 0 || f.left > 0 || len(got) == len(want), "in pieces of %d", piece)
		case whole:
			var told violationError
			require.ErrorAs(t, err, &told, "only our own limits refuse what the package takes")
		}
	}
}
