// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// limitedStore is a wrapper that hides the optional interfaces.
type limitedStore struct {
	orm.Store
	can orm.Capabilities
}

func (s limitedStore) Capabilities() orm.Capabilities { return s.can }

// loner is an actor with one document.
type loner struct {
	troupe.Actor
	doc orm.Doc[player]
}

func (l *loner) Load(ctx context.Context) error { return l.doc.Load(ctx, l) }

// archivist has two documents, and needs no atomic save.
type archivist struct {
	troupe.Actor
	private.PartialSaves
	doc orm.Doc[player]
	bag orm.Doc[items]
}

func (a *archivist) Load(ctx context.Context) error {
	return errors.Join(a.doc.Load(ctx, a), a.bag.Load(ctx, a))
}

func TestLostProtectionsAreReported(t *testing.T) {
	for name, test := range map[string]struct {
		can     orm.Capabilities
		warning string
		errors  int
	}{
		"embedded":       {can: ormtest.NewMemory().Capabilities()},
		"wrapped server": {can: orm.Capabilities{AtomicGroups: true}, warning: "not a TokenStore"},
		"not atomic":     {can: orm.Capabilities{Exclusive: true}, warning: "each document separately", errors: 2},
	} {
		t.Run(name, func(t *testing.T) {
			var log lockedLog
			db, err := orm.Open(t.Context(), limitedStore{ormtest.NewMemory(), test.can},
				orm.Config{Types: []*orm.Type{playerType, itemsType}, Logger: slog.New(slog.NewTextHandler(&log, nil))})
			require.NoError(t, err)
			defer func() { require.NoError(t, db.Close(t.Context())) }()
			if test.warning == "" {
				require.Empty(t, log.String())
			}
			require.Contains(t, log.String(), test.warning)

			node, err := troupe.New(troupe.Config{})
			require.NoError(t, err)
			troupe.Provide(node, db)
			require.NoError(t, node.Register(troupe.Virtual[keeper]("player"), troupe.Virtual[keeper]("guild")))
			require.NoError(t, node.Register(troupe.Virtual[loner]("loner"), troupe.Virtual[archivist]("archivist")))
			require.NoError(t, node.Start(t.Context()))
			defer func() { require.NoError(t, node.Stop(t.Context())) }()
			require.NoError(t, node.Call(t.Context(), troupe.ID("loner", 1), "Load", nil))
			require.NoError(t, node.Call(t.Context(), troupe.ID("archivist", 1), "Load", nil))
			require.NotContains(t, log.String(), "level=ERROR")
			for id := range int64(3) {
				for _, kind := range []string{"player", "guild"} {
					require.NoError(t, node.Call(t.Context(), troupe.ID(kind, id), "Buy", new(int64), int32(1), int64(1)))
				}
			}
			require.Equal(t, test.errors > 0, strings.Contains(log.String(), `owner="player/0, guild/0"`), log.String())
			require.Equal(t, test.errors, strings.Count(log.String(), "level=ERROR"), log.String())
		})
	}
}
