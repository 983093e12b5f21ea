// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/server"
)

// watchedBoards takes the place of the service of package leaderboard. It notes at each erasure whether the player is stored.
type watchedBoards struct {
	server   *server.Server
	isStored chan bool
}

func (b *watchedBoards) EraseEntries(ctx context.Context, player troupe.Ref) error {
	found, err := b.server.DB().Read(ctx, player, new(album))
	b.isStored <- found
	return err
}

func (*watchedBoards) ExportEntries(context.Context, troupe.Ref) (any, error) { return []string{}, nil }

// A reward between the deletion of the documents and that of the entries would create the player again.
func TestEntriesAreErasedBeforeAndAfterTheDocuments(t *testing.T) {
	boards := &watchedBoards{}
	game := func(cfg *server.Config) {
		farm(cfg)
		cfg.Parts = append(cfg.Parts, server.Part{Name: "boards", Setup: func(_ context.Context, s *server.Server) error {
			boards.server, boards.isStored = s, make(chan bool, 8)
			s.Share(boards)
			return nil
		}})
	}
	runGame(t, 1, account.Config{}, game, func(t *testing.T, w *world) {
		id := w.register("ann").Account.ID
		require.NoError(t, w.Node(0).Call(t.Context(), troupe.ID("player", id), "Harvest", nil))
		require.NoError(t, w.accounts().Delete(t.Context(), id, 0))
		time.Sleep(30 * time.Second)
		require.Len(t, boards.isStored, 2)
		require.Equal(t, []bool{true, false}, []bool{<-boards.isStored, <-boards.isStored})
	})
}
