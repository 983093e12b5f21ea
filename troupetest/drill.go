// SPDX-License-Identifier: MIT

package troupetest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"

	"github.com/troupe-go/troupe/internal/sleep"
)

// A Drill performs the operations of a production cluster in a seeded order while a workload
// runs, and checks that the game recovers from them. Its operations are "rolling restart",
// "full restart", "join", "move", "panic", "passivate", "apply" and "undo". Only Check is required.
//
// The seed determines the plan: the operations, the pauses and the choice of nodes and actors. It
// does not determine how goroutines are scheduled, so a failure may need several runs to recur.
type Drill struct {
	// Seed selects the plan.
	Seed uint64
	// Rounds is how often the plan contains each operation. Defaults to 1.
	Rounds int
	// Workload runs on its own goroutine until ctx ends. An error fails the test, unless it is that
	// of ctx.
	Workload func(ctx context.Context) error
	// Check returns nil when the game is in a correct state. It is polled before the first
	// operation and after each burst of operations. It should not repair anything; for
	// example, it should not make a call that activates an actor.
	Check func(ctx context.Context) error
	// Within is the time from the end of an operation until Check has to return nil. Defaults to 5 s.
	Within time.Duration
	// Actors returns the candidates for "move", "panic" and "passivate", in a stable order. Without
	// it, the plan has none of the three.
	Actors func() []troupe.Ref
	// Apply rolls out a new version through the given node, and Undo rolls back the last one. The plan
	// has an "undo" only while an "apply" is left to undo.
	Apply, Undo func(ctx context.Context, node int) error
	// Operations are the game's own, in addition to those above.
	Operations []Operation
}

// An Operation is a step that a game adds to a Drill.
type Operation struct {
	// Name identifies the operation in the plan and in the report of a failure.
	Name string
	// Do runs on the test's goroutine, with a node that the seed has chosen. It must leave that node
	// running. An error fails the test.
	Do func(ctx context.Context, node int) error
}

// Target is the cluster of a Drill: a *Cluster, a *gatetest.Cluster, or a game's type that embeds
// one of them. The cluster needs Config.Disk.
type Target interface {
	Size() int
	Name(node int) string
	Node(node int) *troupe.Node
	Add() int
	Stop(node int)
	Restart(node int)
	RestartAll()
}

const (
	defaultWithin = 5 * time.Second
	// checkAfter lets the workload change the state after an operation. Before that, a client that
	// receives no more updates looks correct.
	checkAfter = time.Second
	// checkEvery is no divisor of common tick periods, so that checks fall on all phases of a tick.
	checkEvery = 70 * time.Millisecond
	// One operation in burstOdds is followed by the next within maxBurstPause, without a check.
	burstOdds     = 3
	maxBurstPause = 500 * time.Millisecond
	// operationTimeout bounds the context of an operation.
	operationTimeout = time.Minute
)

// action performs an operation, and returns the nodes and actors that it has chosen.
type action func(ctx context.Context, c Target, r *rand.Rand) (detail string, err error)

// step is an entry of the plan.
type step struct {
	name string
	do   action
}

// Plan returns the names of the operations in the order in which Run performs them.
func (d Drill) Plan() []string {
	var names []string
	for _, s := range d.plan() {
		names = append(names, s.name)
	}
	return names
}

func (d Drill) plan() []step {
	round := []step{{"rolling restart", rollingRestart}, {"full restart", fullRestart}, {"join", join}}
	if d.Actors != nil {
		round = append(round, step{"move", d.onActor(move)}, step{"panic", d.onActor(injectPanic)}, step{"passivate", d.onActor(passivate)})
	}
	for _, o := range append([]Operation{{"apply", d.Apply}, {"undo", d.Undo}}, d.Operations...) {
		if o.Do != nil {
			round = append(round, step{o.Name, onNode(o.Do)})
		}
	}
	plan := slices.Repeat(round, max(d.Rounds, 1))
	rand.New(rand.NewPCG(d.Seed, 0)).Shuffle(len(plan), func(i, j int) { plan[i], plan[j] = plan[j], plan[i] })
	applied := 0
	for i := range plan {
		if plan[i].name == "undo" && applied == 0 {
			if j := slices.IndexFunc(plan[i:], func(s step) bool { return s.name == "apply" }); j > 0 {
				plan[i], plan[i+j] = plan[i+j], plan[i]
			}
		}
		switch plan[i].name {
		case "apply":
			applied++
		case "undo":
			applied--
		}
	}
	return plan
}

func (d Drill) validate() error {
	switch {
	case d.Check == nil:
		return errors.New("Drill.Check is required")
	case d.Undo != nil && d.Apply == nil:
		return errors.New("Drill.Undo needs Drill.Apply")
	case d.Rounds < 0 || d.Within < 0:
		return errors.New("Drill.Rounds and Drill.Within must not be negative")
	}
	for i, o := range d.Operations {
		if o.Name == "" || o.Do == nil {
			return fmt.Errorf("Drill.Operations[%d] needs a Name and a Do", i)
		}
	}
	return nil
}

// Run performs the plan on c, and stops the test at the first failure. If the test fails, during
// Run or later, its log shows the seed and the operations. Call Run in a testing/synctest bubble,
// where it takes virtual time.
func (d Drill) Run(t testing.TB, c Target) {
	t.Helper()
	if err := d.validate(); err != nil {
		t.Fatalf("troupetest: %v", err)
	}
	run := &drillRun{Drill: d, target: c, steps: d.plan(), begin: time.Now()}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s", run.report())
		}
	})
	if err := run.withWorkload(t.Context()); err != nil {
		t.Fatalf("troupetest: drill with seed %d: %v", d.Seed, err)
	}
}

// drillRun is the state of one call of Run.
type drillRun struct {
	Drill
	target Target
	steps  []step
	begin  time.Time
	log    []string // one line for each step that has started
}

// withWorkload performs the plan while the workload runs. A failure of the workload cancels the plan.
func (r *drillRun) withWorkload(ctx context.Context) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	var workload sync.WaitGroup
	var failed error
	defer func() { // also runs when a cluster helper stops the test
		cancel()
		workload.Wait()
		err = cmp.Or(failed, err)
	}()
	if r.Workload != nil {
		workload.Go(func() {
			if err := r.Workload(ctx); err != nil && !errors.Is(err, ctx.Err()) {
				failed = fmt.Errorf("workload failed at %v: %w", r.elapsed(), err)
				cancel()
			}
		})
	}
	return r.perform(ctx)
}

func (r *drillRun) perform(ctx context.Context) error {
	if err := r.converge(ctx); err != nil {
		return fmt.Errorf("before the first operation: %w", err)
	}
	for i, s := range r.steps {
		// Each step has its own stream, so its choices do not depend on what earlier steps have drawn.
		random := rand.New(rand.NewPCG(r.Seed, uint64(i+1)))
		burst, pause := random.IntN(burstOdds) == 0, time.Duration(random.Int64N(int64(maxBurstPause)))
		r.log = append(r.log, fmt.Sprintf("%8v  %s", r.elapsed(), s.name))
		bounded, cancel := context.WithTimeout(ctx, operationTimeout)
		detail, err := s.do(bounded, r.target, random)
		cancel()
		r.log[i] = strings.TrimRight(r.log[i]+" "+detail, " ")
		switch {
		case err != nil:
		case burst && i < len(r.steps)-1:
			sleep.For(ctx, pause)
			err = ctx.Err()
		default:
			err = r.converge(ctx)
		}
		if err != nil {
			return fmt.Errorf("operation %d (%s): %w", i+1, s.name, err)
		}
	}
	return nil
}

// converge polls Check until it succeeds or Within is over.
func (r *drillRun) converge(ctx context.Context) error {
	within := cmp.Or(r.Within, defaultWithin)
	deadline := time.Now().Add(within)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	last := context.DeadlineExceeded
	for pause := min(checkAfter, within/2); sleep.For(ctx, pause); pause = checkEvery {
		if last = r.Check(ctx); last == nil {
			return nil
		}
	}
	return fmt.Errorf("check still fails after %v: %w", within, last)
}

func (r *drillRun) elapsed() time.Duration { return time.Since(r.begin).Round(time.Millisecond) }

func (r *drillRun) report() string {
	var b strings.Builder
	fmt.Fprintf(&b, "troupetest: operations of the drill with seed %d:", r.Seed)
	for i, s := range r.steps {
		line := " not run  " + s.name
		if i < len(r.log) {
			line = r.log[i]
		}
		fmt.Fprintf(&b, "\n%3d. %s", i+1, line)
	}
	return b.String()
}
