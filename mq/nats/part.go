// SPDX-License-Identifier: MIT

package nats

import (
	"context"
	"flag"

	"github.com/troupe-go/troupe/mq/internal/oldqueue"
	"github.com/troupe-go/troupe/mq/nats/internal/connect"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "nats", which needs mq.Part. The flag -nats sets Config.Servers.
// The bridge is off in package troupetest, and without servers in development mode.
func Part(cfg Config) server.Part {
	return server.Part{
		Name:  "nats",
		Needs: []string{"queue"},
		Flags: func(fs *flag.FlagSet) {
			fs.Func("nats", "`URLs` of the NATS servers for external programs, separated by commas", func(v string) error {
				cfg.Servers = connect.Split(v)
				return nil
			})
		},
		Configure: func(_ context.Context, s *server.Server) error {
			checked, err := cfg.withDefaults()
			s.Share(oldqueue.Servers{URLs: checked.Servers, Name: checked.Name})
			return err
		},
		Setup: func(_ context.Context, s *server.Server) error {
			if c := s.Config(); c.Offline || c.Dev && len(cfg.Servers) == 0 {
				s.Announce("NATS", "off")
				return nil
			}
			b, err := Join(s.Node(), cfg)
			if err == nil {
				s.OnStop(b.Stop)
			}
			return err
		},
	}
}
