// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"
	driver "go.mongodb.org/mongo-driver/v2/mongo"

	arena "github.com/troupe-go/troupe/chaos/compat/af935beb"
	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
)

// sharedCollection has all rows of a sharded database.
const sharedCollection = prefix + "all.rows"

// A shardedDump is a sharded database, in the form of its file.
type shardedDump struct {
	ShardKey bson.D
	Indexes  []bson.D
	// Views has the options of each view.
	Views map[string]bson.D
	Rows  []bson.Raw
}

// TestStored3ea76194Sharded restores a world on two shards, and continues it. It belongs to `.ci/databases mongodb`.
func TestStored3ea76194Sharded(t *testing.T) {
	cluster := mongotest.StartSharded(t, mongotest.Config{Shards: 2})
	client := cluster.Client(cluster.Addr)
	for _, dir := range storedVersions(t, "3ea76194/testdata/sharded/v*") {
		name := filepath.Base(dir)
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile(filepath.Join(dir, "mongodb.json"))
			require.NoError(t, err)
			var stored shardedDump
			require.NoError(t, bson.UnmarshalExtJSON(text, true, &stored))
			stored.restore(t, client.Database(name))
			s := shardedSite(t, cluster, name)
			s.expectRows(t, stored.Rows)
			s.continuePoker(t, arena.Standalone)

			shardedSite(t, cluster, name+"empty").runPoker(t, arena.Standalone, func(pokerRun) {})
			require.Equal(t, stored.ShardKey, shardKeyOf(t, client.Database(name+"empty")), "the shard key of a new database")
		})
	}
}

func shardedSite(t *testing.T, cluster *mongotest.Cluster, name string) site {
	open := func(_ context.Context, address, prefix string) (orm.Store, error) {
		return mongo.Open(address, mongo.Options{Prefix: prefix})
	}
	return site{database: database{name: "mongodb", open: open}, dir: t.TempDir(), address: cluster.URL(name), tables: prefix}
}

// expectRows reads each stored row by its key. The store finds a row only if it computes the stored value of the shard key.
func (s site) expectRows(t *testing.T, rows []bson.Raw) {
	store, err := mongo.Open(s.address, mongo.Options{Prefix: s.tables})
	require.NoError(t, err)
	defer func() { require.NoError(t, store.Close()) }()
	tables, err := store.ListTables(t.Context())
	require.NoError(t, err)
	require.NoError(t, store.Migrate(t.Context(), tables))
	require.NotEmpty(t, rows)
	for _, stored := range rows {
		table, key, _ := strings.Cut(stored.Lookup("_id").StringValue(), "/")
		data, hasData := stored.Lookup("data").StringValueOK()
		if !hasData {
			continue
		}
		row, err := store.Read(t.Context(), &orm.Table{Name: table}, key)
		require.NoError(t, err)
		require.Equal(t, data, string(row.Data), "%s", stored)
	}
}

func (d shardedDump) restore(t *testing.T, db *driver.Database) {
	ctx := t.Context()
	shard := bson.D{{Key: "shardCollection", Value: db.Name() + "." + sharedCollection}, {Key: "key", Value: d.ShardKey}}
	require.NoError(t, db.Client().Database("admin").RunCommand(ctx, shard).Err())
	require.NoError(t, db.RunCommand(ctx, bson.D{{Key: "createIndexes", Value: sharedCollection}, {Key: "indexes", Value: d.Indexes}}).Err())
	for name, options := range d.Views {
		require.NoError(t, db.RunCommand(ctx, append(bson.D{{Key: "create", Value: name}}, options...)).Err())
	}
	_, err := db.Collection(sharedCollection).InsertMany(ctx, d.Rows)
	require.NoError(t, err)
}

func shardKeyOf(t *testing.T, db *driver.Database) bson.D {
	var sharding struct{ Key bson.D }
	collections := db.Client().Database("config").Collection("collections")
	require.NoError(t, collections.FindOne(t.Context(), bson.M{"_id": db.Name() + "." + sharedCollection}).Decode(&sharding))
	return sharding.Key
}
