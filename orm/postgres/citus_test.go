// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// newCitusCatalog returns a plain database with the catalog table in which Citus lists its tables.
func newCitusCatalog(t *testing.T) *database {
	d := newDatabase(t, "")
	d.exec(`CREATE TABLE pg_dist_partition (logicalrelid regclass, partmethod "char", repmodel "char", colocationid int)`)
	return d
}

// place makes a table the only one that Citus lists. how has the other columns, as Citus 13 sets them.
func (d *database) place(table, how string) {
	d.exec(fmt.Sprintf("TRUNCATE pg_dist_partition; INSERT INTO pg_dist_partition VALUES ('%s', %s)", table, how))
}

const byHash, managedLocally = "'h', 's', 1", "'n', 's', 0"

func TestCitusAtTheStart(t *testing.T) {
	d := newCitusCatalog(t)
	w := storeOne(t, d.open(""), &orm.Table{Name: "player"})
	storeOne(t, d.open(""), &orm.Table{Name: identity.Table})
	d.exec("CREATE TABLE events (id int)")
	for _, c := range []struct {
		name, table, how string
		refused          bool
	}{
		{"distributed", "doc_player", byHash, true},
		{"reference table", "doc_player", "'n', 't', 2", true},
		{"distributed schema", "doc_player", "'n', 's', 3", true},
		{"heartbeats", "doc_troupe_cluster", byHash, true},
		{"local", "doc_player", managedLocally, false},
		{"table of another program", "events", byHash, false},
	} {
		d.place(c.table, c.how)
		_, err := start(t, d.open(""), w)
		if !c.refused {
			require.NoError(t, err, c.name)
			continue
		}
		require.ErrorIs(t, err, orm.ErrConfig, c.name)
		require.Regexp(t, "Citus has distributed "+c.table+".*undistribute_table.*sharded MongoDB.*copy-database", err.Error(), c.name)
	}
}

func TestCitusRefusalPrecedesANewIndex(t *testing.T) {
	d := newCitusCatalog(t)
	storeOne(t, d.open(""), &orm.Table{Name: "player"})
	d.place("doc_player", byHash)
	next, store := &orm.Table{Name: "player", Columns: []orm.Column{{Name: "ix_gold", Path: "Gold", Kind: orm.ColumnInt}}}, d.open("")
	require.ErrorIs(t, store.Migrate(t.Context(), []*orm.Table{next}), orm.ErrConfig)
	tables, err := store.ListTables(t.Context())
	require.NoError(t, err, "the game must be able to leave")
	require.Equal(t, []*orm.Table{{Name: "player"}}, tables)
}

func TestCitusUnderARunningNode(t *testing.T) {
	d, player := newCitusCatalog(t), orm.Document[struct{ Gold int }]("player")
	store := d.open("")
	db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{player}})
	require.NoError(t, err)
	defer func() { require.NoError(t, db.Close(context.Background())) }()
	w := storeOne(t, store, player.Table())
	probeAndSave := func() (probeErr, saveErr error) {
		probeErr = identity.Of(db).Probe(t.Context(), "n1")
		w.Token.Seq++
		_, saveErr = store.Save(t.Context(), []orm.Group{{w}})
		return probeErr, saveErr
	}

	d.place("doc_player", byHash)
	probeErr, saveErr := probeAndSave()
	require.ErrorContains(t, probeErr, "Citus has distributed doc_player")
	require.ErrorIs(t, saveErr, orm.ErrConfig)
	require.NotErrorIs(t, saveErr, orm.ErrRefused, "the save must be repeated")

	d.place("doc_player", managedLocally)
	probeErr, saveErr = probeAndSave()
	require.NoError(t, probeErr)
	require.NoError(t, saveErr)
}

// With Citus, the durable statements have another form.
func TestConformanceWithCitus(t *testing.T) {
	ormtest.Run(t, func(t *testing.T) orm.Store {
		s := open(t, dsn(t))
		s.engine.CanDistribute.Store(true)
		return s
	}, "Migrate", "FillMany", "FillLoaded", "Find", "Owners", "Race", "SwapRace", "Transactions")
}
