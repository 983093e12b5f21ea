// SPDX-License-Identifier: MIT

package server_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/server"
)

// web/test/origin.mjs checks in a browser that scripts cannot read the key.
func TestScriptsOfTheGameCannotUseTheOperatorsLogin(t *testing.T) {
	const ann, bob = "0123456789abcdef", "fedcba9876543210"
	tokens := filepath.Join(t.TempDir(), "tokens")
	require.NoError(t, os.WriteFile(tokens, []byte("ann operate "+ann+"\nbob look "+bob), 0o600))
	newNode := func() *server.Server {
		return start(t, parse(t, game(t.TempDir()), "-admin-public -admin-tokens "+tokens))
	}
	s := newNode()
	// send acts as a browser. An empty destination stands for one without TLS.
	send := func(token, method, path, destination string) *httptest.ResponseRecorder {
		r, w := httptest.NewRequest(method, path, nil), httptest.NewRecorder()
		r.SetBasicAuth("", token)
		r.Header.Set("User-Agent", "Mozilla/5.0")
		r.Header.Set("Content-Type", "application/json")
		if destination != "" {
			r.Header.Set("User-Agent", "chosen by the script")
			r.Header.Set("Sec-Fetch-Site", "same-origin")
			r.Header.Set("Sec-Fetch-Dest", destination)
		}
		s.Handler().ServeHTTP(w, r)
		return w
	}
	open := func(token, path string) (target string) {
		_, target, _ = strings.Cut(send(token, "GET", path, "document").Body.String(), `replace("`)
		target, _, _ = strings.Cut(target, `"`)
		return target
	}

	own := open(ann, "/admin/")
	require.Equal(t, "../"+own+"queue/?a=1", open(ann, "/admin/queue/?a=1"))
	require.Equal(t, "../"+own, open(ann, "/admin/~outdated/"))
	require.NotContains(t, send(ann, "GET", "/admin/<b>/?</script><b>", "document").Body.String(), "<b>")
	require.Equal(t, http.StatusUnauthorized, send("wrong", "GET", "/admin/", "document").Code)
	for _, c := range [][3]string{
		{"GET", "/admin/desk.json", "empty"},
		{"GET", "/admin/desk.json", ""},
		{"GET", "/admin/desk.json", "document"},
		{"GET", "/admin/api/stack/player/", "document"},
		{"GET", "/admin/", "empty"},
		{"GET", "/admin/", "iframe"},
		{"GET", "/admin/", ""},
		{"GET", "/admin/~/desk.json", "empty"},
		{"GET", "/admin/" + open(bob, "/admin/") + "desk.json", "empty"},
		{"POST", "/admin/_commands/run", "empty"},
		{"POST", "/admin/", "document"},
	} {
		w := send(ann, c[0], c[1], c[2])
		require.Equal(t, http.StatusForbidden, w.Code, c)
		require.NotContains(t, w.Body.String(), own, c)
	}

	s = newNode() // as after a deploy
	require.Contains(t, send(ann, "GET", "/admin/"+own+"desk.json", "empty").Body.String(), `"user":"ann"`)
}
