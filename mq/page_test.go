// SPDX-License-Identifier: MIT

package mq

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
)

// TestPage: the page shows the queue's state. A user with the permission can retry and discard a dead letter, and
// an invalid request is refused with the reason.
func TestPage(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{Tries: 1})
	p.write(1, 2, "bad")
	p.write(1, 2, "good")
	p.want(2, "good")
	ask := func(method, path, body string, v any) int {
		r := httptest.NewRequest(method, "http://localhost/queue/"+path, strings.NewReader(body))
		r.RemoteAddr = "127.0.0.1:5000"
		if body != "" {
			r.Header.Set("Content-Type", "application/json")
		}
		w := httptest.NewRecorder()
		p.desk.ServeHTTP(w, r)
		if v != nil {
			require.NoError(t, json.Unmarshal(w.Body.Bytes(), v), w.Body.String())
		}
		return w.Code
	}
	for _, file := range []string{"", "page.js", "screen.js", "screen.json", "page.css"} {
		require.Equal(t, http.StatusOK, ask("GET", file, "", nil), file)
	}
	var o Overview
	require.True(t, assertSoon(func() bool {
		o = Overview{}
		return ask("GET", "overview", "", &o) == http.StatusOK && o.Ready && o.Dead == 1 && o.Waiting == 0 && o.Reader == p.node.Name()
	}), "%+v", o)
	var dead []DeadLetter
	require.Equal(t, http.StatusOK, ask("GET", "dead", "", &dead))
	require.Len(t, dead, 1)
	require.Equal(t, "a bad one", dead[0].Reason)

	require.Equal(t, http.StatusBadRequest, ask("GET", "dead?from=x", "", nil))
	require.Equal(t, http.StatusBadRequest, ask("POST", "again", `{"number":`, nil))
	require.Equal(t, http.StatusOK, ask("POST", "again", `{"number": 1, "why": "mended"}`, nil))
	require.Equal(t, http.StatusOK, ask("POST", "again", `{"number": 1}`, nil), "somebody else was faster")
	require.True(t, assertSoon(func() bool {
		return ask("GET", "dead", "", &dead) == http.StatusOK && len(dead) == 1 && dead[0].Number == 2
	}))
	require.Equal(t, http.StatusOK, ask("POST", "away", `{"number": 2}`, nil))
	require.Equal(t, http.StatusOK, ask("GET", "dead", "", &dead))
	require.Empty(t, dead)
}

func TestPageWithoutAnAdminServer(t *testing.T) {
	t.Parallel()
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	queue, err := Join(node, Config{Servers: []string{"nats://" + proctest.Addr(freePorts(t, 1)[0])}, ServersSync: true})
	require.NoError(t, err)
	defer func() { require.NoError(t, queue.Stop(t.Context())) }()
	for path, want := range map[string]string{"GET /overview": `"trouble"`, "GET /dead": "admin.Join", "POST /again": "admin.Join"} {
		method, target, _ := strings.Cut(path, " ")
		response := httptest.NewRecorder()
		Handler(queue).ServeHTTP(response, httptest.NewRequest(method, target, nil))
		require.Contains(t, response.Body.String(), want, path)
	}
}
