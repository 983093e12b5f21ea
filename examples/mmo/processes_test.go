// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/examples/mmo/bots"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
)

// childEnv makes the test binary the program itself.
const childEnv = "MMO_CHILD"

func TestMain(m *testing.M) {
	if os.Getenv(childEnv) != "" {
		signal.Reset(os.Interrupt)
		main()
		return
	}
	os.Exit(m.Run())
}

// process is one node of the game in a process of its own.
type process struct {
	cmd *exec.Cmd
	out bytes.Buffer
}

func startProcess(t *testing.T, args ...string) *process {
	p := &process{cmd: exec.CommandContext(t.Context(), os.Args[0], args...)}
	p.cmd.Env = append(os.Environ(), childEnv+"=1")
	p.cmd.Stdout, p.cmd.Stderr = &p.out, os.Stderr
	require.NoError(t, p.cmd.Start())
	t.Cleanup(func() { _ = p.cmd.Process.Kill() })
	return p
}

// end waits for the process after a signal and reads its account.
func (p *process) end(t *testing.T, signal os.Signal) Summary {
	require.NoError(t, p.cmd.Process.Signal(signal))
	begun := time.Now()
	err := p.cmd.Wait()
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
			require.NoError(t, c.nodes[1].cmd.Process.Signal(syscall.SIGKILL))
			require.Error(t, c.nodes[1].cmd.Wait())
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

// freshDatabase makes a database of its own on the server of dsn and returns its
// address as -db wants it: documents of another cluster would be fenced.
func freshDatabase(t *testing.T, driver, dsn string) string {
	t.Helper()
	name := fmt.Sprintf("mmo_%d", rand.Uint32())
	var fresh string
	drop := "DROP DATABASE " + name
	switch driver {
	case "postgres":
		u, err := url.Parse(dsn)
		require.NoError(t, err)
		u.Path = "/" + name
		fresh, driver, drop = u.String(), "pgx", drop+" WITH (FORCE)"
	case "mysql":
		cfg, err := mysql.ParseDSN(dsn)
		require.NoError(t, err)
		cfg.DBName = name
		fresh = "mysql://" + cfg.FormatDSN()
	}
	db, err := sql.Open(driver, dsn)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, db.Close()) })
	_, err = db.ExecContext(t.Context(), "CREATE DATABASE "+name)
	require.NoError(t, err)
	t.Cleanup(func() {
		_, err := db.ExecContext(context.Background(), drop)
		require.NoError(t, err)
	})
	return fresh
}

// cluster is three processes with a database.
type cluster struct {
	nodes     [3]*process
	addresses []string
	pages     []string
	dsn, data string
	bots      int // of each process
	seed      int
}

func newCluster(t *testing.T, database string, bots int) *cluster {
	if testing.Short() {
		t.Skip("half a minute of three processes")
	}
	dsn := os.Getenv("TROUPE_TEST_" + strings.ToUpper(database))
	if dsn == "" {
		t.Skip("set TROUPE_TEST_POSTGRES and TROUPE_TEST_MYSQL, as for the tests of orm")
	}
	c := &cluster{dsn: freshDatabase(t, database, dsn), data: t.TempDir(), bots: bots, seed: 10}
	free, listeners := make([]string, 2*len(c.nodes)), make([]net.Listener, 2*len(c.nodes))
	for i := range free {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		free[i], listeners[i] = l.Addr().String(), l
	}
	for _, l := range listeners {
		require.NoError(t, l.Close())
	}
	c.addresses, c.pages = free[:len(c.nodes)], free[len(c.nodes):]
	for index := range c.nodes {
		c.start(t, index)
	}
	return c
}

// start starts a process with bots that were not there before: the account of the
// last ones has ended with their process.
func (c *cluster) start(t *testing.T, index int) {
	c.seed++
	c.nodes[index] = startProcess(t, "-node", fmt.Sprint(index+1), "-listen", c.addresses[index], "-join", strings.Join(c.addresses, ","), "-db", c.dsn,
		"-data", fmt.Sprintf("%s/%d", c.data, index+1), "-http", c.pages[index], "-bots", fmt.Sprint(c.bots), "-seed", fmt.Sprint(c.seed), "-headless", "-json")
}
