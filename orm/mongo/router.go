// SPDX-License-Identifier: MIT

// The detection of failed shards. A router lets a request for a failed shard wait, so such requests would soon
// occupy all writers and connections. While any request is slow, the store therefore pings each shard. A shard
// is down while its ping stays unanswered and another shard answers. If no shard answers, none is down: that is
// an outage of the database, which package orm detects.

package mongo

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

const (
	// A failed shard must be found within the 2 s after which a node pauses all of its actors.
	slowAfter  = 250 * time.Millisecond
	checkEvery = 125 * time.Millisecond
	downAfter  = time.Second
	// pingEvery limits the load that all nodes add to a shard that is merely slow.
	pingEvery = downAfter / 2
	// A shard also gets slowFactor times the duration of its last ping, so that a slow shard can finish requests.
	slowFactor  = 4
	pingTimeout = 10 * time.Second
	// reportAfter keeps a short stall out of the log, where an error is a finding.
	reportAfter = 5 * time.Second
	// refreshEvery is the time between two reads of the routes.
	refreshEvery = 10 * time.Second
)

// router watches the shards of the shared collection, from the first Migrate to Close.
type router struct {
	routes atomic.Pointer[routes]
	// slow counts the requests that have run for slowAfter. failed is set by a request that has failed.
	slow   atomic.Int64
	failed atomic.Bool
	// anyDown reports whether a shard of routes is down.
	anyDown atomic.Bool

	// rows is the shared collection on a client of its own, because slow requests can fill the store's pool.
	rows    *mongo.Collection
	log     *slog.Logger
	stop    context.CancelFunc
	running sync.WaitGroup
}

// shard is the state of one shard. Any goroutine may read state. Only router.watch may access the rest.
type shard struct {
	name  string
	state atomic.Pointer[shardState]

	pinging, reported bool
	// silentSince is the start of the first ping after the last answered one, or zero.
	silentSince time.Time
	answered    ping
}

// shardState lasts until its context ends.
type shardState struct {
	down bool
	ctx  context.Context
	end  context.CancelFunc
}

type ping struct {
	shard *shard
	begun time.Time
	took  time.Duration
	err   error
}

func newShard(name string) *shard {
	s := &shard{name: name}
	s.setDown(false)
	return s
}

func (s *shard) isDown() bool { return s.state.Load().down }

func (s *shard) setDown(down bool) {
	next := &shardState{down: down}
	next.ctx, next.end = context.WithCancel(context.Background())
	if last := s.state.Swap(next); last != nil {
		last.end()
	}
}

// isSilent reports whether the shard has missed its time to answer.
func (s *shard) isSilent(now time.Time) bool {
	return !s.silentSince.IsZero() && now.Sub(s.silentSince) >= max(downAfter, slowFactor*s.answered.took)
}

// startRouter reads the routes of the shared collection, and starts the router's goroutines.
func (s *Store) startRouter(ctx context.Context, c *mongo.Collection) error {
	first, err := readRoutes(ctx, c, new(routes))
	if err != nil {
		return fmt.Errorf("read the distribution of %s: %w", c.Name(), err)
	}
	s.starting.Lock()
	defer s.starting.Unlock()
	if s.closed || s.router.Load() != nil {
		return nil
	}
	client, err := mongo.Connect(clientOptions(s.uri).SetMaxPoolSize(0).SetMinPoolSize(0))
	if err != nil {
		return err
	}
	r := &router{rows: client.Database(s.db.Name()).Collection(c.Name()), log: conns.Log(ctx)}
	r.routes.Store(first)
	background, stop := context.WithCancel(context.Background())
	r.stop = stop
	r.running.Go(func() { r.refresh(background) })
	r.running.Go(func() { r.watch(background) })
	s.router.Store(r)
	return nil
}

// stopRouter keeps a later Migrate from starting the router.
func (s *Store) stopRouter(ctx context.Context) error {
	s.starting.Lock()
	defer s.starting.Unlock()
	s.closed = true
	r := s.router.Load()
	if r == nil {
		return nil
	}
	r.stop()
	r.running.Wait()
	return r.rows.Database().Client().Disconnect(ctx)
}

// routes returns the present map, which is empty without a router.
func (s *Store) routes() *routes {
	if r := s.router.Load(); r != nil {
		return r.routes.Load()
	}
	return new(routes)
}

// failures implements shards.Failures.
type failures struct{ store *Store }

func (f failures) Any() bool {
	r := f.store.router.Load()
	return r != nil && r.anyDown.Load()
}

func (f failures) Affect(key string) bool {
	s := f.store.routes().shardOf(documentHome(key))
	return s != nil && s.isDown()
}

func (r *router) refresh(ctx context.Context) {
	for sleep.For(ctx, refreshEvery) {
		request, cancel := context.WithTimeout(ctx, refreshEvery)
		next, err := readRoutes(request, r.rows, r.routes.Load())
		cancel()
		if err != nil {
			r.log.Debug("orm/mongo: failed to read the distribution of the rows, keeping the previous one", "err", err)
			continue
		}
		r.routes.Store(next)
	}
}

// observe counts a request. The request calls the result with its error.
func (r *router) observe() (end func(error)) {
	timer := time.AfterFunc(slowAfter, func() { r.slow.Add(1) })
	return func(err error) {
		if !timer.Stop() {
			r.slow.Add(-1)
		}
		if err != nil {
			r.failed.Store(true)
		}
	}
}

func (r *router) watch(ctx context.Context) {
	tick := time.NewTicker(checkEvery)
	defer tick.Stop()
	pings := make(chan ping)
	for {
		select {
		case <-ctx.Done():
			return
		case p := <-pings:
			p.shard.pinging = false
			if p.err == nil {
				p.shard.silentSince, p.shard.answered = time.Time{}, p
			}
		case <-tick.C:
			r.pingIfSuspected(ctx, pings)
		}
		r.judge(time.Now())
	}
}

func (r *router) pingIfSuspected(ctx context.Context, results chan<- ping) {
	routes := r.routes.Load()
	failed := r.failed.Swap(false)
	awaited := slices.ContainsFunc(routes.shards, func(s *shard) bool { return !s.silentSince.IsZero() })
	if !failed && !awaited && r.slow.Load() <= 0 {
		return
	}
	for s, home := range routes.homes {
		if s.pinging || time.Since(s.answered.begun) < pingEvery {
			continue
		}
		s.pinging = true
		if s.silentSince.IsZero() {
			s.silentSince = time.Now()
		}
		r.running.Go(func() {
			select {
			case results <- r.ping(ctx, s, home):
			case <-ctx.Done():
			}
		})
	}
}

// ping updates a row that does not exist. Like a save, that waits for a majority of the shard's replica set.
func (r *router) ping(ctx context.Context, s *shard, home string) ping {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	begun := time.Now()
	_, err := r.rows.UpdateOne(ctx, bson.D{{Key: "_id", Value: ""}, {Key: "h", Value: home}}, bson.M{"$set": bson.M{"v": 0}})
	return ping{shard: s, begun: begun, took: time.Since(begun), err: err}
}

// judge updates the state of each shard.
func (r *router) judge(now time.Time) {
	all := r.routes.Load().shards
	for _, s := range all {
		// An answer to an earlier ping would not show that this process and its router have worked since.
		answersMeanwhile := func(other *shard) bool {
			return !other.isSilent(now) && other.answered.begun.Sub(s.silentSince) >= pingEvery/2
		}
		down := s.isSilent(now) && slices.ContainsFunc(all, answersMeanwhile)
		if down != s.isDown() {
			s.setDown(down)
		}
		r.report(s, now)
	}
	r.anyDown.Store(slices.ContainsFunc(all, (*shard).isDown))
}

func (r *router) report(s *shard, now time.Time) {
	switch {
	case !s.reported && s.isDown() && now.Sub(s.silentSince) >= reportAfter:
		s.reported = true
		r.log.Error("orm/mongo: shard does not respond, its documents cannot be loaded or saved", "shard", s.name,
			"remedy", "check the shard; if it is healthy, check the routers (mongos) and the configuration servers, which its requests need too")
	case s.reported && s.silentSince.IsZero():
		s.reported = false
		r.log.Info("orm/mongo: shard responds again", "shard", s.name)
	}
}
