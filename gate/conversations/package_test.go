// SPDX-License-Identifier: MIT

package conversations

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/coder/websocket"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
)

// TestUnityPackage: Unity passes over the files of a package that have no .meta file, or one
// with the id of another.
func TestUnityPackage(t *testing.T) {
	const root = "../../clients/cs"
	id := regexp.MustCompile(`(?m)^guid: ([0-9a-f]{32})$`)
	known := make(map[string]string)
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || path == root {
			return err
		}
		if strings.HasSuffix(path, "~") {
			return fs.SkipDir // Unity does not see these
		}
		if strings.HasPrefix(d.Name(), ".") {
			return nil // nor these
		}
		if of, isMeta := strings.CutSuffix(path, ".meta"); isMeta {
			_, err := os.Stat(of)
			return err
		}
		meta, err := os.ReadFile(path + ".meta")
		if err != nil {
			return err
		}
		found := id.FindSubmatch(meta)
		require.NotNil(t, found, path)
		require.Empty(t, known[string(found[1])], "%s has the id of this", path)
		known[string(found[1])] = path
		return nil
	})
	require.NoError(t, err)
	require.NotEmpty(t, known)
}

// TestBrowserSocket runs the part of the package that is JavaScript, for WebGL builds.
func TestBrowserSocket(t *testing.T) {
	t.Parallel()
	if !has(t, "node", "", "") {
		t.Skip("no node")
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ws, err := websocket.Accept(w, r, &websocket.AcceptOptions{Subprotocols: []string{gate.Subprotocol}})
		if err != nil {
			return
		}
		ws.SetReadLimit(-1)
		for {
			sort, data, err := ws.Read(r.Context())
			if err != nil || ws.Write(r.Context(), sort, data) != nil {
				return
			}
		}
	}))
	defer server.Close()
	out, err := exec.CommandContext(t.Context(), "node", "--experimental-websocket", "--no-warnings",
		"../../clients/cs/Tests~/browser.mjs", "ws"+strings.TrimPrefix(server.URL, "http")).CombinedOutput()
	require.NoError(t, err, "%s", out)
}
