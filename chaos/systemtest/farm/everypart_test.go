// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestEveryPart runs every command and every request of the pages on a game with all parts.
// Its build constraint is that of hot fixes.
func TestEveryPart(t *testing.T) {
	testlevel.Long(t, "builds programs, and starts processes")
	tool := filepath.Join(t.TempDir(), "troupe")
	require.NoError(t, proctest.Build(t.Context(), tool, "github.com/troupe-go/troupe/cmd/troupe"))
	all := readRegistries(t)
	for _, site := range []struct {
		name      string
		create    func(*testing.T) string
		clustered bool
	}{
		{name: "bolt", create: newBolt},
		{name: "sqlite", create: newSQLite},
		{name: "postgres", create: newPostgres},
		{name: "postgres cluster", create: newPostgres, clustered: true},
		{name: "mysql", create: newMySQL},
		{name: "mysql cluster", create: newMySQL, clustered: true},
		{name: "mongodb", create: newMongoDB},
		{name: "mongodb cluster", create: newMongoDB, clustered: true},
		{name: "mongodb shards", create: newShardedMongoDB},
		{name: "mongodb shards cluster", create: newShardedMongoDB, clustered: true},
	} {
		t.Run(site.name, func(t *testing.T) {
			t.Parallel()
			o := newOperator(t, tool, site.create(t), site.clustered)
			o.operate()
			o.checkLogs()
			o.checkCoverage(all)
		})
	}
}

func (o *operator) operate() {
	o.start("n1")
	o.farm("stub enable scale").gives(`n1 (already )?hosts scale`)
	o.playContest()
	o.inspectActors()
	o.handleErrors()
	o.manageQueue()
	o.editCharts()
	o.applyTables()
	o.applyFix()
	o.runJobs()
	o.readHistory()
	o.manageBoards()
	o.supportAccounts()
	o.openPages()
	o.maintainDatabase()
	o.createCertificates()
	if o.clustered() {
		o.changeCluster()
		o.recoverCluster()
	} else {
		o.refuseClusterCommands()
	}
	o.start("n1")
	o.expectStoredGame()
	o.Down("n1")
	o.copyAndCancel()
}

func (o *operator) checkCoverage(all registries) {
	o.mu.Lock()
	defer o.mu.Unlock()
	assert.Empty(o.t, all.uncovered(o.lines, o.requests), "add a step for each of these commands and requests")
}

// checkLogs finds the failures of background work, such as those for a missing privilege.
func (o *operator) checkLogs() {
	intended := regexp.MustCompile(`the scale is jammed|too few ribbons`)
	for _, line := range o.Grep(`ERROR|panic|(?i:denied|privilege|not authorized)`, o.Names...) {
		if !intended.MatchString(line) {
			o.t.Errorf("logged: %s", line)
		}
	}
}

func (o *operator) expectStoredGame() {
	o.get("/api/field/exhibitor/ann?field=Ribbons").gives(`\b3\b`)
	o.get("/tables/rows.json?table=Crops").eventually(`wheat.*12`)
	o.farm("leaderboard show harvest 1").gives(`player/3.*Champion`)
}

func (o *operator) checkDocuments(flags string) {
	o.t.Helper()
	o.farm("check-documents " + flags).gives(`stall: \d+ documents.*ring: 1 document.*troupe_room: 1 document.*Accept: 3 reminders.*None fails to load`)
}

func (o *operator) maintainDatabase() {
	o.farm("reindex").gives(`indexed fields of all documents are current`)
	o.farm("clock confirm").gives(`Nothing was changed`)
	o.troupe("check-restart").gives(`ready`)
	if strings.Contains(o.Database, "://") {
		o.farm("backup copy.db").fails(`does not use the embedded store`)
		o.checkDocuments(o.flags("n1"))
		return
	}
	o.farm("backup copy.db").gives(`copy.db`)
	o.checkDocuments("-db copy.db")
}

func (o *operator) createCertificates() {
	o.farm("certs ca").gives(`Wrote ca/ca.pem`)
	o.farm("certs issue n1 -roles voter,game").gives(`n1.pem.*voter,game`)
	file := filepath.Join(o.Dir, "certs", "n1.pem")
	issued, err := os.ReadFile(file)
	require.NoError(o.t, err)
	o.farm("certs renew n1").gives(`n1.pem.*voter,game`)
	renewed, err := os.ReadFile(file)
	require.NoError(o.t, err)
	require.NotEqual(o.t, issued, renewed)
}

func (o *operator) drain(node string) {
	o.troupe("drain " + node).succeeds()
	require.NoError(o.t, o.Process(node).Wait(patience))
	require.True(o.t, o.Process(node).State().Success())
}

func (o *operator) refuseClusterCommands() {
	for _, line := range []string{"voters", "upgrade", "voters add n2", "voters replace n2 n3", "voters remove n3", "upgrade hold", "upgrade confirm"} {
		o.farm(line).fails(`standalone`)
	}
	o.troupe("call exhibitor/1 Accept 0").succeeds()
	o.troupe("move exhibitor/1 n2").fails(`standalone`)
	o.drain("n1")
	o.farm("recover -yes " + o.flags("n1")).fails(`needs the flags`)
	o.farm("adopt -yes " + o.flags("n1")).fails(`needs the flags`)
	o.farm("dev-copy -yes -db " + o.Database).gives(`can use the database as it is`)
	o.checkDocuments("-rollback " + o.flags("n1"))
}

func (o *operator) changeCluster() {
	o.start("n2")
	o.farm("upgrade hold").gives(`stays active`)
	o.troupe("upgrade").gives(`n1.*n2.*held`)
	o.farm("upgrade confirm").gives(`is active`)
	o.farm("voters add n3").gives(`Start or restart n3`)
	o.farm("voters replace n3 n4").gives(`n3 no longer counts.*restart n4`)
	o.farm("voters").gives(`n1.*n4`)
	o.troupe("voters remove n4").gives(`n4 no longer counts`)
	o.troupe("call exhibitor/1 Accept 0").succeeds()
	o.troupe("move exhibitor/1 n2").succeeds()
	o.troupe("call exhibitor/1 Accept 0").succeeds()
	o.troupe("actor exhibitor/1").eventually(`on n2`)
	o.drain("n2")
	o.Down("n1")
}

// recoverCluster leaves the database to a standalone node.
func (o *operator) recoverCluster() {
	o.farm("recover -yes " + o.flags("n1")).gives(`The generation is 2`)
	o.start("n1")
	o.expectStoredGame()
	o.Down("n1")

	require.NoError(o.t, os.RemoveAll(filepath.Join(o.Dir, "n1")))
	o.farm("adopt -yes " + o.flags("n1")).gives(`The generation is 3`)
	o.start("n1")
	o.expectStoredGame()
	o.Down("n1")

	require.NoError(o.t, os.RemoveAll(filepath.Join(o.Dir, "n1")))
	o.farm("dev-copy -yes -db " + o.Database).gives(`removes the fencing tokens.*Done`)
	o.setClustered(false)
}
