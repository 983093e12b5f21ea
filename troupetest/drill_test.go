// SPDX-License-Identifier: MIT

package troupetest_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

func TestDrillExample(t *testing.T) { testShop(t) }

func pass(context.Context) error           { return nil }
func doNothing(context.Context, int) error { return nil }

// TestDrillPlan: a seed has one plan, with each operation once per round and no undo too early.
func TestDrillPlan(t *testing.T) {
	plans := map[string]bool{}
	for seed := range uint64(100) {
		d := troupetest.Drill{
			Seed: seed, Rounds: 3, Actors: func() []troupe.Ref { return nil }, Apply: doNothing, Undo: doNothing,
			Operations: []troupetest.Operation{{Name: "own", Do: doNothing}},
		}
		plan := d.Plan()
		require.Equal(t, plan, d.Plan())
		plans[strings.Join(plan, ",")] = true
		count := map[string]int{}
		for _, name := range plan {
			count[name]++
			require.LessOrEqual(t, count["undo"], count["apply"], plan)
		}
		require.Equal(t, map[string]int{
			"rolling restart": 3, "full restart": 3, "join": 3, "move": 3, "panic": 3, "passivate": 3, "apply": 3, "undo": 3, "own": 3,
		}, count)
	}
	require.Len(t, plans, 100)
	require.ElementsMatch(t, []string{"rolling restart", "full restart", "join"}, troupetest.Drill{}.Plan())
}

// recorder is a testing.TB that keeps what a failed test would print.
type recorder struct {
	testing.TB
	failed   bool
	output   string
	cleanups []func()
}

func (r *recorder) Failed() bool                    { return r.failed }
func (r *recorder) Cleanup(f func())                { r.cleanups = append(r.cleanups, f) }
func (r *recorder) Logf(format string, args ...any) { r.output += fmt.Sprintf(format+"\n", args...) }

func (r *recorder) Fatalf(format string, args ...any) {
	r.failed = true
	r.Logf(format, args...)
	runtime.Goexit()
}

// failure runs a drill that has to fail, and returns the output of its test.
func failure(t *testing.T, d troupetest.Drill, c troupetest.Target) string {
	r, done := &recorder{TB: t}, make(chan struct{})
	go func() {
		defer close(done)
		d.Run(r, c)
	}()
	<-done
	for _, f := range r.cleanups {
		f()
	}
	require.True(t, r.failed)
	return r.output
}

// idleTarget is a cluster on which the operations have no effect.
type idleTarget struct{ size int }

func (c *idleTarget) Size() int           { return c.size }
func (*idleTarget) Name(i int) string     { return fmt.Sprint("n", i) }
func (*idleTarget) Node(int) *troupe.Node { return new(troupe.Node) }
func (c *idleTarget) Add() int            { c.size++; return c.size - 1 }
func (*idleTarget) Stop(int)              {}
func (*idleTarget) Restart(int)           {}
func (*idleTarget) RestartAll()           {}

// TestDrillReportsFailures: the output has the cause, the seed and every operation, and it is the
// same for the same seed.
func TestDrillReportsFailures(t *testing.T) {
	broken := errors.New("broken")
	for want, drill := range map[string]func() troupetest.Drill{
		"check still fails after 5s: broken": func() troupetest.Drill {
			var state error
			return troupetest.Drill{
				Check: func(context.Context) error { return state },
				Apply: func(context.Context, int) error { state = broken; return nil },
			}
		},
		"(apply): broken": func() troupetest.Drill {
			return troupetest.Drill{Check: pass, Apply: func(context.Context, int) error { return broken }}
		},
		"workload failed at 1.5s: broken": func() troupetest.Drill {
			return troupetest.Drill{Check: pass, Workload: func(context.Context) error {
				time.Sleep(1500 * time.Millisecond)
				return broken
			}}
		},
		"Drill.Actors returns no active actor": func() troupetest.Drill {
			return troupetest.Drill{Check: pass, Actors: func() []troupe.Ref { return nil }}
		},
	} {
		t.Run(want, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d, again := drill(), drill()
				d.Seed, again.Seed = 42, 42
				output := failure(t, d, &idleTarget{3})
				require.Contains(t, output, want)
				require.Contains(t, output, "seed 42")
				for i, name := range d.Plan() {
					require.Regexp(t, fmt.Sprintf(`\n +%d\. .*  %s`, i+1, name), output)
				}
				require.Equal(t, output, failure(t, again, &idleTarget{3}))
			})
		})
	}
}

func TestDrillRefusesBadConfiguration(t *testing.T) {
	for want, d := range map[string]troupetest.Drill{
		"Check is required":    {},
		"Undo needs":           {Check: pass, Undo: doNothing},
		"must not be negative": {Check: pass, Within: -1},
		"Operations[0] needs":  {Check: pass, Operations: []troupetest.Operation{{Name: "crash"}}},
	} {
		require.Contains(t, failure(t, d, nil), want)
	}
}

// lifecycle counts the instances of an actor that have started, and that have ended in order.
type lifecycle struct{ activations, deactivations atomic.Int32 }

type counted struct{ troupe.Actor }

func (c *counted) lifecycle() *lifecycle {
	l, _ := troupe.Service[*lifecycle](c)
	return l
}

func (c *counted) OnActivate(context.Context) error { c.lifecycle().activations.Add(1); return nil }

func (c *counted) OnDeactivate(context.Context) error { c.lifecycle().deactivations.Add(1); return nil }

func (*counted) Wake(context.Context) error { return nil }

// TestDrillOperations: each operation has its effect on a real cluster.
func TestDrillOperations(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		life, ref, starts := new(lifecycle), troupe.ID("counted", 1), 0
		c := troupetest.Start(t, troupetest.Config{
			Disk:  true,
			Setup: func(_ int, n *troupe.Node) { starts++; troupe.Provide(n, life) },
			Kinds: func(int) []troupe.Kind {
				return []troupe.Kind{troupe.Virtual[counted]("counted", troupe.PlaceBy(troupe.PlaceLocal))}
			},
		})
		d := troupetest.Drill{Seed: 3, Check: pass, Actors: func() []troupe.Ref {
			require.NoError(t, c.Node(0).Call(t.Context(), ref, "Wake", nil))
			return []troupe.Ref{ref}
		}}
		d.Run(t, c)

		size, restarts := 3, 0
		for _, name := range d.Plan() {
			if name == "join" {
				size++
			} else if slices.Contains([]string{"rolling restart", "full restart"}, name) {
				restarts += size
			}
		}
		require.Equal(t, size+restarts, starts)
		c.WaitMembers(4)
		c.RestartAll()
		require.GreaterOrEqual(t, life.deactivations.Load(), int32(2), "the move and the passivation")
		require.Equal(t, life.deactivations.Load()+1, life.activations.Load(), "one instance ends by a panic")
	})
}
