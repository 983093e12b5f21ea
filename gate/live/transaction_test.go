// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

type traderData struct {
	Gold int64 `live:"all"`
}

func (*traderData) LiveView() int32 { return 77 }

type trader struct {
	troupe.Actor
	doc  orm.Doc[traderData]
	view live.View
}

var traderSet = &troupe.Method[struct{ Gold int64 }, struct{}]{
	Name: "Set", Number: 1, Step: true,
	Invoke: func(_ context.Context, self any, args *struct{ Gold int64 }, _ *struct{}) error {
		a := self.(*trader)
		a.doc.Data.Gold = args.Gold
		a.view.Now()
		if a.ID() == lateAuditor {
			diffs := a.view.Stats().Looks
			a.audit()
			if a.view.Stats().Looks != diffs {
				return errors.New("the view has sent uncommitted state")
			}
		}
		if args.Gold < 0 {
			return errors.New("refused")
		}
		return nil
	},
}

func (*trader) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{traderSet} }

func (a *trader) OnActivate(ctx context.Context) error {
	if err := errors.Join(a.doc.Load(ctx, a), a.view.Show(a, &a.doc)); err != nil {
		return err
	}
	if a.ID() != lateAuditor {
		a.audit()
	}
	return nil
}

// lateAuditor is the trader that first calls Audit in a step.
const lateAuditor = 2

func (a *trader) audit() {
	seen, _ := troupe.Service[chan int64](a)
	a.view.Audit(func(live.Change) { seen <- a.doc.Data.Gold })
}

// X3: a view shows only committed state, even if a step calls Now.
func TestNowInAStep(t *testing.T) { requireOnlyCommittedState(t, 1) }

func TestFirstAuditInAStep(t *testing.T) { requireOnlyCommittedState(t, lateAuditor) }

func requireOnlyCommittedState(t *testing.T, id int64) {
	synctest.Test(t, func(t *testing.T) {
		db, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: []*orm.Type{orm.Document[traderData]("trader")}})
		require.NoError(t, err)
		defer db.Close(t.Context())
		node, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		seen := make(chan int64, 10)
		troupe.Provide(node, db)
		troupe.Provide(node, seen)
		require.NoError(t, errors.Join(node.Register(troupe.Virtual[trader]("trader")), node.Start(t.Context())))
		defer node.Stop(t.Context())
		set := func(gold int64) error {
			h := troupe.HandleOf(node, troupe.ID("trader", id))
			return troupe.Atomically(t.Context(), node, troupe.StepOf(h, traderSet, struct{ Gold int64 }{gold}))
		}
		err = set(-1)
		require.ErrorIs(t, err, troupe.ErrNotCommitted)
		require.ErrorContains(t, err, "refused")
		require.NoError(t, set(5))
		time.Sleep(time.Second)
		require.Len(t, seen, 1)
		require.EqualValues(t, 5, <-seen)
	})
}
