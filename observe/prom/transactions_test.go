// SPDX-License-Identifier: MIT

package prom_test

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/observe/prom"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

type tillData struct{ Gold int }

type till struct {
	troupe.Actor
	doc orm.Doc[tillData]
}

var tillCheck = &troupe.Method[struct{}, struct{}]{
	Name: "Check", Number: 1, Step: true,
	Invoke: func(context.Context, any, *struct{}, *struct{}) error { return nil },
}

func (*till) TroupeMethods() []troupe.AnyMethod      { return []troupe.AnyMethod{tillCheck} }
func (a *till) OnActivate(ctx context.Context) error { return a.doc.Load(ctx, a) }

func TestTransactions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var down atomic.Bool
		fail := func() error {
			if down.Load() {
				return errors.New("connection refused")
			}
			return nil
		}
		store, logger := ormtest.NewMemory(), slog.New(slog.DiscardHandler)
		store.Before = func(context.Context, []orm.Group) error { return fail() }
		store.OnLoad = func(context.Context, string) error { return fail() }
		db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[tillData]("till")}, Logger: logger})
		require.NoError(t, err)
		defer db.Close(t.Context())
		node, err := troupe.New(troupe.Config{Logger: logger})
		require.NoError(t, err)
		troupe.Provide(node, db)
		require.NoError(t, errors.Join(node.Register(troupe.Virtual[till]("till")), node.Start(t.Context())))
		defer node.Stop(t.Context())
		registry := prometheus.NewPedanticRegistry()
		registry.MustRegister(prom.Transactions(node))
		scrape := func() map[string]float64 {
			families, err := registry.Gather()
			require.NoError(t, err)
			values := map[string]float64{}
			for _, f := range families {
				for _, m := range f.GetMetric() {
					name := f.GetName()
					for _, label := range m.GetLabel()[1:] {
						name += " " + label.GetValue()
					}
					values[name] = m.GetCounter().GetValue() + m.GetGauge().GetValue()
				}
			}
			return values
		}

		step := troupe.StepOf(troupe.HandleOf(node, troupe.ID("till", 1)), tillCheck, struct{}{})
		for _, s := range []troupe.Step{step, step, step, {}, {}} {
			_ = troupe.Atomically(t.Context(), node, s)
		}
		down.Store(true)
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
		defer cancel()
		require.Error(t, troupe.Atomically(ctx, node, step))
		got := scrape()
		down.Store(false)
		require.Equal(t, map[string]float64{
			"troupe_transactions_total committed": 3, "troupe_transactions_total not_committed": 2, "troupe_transactions_total unknown": 1,
			"troupe_transaction_conflicts_total": 0, "troupe_transactions_resolved_total": 0, "troupe_transactions_abandoned_total": 0,
			"troupe_transactions_in_doubt": 1, "troupe_transactions_in_doubt_seconds": 4, "troupe_transactions_batched_total": 0,
		}, got)
		time.Sleep(2 * time.Second)
		require.Subset(t, scrape(), map[string]float64{"troupe_transactions_resolved_total": 1, "troupe_transactions_in_doubt": 0})
	})
}
