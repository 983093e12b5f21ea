// SPDX-License-Identifier: MIT

package server_test

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/examples/mmo/server"
)

func TestDeprecatedGMRoutes(t *testing.T) {
	dir := t.TempDir()
	s := startWith(t, server.Config{Nodes: 1, TTL: patience, CallTimeout: patience, ContentDir: dir})
	defer stop(t, s)
	defer http.DefaultClient.CloseIdleConnections()
	token := s.GMToken()
	expect := func(token, path, body string, status int, want string) {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL()+path, strings.NewReader(body))
		require.NoError(t, err)
		r.Header.Set("X-GM-Token", token)
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded") // as curl -d sends it
		response, err := http.DefaultClient.Do(r)
		require.NoError(t, err)
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		require.Equal(t, status, response.StatusCode, "%s", text)
		require.Contains(t, string(text), want)
	}
	_, _, err := s.Login(t.Context(), "Ann", "secret")
	require.NoError(t, err)

	const grant = `{"kind":"player","player":"ann","method":"Grant","args":[100,0,0]}`
	expect("guess", "/api/gm", grant, http.StatusForbidden, "X-GM-Token")
	expect(token, "/api/gm", grant, http.StatusOK, `{"result":[600]}`)
	expect(token, "/api/gm", `{"kind":"zone","id":1,"method":"Spawn","args":[1,1,200,200]}`, http.StatusOK, `{"result":[`)
	expect(token, "/api/gm", `{"kind":"player","player":"ann","method":"Fly"}`, http.StatusBadRequest, "unknown method")
	expect(token, "/api/gm", strings.Replace(grant, `"player":`, `"playr":`, 1), http.StatusBadRequest, "playr")
	expect(token, "/api/gm", `{"kind":"rollout","key":"tables","method":"Change","args":[{"Undo":true}]}`, http.StatusBadRequest, "internal kind")

	items, err := os.ReadFile("../content/testdata/json/items.json")
	require.NoError(t, err)
	write := func(text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "items.json"), []byte(text), 0o600))
	}
	write(strings.Replace(string(items), `"price": 12`, `"price": 20`, 1))
	expect("", "/api/reload", "", http.StatusForbidden, "X-GM-Token")
	expect(token, "/api/reload", "", http.StatusNoContent, "")
	require.EqualValues(t, 20, s.Tables().Items[1].Price)
	write("[")
	expect(token, "/api/reload", "", http.StatusBadRequest, "items.json")
}
