// SPDX-License-Identifier: MIT

// Package systemtest tests accounts with real servers, an OpenID provider and the clients of all
// languages. It is outside the module account, so that games do not depend on any of these.
package systemtest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/chaos/systemtest/testgame"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/server"
)

const (
	password = "correct horse"
	patience = 2 * time.Minute
)

type (
	fields  = map[string]any
	request = client.AccountRequest
)

// transcript collects the outputs of a server.
type transcript struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *transcript) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(b)
}

func (s *transcript) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

type game struct {
	*server.Server
	t   *testing.T
	out *transcript
}

func start(t *testing.T, accounts account.Config, change func(*server.Config)) *game {
	t.Helper()
	g, cfg := &game{t: t, out: new(transcript)}, testgame.Server(accounts)
	cfg.HTTP, cfg.AdminHTTP, cfg.DataDir, cfg.Node.CallTimeout = "127.0.0.1:0", "127.0.0.1:0", t.TempDir(), patience
	cfg.Node.Logger = slog.New(slog.NewTextHandler(g.out, &slog.HandlerOptions{Level: slog.LevelDebug}))
	if change != nil {
		change(&cfg)
	}
	cfg.Dev = cfg.Proxies == nil // a test of production names a proxy
	var err error
	g.Server, err = server.New(t.Context(), cfg)
	require.NoError(t, err)
	require.NoError(t, g.Start(t.Context()))
	t.Cleanup(g.stop)
	return g
}

func (g *game) stop() {
	http.DefaultClient.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	require.NoError(g.t, g.Stop(ctx))
}

func (g *game) device() *client.Account { return &client.Account{URL: g.URL()} }

// do performs an action that must succeed.
func (g *game) do(device *client.Account, action string, r request) account.Account {
	g.t.Helper()
	var reply struct{ Account account.Account }
	require.NoError(g.t, device.Do(g.t.Context(), action, r, &reply))
	return reply.Account
}

func (g *game) play(device *client.Account) *client.Client {
	g.t.Helper()
	session, err := client.Dial(g.t.Context(), client.Config{Login: device.Login, CallTimeout: patience})
	require.NoError(g.t, err)
	g.t.Cleanup(func() { _ = session.Close() })
	return session
}

func (g *game) introduce(id int64) {
	g.t.Helper()
	require.NoError(g.t, g.Node().Call(g.t.Context(), troupe.ID("player", id), "Introduce", nil))
}

// admin sends a request to the admin server, and adds the response to the transcript.
func (g *game) admin(method, path string, body any) string {
	g.t.Helper()
	data, err := json.Marshal(body)
	require.NoError(g.t, err)
	r, err := http.NewRequestWithContext(g.t.Context(), method, g.AdminURL()+"/admin/"+path, bytes.NewReader(data))
	require.NoError(g.t, err)
	r.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(r)
	require.NoError(g.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(g.t, err)
	fmt.Fprintf(g.out, "%s %s: %s\n", method, path, text)
	return strings.TrimSpace(string(text))
}

func until(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !done(); time.Sleep(50 * time.Millisecond) {
		require.True(t, time.Now().Before(end), "still waiting for %s", what)
	}
}
