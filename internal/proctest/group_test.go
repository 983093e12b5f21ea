// SPDX-License-Identifier: MIT

//go:build unix

package proctest

import (
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// startTrap starts a process that runs a shell command on SIGTERM.
func startTrap(t *testing.T, g *Group, name, command string) *Process {
	p, err := g.Start(exec.Command("sh", "-c", "trap '"+command+"' TERM; echo ready; while :; do sleep 0.05; done"), name)
	require.NoError(t, err)
	require.Eventually(t, func() bool { return g.Tail(name, 1) == "ready" }, time.Minute, 10*time.Millisecond)
	return p
}

func TestShutdownChecksTheStatus(t *testing.T) {
	g := ForTest(t)
	startTrap(t, g, "good", "exit 0")
	startTrap(t, g, "bad", "exit 3")
	require.EqualError(t, g.Shutdown(syscall.SIGTERM, "good", "bad"), "bad did not shut down cleanly (exit status 3); see its log")
}

func TestEarlyEndIsReported(t *testing.T) {
	const want = "n1 has ended (exit status 0): reason"
	g := ForTest(t)
	_, err := g.Start(exec.Command("sh", "-c", "echo first; echo reason >&2"), "n1")
	require.NoError(t, err)
	require.EqualError(t, g.Await(t.Context(), "n1", time.Minute, func() error { return io.EOF }), want)
	require.EqualError(t, g.Shutdown(syscall.SIGTERM, "n1"), want)
	require.EqualError(t, g.Crash("n1"), want)
	require.EqualError(t, g.Crash("n2"), "n2 was never started")
	require.NoError(t, g.Stop(syscall.SIGTERM, "n1", "n2"))
	startTrap(t, g, "n1", "")
	require.Equal(t, "first\nreason\nready\n", g.Log("n1"))
}

func TestWaitsAreBounded(t *testing.T) {
	g := ForTest(t)
	p := startTrap(t, g, "n1", "")
	require.ErrorIs(t, g.Await(t.Context(), "n1", 0, func() error { return io.EOF }), io.EOF)
	require.Error(t, p.Wait(time.Millisecond))
	require.False(t, g.Running("n1"))
}

func TestCloseKillsAllProcessesOfAName(t *testing.T) {
	g := ForTest(t)
	first, second := startTrap(t, g, "shared", ""), startTrap(t, g, "shared", "")
	g.Close()
	require.NotNil(t, first.State())
	require.NotNil(t, second.State())
}

func TestLinesOfLogs(t *testing.T) {
	g := ForTest(t)
	require.NoError(t, os.WriteFile(g.LogPath("n1"), []byte("one\ntw"), 0o600))
	require.Equal(t, []string{"n1 one"}, g.TakeLines("n1", "n2"))
	require.NoError(t, os.WriteFile(g.LogPath("n1"), []byte("one\ntwo\n"), 0o600))
	require.Equal(t, []string{"n1 two"}, g.TakeLines("n1"))
	require.Empty(t, g.TakeLines("n1"))
	require.Equal(t, []string{"n1 one"}, g.Grep("^o", "n1", "n2"))
}
