// SPDX-License-Identifier: MIT

package content

import (
	"context"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
)

const (
	// SetName is the name of the rollout set, the server part and the console page of the tables.
	SetName = "sheets"
	// jsonSetName is the rollout set in which earlier releases stored JSON. Package table cannot
	// read those versions, and those releases cannot read CSV, so each format has its own set.
	jsonSetName = "tables"
)

// Part returns the server part of package table for one node. The part also provides c to the
// node's actors, and keeps c at the first of these that exists: the applied version, the JSON
// version that an earlier release has applied, the local files. Nodes that share c must pass the
// same group.
func (c *Content) Part(group string, options ...table.Option) server.Part {
	return server.Part{Name: SetName, Before: []string{"charts"}, Documents: rollout.Documents(), Setup: func(ctx context.Context, s *server.Server) error {
		troupe.Provide(s.Node(), c)
		f := &follower{content: c, joining: true}
		_, err := rollout.Join(s.Node(), jsonSetName, rollout.Group(group),
			rollout.Prepare(func(_ context.Context, files map[string][]byte) (any, error) { return load(files) }),
			rollout.Switch(func(_ context.Context, v *rollout.Version) error {
				f.update(func() {
					if f.json = nil; v != nil {
						f.json, _ = v.Value.(*version)
					}
				})
				return nil
			}))
		if err != nil {
			return err
		}
		var set *table.Set[Sheets]
		follow := table.Hooks(rollout.Group(group), rollout.Switch(func(_ context.Context, v *rollout.Version) error {
			f.update(func() {
				if f.applied = nil; v != nil {
					f.applied = set.Of(v).Tables()
				}
			})
			return nil
		}))
		var base *version
		f.update(func() { base = f.base() })
		if set, err = table.Open[Sheets](base.files, append([]table.Option{table.Name(SetName), follow}, options...)...); err != nil {
			return err
		}
		if err := set.Part().Setup(ctx, s); err != nil {
			return err
		}
		f.update(func() { f.joining = false })
		return nil
	}}
}

// follower passes the versions of one node's two rollout sets on to a Content.
type follower struct {
	content *Content

	mu      sync.Mutex
	joining bool     // one set is not loaded yet, and other nodes may be using the Content
	json    *version // nil if there is none
	applied *Tables  // nil if there is none
}

// base returns the tables that are in effect while no CSV version is applied. The caller holds mu.
func (f *follower) base() *version {
	if f.json != nil {
		return f.json
	}
	return f.content.local.Load()
}

func (f *follower) update(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
	switch {
	case f.joining:
	case f.applied != nil:
		f.content.Use(f.applied)
	default:
		f.content.Use(f.base().tables)
	}
}
