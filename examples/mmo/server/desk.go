// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"errors"
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/flow/editor"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/mq"
)

// openDesk gives a node its console, with the screens of what else runs there. It is called
// before the node starts.
//
// Dev lets whoever sits at this machine do everything. A game that others can reach has an Allow
// instead, and a Label that nobody takes for another cluster's.
func (i *Instance) openDesk(s *Server, index int) error {
	desk, err := admin.Join(i.Node, admin.Config{Label: "example", Dev: true})
	if err != nil {
		return err
	}
	desk.Mount("", console.Handler(desk, console.Config{
		Name:    "mmo",
		Players: func() int { return s.sessions(i.Name) },
		Find: func(ctx context.Context, text string) ([]console.Found, error) {
			id, err := game.FindName(ctx, i.Node, text)
			if errors.Is(err, game.ErrNobody) {
				return nil, nil
			}
			return []console.Found{{Ref: troupe.ID(game.KindPlayer, id), Name: text}}, err
		},
		Drain: func() error { return s.restartInBackground(index) }, // the process has other nodes
	}))
	desk.Mount("charts", editor.Handler(i.Node, s.charts))
	desk.Mount("live", live.Handler(i.Node))
	desk.Mount("queue", mq.Handler(i.queue))
	desk.Mount("tables", s.tablesPage(desk, i))
	return i.openFixes(desk, s.cfg.FixKey)
}

// sessions returns how many players are at the gate of a node, 0 while it is down.
func (s *Server) sessions(node string) int {
	for _, i := range s.Instances() {
		if i.Name == node {
			return i.Gate.Sessions()
		}
	}
	return 0
}

// serveDesk passes a request on to the desk of a node that is up: each shows the whole cluster.
func (s *Server) serveDesk(w http.ResponseWriter, r *http.Request) {
	up := s.Instances()
	if len(up) == 0 {
		http.Error(w, ErrDown.Error(), http.StatusServiceUnavailable)
		return
	}
	admin.Of(up[0].Node).ServeHTTP(w, r)
}
