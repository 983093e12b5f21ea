// SPDX-License-Identifier: MIT

package sim

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/transport/memory"
)

// liveBound is I13: how long after the last fault everything must answer.
const liveBound = 4*ttl + 5*time.Second

// Result is the outcome of a run.
type Result struct {
	Violations []string
	Trace      []string
	Stats      Stats
}

// Run runs a plan in the synctest bubble of t. The error says that the run could not begin.
func Run(t testing.TB, p Plan, log *slog.Logger) (Result, error) {
	hist := newHistory()
	hist.twice = p.has("duplicate")
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	c := &cluster{
		hist: hist, net: memory.New(p.Seed), dir: t.TempDir(), log: log, seed: p.Seed, ctx: ctx,
		db:   newDatabase(p.Seed, hist, !p.Gentle && p.Load == nil),
		cuts: make(map[[2]int]int), typ: orm.Document[journal]("journal"), usual: p.Usual,
	}
	defer c.close()
	run := c.runEntities
	if p.Load != nil {
		run = newLoadRun(t, c, p.Load).run
	}
	if err := run(ctx, p); err != nil {
		return Result{}, fmt.Errorf("start: %w", err)
	}
	hist.mu.Lock() // writes that were sent late may still arrive
	defer hist.mu.Unlock()
	hist.stats.Virtual = time.Since(hist.begin)
	hist.stats.Faults = len(p.Faults)
	for _, f := range p.Faults {
		hist.stats.ByFault[f.Kind]++
	}
	return Result{hist.violations, hist.events, hist.stats}, nil
}

// runEntities runs and checks a plan without a Load.
func (c *cluster) runEntities(ctx context.Context, p Plan) error {
	if err := c.start(ctx, nodes); err != nil {
		return err
	}
	c.play(ctx, p)
	c.hist.check(c.settle(ctx, p), p.Gentle && c.stopErr == nil)
	return nil
}

// play runs the workload and the faults.
func (c *cluster) play(ctx context.Context, p Plan) {
	work, stop := context.WithCancel(ctx)
	var users, faults sync.WaitGroup
	pause := 40 * time.Millisecond // between two visits of a desk
	if !p.Desks {
		pause *= 10
		for i := range clients {
			users.Go(func() { c.client(work, i) })
		}
	}
	for i := range desks {
		users.Go(func() { c.visit(work, i, pause) })
	}
	c.net.SetAll(c.usual)
	begin := time.Now()
	for _, f := range p.Faults {
		faults.Go(func() {
			sleep.For(ctx, f.At-time.Since(begin))
			c.inject(work, f)
		})
	}
	sleep.For(ctx, faultTime)
	faults.Wait()
	c.heal()
	c.hist.note("healed")
	sleep.For(ctx, 3*time.Second) // the clients go on, on a healthy cluster
	stop()
	users.Wait()
}

// settle waits until every entity and desk answers (I13, I14) and returns what
// the entities hold.
func (c *cluster) settle(ctx context.Context, p Plan) map[int64]final {
	end := make(map[int64]final)
	limit := time.Now().Add(liveBound)
	for id := range int64(entities) {
		if p.Desks {
			break // there are none
		}
		var f final
		ok := c.ask(ctx, limit, troupe.ID("entity", id), "Read", &f.ops) &&
			c.ask(ctx, limit, troupe.ID("entity", id), "Notes", &f.notes)
		if ok {
			end[id] = f
		}
	}
	for id := range int64(desks) {
		c.ask(ctx, limit, troupe.ID("desk", id), "Serve", new(string))
	}
	for i := range nodes {
		if c.node(i) == nil {
			c.hist.violated("I13: n%d did not come back", i)
		}
	}
	return end
}

// ask calls until there is an answer.
func (c *cluster) ask(ctx context.Context, limit time.Time, to troupe.Ref, method string, result any) bool {
	var err error
	for i := 0; time.Now().Before(limit); i++ {
		if n := c.node(i % nodes); n != nil {
			try, cancel := context.WithTimeout(ctx, 2*time.Second)
			err = n.Call(try, to, method, result)
			cancel()
			if err == nil {
				return true
			}
		}
		sleep.For(ctx, 50*time.Millisecond)
	}
	c.hist.violated("I13: %v does not answer %v after the last fault: %v", to, liveBound, err)
	return false
}
