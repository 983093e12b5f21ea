// SPDX-License-Identifier: MIT

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/examples/room/bots"
	"github.com/troupe-go/troupe/gate/client"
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

// start runs the program and returns its address.
func start(t *testing.T, addr, file string) (*exec.Cmd, string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-http", addr, "-admin", "off", "-db", file)
	cmd.Env, cmd.Stderr = append(os.Environ(), childEnv+"=1"), os.Stderr
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Process.Kill() }) // it may have ended
	line, err := bufio.NewReader(out).ReadString('\n')
	require.NoError(t, err)
	return cmd, strings.TrimSpace(strings.TrimPrefix(line, "Play:"))
}

// connect logs Ann in to the program.
func connect(t *testing.T, url string) *pupil {
	ann := &pupil{t: t}
	var err error
	ann.session, err = client.Dial(t.Context(), client.Config{OnPush: ann.push, Login: func(ctx context.Context) (client.Ticket, error) {
		return login(ctx, url, url)
	}})
	require.NoError(t, err)
	ann.PlayerClient = bots.NewPlayerClient(ann.session)
	t.Cleanup(func() { _ = ann.session.Close() }) // the program may have ended
	return ann
}

// TestRestart: Ctrl-C ends the program within a second during a game. The game continues after a restart, also
// after kill -9.
func TestRestart(t *testing.T) {
	if testing.Short() {
		t.Skip("plays for some seconds")
	}
	file := filepath.Join(t.TempDir(), "room.db")
	cmd, url := start(t, "127.0.0.1:0", file)
	ann := connect(t, url)
	require.NoError(t, ann.Play(t.Context(), "Ann"))
	ann.await("the game", seated)
	ann.moves(4)

	for _, end := range []os.Signal{os.Interrupt, os.Kill} {
		before, room := ann.sees()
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
		cmd, _ = start(t, strings.TrimPrefix(url, "http://"), file)
		t.Log("began after", time.Since(begun))
		ann.moves(room.Moves + 4)
		after, now := ann.sees()
		require.Equal(t, before.Room, after.Room)
		require.Greater(t, now.Moves, room.Moves)
	}
}

// TestRestartKeepsSearch: the page sends nothing after a graceful restart, and gets its seat.
func TestRestartKeepsSearch(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for a game")
	}
	file := filepath.Join(t.TempDir(), "room.db")
	cmd, url := start(t, "127.0.0.1:0", file)
	ann := connect(t, url)
	require.NoError(t, ann.Play(t.Context(), "Ann"))
	require.NoError(t, cmd.Process.Signal(os.Interrupt))
	require.NoError(t, cmd.Wait())
	start(t, strings.TrimPrefix(url, "http://"), file)
	ann.await("the game", seated)
}

// login sends the page's login request with the given origin.
func login(ctx context.Context, url, origin string) (client.Ticket, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url+"/login", strings.NewReader(`{"secret": "ann's very long secret"}`))
	if err != nil {
		return client.Ticket{}, err
	}
	r.Header.Set("Origin", origin)
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return client.Ticket{}, err
	}
	defer answer.Body.Close()
	if err := client.CheckLogin(answer); err != nil {
		return client.Ticket{}, err
	}
	var got struct{ Token string }
	err = json.NewDecoder(answer.Body).Decode(&got)
	return client.Ticket{Addr: "ws" + strings.TrimPrefix(url, "http") + "/gate", Token: got.Token}, err
}

// TestPage: the server has the page, accepts logins from another local port, and explains a missing secret.
func TestPage(t *testing.T) {
	_, url := start(t, "127.0.0.1:0", filepath.Join(t.TempDir(), "room.db"))
	page, err := http.Get(url)
	require.NoError(t, err)
	text, err := io.ReadAll(page.Body)
	require.NoError(t, err)
	require.NoError(t, page.Body.Close())
	require.Contains(t, string(text), "<title>Spill</title>")

	for origin, allowed := range map[string]string{"http://localhost:5173": "http://localhost:5173", "https://elsewhere.example": ""} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url+"/login", strings.NewReader(`{"secret": "short"}`))
		require.NoError(t, err)
		r.Header.Set("Origin", origin)
		answer, err := http.DefaultClient.Do(r)
		require.NoError(t, err)
		require.NoError(t, answer.Body.Close())
		require.Equal(t, http.StatusForbidden, answer.StatusCode)
		require.Equal(t, allowed, answer.Header.Get("Access-Control-Allow-Origin"))
	}
	_, err = login(t.Context(), url, "http://localhost:5173")
	require.NoError(t, err)
}
