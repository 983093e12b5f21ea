// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// online runs a command in this process, and returns its output followed by its error.
func online(ctx context.Context, to, words string) string {
	var out strings.Builder
	if err := commands.Run(ctx, commands.Online(), append(strings.Fields(words), "-to", to), commands.Env{Out: &out}); err != nil {
		out.WriteString("failed: " + err.Error())
	}
	return out.String()
}

// askAdmin sends a request without a socket: a POST if it has a body.
func askAdmin(s *server.Server, path, body string) string {
	r, w := httptest.NewRequest(http.MethodPost, "http://localhost/admin/"+path, strings.NewReader(body)), httptest.NewRecorder()
	if body == "" {
		r.Method = http.MethodGet
	}
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set("Content-Type", "application/json")
	s.AdminHandler().ServeHTTP(w, r)
	return w.Body.String()
}

func inDevCluster(t *testing.T, test func(t *testing.T, c *troupetest.Cluster)) {
	synctest.Test(t, func(t *testing.T) {
		test(t, troupetest.Start(t, troupetest.Config{Nodes: 4, Voters: 3, Disk: true, Server: func(int) server.Config {
			return server.Config{}
		}}))
	})
}

func TestLoggedErrorLastsUntilAcknowledged(t *testing.T) {
	cfg := game(t.TempDir())
	cfg.Dev, cfg.DB.Logger = true, slog.New(slog.DiscardHandler)
	s := start(t, cfg)
	restart := func() {
		s.Abort()
		s = start(t, cfg)
	}
	run := func(words string) string { return online(t.Context(), s.AdminURL()+"/admin", words) }
	s.Config().DB.Logger.Error("orm: an actor has ended, and its last changes are lost", "owner", "counter/1")
	restart()
	found := s.Admin().Findings()
	require.Len(t, found, 1)
	require.Equal(t, "data", found[0].Rule)
	require.Regexp(t, found[0].ErrorID+".* 1x .*are lost\n  owner: counter/1", run("errors"))
	require.Regexp(t, "^failed: .*nothing was acknowledged", run("errors acknowledge 1234"))
	require.Contains(t, run("errors acknowledge "+strings.ToUpper(found[0].ErrorID)), "Acknowledged")
	restart()
	require.Contains(t, run("errors"), "No logged error")
}

func TestAcknowledgmentReachesAllNodes(t *testing.T) {
	inDevCluster(t, func(t *testing.T, c *troupetest.Cluster) {
		c.Node(1).Logger().Error("shop: closed")
		c.Node(3).Logger().Error("shop: closed")
		id := c.Server(1).Admin().Findings()[0].ErrorID
		require.Contains(t, askAdmin(c.Server(0), "_logged-errors/acknowledge", `{"id":"`+id+`"}`), "on n1, n3.")
		require.Empty(t, c.Server(3).Admin().Findings())
		c.Node(3).Logger().Error("shop: closed")
		require.Len(t, c.Server(3).Admin().Findings(), 1)
	})
}

func TestRemediesOfCommands(t *testing.T) {
	url := start(t, parse(t, game(t.TempDir()), "-dev")).AdminURL()
	out := online(t.Context(), url+"/admin", "stub enable evnt")
	require.Contains(t, out, "unknown kind")
	require.NotContains(t, out, "-to")
	require.Contains(t, online(t.Context(), url, "stub enable evnt"), "-to needs")
	require.Contains(t, online(t.Context(), url+"/admin/queue", "voters"), "-to needs")
	require.Contains(t, online(t.Context(), url+"/admin", "reindex"), "Nothing was changed")

	ctx, interrupt := context.WithCancel(t.Context())
	slow := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		interrupt()
		<-r.Context().Done()
	}))
	defer slow.Close()
	require.Regexp(t, "^failed: interrupted", online(ctx, slow.URL, "voters"))
}

func TestRepeatedCommandsChangeNothing(t *testing.T) {
	inDevCluster(t, func(t *testing.T, c *troupetest.Cluster) {
		for _, body := range []string{`{"command":"upgrade hold"}`, `{"command":"upgrade confirm"}`, `{"command":"voters add","args":["n9"]}`} {
			require.NotRegexp(t, "error|Nothing", askAdmin(c.Server(3), "_commands/run", body))
			time.Sleep(2 * time.Second)
			require.Contains(t, askAdmin(c.Server(3), "_commands/run", body), "Nothing was changed")
		}
	})
}

func TestCheckRestart(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inDevCluster(t, func(t *testing.T, c *troupetest.Cluster) {
		check := func() string { return askAdmin(c.Server(3), "_commands/check-restart", "") }
		require.Contains(t, check(), "One node can be stopped")
		c.Crash(1)
		require.Regexp(t, `"ready":false.*n1`, check(), "its lease has not expired yet")
		time.Sleep(time.Minute)
		require.Contains(t, check(), "the voter n1 is down")
		c.Restart(1)
		time.Sleep(5 * time.Second)
		require.Contains(t, check(), `"ready":true`)
	})
}

func TestCheckRestartWaits(t *testing.T) {
	replies := make(chan commands.RestartCheck, 3)
	replies <- commands.RestartCheck{Text: "behind"}
	replies <- commands.RestartCheck{Text: "behind"}
	replies <- commands.RestartCheck{Ready: true, Text: "All nodes are ready."}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		assert.NoError(t, json.NewEncoder(w).Encode(<-replies))
	}))
	defer node.Close()
	require.Equal(t, "failed: do not stop another node: behind", online(t.Context(), node.URL, "check-restart -wait 0"))
	require.Regexp(t, "^Waiting: behind\nAll nodes are ready", online(t.Context(), node.URL, "check-restart"))
}
