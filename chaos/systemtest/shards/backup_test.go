// SPDX-License-Identifier: MIT

package shards

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/mongotest"
)

func manual(t *testing.T) string {
	text, err := os.ReadFile("../../../docs/operate/sharding.md")
	require.NoError(t, err)
	return string(text)
}

func TestManualHasTheRoles(t *testing.T) {
	var roles []string
	for _, match := range regexp.MustCompile(`role: "(\w+)"`).FindAllStringSubmatch(manual(t), -1) {
		roles = append(roles, match[1])
	}
	require.Equal(t, mongotest.ShardedRoles, roles)
}

// runFromManual runs the manual's command that starts with a program.
func (g *game) runFromManual(program string) {
	out, err := g.fromManual(program).CombinedOutput()
	require.NoError(g.t, err, "%s", out)
}

func (g *game) fromManual(program string) *exec.Cmd {
	match := regexp.MustCompile("(?s)```sh\n(" + program + " .*?)```").FindStringSubmatch(manual(g.t))
	require.NotNil(g.t, match, program)
	cmd := exec.Command("bash", "-c", match[1])
	cmd.Dir = g.mongo.Dir
	cmd.Env = append(os.Environ(), "GAME="+g.url, "PATH="+mongotest.Programs(g.t)+":"+os.Getenv("PATH"))
	return cmd
}

// TestFailedExportKeepsTheLastBackup lets the export fail after its first batch of rows.
func TestFailedExportKeepsTheLastBackup(t *testing.T) {
	g := startGame(t, mongotest.Config{Shards: 2})
	for few := range slices.Chunk(purses(200), 4) {
		each(t, few, g.call(walk))
	}
	g.stopServer()
	read := func(name string) []byte {
		data, err := os.ReadFile(filepath.Join(g.mongo.Dir, name))
		require.NoError(t, err)
		return data
	}
	g.runFromManual("mongoexport")
	complete := read("monday.json")

	const snapshotTooOld = 239
	g.mongo.Run(g.mongo.Addr, bson.D{
		{Key: "configureFailPoint", Value: "failCommand"},
		{Key: "mode", Value: "alwaysOn"},
		{Key: "data", Value: bson.M{"failCommands": bson.A{"getMore"}, "errorCode": snapshotTooOld}},
	})
	out, err := g.fromManual("mongoexport").CombinedOutput()
	require.Error(t, err, "%s", out)
	require.Equal(t, complete, read("monday.json"))
	require.NotEmpty(t, read("monday.part"))
	require.Less(t, len(read("monday.part")), len(complete))
}

func TestBackupAndRestore(t *testing.T) {
	m := startGame(t, mongotest.Config{Shards: 2}).startMarket()
	before := m.committed.Load()
	m.raisePartitions(4)
	each(t, m.purses, m.call(give))
	readsAll := func(o operation) bool {
		isUnfiltered := o.row() == "" && o.find(tablePattern) == ""
		return !o.isWrite && isUnfiltered && o.examined > 0
	}
	reads := slices.DeleteFunc(m.profile(func() { m.runFromManual("mongoexport") }), func(o operation) bool { return !readsAll(o) })
	require.NotEmpty(t, reads)
	for _, read := range reads {
		require.Contains(t, read.command, `"level":"snapshot"`)
	}
	m.awaitTrades()
	m.stop()
	m.stopServer()
	schema := m.schema()
	t.Log(schema)

	// These commands are those of the manual's shell.
	require.NoError(t, m.mongo.Client(m.mongo.Addr).Database(database).Drop(t.Context()))
	m.mongo.Run(m.mongo.Addr, bson.D{{Key: "shardCollection", Value: database + "." + collection}, {Key: "key", Value: bson.M{"h": "hashed"}}})
	m.runFromManual("mongoimport")

	gold, booked := m.stored(len(m.purses))
	require.Zero(t, gold)
	require.NotContains(t, booked, 1)
	restored := len(slices.DeleteFunc(booked, func(n int) bool { return n == 0 }))
	require.GreaterOrEqual(t, int64(restored), before)
	require.Less(t, int64(restored), m.committed.Load())
	for _, shard := range m.mongo.Shards {
		require.True(t, slices.ContainsFunc(m.purses, func(ref troupe.Ref) bool { return m.holds(shard, ref) }), shard.Name)
	}
	m.startServer()
	each(t, m.purses, m.call(walk))
	each(t, m.purses, m.call(give))
	m.awaitGifts(m.purses, 2)
	require.Equal(t, schema, m.schema())
}

// schema returns the names of the views and indexes.
func (g *game) schema() []string {
	db := g.mongo.Client(g.mongo.Addr).Database(database)
	names, err := db.ListCollectionNames(g.t.Context(), bson.M{"type": "view"})
	require.NoError(g.t, err)
	indexes, err := db.Collection(collection).Indexes().ListSpecifications(g.t.Context())
	require.NoError(g.t, err)
	for _, index := range indexes {
		names = append(names, index.Name)
	}
	slices.Sort(names)
	return names
}
