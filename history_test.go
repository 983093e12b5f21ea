// SPDX-License-Identifier: MIT

// History with a node of an older version. The other tests of history are in package history.

package troupe_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type recordedGold struct {
	Gold int64 `orm:"history"`
}

type recordedPurse struct {
	troupe.Actor
	doc orm.Doc[recordedGold]
}

func (p *recordedPurse) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

func (*recordedPurse) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{recordedEarn} }

var recordedEarn = &troupe.Method[struct{}, struct{}]{
	Name: "Earn", Number: 1, Step: true,
	Invoke: func(_ context.Context, self any, _, _ *struct{}) error {
		self.(*recordedPurse).doc.Data.Gold++
		return nil
	},
}

// An older node would refuse a transaction with entries, so they follow with the next save.
func TestHistoryWithAnOlderNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		c := troupetest.Start(t, troupetest.Config{
			Store: store,
			Server: func(int) server.Config {
				return server.Config{Kinds: []troupe.Kind{troupe.Virtual[recordedPurse]("purse")}, Documents: []*orm.Type{orm.Document[recordedGold]("purse")}}
			},
			Node: func(i int, cfg *troupe.Config) {
				if i == 2 {
					troupe.ForgetHistory(cfg.Cluster)
				}
			},
		})
		transact := func() (entries int) {
			step := func(id int64) troupe.Step {
				return troupe.StepOf(troupe.HandleOf(c.Node(0), troupe.ID("purse", id)), recordedEarn, struct{}{})
			}
			require.NoError(t, troupe.Atomically(t.Context(), c.Node(0), step(1), step(2)))
			return len(store.Documents("purse_history"))
		}
		require.Zero(t, transact())
		time.Sleep(2 * time.Second)
		require.Len(t, store.Documents("purse_history"), 2)
		c.Stop(2)
		c.WaitMembers(2)
		require.Equal(t, 4, transact())
	})
}
