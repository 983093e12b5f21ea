// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"io"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
)

func TestCopiesLoseTheTokenKey(t *testing.T) {
	for name, c := range map[string]struct {
		command planner
		fence   orm.Fence // of the key's last owner
		peers   []troupe.Server
	}{
		"dev-copy of a standalone server": {planDevCopy, orm.Fence{}, nil},
		"dev-copy of a cluster":           {planDevCopy, orm.Fence{Generation: 1, Epoch: 7}, nil},
		"adopt":                           {planAdopt, orm.Fence{Generation: 1, Epoch: 7}, []troupe.Server{{Name: "n1", Addr: "127.0.0.1:1"}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, store, keys := t.Context(), storetest.New(), orm.Document[struct{ Secret string }](tokenKeyTable)
			require.NoError(t, store.Migrate(ctx, []*orm.Table{keys.Table(), {Name: identity.Table}}))
			row, err := store.LoadFence(ctx, keys.Table(), "gate_keys/0", orm.FirstToken(c.fence, 1))
			require.NoError(t, err)
			row.Token.Seq++
			_, err = store.Save(ctx, []orm.Group{{{Table: keys.Table(), Key: "gate_keys/0", Token: row.Token, Schema: 1, Data: []byte(`{"Secret":"a"}`)}}})
			require.NoError(t, err)
			hasKey := func() bool {
				found, err := hasDocuments(context.Background(), store, []string{tokenKeyTable})
				require.NoError(t, err)
				return found
			}

			cfg := Config{
				Documents: []*orm.Type{keys}, Store: store.Connect(), Peers: c.peers, DataDir: t.TempDir(), Output: io.Discard,
				Node: troupe.Config{Name: "n1", Logger: slog.New(slog.DiscardHandler)},
			}
			require.NoError(t, cfg.withStopped(ctx, func(s *Server) error {
				p, err := c.command(ctx, s, false)
				require.NoError(t, err)
				require.True(t, hasKey(), "before the confirmation")
				_, err = p.apply(ctx)
				return err
			}))
			require.False(t, hasKey())
		})
	}
}
