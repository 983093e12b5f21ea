// SPDX-License-Identifier: MIT

//go:build unix

package operations

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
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

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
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
	procs    *proctest.Group
	t        *testing.T
	db       string
	base     int
	size     int
	up       [maxNodes + 1]bool // started, and not stopped by the test
	answered atomic.Int64       // requests of players

	mu    sync.Mutex
	taken [maxNodes + 1]int // the bytes of each node's log that takeLog has returned
}

func newFleet(t *testing.T, size int) *fleet {
	testlevel.Long(t, "minutes of real processes")
	db := proctest.Postgres(t, "") // before the group, so that it outlasts the nodes
	base := proctest.ReservePorts(t, adminPort+maxNodes+1)
	f := &fleet{procs: proctest.ForTest(t), t: t, db: db, base: base, size: size}
	ca, err := certs.NewCA("game", 365*24*time.Hour)
	require.NoError(t, err)
	write := func(name string, data []byte) {
		require.NoError(t, os.WriteFile(filepath.Join(f.procs.Dir, name), data, 0o600))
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
	f.startAll()
	return f
}

func name(i int) string { return fmt.Sprint("n", i) }

func (f *fleet) addr(i, port int) string { return proctest.Addr(f.base + port + i) }

// takeLog returns the complete lines of all nodes since the last call.
func (f *fleet) takeLog() (lines []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i, taken := range f.taken {
		for line := range strings.Lines(f.procs.Log(name(i))[taken:]) {
			if text, complete := strings.CutSuffix(line, "\n"); complete {
				lines = append(lines, name(i)+" "+text)
				f.taken[i] += len(line)
			}
		}
	}
	return lines
}

func warnings(lines []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return strings.Contains(line, " level=INFO ") })
}

func (f *fleet) launch(i int, flags ...string) {
	peers := fmt.Sprintf("n1=%s,n2=%s,n3=%s", f.addr(1, nodePort), f.addr(2, nodePort), f.addr(3, nodePort))
	cmd := proctest.Child(append([]string{
		"-name", name(i), "-peers", peers, "-advertise", f.addr(i, nodePort), "-certs", f.procs.Dir, "-db", f.db,
		"-data", filepath.Join(f.procs.Dir, name(i)), "-http", f.addr(i, httpPort), "-admin", f.addr(i, adminPort), "-admin-socket", f.socket(i),
	}, flags...)...)
	cmd.Stdout = io.Discard // the printed addresses are not log lines
	_, err := f.procs.Start(cmd, name(i))
	require.NoError(f.t, err)
	f.up[i] = true
}

func (f *fleet) socket(i int) string { return filepath.Join(f.procs.Dir, name(i)+".sock") }

// command runs a command of the game's program against node n1.
func (f *fleet) command(words string) {
	f.t.Helper()
	cmd := proctest.Child(append(strings.Fields(words), "-why", "test")...)
	cmd.Env = append(cmd.Env, "TROUPE_TO="+f.socket(1))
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
	require.NoError(f.t, f.procs.AwaitReady(f.t.Context(), name(i), patience, f.addr(i, adminPort)))
}

func (f *fleet) until(condition func(*assert.CollectT)) {
	f.t.Helper()
	require.EventuallyWithT(f.t, condition, patience, 200*time.Millisecond)
}

// stop stops the nodes gracefully, all at once.
func (f *fleet) stop(nodes ...int) {
	f.t.Helper()
	var names []string
	for _, i := range nodes {
		names = append(names, name(i))
		f.up[i] = false
	}
	require.NoError(f.t, f.procs.Shutdown(syscall.SIGTERM, names...))
}

func (f *fleet) kill(i int) {
	f.t.Helper()
	require.NoError(f.t, f.procs.Crash(name(i)))
	f.up[i] = false
}

// request decodes the response into v.
func request(ctx context.Context, method, address string, v any) error {
	body, err := proctest.Request(ctx, method, address)
	if err != nil {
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
		for i, up := range f.up {
			var queue struct{ Ready bool }
			if up && assert.NoError(c, request(f.t.Context(), "GET", f.addr(i, adminPort)+"/admin/queue/overview", &queue)) {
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
		proctest.Missing(f.t, "prometheus is not installed")
	}
	rules, err := filepath.Abs("../../observe/prom/alerts.yml")
	require.NoError(f.t, err)
	var targets []string
	for i := 1; i <= f.size; i++ {
		targets = append(targets, f.addr(i, adminPort))
	}
	config := filepath.Join(f.procs.Dir, "prometheus.yml")
	require.NoError(f.t, os.WriteFile(config, fmt.Appendf(nil, `
global: {scrape_interval: 2s, evaluation_interval: 2s}
rule_files: [%q]
scrape_configs: [{job_name: game, static_configs: [{targets: ["%s"]}]}]
`, rules, strings.Join(targets, `", "`)), 0o600))
	cmd := exec.Command("prometheus", "--config.file", config,
		"--storage.tsdb.path", filepath.Join(f.procs.Dir, "tsdb"), "--web.listen-address", f.addr(0, adminPort))
	_, err = f.procs.Start(cmd, "prometheus")
	require.NoError(f.t, err)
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
