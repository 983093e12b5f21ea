// SPDX-License-Identifier: MIT

// What all requests share: a connection slot, and the handling of failed shards.

package mongo

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/orm/internal/shards"
)

// maxShardWait is how long a load or a query waits for a failed shard. It is longer than an election.
const maxShardWait = 20 * time.Second

// target collects the shards that a request needs.
type target struct {
	routes *routes
	shards []*shard
	// down has the request's rows on failed shards, or is nil.
	down *shards.DownError
}

func (s *Store) newTarget() *target { return &target{routes: s.routes()} }

// rowTarget returns the target of a request for one row.
func (s *Store) rowTarget(p place, key string) *target {
	t := s.newTarget()
	t.addRow(p, key)
	return t
}

// tableTarget returns the target of a query.
func (s *Store) tableTarget(ctx context.Context, p place) *target {
	t := s.newTarget()
	if home := p.queryHome(ctx); home != "" {
		t.add("", t.routes.shardOf(home))
	} else {
		t.add("", t.routes.shards...)
	}
	return t
}

func (t *target) addRow(p place, key string) { t.add(key, t.routes.shardOf(p.home(key))) }

// add records that the row of key may be on these shards. It ignores nil.
func (t *target) add(key string, on ...*shard) {
	for _, s := range on {
		if s == nil {
			continue
		}
		if !slices.Contains(t.shards, s) {
			t.shards = append(t.shards, s)
		}
		if !s.isDown() {
			continue
		}
		if t.down == nil {
			t.down = &shards.DownError{Shard: s.name, Keys: make(map[string]bool)}
		}
		t.down.Keys[key] = true
	}
}

// mayWait is false for the batches and polls of package orm, and for a node's heartbeats and probes.
func mayWait(ctx context.Context) bool {
	return !orm.NoLockWait(ctx) && !private.AllowsPartial(ctx) && !conns.IsReserved(ctx)
}

// admit refuses a call that must not wait for its failed shard. Callers take that error to mean that nothing was
// written, so a call must ask before its first request.
func (t *target) admit(ctx context.Context) error {
	if t.down == nil || mayWait(ctx) {
		return nil
	}
	return t.down
}

// request runs the only request of a call. f must be repeatable.
func (s *Store) request(ctx context.Context, t *target, f func(context.Context) error) error {
	if err := t.admit(ctx); err != nil {
		return err
	}
	return s.send(ctx, t.shards, f)
}

// send runs f with a connection slot, and interrupts it if one of its shards fails. If the caller may wait, send then
// waits without a slot, and repeats f.
func (s *Store) send(ctx context.Context, on []*shard, f func(context.Context) error) error {
	begun := time.Now()
	for {
		err := s.attempt(ctx, on, f)
		if !errors.Is(err, shards.ErrInterrupted) || !mayWait(ctx) {
			return err
		}
		if err := awaitShards(ctx, on, begun.Add(maxShardWait)); err != nil {
			return err
		}
	}
}

func awaitShards(ctx context.Context, on []*shard, limit time.Time) error {
	ctx, cancel := context.WithDeadline(ctx, limit)
	defer cancel()
	for _, s := range on {
		state := s.state.Load()
		if !state.down {
			continue
		}
		select {
		case <-state.ctx.Done():
		case <-ctx.Done():
			return fmt.Errorf("orm/mongo: the shard %q does not respond: %w", s.name, ctx.Err())
		}
	}
	return nil
}

func (s *Store) attempt(ctx context.Context, on []*shard, f func(context.Context) error) error {
	if len(on) == 0 {
		return s.inSlot(ctx, f)
	}
	ctx, interrupt := context.WithCancelCause(ctx)
	defer interrupt(nil)
	for _, shard := range on {
		state := shard.state.Load()
		cause := func() error { return fmt.Errorf("orm/mongo: %w: %q", shards.ErrInterrupted, shard.name) }
		if state.down {
			return cause()
		}
		defer context.AfterFunc(state.ctx, func() { interrupt(cause()) })()
	}
	end := s.router.Load().observe()
	err := s.inSlot(ctx, f)
	end(err)
	if cause := context.Cause(ctx); err != nil && errors.Is(cause, shards.ErrInterrupted) {
		return cause
	}
	return err
}

// inSlot runs f when it may use the driver's pool.
func (s *Store) inSlot(ctx context.Context, f func(context.Context) error) error {
	if err := s.enter(ctx); err != nil {
		return err
	}
	defer s.leave(ctx)
	if !s.server.Load().isRouter() {
		return f(ctx)
	}
	// A plain read passes a prepared transaction, even if another shard has committed it. A read with
	// afterClusterTime waits for the outcome, however early that time is.
	session, err := s.client.StartSession()
	if err != nil {
		return err
	}
	defer session.EndSession(ctx)
	if err := session.AdvanceOperationTime(&bson.Timestamp{T: 1, I: 1}); err != nil {
		return err
	}
	return f(mongo.NewSessionContext(ctx, session))
}
