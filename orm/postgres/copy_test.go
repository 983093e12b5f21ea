// SPDX-License-Identifier: MIT

package postgres

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestListTablesOmitsWhatIsNotTheStores(t *testing.T) {
	d, table := newDatabase(t, ""), ormtest.Table()
	table.Name = "player"
	storeOne(t, d.open(""), table)
	d.exec(`CREATE TABLE doc_manuals (title text); CREATE TABLE "doc_player; old" AS TABLE doc_player; CREATE TABLE other AS TABLE doc_player;
		CREATE VIEW doc_rich AS TABLE doc_player; CREATE SCHEMA backup; CREATE TABLE backup.doc_guild AS TABLE doc_player;
		DROP INDEX doc_player_ix_rating`)
	tables, err := d.open("").ListTables(t.Context())
	require.NoError(t, err)
	columns := []orm.Column{{Name: "ix_guild", Path: "guild", Kind: orm.ColumnText}, {Name: "ix_level", Path: "level", Kind: orm.ColumnInt}}
	require.Equal(t, []*orm.Table{{Name: "player", Columns: columns}}, tables)

	d.exec("ALTER TABLE doc_player ADD ix_born date")
	_, err = d.open("").ListTables(t.Context())
	require.ErrorContains(t, err, "player.ix_born has the type date")
}
