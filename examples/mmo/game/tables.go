// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"errors"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/rollout"
)

// JoinTables makes a node use the tables that were applied in its cluster, once there are any.
// Nodes that share c and charts must pass the same group.
func JoinTables(node *troupe.Node, group string, c *content.Content, charts *flow.Charts) (*rollout.Set, error) {
	return rollout.Join(node, "tables", rollout.Group(group),
		rollout.Prepare(func(_ context.Context, files map[string][]byte) (any, error) { return content.Parse(files) }),
		rollout.Switch(func(_ context.Context, v *rollout.Version) error {
			if v == nil {
				return errors.Join(c.Reload(), charts.Reload())
			}
			if t, ok := v.Value.(*content.Tables); ok {
				c.Use(t)
			}
			return charts.Reload() // their choices are rows of the tables
		}))
}
