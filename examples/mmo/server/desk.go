// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"net/http"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow/editor"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
)

// consoleParts returns the console of the node with that index, and its further pages.
func (s *Server) consoleParts(index int) []server.Part {
	return []server.Part{
		console.Part(console.Config{
			Find: s.find, Names: s.names, Workers: s.zoneLines,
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
