// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

// patience bounds each wait. Only a failing test reaches it.
const patience = 2 * time.Minute

const adminToken = "the-token-of-the-test"

// An operator runs the game in real processes, and records the commands and requests that it has used.
type operator struct {
	*proctest.Cluster
	t      *testing.T
	tool   string // the command troupe
	fixKey string
	// adminURL leads to the admin server of n1, through a proxy that records the requests.
	adminURL string

	mu       sync.Mutex
	lines    []string
	requests []*http.Request
}

func newOperator(t *testing.T, tool, database string, clustered bool) *operator {
	o := &operator{Cluster: proctest.NewCluster(t, proctest.ForTest(t), "n1", "n2"), t: t, tool: tool}
	o.Database = database
	o.setClustered(clustered)
	o.GameFlags = func(node string) []string {
		return []string{"-clients", o.Addr(node, proctest.SparePort), "-admin-tokens", "tokens", "-charts", "charts", "-fix-key", o.fixKey}
	}
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: o.Addr("n1", proctest.AdminPort)})
	forward.Transport = &http.Transport{DisableKeepAlives: true} // the node restarts
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		o.mu.Lock()
		o.requests = append(o.requests, &http.Request{Method: r.Method, URL: &url.URL{Path: strings.TrimPrefix(r.URL.Path, "/admin")}})
		o.mu.Unlock()
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	o.adminURL = proxy.URL + "/admin"
	o.writeFile("tokens", []byte("ann operate "+adminToken))
	o.fixKey = o.troupe("fix key release.key").gives(`([\w+/]{43}=)`)
	require.NoError(t, os.Mkdir(filepath.Join(o.Dir, "charts"), 0o755))
	return o
}

// setClustered makes n1 the only voter, or a standalone server.
func (o *operator) setClustered(clustered bool) {
	o.Voters = nil
	if clustered {
		o.Voters = []string{"n1"}
	}
}

func (o *operator) clustered() bool { return len(o.Voters) > 0 }

// flags returns the usual flags of a node, for a command line.
func (o *operator) flags(node string) string { return strings.Join(o.Flags(node), " ") }

func (o *operator) start(node string) {
	const started = "\nDatabase:" // a successor is ready before it has started
	earlier := strings.Count(o.Log(node), started)
	require.NoError(o.t, o.Launch(node))
	require.NoError(o.t, o.Await(o.t.Context(), node, patience, func() error {
		if strings.Count(o.Log(node), started) == earlier {
			return errors.New("the node has not printed its addresses")
		}
		return nil
	}))
	require.NoError(o.t, o.Ready(node))
}

func (o *operator) writeFile(name string, data []byte) {
	require.NoError(o.t, os.WriteFile(filepath.Join(o.Dir, name), data, 0o600))
}

// A step is a command or a request. Its methods run it, and compare its output with a regular expression in
// which a dot also matches a line break. They return the expression's last group.
type step struct {
	t    *testing.T
	name string
	run  func() (output string, err error)
}

// farm returns a command of the game's program. No argument can contain a space.
func (o *operator) farm(line string) step { return o.command(line, proctest.Child) }

// troupe is farm for the command troupe.
func (o *operator) troupe(line string) step { return o.command(line, o.toolCommand) }

func (o *operator) toolCommand(args ...string) *exec.Cmd { return exec.Command(o.tool, args...) }

func (o *operator) prepare(line string, program func(...string) *exec.Cmd) *exec.Cmd {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.lines = append(o.lines, line)
	cmd := program(strings.Fields(line)...)
	cmd.Dir, cmd.Env = o.Dir, append(cmd.Environ(), "TROUPE_TO="+o.adminURL, "TROUPE_TOKEN="+adminToken)
	return cmd
}

func (o *operator) command(line string, program func(...string) *exec.Cmd) step {
	return step{o.t, line, func() (string, error) {
		output, err := o.prepare(line, program).CombinedOutput()
		return string(output), err
	}}
}

func (o *operator) get(path string) step { return o.request(http.MethodGet, o.adminURL+path, "") }

func (o *operator) post(path, body string) step {
	return o.request(http.MethodPost, o.adminURL+path, body)
}

func (o *operator) request(method, target, body string) step {
	return step{o.t, method + " " + target, func() (string, error) {
		r, err := http.NewRequestWithContext(o.t.Context(), method, target, strings.NewReader(body))
		if err != nil {
			return "", err
		}
		r.Header.Set("Content-Type", "application/json")
		if strings.HasPrefix(target, o.adminURL) {
			r.Header.Set("Authorization", "Bearer "+adminToken)
		}
		r.Close = true
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			return "", err
		}
		defer response.Body.Close()
		output, err := io.ReadAll(response.Body)
		if response.StatusCode != http.StatusOK {
			err = fmt.Errorf("status %s", response.Status)
		}
		return string(output), err
	}}
}

func (s step) gives(pattern string) string {
	s.t.Helper()
	return s.expect(pattern, true, 0)
}

// succeeds is for a step without output. A later step checks its effect.
func (s step) succeeds() {
	s.t.Helper()
	s.gives(`^$`)
}

func (s step) fails(pattern string) {
	s.t.Helper()
	s.expect(pattern, false, 0)
}

// eventually repeats the step until it gives a match.
func (s step) eventually(pattern string) string {
	s.t.Helper()
	return s.expect(pattern, true, patience)
}

func (s step) expect(pattern string, wantSuccess bool, limit time.Duration) string {
	s.t.Helper()
	want := regexp.MustCompile("(?s)" + pattern)
	for end := time.Now().Add(limit); ; time.Sleep(200 * time.Millisecond) {
		output, err := s.run()
		match := want.FindStringSubmatch(output)
		if match != nil && (err == nil) == wantSuccess {
			return match[len(match)-1]
		}
		if !time.Now().Before(end) {
			s.t.Fatalf("%s: got the error %v and this output, want success=%v and a match for %#q:\n%s", s.name, err, wantSuccess, pattern, output)
		}
	}
}
