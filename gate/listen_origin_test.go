// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// askGuard sends a cross-site request to a guarded route that responds with status 200.
func askGuard(t *testing.T, g *Gate, method, origin string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequestWithContext(t.Context(), method, "/account/guest", nil), httptest.NewRecorder()
	r.Header.Set("Origin", origin)
	r.Header.Set("Sec-Fetch-Site", "cross-site")
	g.Guard(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})).ServeHTTP(w, r)
	return w
}

func TestOriginsOfApps(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	for origin := range strings.FieldsSeq("weapp://wechat-game-runtime capacitor://localhost tauri://localhost app://. wss://game.example:443") {
		for method, status := range map[string]int{http.MethodPost: http.StatusOK, http.MethodOptions: http.StatusNoContent} {
			w := askGuard(t, g, method, origin)
			require.Equal(t, status, w.Code, origin)
			require.Equal(t, origin, w.Header().Get("Access-Control-Allow-Origin"))
		}
	}
	for origin := range strings.FieldsSeq(`https://other.example HTTP://other.example https://wechat-game-runtime http://localhost null file://
		file://host ipfs://page chrome-extension://id moz-extension://id blob:https://other.example other.example other.example:443 //other.example`) {
		w := askGuard(t, g, http.MethodPost, origin)
		require.Equal(t, http.StatusForbidden, w.Code, origin)
		require.Contains(t, w.Body.String(), "-origins")
		require.Empty(t, w.Header().Get("Access-Control-Allow-Origin"))
	}
}

func TestRefusedPreflightIsLogged(t *testing.T) {
	log := new(logBuffer)
	g := newTestGate(t, newFakeBackend(), func(c *Config) { c.Logger = slog.New(slog.NewTextHandler(log, nil)) })
	require.Empty(t, askGuard(t, g, http.MethodOptions, "https://html.itch.zone").Header().Get("Access-Control-Allow-Origin"))
	_, line := log.lines("origin")
	require.Contains(t, line, "https://html.itch.zone")
	require.Contains(t, line, "-origins")
}

func TestOriginWithPortAndHostWithout(t *testing.T) {
	for name, test := range map[string]struct {
		origin, pageURL, forwardedFor string
		allowed                       bool
	}{
		"port of the listener": {origin: "http://game.example:8443", allowed: true},
		"port of the proxy":    {origin: "http://game.example:9443", pageURL: "https://game.example:9443", forwardedFor: "192.0.2.1", allowed: true},
		"other port":           {origin: "http://game.example:3000"},
		"other host":           {origin: "http://other.example:8443"},
		"port behind a proxy":  {origin: "http://game.example:8443", forwardedFor: "192.0.2.1"},
	} {
		g := newTestGate(t, newFakeBackend(), func(c *Config) { c.pageURL = test.pageURL })
		ctx := context.WithValue(t.Context(), http.LocalAddrContextKey, &net.TCPAddr{Port: 8443})
		r := httptest.NewRequestWithContext(ctx, http.MethodGet, "https://game.example/gate", nil)
		r.Header.Set("Origin", test.origin)
		r.Header.Set("X-Forwarded-For", test.forwardedFor)
		require.Equal(t, test.allowed, g.allowsPage(r), name)
	}
}
