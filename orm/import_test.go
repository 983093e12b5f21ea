// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// formerDatabase has player 1 with 70 gold.
type formerDatabase struct{ err error }

func (f *formerDatabase) find(_ context.Context, key string, doc any) (bool, error) {
	p, ok := doc.(*player)
	if !ok || key != "player/1" {
		return false, nil
	}
	p.Gold = 70
	return true, f.err
}

func TestImport(t *testing.T) {
	for name, view := range map[string]func(*ormtest.Memory) orm.Store{
		"fence first": func(m *ormtest.Memory) orm.Store { return m },
		"fence later": func(m *ormtest.Memory) orm.Store { return m.Late() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				memory, former := ormtest.NewMemory(), &formerDatabase{err: errors.New("connection refused")}
				db := openDB(t, view(memory), orm.Config{Import: former.find})

				early := newOwner(1, 0, 0)
				early.run(func() {
					var doc orm.Doc[player]
					doc.Use(db)
					require.ErrorIs(t, doc.Load(t.Context(), early), former.err, "an outage must not make the player new")
				})
				former.err = nil

				require.False(t, newHero(t, db, 2, 0, 0).doc.Exists())
				h := newHero(t, db, 1, 0, 0)
				h.run(func() { require.True(t, h.doc.Exists()) })
				time.Sleep(2 * time.Second)
				former.err = errors.New("the former database is gone")
				h = newHero(t, db, 1, 0, 0)
				require.EqualValues(t, 70, h.doc.Data.Gold, "the document is saved without a change")

				h.run(func() { require.NoError(t, h.doc.Delete(t.Context())) })
				former.err = nil
				require.False(t, newHero(t, db, 1, 0, 0).doc.Exists(), "a deleted document is not imported again")
			})
		})
	}
}

func TestImportedDocumentIsDeletedBeforeItsFirstSave(t *testing.T) {
	db := openDB(t, ormtest.NewMemory().Late(), orm.Config{Import: new(formerDatabase).find, FlushEvery: time.Hour})
	h := newHero(t, db, 1, 0, 0)
	h.run(func() { require.NoError(t, h.doc.Delete(t.Context())) })
	require.False(t, newHero(t, db, 1, 0, 0).doc.Exists())
}

// selfAware sets Capabilities.Self, as the stores on database servers do.
type selfAware struct{ orm.FenceLater }

func (s selfAware) Capabilities() orm.Capabilities {
	can := s.FenceLater.Capabilities()
	can.Self = s
	return can
}

// supplyingWrapper supplies missing items in LoadFence, and does not store them.
type supplyingWrapper struct{ selfAware }

func (s supplyingWrapper) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	row, err := s.selfAware.LoadFence(ctx, t, key, first)
	if err == nil && row.Data == nil {
		row.Schema, row.Data = 1, []byte(map[string]string{"player": `{"Gold":70}`, "items": `{"Bag":{"1":5}}`}[t.Name])
	}
	return row, err
}

func TestLoadOfMissingDocumentReachesWrapper(t *testing.T) {
	db := openDB(t, supplyingWrapper{selfAware{ormtest.NewMemory().Late()}}, orm.Config{})
	for range 2 { // without rows, and with rows that have only a fence
		h := newHero(t, db, 1, 0, 0)
		require.EqualValues(t, 70, h.doc.Data.Gold)
		require.EqualValues(t, 5, h.bag.Data.Bag[1])
	}

	counted := newLaterStore()
	db = openDB(t, selfAware{counted}, orm.Config{})
	before := counted.loads.Load()
	newHero(t, db, 1, 0, 0)
	require.Equal(t, before, counted.loads.Load(), "the store itself loads a new document without LoadFence")
}
