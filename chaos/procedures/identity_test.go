// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

func (f *fleet) readiness(name string) string { return f.adminJSON(name, "/ready") }

// adminJSON returns a response without white space, or "" if the node does not answer.
func (f *fleet) adminJSON(name, path string) string {
	dial := func(context.Context, string, string) (net.Conn, error) {
		if path == "/ready" {
			return net.Dial("tcp", f.host(name)+":8180")
		}
		return net.Dial("unix", f.socket(name))
	}
	web := http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	r, err := web.Get("http://localhost" + path)
	if err != nil {
		return ""
	}
	defer r.Body.Close()
	body, _ := io.ReadAll(r.Body) // the node may have ended
	return strings.Join(strings.Fields(string(body)), "")
}

// neverReady fails the test if one of the nodes is ready before the returned function is called.
func (f *fleet) neverReady(names ...string) (end func()) {
	ctx, cancel := context.WithCancel(f.t.Context())
	var watching sync.WaitGroup
	for _, name := range names {
		watching.Go(func() {
			for ctx.Err() == nil && assert.NotContains(f.t, f.readiness(name), `"ready":true`, "%s serves a second cluster", name) {
				time.Sleep(50 * time.Millisecond)
			}
		})
	}
	f.t.Cleanup(watching.Wait)
	return func() { cancel(); watching.Wait() }
}

// refusedStart starts nodes that must end with a matching line, without having served.
func (f *fleet) refusedStart(pattern string, names []string, flags ...string) {
	f.t.Helper()
	defer f.neverReady(names...)()
	for _, name := range names {
		require.NoError(f.t, f.launch(name, flags...))
	}
	for _, name := range names {
		require.Eventually(f.t, func() bool { return !f.procs.Running(name) }, patience, 50*time.Millisecond)
		require.Regexp(f.t, pattern, f.procs.Tail(name, 1))
	}
	f.t.Log(f.procs.Tail(names[0], 1))
}

func (f *fleet) sql(statement string) {
	f.t.Helper()
	conn, err := pgx.Connect(f.t.Context(), f.db)
	require.NoError(f.t, err)
	defer conn.Close(f.t.Context())
	_, err = conn.Exec(f.t.Context(), statement)
	require.NoError(f.t, err)
}

func TestStagingOnTheProductionDatabase(t *testing.T) {
	t.Parallel()
	const bothClusters = `belongs to the cluster "mygame" \(ID \w+.* belongs to the cluster "mygame" \(ID \w+.*-db.*adopt.*dev-copy`
	staging, testers := startGame(t, "n1", "n2", "n3", "n4")
	testers.stop()
	production, players := startGame(t, "n1", "n2", "n3")
	voters, wrong := staging.names[:3], " -db "+production.db+" # on n1"

	staging.refusedStart(bothClusters, []string{"n4"}, "-db", production.db)
	staging.refusedStart("use another database", []string{"n4"}, "-db", proctest.Postgres(t, ""))
	staging.signal(syscall.SIGTERM, voters...)
	staging.refusedStart(bothClusters, voters, "-db", production.db)
	staging.refused("mygame adopt $FLAGS -force"+wrong, "is running")
	newFleet(t, "dev").refusedStart("standalone.*dev-copy", []string{"dev"}, "-db", production.db)
	require.NoError(t, players.settle())

	// A stopped cluster keeps its database too. A refused node does not even migrate it.
	production.signal(syscall.SIGTERM, production.names...)
	staging.db = proctest.Postgres(t, production.db)
	production.sql("ALTER TABLE doc_player RENAME TO hidden")
	staging.refusedStart(bothClusters, voters, "-db", production.db)
	staging.refused("mygame recover $FLAGS -force"+wrong, "correct -db")
	production.sql("ALTER TABLE hidden RENAME TO doc_player")
	require.NoError(t, production.start(production.names...))
	t.Log("calls that failed during the stop:", players.settle() != nil)

	// Staging adopts a copy. Its generation is then the higher one, and it descends from production.
	staging.follow("incidents/recovery.md", "Using a database with a new cluster")
	staging.awaitVoters(allVoting)
	staging.awaitQueue()
	staging.signal(syscall.SIGTERM, staging.names...)
	staging.refusedStart(bothClusters, voters, "-db", production.db)
	require.NoError(t, players.settle())
	production.awaitQueue()
}

func TestLostVotersReturnAfterRecover(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3")
	f.signal(syscall.SIGKILL, f.names...)
	backup := proctest.Postgres(t, f.db)
	f.run("mygame recover $FLAGS -yes # on n1")
	f.refusedStart(`generation 2\) of the node "n1", which has superseded`, f.names[1:], "-join-timeout", "1s")

	end := f.neverReady("n2", "n3")
	for _, name := range f.names[1:] {
		require.NoError(t, f.launch(name, "-join-timeout", patience.String()))
		require.Eventually(t, func() bool { return strings.Contains(f.procs.Tail(name, 1), "waiting for its voters") }, patience, 50*time.Millisecond)
	}
	end()
	require.NoError(t, f.start(f.names...))
	f.awaitVoters(allVoting)
	t.Log("calls that failed without a cluster:", players.settle() != nil)

	players.stop()
	f.signal(syscall.SIGTERM, f.names...)
	f.db = backup
	require.NoError(t, f.start(f.names...), "on a backup from before the recovery")
	f.awaitQueue()
}

func TestRecoverBesideRunningNodes(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3", "n4")
	f.signal(syscall.SIGTERM, "n3")
	f.run("mygame certs ca -ca other-ca; mygame certs issue n3 -roles voter,game -ca other-ca -certs other")
	for _, command := range []string{"recover", "adopt"} {
		f.refused("mygame "+command+" $FLAGS -certs other # on n3", "certificates of their CA")
		f.refused("mygame "+command+" $FLAGS -certs= # on n3", "may still be running")
		f.refused("mygame "+command+" $FLAGS -certs other -force # on n3", "is running")
	}
	require.NoError(t, players.settle())

	// The majority hangs, the operator insists, and the majority continues.
	majority := f.names[:2]
	for _, name := range majority {
		require.True(t, f.procs.Running(name))
		f.procs.Process(name).Signal(syscall.SIGSTOP)
	}
	f.refused("mygame recover $FLAGS # on n3", "may still be running")
	f.run("mygame recover $FLAGS -yes -force # on n3")
	for _, name := range majority {
		require.True(t, f.procs.Running(name))
		f.procs.Process(name).Signal(syscall.SIGCONT)
	}
	for _, name := range majority {
		require.Eventually(t, func() bool { return strings.Contains(f.readiness(name), `"superseded":`) }, patience, 50*time.Millisecond)
	}
	end := f.neverReady(majority...)
	require.NoError(t, f.start("n3"))
	require.NoError(t, f.start("n4"), "a non-voter finds the new generation")
	t.Log("calls that failed without a cluster:", players.settle() != nil)
	require.Contains(t, f.procs.Log("n1"), "node superseded")
	require.Contains(t, f.adminJSON("n1", "/api/cluster"), `"rule":"superseded"`)
	end()
	f.run("systemctl restart mygame # on n1\nsystemctl restart mygame # on n2")
	f.awaitVoters(allVoting)
	require.NoError(t, players.settle())
}

func TestAdoptLeavesNoDeadLetters(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3")
	for _, lost := range []string{"n?/raft.db n?/snapshots", "n1 n2 n3"} {
		f.signal(syscall.SIGTERM, f.names...)
		f.run("rm -r " + lost)
		f.follow("incidents/recovery.md", "Using a database with a new cluster")
		f.awaitVoters(allVoting)
		f.awaitQueue()
		f.run("systemctl restart mygame # on all nodes")
		f.awaitQueue()
		t.Log("calls that failed without a cluster:", players.settle() != nil)
		require.Contains(t, f.adminJSON("n1", "/queue/overview"), `"dead":0`, f.adminJSON("n1", "/queue/dead"))
	}
}

func TestIncompleteRaftLog(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3")
	f.signal(syscall.SIGTERM, "n3")
	for _, size := range []int64{8192, 100, 0} {
		require.NoError(t, os.Truncate(filepath.Join(f.data("n3"), "raft.db"), size))
		f.refusedStart("raft.db.*voters replace n3 n3", []string{"n3"})
	}
	f.follow("operate/voters.md", "A voter's data is damaged")
	f.awaitVoters(allVoting)
	require.NoError(t, players.settle())
}
