// SPDX-License-Identifier: MIT

//go:build unix

package operations

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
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
)

const patience = 2 * time.Minute

// fleet is a cluster of processes with mutual TLS. Its nodes are n1, n2 and so on, and the first three vote.
type fleet struct {
	*proctest.Cluster
	t          *testing.T
	prometheus string       // its address
	answered   atomic.Int64 // requests of players
}

func newFleet(t *testing.T, size int) *fleet {
	testlevel.Long(t, "minutes of real processes")
	database := proctest.Postgres(t, "")
	var names []string
	for i := range size {
		names = append(names, fmt.Sprint("n", i+1))
	}
	f := &fleet{Cluster: proctest.NewCluster(t, proctest.ForTest(t), names...), t: t}
	f.Database, f.Certs = database, f.Dir
	f.Exec = func(cmd *exec.Cmd, name string) (*proctest.Process, error) {
		cmd.Stdout = io.Discard // the printed addresses are not log lines
		return f.Start(cmd, name)
	}
	ca, err := proctest.NewCA(f.Dir, "game")
	require.NoError(t, err)
	for _, name := range names {
		require.NoError(t, ca.Issue(name, "voter", "gate", "gm", "system"))
	}
	f.Up(names...)
	return f
}

func (f *fleet) takeLog() []string { return f.TakeLines(f.Names...) }

func warnings(lines []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return strings.Contains(line, " level=INFO ") })
}

func (f *fleet) until(condition func(*assert.CollectT)) {
	f.t.Helper()
	require.EventuallyWithT(f.t, condition, patience, 200*time.Millisecond)
}

// getAdmin decodes a response of a node's admin port into result.
func (f *fleet) getAdmin(name, path string, result any) error {
	return proctest.RequestJSON(f.t.Context(), "GET", f.Addr(name, proctest.AdminPort)+"/admin"+path, result)
}

// play connects two players per node. Each sends a request every 500 ms until the test ends.
func (f *fleet) play() {
	var players sync.WaitGroup
	f.t.Cleanup(players.Wait)
	for id := range 2 * len(f.Names) {
		next := id
		login := func(ctx context.Context) (client.Ticket, error) {
			var reply gate.LoginReply
			next++
			err := proctest.RequestJSON(ctx, "POST", fmt.Sprint(f.Addr(f.Names[next%len(f.Names)], proctest.PlayerPort), "/login?id=", id+1), &reply)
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
	f.waitPlaying(f.Names...)
}

// waitPlaying waits until requests succeed, and each of the nodes has an available queue.
func (f *fleet) waitPlaying(nodes ...string) {
	f.t.Helper()
	enough := f.answered.Load() + int64(4*len(f.Names))
	f.until(func(c *assert.CollectT) {
		assert.GreaterOrEqual(c, f.answered.Load(), enough)
		for _, name := range nodes {
			var queue struct{ Ready bool }
			if assert.NoError(c, f.getAdmin(name, "/queue/overview", &queue)) {
				assert.True(c, queue.Ready, name)
			}
		}
	})
}

// findings returns the headlines of the console of a node, without those that a busy machine causes.
func (f *fleet) findings(t require.TestingT, name string) (headlines string, spare int) {
	var c console.Cluster
	require.NoError(t, f.getAdmin(name, "/api/cluster?history=0", &c))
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
	for _, name := range f.Names {
		targets = append(targets, f.Addr(name, proctest.AdminPort))
	}
	f.prometheus = proctest.Addr(proctest.ReservePorts(f.t, 1))
	config := filepath.Join(f.Dir, "prometheus.yml")
	require.NoError(f.t, os.WriteFile(config, fmt.Appendf(nil, `
global: {scrape_interval: 2s, evaluation_interval: 2s}
rule_files: [%q]
scrape_configs: [{job_name: game, static_configs: [{targets: ["%s"]}]}]
`, rules, strings.Join(targets, `", "`)), 0o600))
	cmd := exec.Command("prometheus", "--config.file", config,
		"--storage.tsdb.path", filepath.Join(f.Dir, "tsdb"), "--web.listen-address", f.prometheus)
	_, err = f.Start(cmd, "prometheus")
	require.NoError(f.t, err)
}

// alerts returns the alerts about the voters. They include pending ones: observe/prom tests the durations.
func (f *fleet) alerts(t require.TestingT) (names []string) {
	var response struct {
		Data struct {
			Alerts []struct{ Labels map[string]string }
		}
	}
	require.NoError(t, proctest.RequestJSON(f.t.Context(), "GET", f.prometheus+"/api/v1/alerts", &response))
	for _, a := range response.Data.Alerts {
		if name := a.Labels["alertname"]; slices.Contains([]string{"TroupeVoterMissing", "TroupeTwoVoters", "TroupeNoQuorum"}, name) {
			names = append(names, strings.TrimSpace(name+" "+a.Labels["voter"]))
		}
	}
	return names
}
