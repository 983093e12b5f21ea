// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestOnlyAToolReadsAReadOnlyServer(t *testing.T) {
	d, ctx := newDatabase(t, ""), t.Context()
	w := storeOne(t, d.open(""), ormtest.Table())
	s := d.open("default_transaction_read_only=on")
	data, err := start(t, s, w)
	require.NoError(t, err)
	require.Equal(t, w.Data, data)

	_, err = s.Save(ctx, []orm.Group{{w}})
	require.ErrorIs(t, err, errReadOnly)
	require.NotErrorIs(t, err, orm.ErrRefused, "the save must be retried after a promotion")
	_, err = s.Read(ctx, w.Table, w.Key)
	require.ErrorIs(t, err, errReadOnly)
	_, err = s.Find(ctx, w.Table, orm.Query{Limit: 1})
	require.ErrorIs(t, err, errReadOnly)
}

// plainRole is built in, and has no privileges on tables.
const plainRole = "pg_signal_backend"

func TestRoleThatCannotReadTheSettings(t *testing.T) {
	d := newDatabase(t, "")
	d.exec("GRANT USAGE, CREATE ON SCHEMA public TO " + plainRole + "; REVOKE ALL ON pg_settings FROM PUBLIC")
	s := d.open("role=" + plainRole)
	storeOne(t, s, ormtest.Table())
	var idle string
	require.NoError(t, s.saves.QueryRow(t.Context(), "SHOW tcp_keepalives_idle").Scan(&idle))
	require.Equal(t, "5", idle)
}

func TestNodeDoesNotStartWithoutWritePrivileges(t *testing.T) {
	type wallet struct{ Gold int }
	d := newDatabase(t, "")
	startNode := func(params string) error {
		db, err := orm.Open(t.Context(), d.open(params), orm.Config{Types: []*orm.Type{orm.Document[wallet]("wallet")}})
		require.NoError(t, err)
		defer db.Close(t.Context())
		node, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		troupe.Provide(node, db)
		defer node.Abort()
		return node.Start(t.Context())
	}
	require.NoError(t, startNode(""))
	d.exec("GRANT ALL ON SCHEMA public TO " + plainRole + "; GRANT ALL ON ALL TABLES IN SCHEMA public TO " + plainRole)
	require.NoError(t, startNode("role="+plainRole))
	d.exec("REVOKE UPDATE ON doc_wallet FROM " + plainRole)
	require.ErrorContains(t, startNode("role="+plainRole), `cannot write the documents "wallet"`)
}

type purse struct{ Gold int }

type purseOwner struct {
	troupe.Actor
	doc orm.Doc[purse]
}

func (o *purseOwner) OnActivate(ctx context.Context) error { return o.doc.Load(ctx, o) }

func (o *purseOwner) Earn(ctx context.Context) error {
	o.doc.Data.Gold++
	return o.doc.Save(ctx)
}

func TestNodeIsUnableWhileOneTableLacksAPrivilege(t *testing.T) {
	testlevel.Long(t, "waits for the node's probes")
	// A new player needs INSERT, and an active one UPDATE.
	for privilege, player := range map[string]int64{"INSERT": 2, "UPDATE": 1} {
		t.Run(privilege, func(t *testing.T) {
			t.Parallel()
			d, ctx := newDatabase(t, ""), t.Context()
			d.exec("GRANT ALL ON SCHEMA public TO " + plainRole)
			db, err := orm.Open(ctx, d.open("role="+plainRole), orm.Config{Types: []*orm.Type{orm.Document[purse]("purse")}})
			require.NoError(t, err)
			defer db.Close(ctx)
			node, err := troupe.New(troupe.Config{})
			require.NoError(t, err)
			require.NoError(t, node.Register(troupe.Virtual[purseOwner]("owner")))
			troupe.Provide(node, db)
			defer node.Abort()
			require.NoError(t, node.Start(ctx))
			earn := func(id int64) error { return node.Call(ctx, troupe.ID("owner", id), "Earn", nil) }
			require.NoError(t, earn(1))

			d.exec("REVOKE " + privilege + " ON doc_purse FROM " + plainRole)
			require.ErrorContains(t, earn(player), "permission denied")
			require.Eventually(t, func() bool { return !node.Health().Ready }, time.Minute, 50*time.Millisecond)
			require.Contains(t, node.Health().Unable, "doc_purse")

			d.exec("GRANT " + privilege + " ON doc_purse TO " + plainRole)
			require.Eventually(t, func() bool { return node.Health().Ready }, time.Minute, 50*time.Millisecond)
			require.NoError(t, earn(3))
		})
	}
}

func TestMissingPrivilegeIsRecognizable(t *testing.T) {
	d := newDatabase(t, "")
	w := storeOne(t, d.open(""), ormtest.Table())
	d.exec("GRANT ALL ON SCHEMA public TO " + plainRole + "; GRANT SELECT, UPDATE ON ALL TABLES IN SCHEMA public TO " + plainRole)
	w.Mode = orm.Insert
	_, err := d.open("role="+plainRole).Save(t.Context(), []orm.Group{{w}})
	require.ErrorIs(t, err, orm.ErrRefused)
	require.ErrorIs(t, err, identity.ErrForbidden, "Guard.Claim retries all other errors")
}
