// SPDX-License-Identifier: MIT

package audit

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// The embedded store knows only the tables that the process has migrated.
func TestEntriesAfterRestart(t *testing.T) {
	ctx, file := t.Context(), filepath.Join(t.TempDir(), "game.db")
	run := func(use func(db *orm.DB)) {
		store, err := bolt.Open(file, bolt.Options{})
		require.NoError(t, err)
		db, err := orm.Open(ctx, store, orm.Config{Types: []*orm.Type{orm.Document[struct{ Gold int }]("player")}})
		require.NoError(t, err)
		use(db)
		require.NoError(t, db.Close(ctx))
	}
	e := Entry{ID: timeKey(time.Now()) + "0123456789abcdef", User: "agent", Actor: "player/1", Detail: "a name", Outcome: "an address"}
	run(func(db *orm.DB) {
		require.NoError(t, createTable(ctx, db))
		require.NoError(t, save(ctx, db, e))
	})
	run(func(db *orm.DB) { require.NoError(t, Redact(ctx, db, troupe.ID("player", 1))) })
	run(func(db *orm.DB) {
		got, err := Get(ctx, db, e.ID)
		require.NoError(t, err)
		require.Equal(t, Entry{ID: e.ID, User: "agent", Actor: "player/1"}, got)
	})
}

// A filter is a range of an index, which must not reach into the entries of other operators.
func TestFindByUser(t *testing.T) {
	ctx, users := t.Context(), []string{"ann", "bob", "eve"}
	db, err := orm.Open(ctx, ormtest.NewMemory(), orm.Config{Types: []*orm.Type{orm.Document[struct{ Gold int }]("player")}})
	require.NoError(t, err)
	defer func() { require.NoError(t, db.Close(ctx)) }()
	require.NoError(t, createTable(ctx, db))
	ids := make(map[string][]string)
	for i := range 9 {
		e := Entry{ID: timeKey(time.Unix(int64(100-i), 0)) + "0123456789abcdef", User: users[i%3]}
		require.NoError(t, save(ctx, db, e))
		ids[e.User] = append(ids[e.User], e.ID)
	}
	for _, user := range users {
		where := []orm.Condition{{Column: userColumn, Op: orm.Eq, Value: hashUser(user)}}
		got, err := read(ctx, db, where, ids[user][0], 9)
		require.NoError(t, err)
		require.Equal(t, []Entry{{ID: ids[user][1], User: user}, {ID: ids[user][2], User: user}}, got)
	}
}
