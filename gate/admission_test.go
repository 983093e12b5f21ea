// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/admission"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// TestLoginAtTheCeiling: who does not get in hears when to come back, and who is in can resume.
func TestLoginAtTheCeiling(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	addr := listenTCP(t, g)
	var welcome frame.Welcome
	for id := range int64(admission.CapMinSessions + 1) {
		c := dialRaw(t, addr)
		welcome = c.login(troupe.ID("player", 100+id))
		_ = c.Close()
	}
	for range 2 {
		g.sessionCap.Note(time.Hour, true, admission.CapMinSessions) // however long this test takes, it has not risen
	}
	c := dialRaw(t, addr)
	c.send((&frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(player7)}).Append(nil))
	require.GreaterOrEqual(t, c.expectGoodbye(frame.ReasonBusy).RetryMillis, uint64(1000))
	dialRaw(t, addr).resume(welcome, 0)
}

// TestLoginRequestEndsWithItsConnection: net/http notices a closed connection only after the body has been read.
func TestLoginRequestEndsWithItsConnection(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(c *Config) { c.overloaded = func() bool { return true } })
	ended := make(chan error, 1)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		g.queueLogin(w, r)
		ended <- r.Context().Err()
	}))
	defer web.Close()
	conn, err := net.Dial("tcp", web.Listener.Addr().String())
	require.NoError(t, err)
	_, err = io.WriteString(conn, "POST /login HTTP/1.1\r\nHost: game\r\nContent-Length: 2\r\n\r\n{}")
	require.NoError(t, err)
	require.NoError(t, conn.Close())
	require.ErrorIs(t, <-ended, context.Canceled)
}

func TestQueuedLoginKeepsItsBody(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	for _, size := range []int{0, 10, maxHelloBytes, 2 * maxHelloBytes} {
		sent := strings.Repeat("x", size)
		request := httptest.NewRequest(http.MethodPost, "/login", strings.NewReader(sent))
		require.True(t, g.queueLogin(httptest.NewRecorder(), request))
		g.loginQueue.Leave()
		body, err := io.ReadAll(request.Body)
		require.NoError(t, err)
		require.Equal(t, sent, string(body))
	}
}
