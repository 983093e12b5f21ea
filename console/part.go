// SPDX-License-Identifier: MIT

package console

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "console", which serves the console at /admin/. Name defaults to
// that of the server, Players to the sessions of its gateway, and Drain to a graceful shutdown
// through Server.Quit. Find, Names, PlayerKind and Block default to those of package account, if the
// server has that part. Your own reach actors through server.FromContext(ctx).Node().
func Part(cfg Config) server.Part {
	return server.Part{Name: "console", Start: mountVoters, Setup: func(_ context.Context, s *server.Server) error {
		page := Handler(s.Admin(), cfg.forServer(s))
		// Requests over the Unix socket do not pass through the server's HTTP handlers.
		s.Admin().Mount("", admin.Guarded{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			page.ServeHTTP(w, r.WithContext(server.NewContext(r.Context(), s)))
		})})
		if s.AdminURL() != "" {
			s.Announce("Console", s.AdminURL()+"/admin/")
		}
		return nil
	}}
}

func (c Config) forServer(s *server.Server) Config {
	c.Name = cmp.Or(c.Name, s.Config().Name)
	if c.Drain == nil {
		c.Drain = func() error {
			s.Quit(nil)
			return nil
		}
	}
	if c.Players == nil && slices.ContainsFunc(s.Config().Parts, func(p server.Part) bool { return p.Name == "gate" }) {
		c.Players = func() int {
			if gate, ok := server.Shared[interface{ Sessions() int }](s); ok {
				return gate.Sessions()
			}
			return 0
		}
	}
	if d, ok := server.Shared[directory](s); ok {
		c.directory, c.PlayerKind = d, cmp.Or(c.PlayerKind, d.PlayerKind())
		if c.Names == nil {
			c.Names = d.Names
		}
	}
	if a, ok := server.Shared[accounts](s); ok {
		if c.Block == nil {
			c.Block, c.blockIsBan = a.BlockPlayer, c.directory != nil
		}
	}
	return c
}

// accounts is what the console uses of package account.
type accounts interface {
	BlockPlayer(ctx context.Context, player troupe.Ref, why string) error
}
