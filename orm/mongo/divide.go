// SPDX-License-Identifier: MIT

// The division of a batch by shard. One transaction for the whole batch would need a two-phase commit.

package mongo

import (
	"context"
	"errors"
	"sync"

	"github.com/troupe-go/troupe/orm"
)

// part has groups that are written together.
type part struct {
	groups []orm.Group
	// indexes are the positions of the groups in their batch.
	indexes []int
	target  target
}

// partKey is a shard. Without one, it separates the groups that need a transaction from the others.
type partKey struct {
	shard         *shard
	inTransaction bool
}

// divide returns one part for the groups of each shard, and one for the groups that span shards. whole is the target
// of the batch. A server that is not a router gets one part.
func (s *Store) divide(groups []orm.Group) (parts map[partKey]*part, whole *target) {
	parts, whole = make(map[partKey]*part), s.newTarget()
	for i, g := range groups {
		own := target{routes: whole.routes}
		for j := range g {
			on := s.shardsOf(whole.routes, &g[j])
			own.add(g[j].Key, on...)
			whole.add(g[j].Key, on...)
		}
		key := partKey{inTransaction: hasSeveralWrites(g) && s.server.Load().isRouter()}
		if len(own.shards) == 1 {
			key = partKey{shard: own.shards[0]}
		}
		if parts[key] == nil {
			parts[key] = new(part)
		}
		p := parts[key]
		p.groups, p.indexes = append(p.groups, g), append(p.indexes, i)
		p.target.add("", own.shards...)
	}
	return parts, whole
}

// shardsOf returns the shards that can have the row of w.
func (s *Store) shardsOf(r *routes, w *orm.Write) []*shard {
	if len(r.shards) == 0 {
		return nil
	}
	home, known := s.place(w.Table.Name).homeOf(w)
	if !known {
		return r.shards
	}
	return []*shard{r.shardOf(home)}
}

// saveParts writes the parts at the same time, and fills outcomes. After an error, some parts may be saved.
func (s *Store) saveParts(ctx context.Context, parts map[partKey]*part, outcomes []orm.Outcome) error {
	errs := make(chan error, len(parts))
	var saving sync.WaitGroup
	for _, p := range parts {
		if len(parts) == 1 {
			return s.savePart(ctx, p, outcomes)
		}
		saving.Go(func() { errs <- s.savePart(ctx, p, outcomes) })
	}
	saving.Wait()
	close(errs)
	var refusal error
	for err := range errs {
		if errors.Is(err, orm.ErrRefused) {
			refusal = err
		} else if err != nil {
			return err // a refusal must not hide an unknown outcome
		}
	}
	return refusal
}

func (s *Store) savePart(ctx context.Context, p *part, outcomes []orm.Outcome) error {
	return s.send(ctx, p.target.shards, func(ctx context.Context) error {
		own, err := s.save(ctx, p.groups)
		for i, outcome := range own {
			outcomes[p.indexes[i]] = outcome
		}
		return err
	})
}
