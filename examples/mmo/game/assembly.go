// SPDX-License-Identifier: MIT

package game

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
)

// Assembly returns one node of the game, without the parts for clients, the queue and operators.
// worker is the node's index in its process. Nodes that share c and charts must pass the same
// group. The part "tables" shares its *rollout.Set.
func Assembly(c *content.Content, charts *flow.Charts, group string, worker int) server.Config {
	return server.Config{
		Name: "mmo", Kinds: Kinds(), Documents: Documents(),
		Parts: []server.Part{
			charts.Part(),
			{Name: "ids", Setup: func(ctx context.Context, s *server.Server) error {
				ids, err := s.Node().NewIDSource(ctx, "characters", troupe.SnowflakeConfig{Worker: int64(worker)})
				troupe.Provide(s.Node(), ids)
				return err
			}},
			{Name: "tables", Needs: []string{"charts"}, Documents: rollout.Documents(), Setup: func(_ context.Context, s *server.Server) error {
				troupe.Provide(s.Node(), c)
				set, err := JoinTables(s.Node(), group, c, charts)
				s.Share(set)
				return err
			}},
		},
	}
}
