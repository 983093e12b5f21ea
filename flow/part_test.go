// SPDX-License-Identifier: MIT

package flow_test

import (
	"flag"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestPart(t *testing.T) {
	dir := t.TempDir()
	assemble := func() (*server.Server, error) {
		cfg := server.Config{Offline: true, DataDir: t.TempDir(), Parts: []server.Part{flow.Part(flow.Config{})}}
		fs := flag.NewFlagSet("", flag.ContinueOnError)
		cfg.RegisterFlags(fs)
		require.NoError(t, fs.Parse([]string{"-charts", dir}))
		return server.New(t.Context(), cfg)
	}
	s, err := assemble()
	require.NoError(t, err)
	charts, _ := troupe.Service[*flow.Charts](s.Node())
	require.Equal(t, dir, charts.Dir())
	require.NotNil(t, flow.Applied(s.Node()))
	require.NoError(t, s.Stop(t.Context()))

	require.NoError(t, os.WriteFile(filepath.Join(dir, "broken.json"), []byte("{"), 0o600))
	_, err = assemble()
	require.ErrorContains(t, err, `part "charts"`)
	require.ErrorContains(t, err, "broken")
}

func TestChartCommands(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		c := troupetest.Start(t, troupetest.Config{Server: func(int) server.Config {
			return server.Config{Parts: []server.Part{flow.Part(flow.Config{
				Palettes: []flow.Palette{denPalette(true)}, Dir: dir, Files: fstest.MapFS{"wolf.json": {Data: []byte(naps)}, "bear.json": {Data: []byte(naps)}},
			})}}
		}})
		run := func(command string) string {
			r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "http://localhost/_commands/run", strings.NewReader(`{"command": "`+command+`"}`))
			r.RemoteAddr = "127.0.0.1:1"
			r.Header.Set("Content-Type", "application/json")
			w := httptest.NewRecorder()
			c.Server(0).Admin().ServeHTTP(w, r)
			time.Sleep(time.Minute)
			return w.Body.String()
		}
		active := func() map[string][]byte { return flow.Applied(c.Node(1)).Active().Files }
		edited := wolfSays(`"do": "say", "with": {"text": "b"}`)
		require.NoError(t, flow.Applied(c.Node(0)).Apply(t.Context(), edited, "an older build's", rollout.AtOnce()))
		time.Sleep(time.Minute)
		require.Contains(t, run("charts add-new"), "Added bear.")
		require.Equal(t, edited["wolf.json"], active()["wolf.json"])
		require.Contains(t, active(), "bear.json")

		require.NoError(t, os.WriteFile(filepath.Join(dir, "fox.json"), []byte("{"), 0o600))
		require.Contains(t, run("charts apply"), `{"error":`)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "fox.json"), []byte(naps), 0o600))
		require.Contains(t, run("charts apply"), "Applied 3 chart files.")
		require.Contains(t, active(), "fox.json")
		require.Contains(t, run("charts apply"), "Nothing was changed")
		require.Contains(t, run("charts add-new"), "Nothing was changed")
	})
}
