// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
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

func TestLostProtectionsAreReported(t *testing.T) {
	for name, test := range map[string]struct {
		can     orm.Capabilities
		warning string
		errors  int
	}{
		"embedded":       {can: ormtest.NewMemory().Capabilities()},
		"wrapped server": {can: orm.Capabilities{AtomicGroups: true}, warning: "not a TokenStore"},
		"not atomic":     {can: orm.Capabilities{Exclusive: true}, warning: "each document separately", errors: 1},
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
			require.NoError(t, node.Register(troupe.Virtual[keeper]("player"), troupe.Virtual[loner]("loner")))
			require.NoError(t, node.Start(t.Context()))
			defer func() { require.NoError(t, node.Stop(t.Context())) }()
			require.NoError(t, node.Call(t.Context(), troupe.ID("loner", 1), "Load", nil))
			require.NotContains(t, log.String(), "level=ERROR")
			for id := range int64(3) {
				require.NoError(t, node.Call(t.Context(), troupe.ID("player", id), "Buy", new(int64), int32(1), int64(1)))
			}
			require.Equal(t, test.errors, strings.Count(log.String(), "level=ERROR"), log.String())
		})
	}
}
