// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
)

// Assembly returns one node of the game, without the parts for clients, the queue and operators.
// open is a result of LazyCharts, and worker is the node's index in its process. Nodes that share c
// and open must pass the same group. The server shares a *table.Set[content.Sheets].
func Assembly(c *content.Content, open func() (*flow.Charts, error), group string, worker int, options ...table.Option) server.Config {
	var loaded atomic.Pointer[flow.Charts]
	validate := table.Validate(func(s *content.Sheets) error {
		charts := loaded.Load()
		if charts == nil { // a node that starts must take the same tables as the others
			return nil
		}
		return errors.Join(CheckTables(s.Tables(), charts), checkRows(s.Tables(), charts))
	})
	return server.Config{
		Name: "mmo", Kinds: Kinds(), Documents: Documents(),
		Parts: []server.Part{
			c.Part(group, append([]table.Option{validate}, options...)...),
			room.Part(room.Config{PublicRooms: true, Places: places}),
			jobs.Part(jobs.Config{}),
			history.Part(history.Config{Keep: 7 * 24 * time.Hour}),
			{Name: "charts", Setup: func(ctx context.Context, s *server.Server) error {
				charts, err := open()
				if err != nil {
					return err
				}
				defer loaded.Store(charts)
				return charts.Part().Setup(ctx, s)
			}},
			{Name: "ids", Setup: func(ctx context.Context, s *server.Server) error {
				ids, err := s.Node().NewIDSource(ctx, "characters", troupe.SnowflakeConfig{Worker: int64(worker)})
				troupe.Provide(s.Node(), ids)
				return err
			}},
		},
	}
}
