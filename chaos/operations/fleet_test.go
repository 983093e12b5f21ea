// SPDX-License-Identifier: MIT

//go:build unix

package operations

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/transport/certs"
)

// A node's ports are fleet.base plus its number plus one of these. The queue uses 100 and 200.
const (
	nodePort, httpPort, adminPort = 0, 300, 400
	maxNodes                      = 24
	patience                      = 2 * time.Minute
)

// fleet is a cluster of processes with mutual TLS. The nodes are numbered from 1, and the first three vote.
type fleet struct {
	t        *testing.T
	dir, db  string
	base     int
	size     int
	nodes    [maxNodes + 1]*exec.Cmd
	answered atomic.Int64 // requests of players

	mu  sync.Mutex
	log []string
}

func missing(t *testing.T, what string) {
	t.Helper()
	if os.Getenv("CI") == "true" {
		t.Fatal(what)
	}
	t.Skip(what)
}

func newFleet(t *testing.T, size int) *fleet {
	if testing.Short() {
		t.Skip("minutes of real processes")
	}
	f := &fleet{t: t, dir: t.TempDir(), db: freshDatabase(t), size: size}
	for f.base = 0; f.base == 0 || !f.portsAreFree(); {
		f.base = 12000 + rand.N(8000)
	}
	ca, err := certs.NewCA("game", 365*24*time.Hour)
	require.NoError(t, err)
	write := func(name string, data []byte) {
		require.NoError(t, os.WriteFile(filepath.Join(f.dir, name), data, 0o600))
	}
	root, _, err := ca.PEM()
	require.NoError(t, err)
	write("ca.pem", root)
	for i := 1; i <= maxNodes; i++ {
		cert, key, err := ca.Issue(name(i), []string{"voter", "gate", "gm", "system"}, 30*24*time.Hour)
		require.NoError(t, err)
		write(name(i)+".pem", cert)
		write(name(i)+".key", key)
	}
	t.Cleanup(func() {
		for i, node := range f.nodes {
			if node != nil {
				f.kill(i)
			}
		}
		if t.Failed() {
			t.Log(strings.Join(f.takeLog(), "\n"))
		}
	})
	f.startAll()
	return f
}

func freshDatabase(t *testing.T) string {
	dsn := os.Getenv("TROUPE_TEST_POSTGRES")
	if dsn == "" {
		missing(t, "TROUPE_TEST_POSTGRES is not set")
	}
	conn, err := pgx.Connect(t.Context(), dsn)
	require.NoError(t, err)
	database := fmt.Sprint("operations_", rand.Uint32())
	_, err = conn.Exec(t.Context(), "CREATE DATABASE "+database)
	require.NoError(t, err)
	t.Cleanup(func() {
		_, err := conn.Exec(context.Background(), "DROP DATABASE "+database+" WITH (FORCE)")
		assert.NoError(t, err)
		assert.NoError(t, conn.Close(context.Background()))
	})
	u, err := url.Parse(dsn)
	require.NoError(t, err)
	u.Path = "/" + database
	return u.String()
}

func name(i int) string { return fmt.Sprint("n", i) }

func (f *fleet) addr(i, port int) string { return fmt.Sprint("127.0.0.1:", f.base+port+i) }

func (f *fleet) portsAreFree() bool {
	for port := 0; port <= adminPort; port += 100 {
		for i := range maxNodes + 1 {
			l, err := net.Listen("tcp", f.addr(i, port))
			if err != nil {
				return false
			}
			require.NoError(f.t, l.Close())
		}
	}
	return true
}

// logWriter adds the output of one node to the fleet's log.
type logWriter struct {
	f          *fleet
	node, rest string
}

func (w *logWriter) Write(p []byte) (int, error) {
	lines := strings.Split(w.rest+string(p), "\n")
	w.rest = lines[len(lines)-1]
	w.f.mu.Lock()
	defer w.f.mu.Unlock()
	for _, line := range lines[:len(lines)-1] {
		w.f.log = append(w.f.log, w.node+" "+line)
	}
	return len(p), nil
}

// takeLog returns the lines of all nodes since the last call.
func (f *fleet) takeLog() (lines []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	lines, f.log = f.log, nil
	return lines
}

func warnings(lines []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return strings.Contains(line, " level=INFO ") })
}

func (f *fleet) launch(i int, flags ...string) {
	peers := fmt.Sprintf("n1=%s,n2=%s,n3=%s", f.addr(1, nodePort), f.addr(2, nodePort), f.addr(3, nodePort))
	cmd := exec.CommandContext(context.Background(), os.Args[0], append([]string{
		"-name", name(i), "-peers", peers, "-advertise", f.addr(i, nodePort), "-certs", f.dir, "-db", f.db,
		"-data", filepath.Join(f.dir, name(i)), "-http", f.addr(i, httpPort), "-admin", f.addr(i, adminPort), "-admin-socket", f.socket(i),
	}, flags...)...)
	cmd.Env, cmd.Stderr = append(os.Environ(), childEnv+"=1"), &logWriter{f: f, node: name(i)}
	require.NoError(f.t, cmd.Start())
	f.nodes[i] = cmd
}

func (f *fleet) socket(i int) string { return filepath.Join(f.dir, name(i)+".sock") }

// command runs a command of the game's program against node n1.
func (f *fleet) command(words string) {
	f.t.Helper()
	cmd := exec.CommandContext(f.t.Context(), os.Args[0], append(strings.Fields(words), "-why", "test")...)
	cmd.Env = append(os.Environ(), childEnv+"=1", "TROUPE_TO="+f.socket(1))
	out, err := cmd.CombinedOutput()
	require.NoError(f.t, err, "%s", out)
}

func (f *fleet) start(i int, flags ...string) {
	f.t.Helper()
	f.launch(i, flags...)
	f.waitReady(i)
}

func (f *fleet) startAll() {
	f.t.Helper()
	for i := 1; i <= f.size; i++ {
		f.launch(i)
	}
	for i := 1; i <= f.size; i++ {
		f.waitReady(i)
	}
}

func (f *fleet) waitReady(i int) {
	f.t.Helper()
	f.until(func(c *assert.CollectT) {
		assert.NoError(c, request(f.t.Context(), "GET", f.addr(i, adminPort)+"/ready", nil), name(i))
	})
}

func (f *fleet) until(condition func(*assert.CollectT)) {
	f.t.Helper()
	require.EventuallyWithT(f.t, condition, patience, 200*time.Millisecond)
}

// stop stops the nodes gracefully, all at once.
func (f *fleet) stop(nodes ...int) {
	f.t.Helper()
	for _, i := range nodes {
		require.NoError(f.t, f.nodes[i].Process.Signal(syscall.SIGTERM))
	}
	for _, i := range nodes {
		err := f.nodes[i].Wait()
		f.nodes[i] = nil
		require.NoError(f.t, err, name(i))
	}
}

func (f *fleet) kill(i int) {
	assert.NoError(f.t, f.nodes[i].Process.Kill())
	assert.Error(f.t, f.nodes[i].Wait())
	f.nodes[i] = nil
}

// request decodes the response into v, unless v is nil.
func request(ctx context.Context, method, address string, v any) error {
	r, err := http.NewRequestWithContext(ctx, method, "http://"+address, nil)
	if err != nil {
		return err
	}
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch {
	case err == nil && response.StatusCode != http.StatusOK:
		return fmt.Errorf("%s: %s", response.Status, body)
	case err != nil || v == nil:
		return err
	}
	return json.Unmarshal(body, v)
}

// play connects two players per node. Each sends a request every 500 ms until the test ends.
func (f *fleet) play() {
	var players sync.WaitGroup
	f.t.Cleanup(players.Wait)
	for id := range 2 * f.size {
		next := id
		login := func(ctx context.Context) (client.Ticket, error) {
			var reply gate.LoginReply
			next++
			err := request(ctx, "POST", fmt.Sprint(f.addr(1+next%f.size, httpPort), "/login?id=", id+1), &reply)
			return client.Ticket{Addr: reply.Gate.WebSocket, Token: reply.Token}, err
		}
		ctx, cancel := context.WithTimeout(f.t.Context(), patience)
		c, err := client.Dial(ctx, client.Config{Login: login})
		cancel()
		require.NoError(f.t, err)
		players.Go(func() {
			defer c.Close()
			for ctx := f.t.Context(); ctx.Err() == nil; time.Sleep(500 * time.Millisecond) {
				if _, err := c.Call(ctx, give.Number, nil); err == nil { // the tests cause outages
					f.answered.Add(1)
				}
			}
		})
	}
	f.waitPlaying()
}

// waitPlaying waits until requests succeed, and every running node has an available queue.
func (f *fleet) waitPlaying() {
	f.t.Helper()
	enough := f.answered.Load() + int64(4*f.size)
	f.until(func(c *assert.CollectT) {
		assert.GreaterOrEqual(c, f.answered.Load(), enough)
		for i, node := range f.nodes {
			var queue struct{ Ready bool }
			if node != nil && assert.NoError(c, request(f.t.Context(), "GET", f.addr(i, adminPort)+"/admin/queue/overview", &queue)) {
				assert.True(c, queue.Ready, name(i))
			}
		}
	})
}

// findings returns the headlines of the console of node i, without those that a busy machine causes.
func (f *fleet) findings(t require.TestingT, i int) (headlines string, spare int) {
	var c console.Cluster
	require.NoError(t, request(f.t.Context(), "GET", f.addr(i, adminPort)+"/admin/api/cluster?history=0", &c))
	for _, finding := range c.Findings {
		if !slices.Contains([]string{"disk", "way", "cpu", "wait", "database", "expired"}, finding.Rule) {
			headlines += finding.What.En + "\n"
		}
	}
	return headlines, c.Quorum.Spare
}

// startPrometheus scrapes the nodes with the project's alert rules.
func (f *fleet) startPrometheus() {
	if _, err := exec.LookPath("prometheus"); err != nil {
		missing(f.t, "prometheus is not installed")
	}
	rules, err := filepath.Abs("../../observe/prom/alerts.yml")
	require.NoError(f.t, err)
	var targets []string
	for i := 1; i <= f.size; i++ {
		targets = append(targets, f.addr(i, adminPort))
	}
	config := filepath.Join(f.dir, "prometheus.yml")
	require.NoError(f.t, os.WriteFile(config, fmt.Appendf(nil, `
global: {scrape_interval: 2s, evaluation_interval: 2s}
rule_files: [%q]
scrape_configs: [{job_name: game, static_configs: [{targets: ["%s"]}]}]
`, rules, strings.Join(targets, `", "`)), 0o600))
	cmd := exec.CommandContext(f.t.Context(), "prometheus", "--config.file", config,
		"--storage.tsdb.path", filepath.Join(f.dir, "tsdb"), "--web.listen-address", f.addr(0, adminPort))
	require.NoError(f.t, cmd.Start())
	f.t.Cleanup(func() { assert.Error(f.t, cmd.Wait(), "it runs until it is killed") })
}

// alerts returns the alerts about the voters. They include pending ones: observe/prom tests the durations.
func (f *fleet) alerts(t require.TestingT) (names []string) {
	var response struct {
		Data struct {
			Alerts []struct{ Labels map[string]string }
		}
	}
	require.NoError(t, request(f.t.Context(), "GET", f.addr(0, adminPort)+"/api/v1/alerts", &response))
	for _, a := range response.Data.Alerts {
		if name := a.Labels["alertname"]; slices.Contains([]string{"TroupeVoterMissing", "TroupeTwoVoters", "TroupeNoQuorum"}, name) {
			names = append(names, strings.TrimSpace(name+" "+a.Labels["voter"]))
		}
	}
	return names
}
