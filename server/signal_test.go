// SPDX-License-Identifier: MIT

//go:build unix

package server_test

import (
	"io"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestProcessSavesBeforeItEnds changes a document that only the shutdown saves.
func TestProcessSavesBeforeItEnds(t *testing.T) {
	testlevel.Long(t, "starts processes")
	// If the tests run under nohup, the children would inherit that. A handled signal is not inherited.
	handled := make(chan os.Signal, 1)
	signal.Notify(handled, syscall.SIGHUP)
	t.Cleanup(func() { signal.Stop(handled) })
	send := func(t *testing.T, p *child, signals ...syscall.Signal) {
		for _, sig := range signals {
			require.NoError(t, p.Process.Signal(sig))
		}
	}
	add := func(t *testing.T, url, want string) {
		_, body := get(t, url+"/unsaved")
		require.Equal(t, want+" <nil>", body)
	}
	// pipe replaces stderr by a pipe that is not read, or is closed.
	pipe := func(closed bool) func(*testing.T, *exec.Cmd) {
		return func(t *testing.T, cmd *exec.Cmd) {
			r, w, err := os.Pipe()
			require.NoError(t, err)
			t.Cleanup(func() { r.Close(); w.Close() })
			if cmd.Stderr = w; closed {
				require.NoError(t, r.Close())
			}
		}
	}
	nohup := func(t *testing.T, cmd *exec.Cmd) {
		var err error
		cmd.Path, err = exec.LookPath("nohup")
		require.NoError(t, err)
		cmd.Args = append([]string{"nohup"}, cmd.Args...)
	}
	for name, c := range map[string]struct {
		prepare func(*testing.T, *exec.Cmd)
		ignored []syscall.Signal
		end     syscall.Signal
		logged  string
	}{
		"terminal closed": {end: syscall.SIGHUP},
		"nohup":           {prepare: nohup, ignored: []syscall.Signal{syscall.SIGHUP}, end: syscall.SIGTERM},
		"quit key":        {end: syscall.SIGQUIT, logged: "server.run"},
		"watchdog":        {end: syscall.SIGABRT, logged: "server.run"},
		"job control": {
			ignored: []syscall.Signal{syscall.SIGTSTP, syscall.SIGTTIN, syscall.SIGTTOU, syscall.SIGUSR1, syscall.SIGWINCH},
			end:     syscall.SIGINT, logged: "suspending is ignored",
		},
		"output closed":   {prepare: pipe(true), end: syscall.SIGTERM},
		"output not read": {prepare: pipe(false), end: syscall.SIGTERM},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			p := prepare(t, dir, "-hang", "-log-bytes", "200000")
			if c.prepare != nil {
				c.prepare(t, p.Cmd)
			}
			stdin, err := p.StdinPipe()
			require.NoError(t, err)
			p.start()
			url := p.printed("HTTP")
			add(t, url, "1")
			send(t, p, c.ignored...)
			add(t, url, "2")
			send(t, p, c.end)
			p.printed("Stopping")
			send(t, p, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
			_, _ = io.WriteString(stdin, "continue\n") // the shutdown may have stopped waiting
			_ = stdin.Close()
			require.Zero(t, p.status(), p.ProcessState)
			require.Contains(t, p.stderr.String(), c.logged)

			p = launch(t, dir)
			add(t, p.printed("HTTP"), "3")
		})
	}
}

// TestSignalsAfterMain: signals stay handled for a second after Main, and then end a program that continues.
func TestSignalsAfterMain(t *testing.T) {
	t.Parallel()
	p := launch(t, t.TempDir(), "-linger")
	p.printed("HTTP")
	began := time.Now()
	require.NoError(t, p.Process.Signal(syscall.SIGTERM))
	p.printed("Returned")

	exited := make(chan struct{})
	go func() {
		defer close(exited)
		p.status()
	}()
	for p.Process.Signal(syscall.SIGTERM) == nil {
		time.Sleep(10 * time.Millisecond)
	}
	<-exited
	require.Equal(t, "signal: terminated", p.ProcessState.String())
	require.GreaterOrEqual(t, time.Since(began), time.Second)
}

func TestSecondServerOnOneFile(t *testing.T) {
	dir := t.TempDir()
	launch(t, dir).printed("HTTP")
	second := launch(t, dir)
	require.Equal(t, 1, second.status())
	require.Contains(t, second.lastLine(), "no other server uses the file")
}
