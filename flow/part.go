// SPDX-License-Identifier: MIT

package flow

import (
	"cmp"
	"context"
	"flag"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "charts". It opens the charts of cfg and continues as Charts.Part.
// The flag -charts sets cfg.Dir.
func Part(cfg Config) server.Part {
	return server.Part{
		Name:      partName,
		Documents: rollout.Documents(),
		Flags: func(fs *flag.FlagSet) {
			fs.StringVar(&cfg.Dir, "charts", cfg.Dir, "`directory` in which the editor saves charts")
		},
		Setup: func(ctx context.Context, s *server.Server) error {
			cfg.Logger = cmp.Or(cfg.Logger, s.Config().Node.Logger)
			c, err := Open(cfg)
			if err != nil {
				return err
			}
			return c.setUp(ctx, s)
		},
	}
}

const partName = "charts"

// Part returns the server part "charts" for charts that are already open. It provides c to the
// node's actors (troupe.Service) and calls Join. It also shares c; see server.Shared.
// Applied returns the versions.
func (c *Charts) Part() server.Part {
	return server.Part{Name: partName, Documents: rollout.Documents(), Setup: c.setUp}
}

func (c *Charts) setUp(_ context.Context, s *server.Server) error {
	troupe.Provide(s.Node(), c)
	s.Share(c)
	_, err := c.Join(s.Node())
	return err
}
