// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type goldPurse struct{ Gold int }

func (d *goldPurse) add() int {
	d.Gold++
	return d.Gold
}

// coinPurse renames the field of goldPurse, and has another one.
type coinPurse struct {
	Coins int `orm:"was=Gold"`
	Gems  int
}

func (d *coinPurse) add() int {
	d.Coins++
	d.Gems++
	return d.Coins
}

type purseOwner[T any] struct {
	troupe.Actor
	doc orm.Doc[T]
}

func (p *purseOwner[T]) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

func (p *purseOwner[T]) Add(context.Context) (int, error) {
	return any(&p.doc.Data).(interface{ add() int }).add(), nil
}

func purseBuild[T any]() server.Config {
	return server.Config{Kinds: []troupe.Kind{troupe.Virtual[purseOwner[T]]("owner")}, Documents: []*orm.Type{orm.Document[T]("purse")}}
}

func TestSchemaRecordAllowsARollingDeployAndItsRollback(t *testing.T) {
	testlevel.Landing(t, "restarts twelve nodes three times")
	synctest.Test(t, func(t *testing.T) {
		var isNew [12]bool
		c := troupetest.Start(t, troupetest.Config{Nodes: len(isNew), Disk: true, Store: ormtest.NewMemory(), Server: func(node int) server.Config {
			if isNew[node] {
				return purseBuild[coinPurse]()
			}
			return purseBuild[goldPurse]()
		}})
		want := 0
		for _, deploysNew := range []bool{true, false, true} {
			for node := range isNew {
				want++
				for id := range int64(24) {
					var got int
					require.NoError(t, c.Node(node).Call(t.Context(), troupe.ID("owner", id), "Add", &got))
					require.Equal(t, want, got)
				}
				c.Stop(node)
				isNew[node] = deploysNew
				c.Restart(node)
			}
		}
	})
}
