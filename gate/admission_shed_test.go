// SPDX-License-Identifier: MIT

//go:build unix

package gate

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/admission"
	"github.com/troupe-go/troupe/gate/internal/poll"
)

// arrivedRequest returns both ends of a connection on which text has arrived.
func arrivedRequest(t *testing.T, text string) (client, accepted net.Conn) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	client, err = net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	_, err = io.WriteString(client, text)
	require.NoError(t, err)
	accepted, err = l.Accept()
	require.NoError(t, err)
	t.Cleanup(func() { _ = accepted.Close() })
	raw, err := accepted.(*net.TCPConn).SyscallConn()
	require.NoError(t, err)
	require.Eventually(t, func() bool { return poll.TryPeek(raw, make([]byte, len(text))) == len(text) }, patience, time.Millisecond)
	return client, accepted
}

func TestShedder(t *testing.T) {
	const head, body = "POST /account/guest HTTP/1.1\r\nHost: game\r\nContent-Length: 2\r\n", "\r\n{}"
	g := newTestGate(t, newFakeBackend(), func(c *Config) {
		c.Origins, c.overloaded = []string{"https://page.test"}, func() bool { return true }
	})
	s := shedder{g: g}
	passesOn := func(text string) {
		t.Helper()
		client, accepted := arrivedRequest(t, text)
		require.False(t, s.shed(accepted), text)
		require.NoError(t, client.Close())
		unread, err := io.ReadAll(accepted)
		require.NoError(t, err)
		require.Equal(t, text, string(unread))
	}
	passesOn(head + body) // the queue has capacity

	g.loginQueue.PauseSince(time.Now().Add(-admission.MaxWait))
	passesOn(head + body) // the route may be the game's own
	guarded := httptest.NewRecorder()
	g.Guard(http.NotFoundHandler()).ServeHTTP(guarded, httptest.NewRequest(http.MethodPost, "/account/guest", nil))
	require.Equal(t, http.StatusServiceUnavailable, guarded.Code)

	for _, text := range []string{
		"", head, head + "\r\n{", head + "no header\r\n" + body, head + "Origin: https://other.test\r\n" + body,
		"POST /account/info HTTP/1.1\r\nHost: game\r\n\r\n", "GET /gate HTTP/1.1\r\nHost: game\r\n\r\n",
	} {
		passesOn(text)
	}

	client, accepted := arrivedRequest(t, head+"Origin: https://page.test\r\n"+body)
	require.True(t, s.shed(accepted))
	response, err := http.ReadResponse(bufio.NewReader(client), nil)
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusServiceUnavailable, response.StatusCode)
	require.True(t, response.Close)
	require.Equal(t, "https://page.test", response.Header.Get("Access-Control-Allow-Origin"))
	require.JSONEq(t, `{"code":"busy","error":"the server is full, please wait","retryAfter":`+response.Header.Get("Retry-After")+`}`, string(text))
}
