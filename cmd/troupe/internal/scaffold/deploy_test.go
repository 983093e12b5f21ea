// SPDX-License-Identifier: MIT

//go:build unix

package scaffold

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

const adminToken = "0123456789abcdef"

// TestDeployment starts the game as its Dockerfile and the manual's systemd unit do, and stops it as
// they do. Only directories and ports are replaced.
func TestDeployment(t *testing.T) {
	testlevel.Long(t, "builds the game")
	program := filepath.Join(t.TempDir(), templateName)
	require.NoError(t, proctest.Build(t.Context(), program, "./_game"))
	entryPoint := strings.Fields(strings.NewReplacer(`"`, "", ",", "").Replace(find(t, "_game/Dockerfile", `ENTRYPOINT \["/bin/mygame",(.*)\]`)))
	container := append([]string{program}, entryPoint...)

	t.Run("the image leaves the port to the platform", func(t *testing.T) {
		require.Equal(t, find(t, "_game/Dockerfile", `EXPOSE (\d+)`), find(t, "_game/Dockerfile", `ENV PORT=(\d+)`))
		require.NotRegexp(t, `(?m)^(CMD|VOLUME)|--mount`, find(t, "_game/Dockerfile", `(?s)(.*)`))
	})
	t.Run("systemd", func(t *testing.T) {
		execStart := find(t, "../../../../docs/operate/systemd.md", `ExecStart=/usr/local/bin/mygame((?:.*\\\n)*.*)`)
		unit := strings.Fields(strings.ReplaceAll(execStart, "\\\n", " "))
		s := newTestServer(t)
		s.start(slices.Concat([]string{program}, unit, []string{"-http", s.addr}))
		require.FileExists(t, filepath.Join(s.data, "admin.sock"))
		require.NotContains(t, s.stop(), "PORT is set")
	})
	onLastingDisk := slices.Concat(container, []string{"-db", "/data/mygame.db"}) // a test cannot mount a volume
	t.Run("container without a database", func(t *testing.T) {
		s := newTestServer(t)
		printed, err := s.command(container, s.portVariable).CombinedOutput()
		require.Error(t, err)
		require.Contains(t, string(printed), "set DATABASE_URL")
	})
	t.Run("container with a lasting disk", func(t *testing.T) {
		s := newTestServer(t)
		s.start(onLastingDisk, s.portVariable)
		require.FileExists(t, filepath.Join(s.data, "admin.sock"))
		require.FileExists(t, filepath.Join(s.data, "mygame.db"))
		require.Equal(t, http.StatusNotFound, s.status("/admin/api/cluster", ""))
		require.Contains(t, s.stop(), "timeout=8s")
	})
	t.Run("console behind the token", func(t *testing.T) {
		s := newTestServer(t)
		s.start(onLastingDisk, s.portVariable, "ADMIN_TOKEN="+adminToken+"\n", "PUBLIC_URL=game.example")
		require.Equal(t, http.StatusUnauthorized, s.status("/admin/api/cluster", ""))
		require.Equal(t, http.StatusUnauthorized, s.status("/admin/api/cluster", adminToken+"0"))
		require.Equal(t, http.StatusOK, s.status("/admin/api/cluster", adminToken))
		require.NotContains(t, s.stop(), adminToken)
	})
	t.Run("flags override variables", func(t *testing.T) {
		s := newTestServer(t)
		flags := []string{"-http", s.addr, "-db", "/data/other.db", "-stop-timeout", "20s"}
		s.start(slices.Concat(container, flags), newTestServer(t).portVariable, "DATABASE_URL=unknown://db/game")
		require.FileExists(t, filepath.Join(s.data, "other.db"))
		require.Contains(t, s.stop(), "timeout=20s")
	})
	t.Run("bad mail settings", func(t *testing.T) {
		s := newTestServer(t)
		cmd := exec.CommandContext(t.Context(), program, "-http", s.addr, "-admin", "off")
		cmd.Dir, cmd.Env = s.data, []string{"PUBLIC_URL=game.example", "SMTP_ADDR=127.0.0.1:25"}
		printed, err := cmd.CombinedOutput()
		require.Error(t, err)
		require.Contains(t, string(printed), "SMTP_FROM is empty")
	})
	t.Run("bad variable", func(t *testing.T) {
		cmd := exec.CommandContext(t.Context(), program)
		cmd.Dir, cmd.Env = t.TempDir(), []string{"PORT=http"}
		printed, err := cmd.CombinedOutput()
		require.Error(t, err)
		require.Contains(t, string(printed), `the environment variable PORT is "http"; want a number`)
	})
}

// find returns the first group of a pattern in a file.
func find(t *testing.T, file, pattern string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	found := regexp.MustCompile(pattern).FindSubmatch(text)
	require.NotNil(t, found, "%s has no %s", file, pattern)
	return string(found[1])
}

// testServer is one process of the game.
type testServer struct {
	t                        *testing.T
	group                    *proctest.Group
	data, addr, portVariable string
}

func newTestServer(t *testing.T) *testServer {
	port := proctest.ReservePorts(t, 1)
	group := proctest.ForTest(t)
	return &testServer{t: t, group: group, data: group.Dir, addr: proctest.Addr(port), portVariable: fmt.Sprint("PORT=", port)}
}

// command returns a command with only these variables, and with the directories of s.
func (s *testServer) command(command []string, variables ...string) *exec.Cmd {
	directories := strings.NewReplacer("/data", s.data, "/var/lib/mygame", s.data, "/run/mygame", s.data)
	cmd := exec.Command(command[0], "-admin", "127.0.0.1:0")
	for _, arg := range command[1:] {
		cmd.Args = append(cmd.Args, directories.Replace(arg))
	}
	cmd.Env = append([]string{}, variables...)
	return cmd
}

// start runs a command, and waits until the players' port reports readiness.
func (s *testServer) start(command []string, variables ...string) {
	s.t.Helper()
	_, err := s.group.Start(s.command(command, variables...), "game")
	require.NoError(s.t, err)
	require.NoError(s.t, s.group.AwaitReady(s.t.Context(), "game", time.Minute, s.addr))
}

// stop returns the log after a graceful shutdown.
func (s *testServer) stop() string {
	s.t.Helper()
	require.NoError(s.t, s.group.Shutdown(syscall.SIGTERM, "game"))
	return s.group.Log("game")
}

func (s *testServer) status(path, token string) int {
	s.t.Helper()
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, "http://"+s.addr+path, nil)
	require.NoError(s.t, err)
	if token != "" {
		request.SetBasicAuth("", token)
	}
	response, err := http.DefaultClient.Do(request)
	require.NoError(s.t, err)
	require.NoError(s.t, response.Body.Close())
	return response.StatusCode
}
