// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"database/sql"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/studio/bag"
	"github.com/troupe-go/troupe/examples/studio/bots"
	"github.com/troupe-go/troupe/examples/studio/legacy"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/server"
)

const oldGold = 1_000_000

// oldTables is a MariaDB database with the heroes 1 and 2.
type oldTables struct {
	t       *testing.T
	db      *sql.DB
	dsn     string
	dataDir string
}

func newOldTables(t *testing.T) oldTables {
	dsn := strings.TrimPrefix(proctest.MySQL(t), "mysql://")
	db, err := sql.Open("mysql", dsn)
	require.NoError(t, err)
	t.Cleanup(func() { db.Close() })
	schema, err := os.ReadFile("legacy/schema.sql")
	require.NoError(t, err)
	old := oldTables{t, db, dsn, t.TempDir()}
	for statement := range strings.SplitSeq(strings.TrimRight(string(schema), ";\r\n"), ";") {
		old.exec(statement)
	}
	old.exec("INSERT INTO hero (id, gold) VALUES (1, ?), (2, 5)", oldGold)
	return old
}

func (o oldTables) exec(statement string, args ...any) {
	_, err := o.db.Exec(statement, args...)
	require.NoError(o.t, err)
}

// hero returns hero 1 on a new standalone node. Like a paused process, that node knows of no other activation.
func (o oldTables) hero() legacy.HeroRef {
	node, err := troupe.New(troupe.Config{})
	require.NoError(o.t, err)
	troupe.Provide(node, o.db)
	require.NoError(o.t, node.Register(troupe.Virtual[legacy.Hero]("hero")))
	require.NoError(o.t, node.Start(o.t.Context()))
	o.t.Cleanup(func() { node.Stop(context.Background()) })
	return legacy.HeroOf(node, 1)
}

// startExample keeps its documents in the same database.
func (o oldTables) startExample() *server.Server {
	cfg := assembly(&settings{key: testKey, oldDB: o.dsn})
	cfg.Offline, cfg.Database, cfg.DataDir = true, "mysql://"+o.dsn, o.dataDir
	s, err := server.New(o.t.Context(), cfg)
	require.NoError(o.t, err)
	require.NoError(o.t, s.Start(o.t.Context()))
	o.t.Cleanup(func() { require.NoError(o.t, s.Stop(context.Background())) })
	return s
}

func TestTablesRefuseAStaleHero(t *testing.T) {
	old, ctx := newOldTables(t), t.Context()
	stale, current := old.hero(), old.hero()
	require.NoError(t, stale.Buy(ctx, 1, "sword", 10))
	require.ErrorContains(t, current.Buy(ctx, 2, "castle", oldGold), "not enough gold") // the load alone fences
	require.ErrorIs(t, stale.Buy(ctx, 3, "bow", 100), troupe.ErrFenced)
	require.Error(t, current.Buy(ctx, 1, "a duplicate key", 1000))
	require.NoError(t, current.Buy(ctx, 4, "shield", 1))

	var gold, items int
	require.NoError(t, old.db.QueryRow("SELECT gold, (SELECT COUNT(*) FROM item) FROM hero WHERE id = 1").Scan(&gold, &items))
	require.Equal(t, []int{oldGold - 11, 2}, []int{gold, items})
}

func TestTablesMoveAtTheFirstLogin(t *testing.T) {
	old := newOldTables(t)
	s, hero := old.startExample(), old.hero()
	login := func(id int64) (*bots.Client, error) {
		c := &bots.Client{Conn: dial(t, s)}
		_, err := bots.Ask[*pb.Bag](c, testKey.Ticket(id))
		return c, err
	}

	// The previous owner buys until the move stops it.
	require.NoError(t, hero.Buy(t.Context(), 0, "剑", 1))
	bought, stopped := int64(1), make(chan error, 1)
	go func() {
		for ; ; bought++ {
			if err := hero.Buy(t.Context(), bought, "arrow", 1); err != nil {
				stopped <- err
				return
			}
		}
	}()
	c, err := login(1)
	require.NoError(t, err)
	require.ErrorIs(t, <-stopped, legacy.ErrMoved)
	require.Len(t, c.Bag.Items, int(bought))
	require.Equal(t, "剑", c.Bag.Items[0].Name)
	require.Equal(t, oldGold-bought, c.Bag.Gold)
	_, err = bots.Ask[*pb.Bought](c, new(pb.Buy))
	require.NoError(t, err)
	c.Close()

	// The move of hero 2 fails after it has marked the row.
	old.exec("RENAME TABLE item TO unavailable")
	_, err = login(2)
	require.ErrorIs(t, err, bots.ErrClosed)
	old.exec("RENAME TABLE unavailable TO item")

	require.NoError(t, s.Stop(t.Context()))
	s = old.startExample()
	for id, gold := range map[int64]int64{1: oldGold - bought - bag.Price, 2: 5, 3: bag.StartGold} {
		c, err := login(id)
		require.NoError(t, err)
		require.Equal(t, gold, c.Bag.Gold, "player %d", id)
	}
}
