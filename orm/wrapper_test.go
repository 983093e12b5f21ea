// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// formerPlayer is the document that the wrappers below take from another database.
const formerPlayer = `{"Gold":70}`

func loadOrImport(ctx context.Context, s orm.Store, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	row, err := s.LoadFence(ctx, t, key, first)
	if err == nil && row.Data == nil && t.Name == "player" {
		row.Schema, row.Data = 1, []byte(formerPlayer)
	}
	return row, err
}

func findOrImport(ctx context.Context, s orm.Store, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	rows, err := s.Find(ctx, t, q)
	if err == nil && len(rows) == 0 && t.Name == "player" {
		rows = []orm.Row{{Key: "player/1", Schema: 1, Data: []byte(formerPlayer)}}
	}
	return rows, err
}

type valueImporter struct{ orm.FenceLater }

func (s valueImporter) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	return loadOrImport(ctx, s.FenceLater, t, key, first)
}

func (s valueImporter) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	return findOrImport(ctx, s.FenceLater, t, q)
}

type genericImporter[T any] struct{ orm.FenceLater }

func (s *genericImporter[T]) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	return loadOrImport(ctx, s.FenceLater, t, key, first)
}

func (s *genericImporter[T]) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	return findOrImport(ctx, s.FenceLater, t, q)
}

// forwardingImporter embeds nothing, and declares every method.
type forwardingImporter struct {
	shards struct{ all []orm.FenceLater }
}

func (s *forwardingImporter) Capabilities() orm.Capabilities { return s.shards.all[0].Capabilities() }
func (s *forwardingImporter) Close() error                   { return s.shards.all[0].Close() }

func (s *forwardingImporter) Migrate(ctx context.Context, tables []*orm.Table) error {
	return s.shards.all[0].Migrate(ctx, tables)
}

func (s *forwardingImporter) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	return loadOrImport(ctx, s.shards.all[0], t, key, first)
}

func (s *forwardingImporter) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	return findOrImport(ctx, s.shards.all[0], t, q)
}

func (s *forwardingImporter) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	return s.shards.all[0].Save(ctx, groups)
}

func (s *forwardingImporter) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	return s.shards.all[0].Read(ctx, t, key)
}

func (s *forwardingImporter) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	return s.shards.all[0].Install(ctx, fences)
}

// closer overrides no method that DB could bypass.
type closer struct{ orm.FenceLater }

func (closer) Close() error { return nil }

func TestWrapperIsNotBypassed(t *testing.T) {
	type later = orm.FenceLater
	for name, wrap := range map[string]func(later) orm.Store{
		"value":                         func(s later) orm.Store { return valueImporter{s} },
		"pointer to a value":            func(s later) orm.Store { return &valueImporter{s} },
		"generic":                       func(s later) orm.Store { return &genericImporter[int]{s} },
		"behind a wrapper":              func(s later) orm.Store { return closer{valueImporter{s}} },
		"embedded struct":               func(s later) orm.Store { return &struct{ genericImporter[int] }{genericImporter[int]{s}} },
		"behind a pass-through wrapper": func(s later) orm.Store { return closer{observer{valueImporter{s}}} },
		"inherits PassesThroughTo":      func(s later) orm.Store { return observedImporter{observer{s}} },
		"passes through to itself":      func(s later) orm.Store { return circular{valueImporter{s}} },
		"forwarding": func(s later) orm.Store {
			var f forwardingImporter
			f.shards.all = []later{s}
			return &f
		},
	} {
		t.Run(name, func(t *testing.T) {
			db := openDB(t, wrap(ormtest.NewMemory().Late()), orm.Config{})
			var stored player
			_, err := db.Read(t.Context(), troupe.ID("player", 1), &stored)
			require.NoError(t, err)
			require.EqualValues(t, 70, stored.Gold, "Find")
			require.EqualValues(t, 70, newHero(t, db, 1, 0, 0).doc.Data.Gold, "LoadFence")
			require.False(t, private.Of(db).CanInsert())
		})
	}
}

// readImporter overrides Read, and not Find.
type readImporter struct{ orm.FenceLater }

func (readImporter) Read(_ context.Context, _ *orm.Table, key string) (orm.Row, error) {
	return orm.Row{Key: key, Schema: 1, Data: []byte(formerPlayer)}, nil
}

func TestReadOfWrapperIsNotBypassed(t *testing.T) {
	var stored player
	_, err := openDB(t, readImporter{ormtest.NewMemory().Late()}, orm.Config{}).Read(t.Context(), troupe.ID("player", 1), &stored)
	require.NoError(t, err)
	require.EqualValues(t, 70, stored.Gold)
}

// updater has an Install from before Capabilities.InstallCreates.
type updater struct{ orm.FenceLater }

func (s updater) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	for _, f := range fences {
		if f.Was == (orm.Token{}) {
			return nil, orm.ErrRefused
		}
	}
	return s.FenceLater.Install(ctx, fences)
}

func TestInstallOfWrapperCreatesNoRow(t *testing.T) {
	h := newHero(t, openDB(t, updater{ormtest.NewMemory().Late()}, orm.Config{}), 1, 0, 0)
	h.run(func() {
		h.doc.Data.Gold++
		require.NoError(t, h.doc.Save(t.Context()))
	})
}

func TestOtherWrappersKeepTheShortcuts(t *testing.T) {
	store := newLaterStore()
	db := openDB(t, &closer{store}, orm.Config{})
	before := store.loads.Load()
	newHero(t, db, 1, 0, 0)
	require.Equal(t, before, store.loads.Load(), "calls of LoadFence")
	require.True(t, private.Of(db).CanInsert())

	embedded, err := bolt.Open(filepath.Join(t.TempDir(), "db"), bolt.Options{})
	require.NoError(t, err)
	require.True(t, private.Of(openDB(t, embedded, orm.Config{})).CanInsert())
}

type observer struct{ orm.FenceLater }

func (s observer) PassesThroughTo() orm.Store { return s.FenceLater }

type observedImporter struct{ observer }

func (s observedImporter) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	return loadOrImport(ctx, s.observer, t, key, first)
}

func (s observedImporter) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	return findOrImport(ctx, s.observer, t, q)
}

type circular struct{ orm.FenceLater }

func (s circular) PassesThroughTo() orm.Store { return s }

type saveWrapper struct{ *ormtest.Memory }

func (s saveWrapper) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	return s.Memory.Save(ctx, groups)
}

type declaredSaveWrapper struct{ saveWrapper }

func (s declaredSaveWrapper) PassesThroughTo() orm.Store { return s.Memory }

func TestStartNamesFeaturesThatWrapperTurnsOff(t *testing.T) {
	start := func(store orm.Store) (purges bool, logged string) {
		var log strings.Builder
		db := openDB(t, store, orm.Config{
			Types:  []*orm.Type{orm.Document[player]("player", orm.ShortLived())},
			Logger: slog.New(slog.NewTextHandler(&log, nil)),
		})
		purges = private.Of(db).Purges()
		require.NoError(t, db.Close(t.Context()))
		return purges, log.String()
	}
	purges, logged := start(saveWrapper{ormtest.NewMemory()})
	require.False(t, purges)
	require.Regexp(t, "turns features off.*creating an account with one write", logged)
	require.Regexp(t, "WARN.*the purge is off.*PassesThroughTo", logged)

	purges, logged = start(struct{ orm.Store }{ormtest.NewMemory()})
	require.False(t, purges)
	require.Regexp(t, "WARN.*the purge is off.*embed the concrete store", logged)

	purges, logged = start(declaredSaveWrapper{saveWrapper{ormtest.NewMemory()}})
	require.True(t, purges)
	require.Empty(t, logged)
}
