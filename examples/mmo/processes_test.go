// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/examples/mmo/bots"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

func TestMain(m *testing.M) {
	if proctest.IsChild() {
		signal.Reset(os.Interrupt)
		main()
		return
	}
	os.Exit(m.Run())
}

// process is one node of the game in a process of its own.
type process struct {
	group *proctest.Group
	name  string
	out   bytes.Buffer
}

func startProcess(t *testing.T, group *proctest.Group, name string, args ...string) *process {
	p := &process{group: group, name: name}
	cmd := proctest.Child(args...)
	cmd.Stdout = &p.out
	_, err := group.Start(cmd, name)
	require.NoError(t, err)
	return p
}

// end waits for the process after a signal and reads its account.
func (p *process) end(t *testing.T, signal os.Signal) Summary {
	begun := time.Now()
	err := p.group.Shutdown(signal, p.name)
	t.Logf("ended after %v: %v", time.Since(begun), err)
	require.NoError(t, err, p.out.String())
	var sum Summary
	require.NoError(t, json.Unmarshal(p.out.Bytes(), &sum), p.out.String())
	return sum
}

// TestProcesses: three processes share a database server. One is killed and
// comes back; no acknowledged purchase is lost.
func TestProcesses(t *testing.T) {
	for _, name := range []string{"postgres", "mysql"} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, name, 12)
			time.Sleep(8 * time.Second)
			require.NoError(t, c.group.Crash(c.nodes[1].name))
			time.Sleep(5 * time.Second)
			c.start(t, 1)
			time.Sleep(8 * time.Second)
			for _, p := range c.nodes {
				keptAll(t, p.end(t, os.Interrupt))
			}
		})
	}
}

// TestProcessesRoll: each process is ended with SIGTERM and started again, as an
// update does it, under bots that play at the gates of all three. They notice
// nothing.
func TestProcessesRoll(t *testing.T) {
	c := newCluster(t, "postgres", 0)
	tables, err := content.Open("")
	require.NoError(t, err)
	defer http.DefaultClient.CloseIdleConnections()
	const players = 24
	f := bots.Run(bots.Config{Count: players, Seed: 1, PerSecond: 4, Tables: tables.Tables, Login: c.login}) // slow enough for the gates to tell how full they are
	defer f.Stop(t.Context())
	time.Sleep(12 * time.Second)
	require.Eventually(t, func() bool { return f.Totals().Joined >= players }, time.Minute, 100*time.Millisecond)
	for index := range c.nodes {
		before := f.Report(1, f.Totals().Joined)
		require.EqualValues(t, players, before.Players)
		c.nodes[index].end(t, syscall.SIGTERM)
		c.start(t, index)
		time.Sleep(8 * time.Second)
		after := f.Report(1, f.Totals().Joined)
		for begun := time.Now(); (after.Resumed == before.Resumed || after.Acked == before.Acked) && time.Since(begun) < time.Minute; {
			time.Sleep(100 * time.Millisecond)
			after = f.Report(1, f.Totals().Joined)
		}
		require.Greater(t, after.Resumed, before.Resumed, "nobody was at the gate of process %d", index+1)
		require.Greater(t, after.Acked, before.Acked)
		require.Empty(t, after.Errors, "process %d", index+1)
		require.Zero(t, after.Reloads, "process %d", index+1)
	}
}

// login asks the pages of the processes in turn.
func (c *cluster) login(ctx context.Context, name, secret string) (ticket client.Ticket, err error) {
	body, err := json.Marshal(map[string]string{"name": name, "secret": secret})
	if err != nil {
		return ticket, err
	}
	for _, page := range c.pages {
		var r *http.Request
		if r, err = http.NewRequestWithContext(ctx, http.MethodPost, "http://"+page+"/login", bytes.NewReader(body)); err != nil {
			return ticket, err
		}
		var answer *http.Response
		if answer, err = http.DefaultClient.Do(r); err != nil {
			continue
		}
		var reply gate.LoginReply
		err = json.NewDecoder(answer.Body).Decode(&reply)
		_ = answer.Body.Close()
		if err == nil {
			return client.Ticket{Addr: reply.Gate.TCP, Token: reply.Token}, nil
		}
	}
	return ticket, err
}

func keptAll(t *testing.T, sum Summary) {
	t.Helper()
	require.Positive(t, sum.Players)
	require.Positive(t, sum.Acked)
	require.Zero(t, sum.Lost, sum.Missing)
	require.Zero(t, sum.Doubled)
	require.Zero(t, sum.DuplicateIDs)
}

// cluster is three processes with a database.
type cluster struct {
	group     *proctest.Group
	nodes     [3]*process
	addresses []string
	pages     []string
	dsn       string
	bots      int // of each process
	seed      int
}

func newCluster(t *testing.T, database string, bots int) *cluster {
	testlevel.Long(t, "half a minute of three processes")
	c := &cluster{bots: bots, seed: 10}
	if database == "mysql" {
		c.dsn = proctest.MySQL(t)
	} else {
		c.dsn = proctest.Postgres(t, "")
	}
	c.group = proctest.ForTest(t)
	port := proctest.ReservePorts(t, 2*len(c.nodes))
	for index := range c.nodes {
		c.addresses = append(c.addresses, proctest.Addr(port+2*index))
		c.pages = append(c.pages, proctest.Addr(port+2*index+1))
	}
	for index := range c.nodes {
		c.start(t, index)
	}
	return c
}

// start starts a process with bots that were not there before: the account of the
// last ones has ended with their process.
func (c *cluster) start(t *testing.T, index int) {
	c.seed++
	c.nodes[index] = startProcess(t, c.group, fmt.Sprint("n", index+1),
		"-node", fmt.Sprint(index+1), "-listen", c.addresses[index], "-join", strings.Join(c.addresses, ","), "-db", c.dsn,
		"-data", fmt.Sprintf("%s/%d", c.group.Dir, index+1), "-http", c.pages[index], "-bots", fmt.Sprint(c.bots), "-seed", fmt.Sprint(c.seed), "-headless", "-json")
}
