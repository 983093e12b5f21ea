// SPDX-License-Identifier: MIT

// The purge of the rows of short-lived documents; see orm.ShortLived.

package server

import (
	"context"

	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/private"
)

// preparePurge runs after the Setup of the parts, which can mark further types.
func (s *Server) preparePurge() {
	s.purges = s.db != nil && private.Of(s.db).Purges()
	if s.purges {
		clustertime.Require(s.node)
	}
}

func (s *Server) startPurge() {
	if !s.purges {
		return
	}
	s.Go(func(ctx context.Context) error {
		private.Of(s.db).RunPurge(ctx, s.clock.clock)
		return nil
	})
}
