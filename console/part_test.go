// SPDX-License-Identifier: MIT

package console_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// TestPart: Find reaches its server, and Drain shuts down the named server, not the process.
func TestPart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Server: func(int) server.Config {
			return server.Config{Name: "mygame", Parts: []server.Part{console.Part(console.Config{
				Find: func(ctx context.Context, _ string) ([]console.Found, error) {
					return []console.Found{{Ref: troupe.ID("player", 1), Name: "on " + server.FromContext(ctx).Node().Name()}}, nil
				},
			})}}
		}})
		request := func(method, path, body string) string {
			r, w := httptest.NewRequestWithContext(t.Context(), method, "http://localhost"+path, strings.NewReader(body)), httptest.NewRecorder()
			r.RemoteAddr = "127.0.0.1:1"
			r.Header.Set("Content-Type", "application/json")
			c.Server(0).Admin().ServeHTTP(w, r)
			require.Equal(t, http.StatusOK, w.Code, w.Body.String())
			return w.Body.String()
		}
		require.Contains(t, request(http.MethodGet, "/api/cluster", ""), `"name":"mygame"`)
		require.Contains(t, request(http.MethodGet, "/api/find?q=ann", ""), "on n0")
		request(http.MethodPost, "/api/act", `{"do":"drain","node":"n2"}`)
		<-c.Server(2).Done()
	})
}
