// SPDX-License-Identifier: MIT

package flow

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/errorlog"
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
			cfg.Logger = errorlog.Of(s.Node().Logger()).Watch(cmp.Or(cfg.Logger, s.Config().Node.Logger))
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
	set, err := c.Join(s.Node())
	if err != nil {
		return err
	}
	commands.Handle(s, "charts apply", func(ctx context.Context, by commands.Call) (string, error) { return c.applyFiles(ctx, set, by) })
	commands.Handle(s, "charts add-new", func(ctx context.Context, by commands.Call) (string, error) { return c.addNew(ctx, set, by) })
	return nil
}

// applyFiles applies this node's chart files.
func (c *Charts) applyFiles(ctx context.Context, set *rollout.Set, by commands.Call) (outcome string, err error) {
	if err := c.reload(); err != nil {
		return "", err
	}
	before, err := set.Status(ctx)
	if err != nil {
		return "", err
	}
	files := c.Files()
	if err := set.Apply(ctx, files, cmp.Or(by.Why, "chart files"), rollout.By(by.User)); err != nil {
		return "", err
	}
	after, err := set.Status(ctx) // after an error, the files are still applied
	if err == nil && after.Active == before.Active && after.Trying == before.Trying {
		return "Nothing was changed: the active version already has these chart files.", nil
	}
	return fmt.Sprintf("Applied %d chart files.", len(files)), nil
}

// addNew applies the active version with this node's saved edits and the build's new charts.
func (c *Charts) addNew(ctx context.Context, set *rollout.Set, by commands.Call) (outcome string, err error) {
	files, based, err := c.Edited(ctx, set)
	if err != nil {
		return "", err
	}
	var added []string
	for name, text := range c.BuiltIn() {
		if files[name+".json"] == nil {
			files[name+".json"], added = text, append(added, name)
		}
	}
	if len(added) == 0 {
		return "Nothing was changed. The active version has all charts of this build.", nil
	}
	slices.Sort(added)
	return "Added " + strings.Join(added, ", ") + ".", set.Apply(ctx, files, cmp.Or(by.Why, "new charts"), based, rollout.By(by.User))
}
