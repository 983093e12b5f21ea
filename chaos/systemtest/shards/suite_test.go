// SPDX-License-Identifier: MIT

// Package shards tests the MongoDB store on real sharded clusters. `.ci/databases mongodb` runs it.
package shards

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/orm/ormtest"
)

const patience = mongotest.Patience

func open(t testing.TB, url string, tables ...*orm.Table) *mongo.Store {
	s, err := mongo.Open(url, mongo.Options{})
	require.NoError(t, err)
	t.Cleanup(func() { _ = s.Close() }) // a DB may have closed it
	require.NoError(t, s.Migrate(t.Context(), tables))
	return s
}

func TestStoreSuite(t *testing.T) {
	c := mongotest.StartSharded(t, mongotest.Config{Shards: 2})
	url := c.URL("game")
	ormtest.Run(t, func(t *testing.T) orm.Store { return open(t, url) })
	t.Run("Check", func(t *testing.T) {
		ormtest.RunCheck(t, open(t, url), func() orm.Store { return open(t, url) })
	})
	t.Run("Faults", func(t *testing.T) {
		ormtest.RunFaults(t, c.Addr, func(t *testing.T, addr string) orm.Store {
			return open(t, strings.Replace(url, c.Addr, addr, 1))
		})
	})
	require.Positive(t, c.TwoPhaseCommits())
}

// TestCrashes kills each shard and the router in turn.
func TestCrashes(t *testing.T) {
	c := mongotest.StartSharded(t, mongotest.Config{Shards: 2})
	url, crashes := c.URL("game"), 0
	ormtest.RunCrashes(t, func(t *testing.T) orm.Store { return open(t, url) }, func() {
		if crashes == 0 { // later, the router loses this count in its crash
			require.Eventually(t, func() bool { return c.TwoPhaseCommits() > 0 }, patience, 10*time.Millisecond)
		}
		victim := []string{c.Shards[0].Members[0], c.Shards[1].Members[0], c.Addr}[crashes%3]
		crashes++
		require.NoError(t, c.Crash(victim))
		c.Restart(victim)
		for _, shard := range c.Shards {
			c.Primary(shard)
		}
	})
}

// TestMigration opens databases as a user with the manual's roles, and as one with only the role of earlier releases.
func TestMigration(t *testing.T) {
	c := mongotest.StartSharded(t, mongotest.Config{Shards: 2})
	for name, test := range map[string]struct {
		released bool // the database has a row of an earlier release
		roles    []string
		sharded  []string
	}{
		"new":             {sharded: []string{"new.doc_all.rows"}},
		"newLimited":      {roles: []string{"readWrite"}},
		"released":        {released: true, sharded: []string{"released.doc_player"}},
		"releasedLimited": {released: true, roles: []string{"readWrite"}},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, admin, table := t.Context(), c.Client(c.Addr), &orm.Table{Name: "player"}
			var want []byte
			if test.released {
				want = []byte(`{"Gold":5}`)
				row := bson.M{"_id": "player/1", "g": int64(0), "e": int64(0), "s": int64(7), "v": 1, "data": string(want)}
				_, err := admin.Database(name).Collection("doc_player").InsertOne(ctx, row)
				require.NoError(t, err)
			}
			url := c.URL(name, test.roles...)
			for range 2 {
				row, err := open(t, url, table).LoadFence(ctx, table, "player/1", orm.FirstToken(orm.Fence{}, 1))
				require.NoError(t, err)
				require.Equal(t, want, row.Data)
			}
			var sharded []string
			filter := bson.M{"_id": bson.Regex{Pattern: "^" + name + `\.`}, "unsplittable": bson.M{"$ne": true}}
			require.NoError(t, admin.Database("config").Collection("collections").Distinct(ctx, "_id", filter).Decode(&sharded))
			require.ElementsMatch(t, test.sharded, sharded)

			// An earlier release writes to the collection of the type. It must not start a second game beside the shared one.
			_, err := admin.Database(name).Collection("doc_player").InsertOne(ctx, bson.M{"_id": "player/2"})
			require.Equal(t, test.released, err == nil, "%v", err)
		})
	}
}
