// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestMove takes the game from the embedded store through other stores, with unfinished work in every part.
func TestMove(t *testing.T) {
	testlevel.Long(t, "builds programs, and starts processes")
	tool := filepath.Join(t.TempDir(), "troupe")
	require.NoError(t, proctest.Build(t.Context(), tool, "github.com/troupe-go/troupe/cmd/troupe"))
	type stores = []func(*testing.T) string
	for _, route := range []struct {
		name      string
		stores    stores
		clustered bool
	}{
		{name: "postgres cluster", stores: stores{newPostgres}, clustered: true},
		{name: "back to bolt", stores: stores{newPostgres, newSQLite, newMySQL, newBolt}},
		{name: "mongodb shards", stores: stores{newPostgres, newShardedMongoDB}},
		{name: "mongodb shards cluster", stores: stores{newPostgres, newShardedMongoDB}, clustered: true},
		{name: "mongodb and back", stores: stores{newMongoDB, newShardedMongoDB, newBolt}},
	} {
		t.Run(route.name, func(t *testing.T) {
			var databases []string
			for _, create := range route.stores {
				databases = append(databases, create(t))
			}
			m := &move{operator: newOperator(t, tool, filepath.Join("n1", "farm.db"), false)}
			require.NoError(t, os.Mkdir(filepath.Join(m.Dir, "n1"), 0o700))
			t.Setenv(slowJobsVariable, "yes")
			m.start("n1")
			m.beginWork()
			for _, database := range databases {
				m.addWork()
				m.moveTo(database, route.clustered)
				m.expectProgress()
			}
			m.Down("n1")
			t.Setenv(slowJobsVariable, "")
			m.finishWork()
		})
	}
}

// farmers is the number of actors that the job visits.
const farmers = 100

// A move has what the game must keep.
type move struct {
	*operator
	moves   int
	token   string // of Rosa's device
	contest string
}

func (m *move) beginWork() {
	m.token = m.request(http.MethodPost, m.playerURL()+"/account/register", `{"name": "Rosa", "password": "correct horse"}`).gives(`"token":("[^"]+")`)
	for _, name := range []string{"ann", "bob"} {
		m.troupe("call exhibitor/" + name + " Accept 20").succeeds()
	}
	m.contest = m.enterContest("ann", "bob")
	for id := 1; id <= farmers; id++ {
		m.troupe(fmt.Sprintf("call player/%d Begin %[1]d00", id)).succeeds()
	}
	m.troupe("call player/1 Lend 2").succeeds()
	m.troupe("call scale/0 Weigh harvest 5").succeeds()
	m.applyTables()
	m.troupe("call exhibitor/2 Accept 0").succeeds()
	m.troupe("call exhibitor/1 Promise 2 -5").succeeds()
	m.get("/queue/dead").eventually(`too few ribbons`)
	m.writeFile("absent-8", nil)
	m.troupe("job start rain player Compensate 5 -all -why rain").gives(`rain`)
	m.awaitJobProgress()
}

// addWork leaves a message in the queue, and a reminder that becomes due after the move.
func (m *move) addWork() {
	m.troupe("call exhibitor/1 Promise 8 1").succeeds()
	m.get("/queue/overview").eventually(`exhibitor/8`)
	m.troupe("call exhibitor/7 Remind 5").succeeds()
}

func (m *move) moveTo(database string, clustered bool) {
	source := m.Database
	line := "copy-database " + source + " " + database
	if m.moves > 0 { // the path of the first source implies the directory
		line += " -data n1"
	}
	copyDatabase := m.farm(line)
	copyDatabase.fails(`running`)
	m.Down("n1")
	m.Database = database
	if m.moves == 0 {
		m.farm(m.flags("n1")).fails(`is empty, but the embedded store.*copy-database`)
	}
	output := copyDatabase.gives(`.*farm: verified 10\d rows.*complete and verified.*`)
	require.NotContains(m.t, output, databasePassword)
	m.moves++

	m.Database = source
	m.farm(m.flags("n1")).fails(`the game has moved`)
	if clustered && !m.clustered() { // the voters are other machines
		require.NoError(m.t, os.RemoveAll(filepath.Join(m.Dir, "n1")))
	}
	m.Database = database
	m.setClustered(clustered)
	m.start("n1")
}

func (m *move) expectProgress() {
	m.request(http.MethodPost, m.playerURL()+"/account/info", `{"token": `+m.token+`}`).gives(`"name":"Rosa"`)
	m.get("/troupe-rooms/show?ref=" + m.contest).gives(`"state":"(running|resting)"`)
	m.expectRibbons("ann", 10)
	m.expectRibbons("7", m.moves)
	m.awaitJobProgress()
}

func (m *move) awaitJobProgress() {
	const running = `\nrunning.*Done: (\d+)`
	before := m.troupe("job show rain").eventually(running)
	step{m.t, "the job's progress", func() (string, error) {
		return strconv.FormatBool(m.troupe("job show rain").gives(running) != before), nil
	}}.eventually(`true`)
}

// expectRibbons does not activate the exhibitor.
func (m *move) expectRibbons(exhibitor string, want int) {
	m.t.Helper()
	m.troupe("actor exhibitor/" + exhibitor).eventually(fmt.Sprintf(`Ribbons\W+%d\b`, want))
}

// finishWork expects each result exactly once.
func (m *move) finishWork() {
	require.NoError(m.t, os.Remove(filepath.Join(m.Dir, "absent-8")))
	m.start("n1")
	m.troupe("call exhibitor/1 Promise 8 100").succeeds() // it follows the earlier messages
	m.expectRibbons("8", 100+m.moves)
	m.troupe("call exhibitor/2 Accept 20").succeeds()
	number := m.get("/queue/dead").gives(`^\[\{"number":"?(\d+)`)
	m.post("/queue/again", `{"number":`+number+`}`).gives(`\{\}|"unchanged":false`)
	m.expectRibbons("2", 15)
	m.get("/queue/dead").gives(`\[\]`)

	m.troupe("call " + m.contest + " Judge").succeeds()
	m.expectRibbons("ann", 23)
	m.expectRibbons("bob", 23)

	m.troupe("job show rain").eventually(fmt.Sprintf(`\ndone.*Done: %d\.`, farmers))
	for id := 1; id <= farmers; id++ {
		m.troupe(fmt.Sprint("actor player/", id)).gives(`Coins\W+125\b`)
	}
	m.troupe("history -item 100").gives(`player/2`)
	m.farm("leaderboard end harvest 1").gives(`Ended season 1`)
	history := m.troupe("history player/5").eventually(`.*902.*`)
	require.Equal(m.t, 2, strings.Count(history, "Compensate"), "by the job and by the reward:\n%s", history)
	m.get("/tables/rows.json?table=Crops").gives(`wheat.*12`)
	m.expectRibbons("7", m.moves)
	m.Down("n1")
	m.farm("check-documents " + m.flags("n1")).gives(fmt.Sprintf(`Harvest: %d reminders.*None fails to load`, farmers))
}

// copyAndCancel is a step of TestEveryPart.
func (o *operator) copyAndCancel() {
	o.farm("copy-database -data n1 " + o.Database + " moved.db").gives(`stall: verified \d+ rows.*complete and verified`)
	o.checkDocuments("-db moved.db")
	o.farm("cancel-copy -yes -db " + o.Database).gives(`has moved to moved.db.*Done`)
}
