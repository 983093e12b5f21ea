// SPDX-License-Identifier: MIT

// An operator's mistakes in the setup of a sharded cluster.

package shards

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

// TestArbiterIsReported puts the arbiter in each shard in turn, because one of them coordinates the commit.
func TestArbiterIsReported(t *testing.T) {
	c, table := mongotest.StartSharded(t, mongotest.Config{Shards: 2}), ormtest.Table()
	url := c.URL(database)
	for _, shard := range c.Shards {
		store, err := mongo.Open(url, mongo.Options{})
		require.NoError(t, err)
		var log strings.Builder
		db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[struct{ N int }]("n")}, Logger: slog.New(slog.NewTextHandler(&log, nil))})
		require.NoError(t, err)
		require.NoError(t, store.Migrate(t.Context(), []*orm.Table{table}))
		groups := []orm.Group{groupOnAllShards(t, store, table)}

		remove := c.AddArbiter(shard)
		_, refusal := store.Save(t.Context(), groups)
		require.ErrorContains(t, refusal, "replace the arbiter")
		require.NotErrorIs(t, refusal, orm.ErrRefused)

		remove()
		outcomes, err := store.Save(t.Context(), groups)
		require.NoError(t, err)
		require.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
		require.NoError(t, db.Close(t.Context()))
		require.Regexp(t, "ERROR.*a shard has an arbiter.*replace the arbiter", log.String())
	}
}

func TestReplicaSetOptionWithRouter(t *testing.T) {
	cfg := assembly()
	cfg.Database = mongotest.StartSharded(t, mongotest.Config{Shards: 1}).URL(database) + "&replicaSet=shard1"
	cfg.DataDir, cfg.HTTP, cfg.AdminHTTP = t.TempDir(), "off", "off"
	err := server.Run(t.Context(), cfg)
	require.ErrorIs(t, err, orm.ErrConfig)
	require.ErrorContains(t, err, "replicaSet=shard1")
	require.ErrorContains(t, err, "routers")
}
