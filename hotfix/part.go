// SPDX-License-Identifier: MIT

package hotfix

import (
	"context"
	"errors"
	"flag"
	"slices"

	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "hotfix": hot fixes and their admin page. Each flag -fix-key adds a
// key to cfg.Keys. Without a key, the part does nothing. If the program cannot load fixes
// (ErrUnsupported), a development server logs a warning, and any other server fails to start. The
// part shares its *Fixes; see server.Shared.
func Part(cfg Config) server.Part {
	cfg.Keys = slices.Clone(cfg.Keys)
	return server.Part{
		Name:      "hotfix",
		Documents: rollout.Documents(),
		Flags: func(fs *flag.FlagSet) {
			fs.Func("fix-key", "accept hot fixes signed with this public `key`, as \"troupe fix key\" prints it", func(text string) error {
				key, err := ParseKey(text)
				if err == nil {
					cfg.Keys = append(cfg.Keys, key)
				}
				return err
			})
		},
		Setup: func(_ context.Context, s *server.Server) error {
			if len(cfg.Keys) == 0 {
				return nil
			}
			fixes, err := Join(s.Node(), cfg)
			if errors.Is(err, ErrUnsupported) && s.Dev() {
				s.Node().Logger().Warn("hotfix: running without hot fixes", "err", err)
				return nil
			}
			if err != nil {
				return err
			}
			s.Share(fixes)
			s.Admin().Mount("fixes", fixes.Handler())
			return nil
		},
	}
}
