// SPDX-License-Identifier: MIT

package server_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

func TestEmptyDatabaseBesideAFileInAnotherPlace(t *testing.T) {
	const node = " -name n1 -peers n1=127.0.0.1:1"
	for _, c := range []struct{ file, flags string }{
		{"data/players.db", ""},
		{"data/players.db", node},
		{"data/game.db", node + " -data raft"},
		{"var/game.db", node + " -data var/n1"},
	} {
		dir := t.TempDir()
		require.NoError(t, errors.Join(os.Mkdir(filepath.Join(dir, "data"), 0o700), os.Mkdir(filepath.Join(dir, "var"), 0o700)))
		requirePlays(t, gameIn(dir, c.file), 1, 1)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "data", "another.db"), []byte("no store"), 0o600))
		requireTyped(t, dir, "-http off -admin off -db shared://host/game"+c.flags, 1, "copy-database "+filepath.FromSlash(c.file)+" URL")
	}
}

// claimedDatabase returns a database on which the voters n2 and n3 have started.
func claimedDatabase(t *testing.T) *storetest.Shared {
	store := storetest.New()
	db, err := orm.Open(t.Context(), store.Connect(), orm.Config{})
	require.NoError(t, err)
	require.NoError(t, identity.Reserve(t.Context(), identity.Of(db), "game", "n2", 1))
	require.NoError(t, db.Close(t.Context()))
	return store
}

func TestOtherVotersHaveClaimedTheEmptyDatabase(t *testing.T) {
	dir, store := t.TempDir(), claimedDatabase(t)
	requirePlays(t, gameIn(dir, ""), 5, 5)
	backup := gameIn(dir, "data/backup.db")
	backup.StartEmpty = true
	requirePlays(t, backup, 5, 5)
	join := func(name string, startEmpty bool) string {
		cfg := gameIn(dir, "")
		cfg.Node.Name, cfg.Store, cfg.StartEmpty = name, store.Connect(), startEmpty
		cfg.Peers = []troupe.Server{{Name: "n1", Addr: "127.0.0.1:1"}}
		cfg.Cluster.Advertise, cfg.Cluster.StartTimeout = "127.0.0.1:1", time.Nanosecond
		s, err := server.New(t.Context(), cfg)
		if err != nil {
			return err.Error()
		}
		require.NoError(t, s.Stop(t.Context()))
		return ""
	}
	const refusal = "other nodes have started on it, but the game's data has not been moved"
	require.Contains(t, join("n1", false), refusal)
	require.Contains(t, join("n4", false), refusal)
	require.NotContains(t, join("n1", true), "embedded store")

	counters := &orm.Table{Name: "counter"}
	require.NoError(t, store.Migrate(t.Context(), []*orm.Table{counters}))
	_, err := store.Save(t.Context(), []orm.Group{{{Table: counters, Key: "counter/1", Data: []byte("{}"), Mode: orm.Insert}}})
	require.NoError(t, err)
	require.Contains(t, join("n1", false), refusal, "a player has begun without data")
	require.NotContains(t, join("n4", false), "embedded store", "it may have run for months")

	requireTyped(t, dir, "copy-database data/game.db new.db", 0, "complete and verified")
	require.NotContains(t, join("n1", false), "embedded store")
	requireTyped(t, dir, "-http off -admin off -db shared://host/game", 1, "has moved from the embedded store data/game.db to new.db; check -db")
}
