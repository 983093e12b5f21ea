// SPDX-License-Identifier: MIT

package httpmail

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/server"
)

const (
	testKey = "re_test_key"
	gameURL = "https://game.example"
	link    = gameURL + "/#reset=token"
)

// game is a server whose mail service is an imitation on loopback, with TLS.
type game struct {
	*server.Server
	log   strings.Builder
	mails chan string
}

func newGame(t *testing.T, cfg server.Config, key, from string) (*game, error) {
	t.Setenv("MAIL_API_KEY", key)
	t.Setenv("MAIL_FROM", from)
	g := &game{mails: make(chan string, 10)}
	service := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, http.MethodPost, r.Method)
		assert.Equal(t, "application/json", r.Header.Get("Content-Type"))
		assert.Equal(t, "Bearer "+testKey, r.Header.Get("Authorization"))
		body, _ := io.ReadAll(r.Body)
		g.mails <- string(body)
		fmt.Fprint(w, `{"id":"1"}`)
	}))
	t.Cleanup(service.Close)
	cfg.HTTP, cfg.AdminHTTP, cfg.DataDir = "127.0.0.1:0", "off", t.TempDir()
	cfg.Parts = []server.Part{part(service.URL, service.Client().Transport)}
	cfg.Node.Logger = slog.New(slog.NewTextHandler(&g.log, nil))
	var err error
	g.Server, err = server.New(t.Context(), cfg)
	if err == nil {
		t.Cleanup(func() { require.NoError(t, g.Stop(context.Background())) })
	}
	return g, err
}

func (g *game) send(t *testing.T, to string) error {
	return Send(server.NewContext(t.Context(), g.Server), to, "重置\r\n密码", link)
}

func (g *game) canMail() string {
	w := httptest.NewRecorder()
	g.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/can-mail", nil))
	return w.Body.String()
}

func TestSend(t *testing.T) {
	g, err := newGame(t, server.Config{URL: gameURL}, ` "`+testKey+"\"\n", `"My Game" <g@game.example>`)
	require.NoError(t, err)
	require.Equal(t, "true", g.canMail())
	require.NoError(t, g.send(t, "a+1@mail.test"))
	require.JSONEq(t, `{"from":"\"My Game\" <g@game.example>","to":["a+1@mail.test"],"subject":"重置 密码","text":"`+link+`"}`, <-g.mails)
	require.NotContains(t, g.log.String(), link)

	for _, to := range []string{"", "a", "a@mail.test,b@mail.test", "a<b@mail.test>"} {
		require.ErrorContains(t, g.send(t, to), "not one e-mail address", to)
	}
	require.ErrorContains(t, Send(t.Context(), "a@mail.test", "", ""), "server.NewContext")
}

func TestDevelopmentServerOnlyLogs(t *testing.T) {
	g, err := newGame(t, server.Config{Dev: true}, testKey, "g@game.example")
	require.NoError(t, err)
	require.NoError(t, g.send(t, "a@mail.test"))
	require.Contains(t, g.log.String(), link)
	require.Empty(t, g.mails)
}

func TestMissingSettings(t *testing.T) {
	g, err := newGame(t, server.Config{URL: gameURL}, "", "")
	require.NoError(t, err)
	require.Equal(t, "false", g.canMail())
	require.ErrorIs(t, g.send(t, "a@mail.test"), errNoKey)
	require.Contains(t, g.log.String(), "MAIL_API_KEY")

	_, err = newGame(t, server.Config{URL: gameURL}, testKey, "My Game")
	require.ErrorContains(t, err, "MAIL_FROM")
	_, err = newGame(t, server.Config{PlainText: true}, testKey, "g@game.example")
	require.ErrorContains(t, err, "PUBLIC_URL")
}

// failingService fails a number of requests, and then accepts. It uses no network, so it runs in virtual time.
type failingService struct {
	failures, status int
	body             string
}

func (f *failingService) RoundTrip(*http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if f.failures == 0 {
		fmt.Fprint(w, `{"id":"1"}`)
		return w.Result(), nil
	}
	f.failures--
	w.Header().Set("Retry-After", "4")
	w.WriteHeader(f.status)
	fmt.Fprint(w, f.body)
	return w.Result(), nil
}

// slowService accepts each mail, but its first response never arrives.
type slowService struct{ accepted int }

func (s *slowService) RoundTrip(r *http.Request) (*http.Response, error) {
	s.accepted++
	if s.accepted == 1 {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	return new(failingService).RoundTrip(r)
}

// TestSendAfterATimeout: the mail may have been sent, so only the caller repeats it.
func TestSendAfterATimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		service := new(slowService)
		send := resend{key: testKey, transport: service}.send
		require.ErrorIs(t, send(t.Context(), "a@mail.test", "Reset", link), context.DeadlineExceeded)
		require.Equal(t, 1, service.accepted)
		require.NoError(t, send(t.Context(), "a@mail.test", "Reset", link))
		require.Equal(t, 2, service.accepted)
	})
}

func TestFailures(t *testing.T) {
	const limited = `{"name":"rate_limit_exceeded"}`
	const echo = `{"name":"validation_error","message":"` + testKey + ` a@mail.test ` + link + `"}`
	for _, c := range []struct {
		service failingService
		takes   time.Duration
		err     string
	}{
		{failingService{2, 429, limited}, 8 * time.Second, ""},
		{failingService{99, 429, limited}, timeout, "rate_limit_exceeded"},
		{failingService{1, 429, `{"name":"daily_quota_exceeded"}`}, 0, "daily_quota_exceeded"},
		{failingService{1, 422, echo}, 0, "422: validation_error: [hidden] [hidden] [hidden]"},
		{failingService{1, 502, "<html>"}, 0, "status 502"},
		{failingService{1, 200, "{}"}, 0, "status 200"},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			err := resend{key: testKey, transport: &c.service}.send(t.Context(), "a@mail.test", "Reset", link)
			require.Equal(t, c.takes, time.Since(start))
			if c.err == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.err)
			}
		})
	}
}
