// SPDX-License-Identifier: MIT

package mongo_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"
	driver "go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/querytest"
	"github.com/troupe-go/troupe/orm/mongo"
)

func TestLoadsPassQueries(t *testing.T) {
	for _, conns := range []int{2, 100} {
		d := startReplicaSet(t, 1, "--setParameter", "enableTestCommands=1") // a fail point cannot change while it blocks
		database := randomName()
		s := open(t, withPath(t, d.url(), database, fmt.Sprint("maxPoolSize=", conns)), mongo.Options{Database: database})
		querytest.Crowd(t, s, conns >= 3, func(table *orm.Table) {
			stall := bson.M{"failCommands": bson.A{"find", "aggregate"}, "namespace": database + ".doc_" + table.Name, "blockConnection": true, "blockTimeMS": 60_000}
			command := bson.D{{Key: "configureFailPoint", Value: "failCommand"}, {Key: "mode", Value: "alwaysOn"}, {Key: "data", Value: stall}}
			require.NoError(t, d.command(d.hosts[0], command).Err())
		})
	}
}

func TestQueriesSkipDeletedDocuments(t *testing.T) {
	type match struct {
		Due int64 `orm:"index"`
	}
	d, database, typ, ctx := startReplicaSet(t, 1), randomName(), orm.Document[match]("match"), t.Context()
	store := open(t, d.url(), mongo.Options{Database: database})
	db, err := orm.Open(ctx, store, orm.Config{Types: []*orm.Type{typ}})
	require.NoError(t, err)
	defer db.Close(context.Background())
	client, err := driver.Connect(options.Client().ApplyURI(d.url()))
	require.NoError(t, err)
	defer client.Disconnect(context.Background())

	rows := bson.A{bson.M{"_id": "open", "v": 1, "data": `{"Due":3}`, "ix_due": int64(3)}}
	for i := range 1200 { // as released versions leave them
		rows = append(rows, bson.M{"_id": fmt.Sprint("old/", i), "g": int64(1), "e": int64(1), "s": int64(2), "ix_due": int64(0)})
	}
	_, err = client.Database(database).Collection("doc_match").InsertMany(ctx, rows)
	require.NoError(t, err)
	// examined returns the number of index entries that a query reads.
	examined := func(query ...orm.FindOption) int64 {
		entries := func() int64 {
			status, err := d.command(d.hosts[0], bson.M{"serverStatus": 1}).Raw()
			require.NoError(t, err)
			return status.Lookup("metrics", "queryExecutor", "scanned").AsInt64()
		}
		before := entries()
		page, err := orm.Find[match](ctx, db, append(query, orm.OrderBy("Due"))...)
		require.NoError(t, err)
		require.Len(t, page.Items, 1)
		return entries() - before
	}
	due := orm.Where("Due", orm.Lt, 5)
	require.Greater(t, examined(due), int64(1200))
	require.Eventually(t, func() bool { return examined(due) == 1 }, patience, 50*time.Millisecond)

	deletion := orm.Write{Table: typ.Table(), Key: "old/7", Token: orm.Token{Generation: 1, Epoch: 1, Seq: 3}, Index: typ.Table().ZeroIndex()}
	outcomes, err := store.Save(ctx, []orm.Group{{deletion}})
	require.NoError(t, err)
	require.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
	require.EqualValues(t, 1, examined())
	require.LessOrEqual(t, examined(orm.Where("Due", orm.Ne, 5)), int64(2))
}
