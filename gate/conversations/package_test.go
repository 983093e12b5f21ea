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
	rules := regexp.MustCompile(`[0-9a-f]{32}`).FindString(readText(t, root+"/Editor/MonoLinkerRules.cs"))
	require.Equal(t, "MonoLinkerRules.xml", filepath.Base(known[rules]), "the editor script finds its rules by their id")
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
	for _, platform := range []string{"browser", "minigame"} {
		out, err := exec.CommandContext(t.Context(), "node",
			"../../clients/cs/Tests~/browser.mjs", "ws"+strings.TrimPrefix(server.URL, "http"), platform).CombinedOutput()
		require.NoError(t, err, "%s: %s", platform, out)
	}
}

// A build links only the plugins that are enabled for its platform, and a package from git is read-only.
func TestPluginPlatforms(t *testing.T) {
	files, err := filepath.Glob("../../clients/cs/Runtime/*/*.jslib.meta")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		meta, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, platform := range []string{"WebGL", "WeixinMiniGame"} {
			require.Regexp(t, platform+": "+platform+`\s+second:\s+enabled: 1`, string(meta), file)
		}
	}
}
