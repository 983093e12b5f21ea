// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"context"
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

// readiness returns the response of /ready without white space, or "" if the node does not answer.
func (f *fleet) readiness(name string) string {
	ctx, cancel := context.WithTimeout(f.t.Context(), 10*time.Second)
	defer cancel()
	body, _ := proctest.Request(ctx, http.MethodGet, f.Addr(name, proctest.AdminPort)+"/ready") // the node may have ended
	return withoutSpace(body)
}

// adminJSON is readiness for a path on the admin socket.
func (f *fleet) adminJSON(name, path string) string {
	body, _ := f.Admin(f.t.Context(), name, path) // the node may have ended
	return withoutSpace(body)
}

func withoutSpace(body []byte) string { return strings.Join(strings.Fields(string(body)), "") }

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
		require.NoError(f.t, f.Launch(name, flags...))
	}
	for _, name := range names {
		require.Eventually(f.t, func() bool { return !f.Running(name) }, patience, 50*time.Millisecond)
		require.Regexp(f.t, pattern, f.Tail(name, 1))
	}
	f.t.Log(f.Tail(names[0], 1))
}

func (f *fleet) sql(statement string) {
	f.t.Helper()
	conn, err := pgx.Connect(f.t.Context(), f.Database)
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
	voters, wrong := staging.Names[:3], " -db "+production.Database+" # on n1"

	staging.refusedStart(bothClusters, []string{"n4"}, "-db", production.Database)
	staging.refusedStart("use another database", []string{"n4"}, "-db", proctest.Postgres(t, ""))
	staging.signal(syscall.SIGTERM, voters...)
	staging.refusedStart(bothClusters, voters, "-db", production.Database)
	staging.refused("mygame adopt $FLAGS -force"+wrong, "is running")
	newFleet(t, "dev").refusedStart("standalone.*dev-copy", []string{"dev"}, "-db", production.Database)
	require.NoError(t, players.settle())

	// A stopped cluster keeps its database too. A refused node does not even migrate it.
	production.signal(syscall.SIGTERM, production.Names...)
	staging.Database = proctest.Postgres(t, production.Database)
	production.sql("ALTER TABLE doc_player RENAME TO hidden")
	staging.refusedStart(bothClusters, voters, "-db", production.Database)
	staging.refused("mygame recover $FLAGS -force"+wrong, "correct -db")
	production.sql("ALTER TABLE hidden RENAME TO doc_player")
	production.Up(production.Names...)
	t.Log("calls that failed during the stop:", players.settle() != nil)

	// Staging adopts a copy. Its generation is then the higher one, and it descends from production.
	staging.follow("incidents/recovery.md", "Using a database with a new cluster")
	staging.awaitVoters(allVoting)
	staging.awaitQueue()
	staging.signal(syscall.SIGTERM, staging.Names...)
	staging.refusedStart(bothClusters, voters, "-db", production.Database)
	require.NoError(t, players.settle())
	production.awaitQueue()
}

func TestLostVotersReturnAfterRecover(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3")
	f.signal(syscall.SIGKILL, f.Names...)
	backup := proctest.Postgres(t, f.Database)
	f.run("mygame recover $FLAGS -yes # on n1")
	f.refusedStart(`generation 2\) of the node "n1", which has superseded`, f.Names[1:], "-join-timeout", "1s")

	end := f.neverReady("n2", "n3")
	for _, name := range f.Names[1:] {
		require.NoError(t, f.Launch(name, "-join-timeout", patience.String()))
		require.Eventually(t, func() bool { return strings.Contains(f.Tail(name, 1), "waiting for its voters") }, patience, 50*time.Millisecond)
	}
	end()
	f.Up(f.Names...)
	f.awaitVoters(allVoting)
	t.Log("calls that failed without a cluster:", players.settle() != nil)

	players.stop()
	f.signal(syscall.SIGTERM, f.Names...)
	f.Database = backup
	require.NoError(t, f.TryUp(f.Names...), "on a backup from before the recovery")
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
	majority := f.Names[:2]
	for _, name := range majority {
		require.True(t, f.Running(name))
		f.Process(name).Signal(syscall.SIGSTOP)
	}
	f.refused("mygame recover $FLAGS # on n3", "may still be running")
	f.run("mygame recover $FLAGS -yes -force # on n3")
	for _, name := range majority {
		require.True(t, f.Running(name))
		f.Process(name).Signal(syscall.SIGCONT)
	}
	for _, name := range majority {
		require.Eventually(t, func() bool { return strings.Contains(f.readiness(name), `"superseded":`) }, patience, 50*time.Millisecond)
	}
	end := f.neverReady(majority...)
	f.Up("n3")
	require.NoError(t, f.TryUp("n4"), "a non-voter finds the new generation")
	t.Log("calls that failed without a cluster:", players.settle() != nil)
	require.Contains(t, f.Log("n1"), "node superseded")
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
		f.signal(syscall.SIGTERM, f.Names...)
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
		require.NoError(t, os.Truncate(filepath.Join(f.DataDir("n3"), "raft.db"), size))
		f.refusedStart("raft.db.*voters replace n3 n3", []string{"n3"})
	}
	f.follow("operate/voters.md", "A voter's data is damaged")
	f.awaitVoters(allVoting)
	require.NoError(t, players.settle())
}
