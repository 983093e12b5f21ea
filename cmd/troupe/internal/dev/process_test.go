// SPDX-License-Identifier: MIT

package dev

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/server"
)

// TestMain also runs the child processes of the tests. The first argument selects one.
func TestMain(m *testing.M) {
	flag.Parse()
	ctx, arg := context.Background(), flag.Arg(1)
	var err error
	switch flag.Arg(0) {
	case "command":
		os.Exit(Run(ctx, arg, []string{"-flag", "-http", "off"}, os.Stdout, os.Stderr))
	case "session":
		d := &session{stderr: os.Stderr}
		err = d.runTree(ctx, exec.CommandContext(ctx, os.Args[0], "parent", arg))
	case "parent":
		err = exec.Command(os.Args[0], "generator", arg).Run()
	case "stubborn parent":
		signal.Ignore(syscall.SIGTERM)
		err = exec.Command(os.Args[0], "stubborn generator", arg).Run()
	case "stubborn generator":
		signal.Ignore(syscall.SIGTERM)
		err = stayConnected(arg)
	case "generator":
		err = stayConnected(arg)
	case "server":
		ctx, stop := server.SignalContext(ctx, nil)
		fmt.Println("running")
		<-ctx.Done()
		fmt.Println("saved")
		stop()
	default:
		m.Run()
	}
	if err != nil {
		log.Fatal(err)
	}
}

func stayConnected(addr string) error {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, conn)
	return err
}

// An observer detects the start and the end of a process that calls stayConnected.
type observer struct {
	*net.TCPListener
	t    *testing.T
	conn net.Conn
}

func newObserver(t *testing.T) *observer {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	return &observer{TCPListener: l, t: t}
}

func (o *observer) awaitStart() {
	require.NoError(o.t, o.SetDeadline(time.Now().Add(3*time.Minute)))
	conn, err := o.Accept()
	require.NoError(o.t, err)
	o.t.Cleanup(func() { conn.Close() })
	o.conn = conn
}

func (o *observer) awaitEnd() {
	require.NoError(o.t, o.conn.SetDeadline(time.Now().Add(30*time.Second)))
	_, err := io.Copy(io.Discard, o.conn) // Windows resets the connection
	require.NotErrorIs(o.t, err, os.ErrDeadlineExceeded, "the process still runs")
}

type transcript struct {
	mu   sync.Mutex
	text string
}

func (s *transcript) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.text += string(b)
	return len(b), nil
}

// await returns the output up to a text, and drops it.
func (s *transcript) await(t *testing.T, want string) string {
	t.Helper()
	for end := time.Now().Add(3 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		s.mu.Lock()
		before, after, found := strings.Cut(s.text, want)
		if found {
			s.text = after
		}
		s.mu.Unlock()
		if found {
			return before
		} else if time.Now().After(end) {
			t.Fatalf("no %q in:\n%s", want, before)
		}
	}
}

func TestCancelEndsDescendantsThatIgnoreSignals(t *testing.T) {
	d, generator := &session{stderr: t.Output()}, newObserver(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0], "stubborn parent", generator.Addr().String())
	cmd.WaitDelay = time.Millisecond
	result := make(chan error, 1)
	go func() { result <- d.runTree(ctx, cmd) }()
	generator.awaitStart()
	cancel()
	require.Error(t, <-result)
	generator.awaitEnd()
}

func TestKillEndsDescendants(t *testing.T) {
	generator := newObserver(t)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "session", generator.Addr().String())
	require.NoError(t, cmd.Start())
	generator.awaitStart()
	require.NoError(t, cmd.Process.Kill())
	require.Error(t, cmd.Wait())
	generator.awaitEnd()
}

func TestServerStopsGracefully(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	data, err := os.ReadFile(self)
	require.NoError(t, err)
	out := new(transcript)
	d := &session{args: []string{"server"}, temp: t.TempDir(), stdout: out, stderr: out}
	program := filepath.Join(d.temp, "server.exe")
	require.NoError(t, os.WriteFile(program, data, 0o755))
	require.NoError(t, d.restart(program, nil, time.Now(), false))
	out.await(t, "running")
	d.stopServer()
	require.Contains(t, out.text, "saved")
	require.NotContains(t, out.text, "old server")
}
