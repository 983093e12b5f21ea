// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

// donorPrize is both atomic and durable. It fails after its change if the prize has a note.
var donorPrize = &troupe.Method[donation, struct{}]{
	Name: "Prize", Number: 9, Durable: true,
	Invoke: func(ctx context.Context, self any, prize *donation, _ *struct{}) error {
		d := self.(*donor)
		return troupe.RunAtomicOrDurable(ctx, d, func(context.Context) error {
			d.doc.Data.Gold += prize.Gold
			if prize.Note != "" {
				return errors.New(prize.Note)
			}
			return nil
		})
	},
}

func TestHandlerThatIsAtomicAndDurable(t *testing.T) {
	withDonors(t, func(t *testing.T, w *donors) {
		_, err := troupe.Invoke(t.Context(), donorOf(w.node, 2), donorPrize, donation{Gold: 500, Note: "refused"})
		require.ErrorContains(t, err, "refused")
		_, err = troupe.Invoke(t.Context(), donorOf(w.node, 2), donorPrize, donation{Gold: 5})
		require.NoError(t, err)
		require.EqualValues(t, startingGold+5, w.stored()[2], "the save precedes the reply")

		require.NoError(t, errors.Join(w.give(1, 2, donorPrize, "refused"), w.give(1, 2, donorPrize, "")))
		time.Sleep(time.Hour)
		require.EqualValues(t, startingGold+6, w.stored()[2])
		require.Len(t, w.queue.Dead(), 1)
	})
}

type (
	clanData struct{ Gold int64 }
	// clan has a durable handler, and has forgotten the outbox.
	clan struct {
		troupe.Actor
		doc orm.Doc[clanData]
	}
	// modularClan can hold any document in its modules.
	modularClan struct {
		clan
		modules []any
	}
	nestedOutbox struct{ Mail struct{ Outbox orm.Outbox } }
	nestedClan   struct {
		clan
		Mail *orm.Doc[nestedOutbox]
	}
)

func (*clan) TroupeMethods() []troupe.AnyMethod        { return []troupe.AnyMethod{donorRefund} }
func (*modularClan) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{donorRefund} }
func (*nestedClan) TroupeMethods() []troupe.AnyMethod  { return []troupe.AnyMethod{donorRefund} }

func TestDurableHandlerWithoutOutboxIsRefusedAtTheStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := func(kinds ...troupe.Kind) error {
			types := []*orm.Type{orm.Document[clanData]("clan"), orm.Document[donorData]("donor")}
			node, err := troupe.New(troupe.Config{Logger: quiet()})
			require.NoError(t, err)
			defer node.Abort()
			troupe.Provide(node, openDB(t, ormtest.NewMemory(), orm.Config{Types: types, Logger: quiet()}))
			troupetest.NewQueue(t).Join(node)
			require.NoError(t, node.Register(kinds...))
			return node.Start(t.Context())
		}
		err := start(troupe.Virtual[donor]("donor"), troupe.Virtual[clan]("clan"))
		require.ErrorIs(t, err, troupe.ErrBadHandler)
		require.ErrorContains(t, err, "clan.Refund is durable")
		require.ErrorContains(t, err, "orm.Outbox")
		require.Error(t, start(troupe.Virtual[donor]("donor"), troupe.Singleton[clan]("clan")))

		require.NoError(t, start(troupe.Virtual[donor]("donor"), troupe.Virtual[nestedClan]("clan")))
		require.NoError(t, start(troupe.Virtual[modularClan]("clan")), "a module may load donorData")
	})
}
