// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestSuccessorWithARenamedKindIsRefusedBeforeItTakesOver(t *testing.T) {
	db := storetest.New()
	first := deploy(t, hostedGame(t, db))
	require.Equal(t, "200 1", first.play())
	require.NoError(t, first.terminate())
	old := deploy(t, hostedGame(t, db))

	startRenamed := func() error {
		cfg := hostedGame(t, db)
		cfg.Kinds = []troupe.Kind{troupe.Virtual[Counter]("tally")}
		next, err := server.New(t.Context(), cfg)
		require.NoError(t, err)
		defer next.Stop(context.Background())
		return next.Start(t.Context())
	}
	require.ErrorContains(t, startRenamed(), `{"tally": "counter"}`)
	old.awaitReady(http.StatusOK)
	require.Equal(t, "200 2", old.play())

	require.NoError(t, old.terminate())
	t.Setenv("TROUPE_DEV", "1")
	t.Setenv("TROUPE_DEV_DIR", t.TempDir())
	require.NoError(t, startRenamed(), "under troupe dev")
}

// savingShard stores a document as soon as it starts.
type savingShard struct {
	troupe.Actor
	doc orm.Doc[CounterData]
}

func (s *savingShard) OnActivate(ctx context.Context) error {
	if err := s.doc.Load(ctx, s); err != nil {
		return err
	}
	s.doc.Data.N++
	return s.doc.Save(ctx)
}

func (*savingShard) Ping(context.Context) error { return nil }

func TestClusterRecordsItsShardCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := storetest.New()
		game := func(shards int) server.Config {
			cfg := game(t.TempDir())
			cfg.Kinds = []troupe.Kind{troupe.Stub[savingShard]("bank", troupe.Shards(shards))}
			return cfg
		}
		c := troupetest.Start(t, troupetest.Config{Store: db, Server: func(int) server.Config { return game(4) }})
		require.NoError(t, c.Node(0).Call(t.Context(), troupe.ID("bank", 3), "Ping", nil))

		cfg := game(8)
		cfg.Offline, cfg.Store = true, db.Connect()
		next, err := server.New(t.Context(), cfg)
		require.NoError(t, err)
		require.ErrorContains(t, next.Start(t.Context()), "Restore troupe.Shards(4)")
	})
}
