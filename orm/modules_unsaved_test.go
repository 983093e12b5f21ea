// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const lossMessage = "its last changes are lost"

func loadField(ctx context.Context, p *modular) error { return p.field.doc.Load(ctx, p) }

func TestChangeOfAnUnloadedModuleFails(t *testing.T) {
	for field, add := range map[string]func(*modular, *goldModule){
		"pointer":  func(p *modular, m *goldModule) { p.pointer = m },
		"single":   func(p *modular, m *goldModule) { p.single = m },
		"list":     func(p *modular, m *goldModule) { p.list = []module{nil, m} },
		"named":    func(p *modular, m *goldModule) { p.named = map[string]module{"gold": m} },
		"values":   func(p *modular, m *goldModule) { p.values = []goldModule{{peer: m}} },
		"set":      func(p *modular, m *goldModule) { p.set = map[*goldModule]bool{m: true} },
		"registry": func(p *modular, m *goldModule) { p.registry = &moduleRegistry{[]loader{m}} },
		"byID":     func(p *modular, m *goldModule) { p.byID = map[int]*goldModule{1: m, 2: nil} },
	} {
		inModularWorld(t, field, func(t *testing.T, w *modularWorld) {
			m := new(goldModule)
			m.peer = m
			w.change(func(p *modular) { add(p, m) })
			require.Empty(t, w.logged())
			for range 2 {
				err := w.run(1, func(context.Context, *modular) error { m.earn(); return nil })
				require.ErrorIs(t, err, troupe.ErrBadHandler)
				require.Zero(t, m.doc.Data.Gold)
			}
			require.Contains(t, w.logged(), "a document that is not loaded")
			require.Contains(t, w.logged(), "its field "+field)
		})
	}
	inModularWorld(t, "end of a long slice", func(t *testing.T, w *modularWorld) {
		w.change(func(p *modular) {
			p.values = make([]goldModule, 1000)
			p.values[999].earn()
			p.Passivate()
		})
		require.Contains(t, w.logged(), "its field values")
	})
	inModularWorld(t, "a map with a mutex is not read", func(t *testing.T, w *modularWorld) {
		w.change(func(p *modular) {
			p.guarded.named = map[string]module{"gold": new(goldModule)}
			p.guarded.named["gold"].earn()
		})
		require.Empty(t, w.logged())
	})
}

func TestLostChangesAreReported(t *testing.T) {
	inModularWorld(t, "moved by append", func(t *testing.T, w *modularWorld) {
		require.NoError(t, w.run(1, func(ctx context.Context, p *modular) error {
			p.values = make([]goldModule, 1)
			return p.values[0].doc.Load(ctx, p)
		}))
		w.change(func(p *modular) { p.values = append(p.values, goldModule{}) })
		require.Empty(t, w.logged())
		require.ErrorIs(t, w.run(1, func(_ context.Context, p *modular) error { p.values[0].earn(); return nil }), troupe.ErrBadHandler)
		require.Contains(t, w.logged(), "changed a copy of a document")
		require.ErrorIs(t, w.run(1, func(ctx context.Context, p *modular) error {
			require.Zero(t, p.values[0].doc.Data.Gold)
			p.values[0].earn()
			return p.values[0].doc.Save(ctx)
		}), orm.ErrNotLoaded)
	})
	inModularWorld(t, "changed before the load", func(t *testing.T, w *modularWorld) {
		require.ErrorContains(t, w.run(1, func(ctx context.Context, p *modular) error {
			p.field.earn()
			return loadField(ctx, p)
		}), "changed before the load")
		require.NoError(t, w.run(1, loadField))
	})
	inModularWorld(t, "loaded by another actor", func(t *testing.T, w *modularWorld) {
		w.activate = func(ctx context.Context, p *modular) error { return p.field.doc.LoadKey(ctx, p, "treasury") }
		for id := range int64(2) {
			require.NoError(t, w.run(id+1, func(ctx context.Context, p *modular) error {
				p.field.earn()
				return p.field.doc.Save(ctx)
			}))
		}
		w.change(func(p *modular) { p.field.earn() })
		require.Equal(t, 1, strings.Count(w.logged(), lossMessage))
	})
	inModularWorld(t, "fenced in another database", func(t *testing.T, w *modularWorld) {
		w.activate = loadField
		w.change(func(p *modular) { p.Fenced() })
		require.Empty(t, w.logged())
		w.change(func(p *modular) {
			p.field.earn()
			p.Fenced()
		})
		require.Contains(t, w.logged(), lossMessage)
	})
	inModularWorld(t, "failed activation", func(t *testing.T, w *modularWorld) {
		w.activate = func(_ context.Context, p *modular) error {
			p.bag.Data.Bag = map[int32]int64{1: 1}
			return errDown
		}
		require.ErrorIs(t, w.run(1, nil), troupe.ErrActivation)
		require.Contains(t, w.logged(), "OnActivate failed, its changes are not saved")
		require.NotContains(t, w.logged(), lossMessage)
	})
}

func TestOverwrittenDocKeepsItsStoredDocument(t *testing.T) {
	reset := func(_ context.Context, p *modular) error { p.values[0] = goldModule{}; return nil }
	for name, overwrite := range map[string]func(context.Context, *modular) error{
		"reset":   reset,
		"swapped": func(_ context.Context, p *modular) error { slices.Reverse(p.values); return nil },
		"used for another key": func(ctx context.Context, p *modular) error {
			return errors.Join(reset(ctx, p), p.values[0].doc.LoadKey(ctx, p, "c"))
		},
		"in an atomic handler": func(ctx context.Context, p *modular) error {
			return troupe.RunAtomic(ctx, p, func(ctx context.Context) error { return reset(ctx, p) })
		},
	} {
		inModularWorld(t, name, func(t *testing.T, w *modularWorld) {
			w.activate = func(ctx context.Context, p *modular) error {
				p.values = make([]goldModule, 2)
				return errors.Join(p.values[0].doc.LoadKey(ctx, p, "a"), p.values[1].doc.LoadKey(ctx, p, "b"))
			}
			w.change(func(p *modular) { p.values[0].doc.Data.Gold, p.values[1].doc.Data.Gold = 1, 7 })
			require.Empty(t, w.logged())
			require.ErrorIs(t, w.run(1, overwrite), orm.ErrNotLoaded)
			require.Contains(t, w.logged(), "its Doc was overwritten")
			w.change(func(p *modular) { p.values[0].earn() })
			require.NotContains(t, w.logged(), lossMessage)
			wantDoc(t, w.store, "player", "a", goldDoc(2))
			wantDoc(t, w.store, "player", "b", goldDoc(7))
		})
	}
}

func TestEmptyMapBeforeTheLoadIsNoChange(t *testing.T) {
	inModularWorld(t, "constructor", func(t *testing.T, w *modularWorld) {
		chest := &orm.Doc[items]{Data: items{Bag: map[int32]int64{}}}
		require.NoError(t, w.run(1, func(ctx context.Context, p *modular) error { return chest.LoadKey(ctx, p, "chest") }))
		require.Empty(t, w.logged())
	})
}

func TestPanicIsNoLoss(t *testing.T) {
	inModularWorld(t, "after a failed passivation", func(t *testing.T, w *modularWorld) {
		var down atomic.Bool
		w.store.Before = func(context.Context, []orm.Group) error {
			if down.Load() {
				return errDown
			}
			return nil
		}
		w.activate = loadField
		w.change(func(p *modular) {
			down.Store(true)
			p.field.earn()
			p.Passivate()
		})
		time.Sleep(time.Minute)
		require.Contains(t, w.logged(), "actor stays in memory")
		down.Store(false)
		time.Sleep(time.Minute)
		require.ErrorIs(t, w.run(1, func(_ context.Context, p *modular) error { p.field.earn(); panic("bug") }), troupe.ErrPanic)
		require.NotContains(t, w.logged(), lossMessage)
		wantDoc(t, w.store, "player", "player/1", goldDoc(1))
	})
}
