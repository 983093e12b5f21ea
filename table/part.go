// SPDX-License-Identifier: MIT

package table

import (
	"context"
	"flag"
	"io/fs"
	"os"

	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "tables". It opens the built-in files and continues as [Set.Part].
// The flag -tables names a directory of CSV files to use instead.
func Part[T any](builtIn fs.FS, options ...Option) server.Part {
	name, dir := optionsOf(options).name, ""
	p := newPart(name, func(ctx context.Context, srv *server.Server) error {
		files := builtIn
		if dir != "" {
			files = os.DirFS(dir)
		}
		s, err := Open[T](files, options...)
		if err != nil {
			return err
		}
		return s.setUp(ctx, srv)
	})
	p.Flags = func(flags *flag.FlagSet) {
		flags.StringVar(&dir, name, "", "`directory` of CSV files that replace the built-in tables")
	}
	return p
}

// Part returns the server part "tables" for a set that is already open, such as one whose Lists the
// charts need. The part calls Join before the charts are opened, mounts the admin page, reports
// unused built-in tables to the console, and shares the set; see server.Shared.
func (s *Set[T]) Part() server.Part { return newPart(s.name, s.setUp) }

func newPart(name string, setUp func(context.Context, *server.Server) error) server.Part {
	return server.Part{Name: name, Before: []string{"charts"}, Documents: rollout.Documents(), Setup: setUp}
}

func (s *Set[T]) setUp(_ context.Context, srv *server.Server) error {
	if err := s.Join(srv.Node()); err != nil {
		return err
	}
	srv.Share(s)
	srv.Admin().Mount(s.name, s.Handler())
	s.reportUnused(srv)
	return nil
}
