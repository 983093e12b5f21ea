// SPDX-License-Identifier: MIT

package shards

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// groupOnAllShards loads enough rows that their first save needs a two-phase commit.
func groupOnAllShards(t *testing.T, store orm.Store, table *orm.Table) (group orm.Group) {
	for _, ref := range purses(16) {
		row, err := store.LoadFence(t.Context(), table, ref.String(), orm.FirstToken(orm.Fence{}, 1))
		require.NoError(t, err)
		row.Token.Seq++
		group = append(group, orm.Write{Table: table, Key: row.Key, Token: row.Token, Data: []byte("{}"), Index: table.ZeroIndex()})
	}
	return group
}

// TestLoadWaitsForPreparedCommit: a plain read would return the row from before a commit that is already decided.
func TestLoadWaitsForPreparedCommit(t *testing.T) {
	c, table := mongotest.StartSharded(t, mongotest.Config{Shards: 2}), ormtest.Table()
	url := c.URL(database)
	writer, reader := open(t, url, table), open(t, url, table)
	group := groupOnAllShards(t, writer, table)
	var releases []func()
	for _, shard := range c.Shards {
		_, release := holdCommits(c, shard.Members[0], afterDecision)
		releases = append(releases, release)
	}
	saved := make(chan error, 1)
	go func() {
		_, err := writer.Save(t.Context(), []orm.Group{group})
		saved <- err
	}()
	for _, shard := range c.Shards {
		require.Eventually(t, func() bool { return c.Status(shard.Members[0], "transactions", "currentPrepared") == 1 }, patience, 20*time.Millisecond)
	}

	brief, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	_, err := reader.Read(brief, table, group[0].Key)
	require.ErrorIs(t, err, context.DeadlineExceeded)

	for _, release := range releases {
		release()
	}
	for _, w := range group {
		row, err := reader.Read(t.Context(), table, w.Key)
		require.NoError(t, err)
		require.Equal(t, "{}", string(row.Data))
	}
	require.NoError(t, <-saved)
}

// TestTimeoutDuringCommit lets a save time out when only one shard has committed. The other shard would obey
// a rollback from the client, and a later request in the same session would wait for it.
func TestTimeoutDuringCommit(t *testing.T) {
	c, table := mongotest.StartSharded(t, mongotest.Config{Shards: 2}), ormtest.Table()
	store := open(t, c.URL(database), table)
	group := groupOnAllShards(t, store, table)
	prompt, late := c.Shards[0].Members[0], c.Shards[1].Members[0]
	const hostUnreachable = 6 // the coordinator repeats its command
	c.Run(late, bson.D{
		{Key: "configureFailPoint", Value: "failCommand"},
		{Key: "mode", Value: "alwaysOn"},
		{Key: "data", Value: bson.M{"failCommands": bson.A{"commitTransaction"}, "errorCode": hostUnreachable, "failInternalCommands": true}},
	})

	brief, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	_, err := store.Save(brief, []orm.Group{group})
	require.ErrorIs(t, err, context.DeadlineExceeded)
	require.EqualValues(t, 1, c.Status(prompt, "transactions", "totalPreparedThenCommitted"))
	require.EqualValues(t, 1, c.Status(late, "transactions", "currentPrepared"))

	// Other rows of both shards stay writable.
	for _, ref := range purses(32)[len(group):] {
		bounded, cancel := context.WithTimeout(t.Context(), patience)
		_, err := store.LoadFence(bounded, table, ref.String(), orm.FirstToken(orm.Fence{}, 1))
		cancel()
		require.NoError(t, err)
	}

	// A write that waits this long ends the idle transactions. It must spare the prepared one.
	brief, cancel = context.WithTimeout(t.Context(), 4*time.Second)
	defer cancel()
	_, err = store.Save(brief, []orm.Group{group})
	require.Error(t, err)

	c.Run(late, bson.D{{Key: "configureFailPoint", Value: "failCommand"}, {Key: "mode", Value: "off"}})
	for _, w := range group {
		row, err := store.Read(t.Context(), table, w.Key)
		require.NoError(t, err)
		require.Equal(t, "{}", string(row.Data), w.Key)
	}
}
