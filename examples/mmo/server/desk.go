// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"errors"
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/flow/editor"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
)

// consoleParts returns the console of the node with that index, and its further pages.
func (s *Server) consoleParts(index int) []server.Part {
	return []server.Part{
		console.Part(console.Config{
			Find: func(ctx context.Context, text string) ([]console.Found, error) {
				id, err := game.FindName(ctx, server.FromContext(ctx).Node(), text)
				if errors.Is(err, game.ErrNobody) {
					return nil, nil
				}
				return []console.Found{{Ref: troupe.ID(game.KindPlayer, id), Name: text}}, err
			},
			Names: playerNames,
			Drain: func() error { return s.restartInBackground(index) }, // the process has other nodes
		}),
		editor.Part(),
		{Name: "pages", Needs: []string{content.SetName}, Setup: func(_ context.Context, node *server.Server) error {
			tables, _ := server.Shared[*table.Set[content.Sheets]](node)
			node.Admin().Mount("tables", s.folderPage(node.Admin(), tables))
			node.Admin().Mount("live", live.Handler(node.Node()))
			return nil
		}},
	}
}

// serveDesk forwards a request to the admin server of a running node. Each node shows the whole cluster.
func (s *Server) serveDesk(w http.ResponseWriter, r *http.Request) {
	up := s.Instances()
	if len(up) == 0 {
		http.Error(w, ErrDown.Error(), http.StatusServiceUnavailable)
		return
	}
	admin.Of(up[0].Node).ServeHTTP(w, r)
}

// playerNames reads the database, so that showing a name activates no player.
func playerNames(ctx context.Context, actors []troupe.Ref) (map[troupe.Ref]string, error) {
	names := make(map[troupe.Ref]string)
	for _, actor := range actors {
		if actor.Kind != game.KindPlayer {
			continue
		}
		var data game.PlayerData
		if _, err := server.FromContext(ctx).DB().Read(ctx, actor, &data); err != nil {
			return nil, err
		}
		names[actor] = data.Name
	}
	return names, nil
}
