// SPDX-License-Identifier: MIT

package main

import (
	"bufio"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// childEnv makes the test binary the program itself.
const childEnv = "ROOM_CHILD"

func TestMain(m *testing.M) {
	if os.Getenv(childEnv) != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// start runs the program in a directory, and returns its address.
func start(t *testing.T, addr, dir string) (*exec.Cmd, string) {
	t.Helper()
	program, err := os.Executable()
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), program, "-http", addr, "-admin", "off")
	cmd.Dir = dir
	cmd.Env, cmd.Stderr = append(os.Environ(), childEnv+"=1"), os.Stderr
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Process.Kill() }) // it may have ended
	line, err := bufio.NewReader(out).ReadString('\n')
	require.NoError(t, err)
	_, url, _ := strings.Cut(line, ":")
	return cmd, strings.TrimSpace(url)
}

// connect logs Ann in to the program as a new guest.
func connect(t *testing.T, url string) *pupil {
	ann, device := &pupil{t: t}, &client.Account{URL: url}
	session, err := client.Dial(t.Context(), client.Config{OnPush: ann.push, Login: device.Login})
	require.NoError(t, err)
	t.Cleanup(func() { _ = session.Close() }) // the program may have ended
	ann.use(session)
	require.NoError(t, ann.Rename(t.Context(), "Ann"))
	return ann
}

// TestRestart: Ctrl-C ends the program within a second during a game. The game continues after a restart, also
// after kill -9.
func TestRestart(t *testing.T) {
	testlevel.Long(t, "plays for some seconds")
	dir := t.TempDir()
	cmd, url := start(t, "127.0.0.1:0", dir)
	ann := connect(t, url)
	require.NoError(t, ann.PlayWithFriends(t.Context())) // alone, without the wait for a match
	ann.await("the game", seated)
	ann.moves(4)

	for _, end := range []os.Signal{os.Interrupt, os.Kill} {
		before, game := ann.sees()
		begun := time.Now()
		require.NoError(t, cmd.Process.Signal(end))
		err := cmd.Wait()
		if end == os.Interrupt {
			require.NoError(t, err)
			t.Log("ended after", time.Since(begun))
			// The race detector takes a second of its own, and machines are busy.
			require.Less(t, time.Since(begun), 20*time.Second)
		}
		begun = time.Now()
		cmd, _ = start(t, strings.TrimPrefix(url, "http://"), dir)
		t.Log("began after", time.Since(begun))
		ann.moves(game.Moves + 4)
		after, now := ann.sees()
		require.Equal(t, before.At.Room, after.At.Room)
		require.Greater(t, now.Moves, game.Moves)
	}
}

// TestRestartKeepsSearch: the page sends nothing after a graceful restart, and gets its seat.
func TestRestartKeepsSearch(t *testing.T) {
	testlevel.Long(t, "waits for a game")
	dir := t.TempDir()
	cmd, url := start(t, "127.0.0.1:0", dir)
	ann := connect(t, url)
	require.NoError(t, ann.Play(t.Context()))
	require.NoError(t, cmd.Process.Signal(os.Interrupt))
	require.NoError(t, cmd.Wait())
	start(t, strings.TrimPrefix(url, "http://"), dir)
	ann.await("the game", seated)
}

// TestPage: the server has the page, refuses a login without an account, and keeps its database in the data folder.
func TestPage(t *testing.T) {
	dir := t.TempDir()
	_, url := start(t, "127.0.0.1:0", dir)
	page, err := http.Get(url)
	require.NoError(t, err)
	text, err := io.ReadAll(page.Body)
	require.NoError(t, err)
	require.NoError(t, page.Body.Close())
	require.Contains(t, string(text), "<title>Spill</title>")
	require.Contains(t, page.Header.Get("Content-Security-Policy"), "default-src 'self'")
	require.FileExists(t, filepath.Join(dir, "data", "spill.db"))

	answer, err := http.Post(url+"/login", "application/json", strings.NewReader(`{"token": "wrong"}`))
	require.NoError(t, err)
	require.NoError(t, answer.Body.Close())
	require.Equal(t, http.StatusForbidden, answer.StatusCode)
}
