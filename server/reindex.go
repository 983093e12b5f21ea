// SPDX-License-Identifier: MIT

// Filling the indexes that a rolling upgrade has added; see orm/reindex_cluster.go. handover.go does that for a standalone server.

package server

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
)

const (
	// indexCheckEvery is how often a node checks again while one of its indexes is not filled.
	indexCheckEvery = 5 * time.Second
	// indexRetryMax bounds the pause after failures, because each attempt can read all documents.
	indexRetryMax = time.Hour
)

// fillClusterIndexes checks the indexes at the node's start, and when a member has left.
func (s *Server) fillClusterIndexes(ctx context.Context) error {
	left := make(chan struct{}, 1)
	defer s.node.WatchMembers(func(e troupe.MemberEvent) {
		if !e.Left {
			return
		}
		select {
		case left <- struct{}{}:
		default:
		}
	})()
	for retry := indexCheckEvery; ; {
		var again <-chan time.Time
		done, err := identity.Of(s.db).FillClusterIndexes(ctx, s.node.Name(), s.memberNames)
		switch {
		case ctx.Err() != nil, errors.Is(err, identity.ErrNoTable): // another node, or the next start, repeats the work
			return nil
		case errors.Is(err, identity.ErrInterfered):
			again = time.After(rand.N(time.Second))
		case err != nil:
			s.node.Logger().Warn("server: failed to check or fill the indexes, will retry", "err", err)
			again, retry = time.After(retry), min(2*retry, indexRetryMax)
		case !done:
			again = time.After(indexCheckEvery)
		}
		select {
		case <-left:
		case <-again:
		case <-ctx.Done():
			return nil
		}
	}
}

func (s *Server) memberNames() (names []string) {
	for _, m := range s.node.Members() {
		names = append(names, m.Name)
	}
	return names
}
