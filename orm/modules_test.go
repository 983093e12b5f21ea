// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

type module interface{ earn() }

type goldModule struct {
	doc  orm.Doc[player]
	peer *goldModule
}

func (m *goldModule) earn() { m.doc.Data.Gold++ }

func (m *goldModule) load(ctx context.Context, owner orm.Owner) error { return m.doc.Load(ctx, owner) }

type loader interface {
	load(context.Context, orm.Owner) error
}

type moduleRegistry struct{ all []loader }

type modularBase struct{ troupe.Actor }

// modular is a player with modules. It loads only bag by itself.
type modular struct {
	modularBase
	bag orm.Doc[items]

	field    goldModule
	pointer  *goldModule
	single   module
	list     []module
	named    map[string]module
	values   []goldModule
	byID     map[int]*goldModule
	set      map[*goldModule]bool
	registry *moduleRegistry
	guarded  struct {
		sync.Mutex
		named map[string]module
	}
}

// modularWorld is a node whose players run the functions of a test.
type modularWorld struct {
	t     *testing.T
	node  *troupe.Node
	db    *orm.DB
	store *ormtest.Memory

	activate, turn func(context.Context, *modular) error

	mu  sync.Mutex
	log strings.Builder
}

func (p *modular) OnActivate(ctx context.Context) error {
	w, _ := troupe.Service[*modularWorld](p)
	if err := p.bag.Load(ctx, p); err != nil || w.activate == nil {
		return err
	}
	return w.activate(ctx, p)
}

func (p *modular) Run(ctx context.Context) error {
	w, _ := troupe.Service[*modularWorld](p)
	return w.turn(ctx, p)
}

func (w *modularWorld) Write(line []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.Write(line)
}

// logged waits for the background saves, and returns the warnings and errors.
func (w *modularWorld) logged() string {
	time.Sleep(5 * time.Second)
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.String()
}

func (w *modularWorld) run(id int64, turn func(context.Context, *modular) error) error {
	defer synctest.Wait()
	w.turn = turn
	return w.node.Call(w.t.Context(), troupe.ID("player", id), "Run", nil)
}

func (w *modularWorld) change(turn func(*modular)) {
	require.NoError(w.t, w.run(1, func(_ context.Context, p *modular) error { turn(p); return nil }))
}

func inModularWorld(t *testing.T, name string, test func(*testing.T, *modularWorld)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			w := &modularWorld{t: t, store: ormtest.NewMemory()}
			log := slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelWarn}))
			var err error
			w.db, err = orm.Open(t.Context(), w.store, orm.Config{Logger: log, Types: []*orm.Type{orm.Document[player]("player"), orm.Document[items]("items")}})
			require.NoError(t, err)
			w.node, err = troupe.New(troupe.Config{Logger: log})
			require.NoError(t, err)
			troupe.Provide(w.node, w.db)
			troupe.Provide(w.node, w)
			require.NoError(t, errors.Join(w.node.Register(troupe.Virtual[modular]("player")), w.node.Start(t.Context())))
			defer func() { require.NoError(t, errors.Join(w.node.Stop(t.Context()), w.db.Close(t.Context()))) }()
			test(t, w)
		})
	})
}

func TestOwnerIsTheActivation(t *testing.T) {
	type host interface {
		orm.Owner
		troupe.Caller
	}
	type incomparable struct {
		*troupe.Actor
		tags []string
	}
	for name, ownerOf := range map[string]func(*modular) orm.Owner{
		"Actor":              func(p *modular) orm.Owner { return &p.Actor },
		"base":               func(p *modular) orm.Owner { return &p.modularBase },
		"incomparable value": func(p *modular) orm.Owner { return incomparable{Actor: &p.Actor} },
		"copy of Actor": func(p *modular) orm.Owner {
			copied := new(modularBase)
			reflect.ValueOf(copied).Elem().Set(reflect.ValueOf(&p.modularBase).Elem())
			return copied
		},
		"embedded Owner":     func(p *modular) orm.Owner { return &struct{ orm.Owner }{p} },
		"embedded interface": func(p *modular) orm.Owner { return &struct{ host }{p} },
	} {
		inModularWorld(t, name, func(t *testing.T, w *modularWorld) {
			buy := func(p *modular) {
				p.field.earn()
				p.bag.Data.Bag = map[int32]int64{1: p.field.doc.Data.Gold}
			}
			require.NoError(t, w.run(1, func(ctx context.Context, p *modular) error {
				return troupe.RunAtomic(ctx, p, func(ctx context.Context) error {
					defer buy(p)
					return p.field.doc.Load(ctx, ownerOf(p))
				})
			}))
			wantDoc(t, w.store, "player", "player/1", goldDoc(1))
			wantDoc(t, w.store, "items", "player/1", `{"Bag":{"1":1}}`)

			w.change(buy)
			require.Empty(t, w.logged())
			wantDoc(t, w.store, "player", "player/1", goldDoc(2))
			wantDoc(t, w.store, "items", "player/1", `{"Bag":{"1":2}}`)

			loadAgain := func(ctx context.Context, p *modular) error { return new(orm.Doc[items]).Load(ctx, ownerOf(p)) }
			require.ErrorIs(t, w.run(1, loadAgain), orm.ErrLoaded)
		})
	}
}

func TestEndedInstanceLoadsNothing(t *testing.T) {
	inModularWorld(t, "restart", func(t *testing.T, w *modularWorld) {
		var old *modular
		require.ErrorIs(t, w.run(1, func(_ context.Context, p *modular) error { old = p; panic("bug") }), troupe.ErrPanic)
		require.ErrorIs(t, w.run(1, func(ctx context.Context, p *modular) error { return p.field.doc.Load(ctx, old) }), orm.ErrFenced)
		require.NoError(t, w.run(1, func(ctx context.Context, p *modular) error { return p.bag.Save(ctx) }))
	})
}
