// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

type minerData struct{ Dug, Mined int64 }

// A miner changes its document in calls, and in a timer.
type miner struct {
	troupe.Actor
	doc orm.Doc[minerData]
}

func (m *miner) OnActivate(ctx context.Context) error {
	m.Every(time.Second, func(context.Context) { m.doc.Data.Mined++ })
	return m.doc.Load(ctx, m)
}

func (m *miner) Dig(context.Context) (minerData, error) {
	m.doc.Data.Dug++
	return m.doc.Data, nil
}

// A bystander has no document.
type bystander struct{ troupe.Actor }

func (*bystander) Greet(context.Context) error { return nil }

// mine is a standalone node whose database can fail.
type mine struct {
	node   *troupe.Node
	db     *orm.DB
	isDown atomic.Bool
	miner  troupe.Ref
}

func withMines(t *testing.T, test func(*testing.T, *mine)) {
	for name, kind := range map[string]func() troupe.Kind{
		"virtual": func() troupe.Kind { return troupe.Virtual[miner]("miner") },
		"stub":    func() troupe.Kind { return troupe.Stub[miner]("miner", troupe.Shards(1)) },
		"pool":    func() troupe.Kind { return troupe.Pool[miner]("miner", troupe.Size(1)) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m, store := &mine{miner: troupe.ID("miner", 0)}, ormtest.NewMemory()
				store.Before = func(context.Context, []orm.Group) error {
					if m.isDown.Load() {
						return errors.New("connection refused")
					}
					return nil
				}
				m.db = openDB(t, store, orm.Config{Types: []*orm.Type{orm.Document[minerData]("miner")}, Logger: quiet()})
				var err error
				m.node, err = troupe.New(troupe.Config{Logger: quiet()})
				require.NoError(t, err)
				t.Cleanup(m.node.Abort)
				troupe.Provide(m.node, m.db)
				require.NoError(t, m.node.Register(kind(), troupe.Virtual[bystander]("bystander")))
				require.NoError(t, m.node.Start(t.Context()))
				if name == "pool" {
					m.miner.Node = m.node.Name()
				}
				test(t, m)
			})
		})
	}
}

// digThroughOutage calls the miner during an outage of ten minutes, and returns its last reply.
func (m *mine) digThroughOutage(t *testing.T) (confirmed minerData) {
	require.NoError(t, m.node.Call(t.Context(), m.miner, "Dig", &confirmed))
	m.isDown.Store(true)
	for end := time.Now().Add(10 * time.Minute); time.Now().Before(end); time.Sleep(time.Second) {
		if err := m.node.Call(t.Context(), m.miner, "Dig", &confirmed); err != nil {
			require.ErrorIs(t, err, troupe.ErrTimeout)
		}
		require.NoError(t, m.node.Call(t.Context(), troupe.ID("bystander", 1), "Greet", nil))
	}
	return confirmed
}

func TestStandaloneNodePausesItsActorsInAnOutage(t *testing.T) {
	withMines(t, func(t *testing.T, m *mine) {
		confirmed := m.digThroughOutage(t)
		require.LessOrEqual(t, confirmed.Dug, int64(6))

		m.isDown.Store(false)
		var resumed, later minerData
		time.Sleep(10 * time.Second)
		require.NoError(t, m.node.Call(t.Context(), m.miner, "Dig", &resumed))
		require.Equal(t, confirmed.Dug+1, resumed.Dug, "no change is lost, and no expired call runs")
		require.Less(t, resumed.Mined, int64(20), "the timer has waited too")
		time.Sleep(5 * time.Second)
		require.NoError(t, m.node.Call(t.Context(), m.miner, "Dig", &later))
		require.InDelta(t, resumed.Mined+5, later.Mined, 1)
		require.NoError(t, m.node.Stop(t.Context()))
	})
}

func TestStopOfAPausedStandaloneNode(t *testing.T) {
	stop := func(t *testing.T, m *mine) error {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		return m.node.Stop(ctx)
	}
	t.Run("saves if the database returns", func(t *testing.T) {
		withMines(t, func(t *testing.T, m *mine) {
			confirmed := m.digThroughOutage(t)
			time.AfterFunc(time.Second, func() { m.isDown.Store(false) })
			require.NoError(t, stop(t, m))
			var stored minerData
			_, err := m.db.Read(t.Context(), m.miner, &stored)
			require.NoError(t, err)
			require.Equal(t, confirmed.Dug, stored.Dug)
		})
	})
	t.Run("reports the loss otherwise", func(t *testing.T) {
		withMines(t, func(t *testing.T, m *mine) {
			m.digThroughOutage(t)
			require.ErrorIs(t, stop(t, m), context.DeadlineExceeded)
			m.isDown.Store(false) // for the database's Close
		})
	})
}
