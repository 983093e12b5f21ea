// SPDX-License-Identifier: MIT

// Package proctest runs real processes for tests and for the commands in chaos and bench. It builds, starts,
// signals and stops them, keeps their logs, and provides ports, certificates and databases. A Cluster launches
// the nodes of a game for a test. Package testbed adds network namespaces and disks, and package hosting
// imitates a hosting platform.
package proctest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"sync"
	"testing"
	"time"
)

const stopLimit = 5 * time.Minute

// A Group owns processes and their logs. Its methods may be called concurrently.
type Group struct {
	// Dir holds the logs. The caller may add other files.
	Dir string

	mu      sync.Mutex
	started map[string][]*Process // by name, the newest last
	taken   map[string]int        // the bytes of each log that TakeLines has returned
}

// NewGroup returns a group without processes. dir must exist.
func NewGroup(dir string) *Group {
	return &Group{Dir: dir, started: make(map[string][]*Process), taken: make(map[string]int)}
}

// ForTest returns a group that is closed when the test ends. A failed test prints the end of each log.
func ForTest(t testing.TB) *Group {
	g := NewGroup(t.TempDir())
	t.Cleanup(func() {
		g.Close()
		if !t.Failed() {
			return
		}
		for _, name := range g.names() {
			t.Logf("log of %s:\n%s", name, g.Tail(name, 100))
		}
	})
	return g
}

// Start starts cmd and appends its output to the log of name, which several processes may share.
// If cmd.Stdout is set, the log receives only the standard error.
func (g *Group) Start(cmd *exec.Cmd, name string) (*Process, error) {
	log, err := os.OpenFile(g.LogPath(name), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd.Stderr = log
	if cmd.Stdout == nil {
		cmd.Stdout = log
	}
	p, err := start(cmd)
	if err != nil {
		return nil, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.started[name] = append(slices.DeleteFunc(g.started[name], (*Process).ended), p)
	return p, nil
}

// Process returns the newest process of name, even if it has ended, or nil if none was started.
func (g *Group) Process(name string) *Process {
	g.mu.Lock()
	defer g.mu.Unlock()
	if list := g.started[name]; len(list) > 0 {
		return list[len(list)-1]
	}
	return nil
}

// Running reports whether the newest process of name runs.
func (g *Group) Running(name string) bool {
	p := g.Process(name)
	return p != nil && !p.ended()
}

// Stop sends s to those of the named processes that run, all at once, and waits for their end.
// It kills a process that does not end within 5 minutes, and returns an error for it.
func (g *Group) Stop(s os.Signal, names ...string) error {
	var ending sync.WaitGroup
	errs := make([]error, len(names))
	for i, name := range names {
		p := g.Process(name)
		if p == nil {
			continue
		}
		p.Signal(s)
		ending.Go(func() {
			if err := p.Wait(stopLimit); err != nil {
				errs[i] = fmt.Errorf("%s: %w", name, err)
			}
		})
	}
	ending.Wait()
	return errors.Join(errs...)
}

// Shutdown is Stop for processes that must still be running, and must then exit with status 0.
func (g *Group) Shutdown(s os.Signal, names ...string) error {
	errs := []error{g.checkRunning(names), g.Stop(s, names...)}
	for _, name := range names {
		if p := g.Process(name); p != nil && !p.State().Success() {
			errs = append(errs, fmt.Errorf("%s did not shut down cleanly (%v); see its log", name, p.State()))
		}
	}
	return errors.Join(errs...)
}

// Crash is Stop with SIGKILL, for processes that must still be running.
func (g *Group) Crash(names ...string) error {
	return errors.Join(g.checkRunning(names), g.Stop(os.Kill, names...))
}

func (g *Group) checkRunning(names []string) (err error) {
	for _, name := range names {
		if p := g.Process(name); p == nil {
			err = errors.Join(err, fmt.Errorf("%s was never started", name))
		} else if p.ended() {
			err = errors.Join(err, fmt.Errorf("%s has ended (%v): %s", name, p.State(), g.Tail(name, 1)))
		}
	}
	return err
}

// Close kills all processes and waits for their end. The logs remain, and Start may be called again.
func (g *Group) Close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, list := range g.started {
		for _, p := range list {
			p.Kill()
		}
	}
}

func (g *Group) names() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Sorted(maps.Keys(g.started))
}

// Await repeats check until it returns nil. It fails after limit, or as soon as the process of name has ended.
func (g *Group) Await(ctx context.Context, name string, limit time.Duration, check func() error) error {
	for begin := time.Now(); ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		if err := g.checkRunning([]string{name}); err != nil {
			return err
		}
		err := check()
		if err == nil {
			return nil
		}
		if time.Since(begin) > limit {
			return fmt.Errorf("%s after %v: %w", name, limit, err)
		}
	}
	return context.Cause(ctx)
}

// AwaitReady is Await for the route /ready of the HTTP server at addr.
func (g *Group) AwaitReady(ctx context.Context, name string, limit time.Duration, addr string) error {
	return g.Await(ctx, name, limit, func() error {
		_, err := Request(ctx, http.MethodGet, addr+"/ready")
		return err
	})
}
