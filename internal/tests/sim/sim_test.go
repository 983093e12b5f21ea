// SPDX-License-Identifier: MIT

package sim

import (
	"flag"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/troupe-go/troupe/internal/testlevel"
)

var (
	seeds  = flag.Int("seeds", 0, "number of seeds; 0 for the usual ones")
	first  = flag.Uint64("first", 1, "first seed")
	shrink = flag.Int("shrink", 12, "how many runs may be spent on a smaller plan")
	logs   = flag.Bool("logs", false, "print the nodes' logs")
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// TestSeeds runs the plans of seeds first to first+seeds-1.
func TestSeeds(t *testing.T) { runSeeds(t, NewPlan, from(1, 20), 3) }

// TestDesks does so for desks alone (I2, I11, I14). The usual seeds are those that
// have found something.
func TestDesks(t *testing.T) { runSeeds(t, DeskPlan, []uint64{3, 6, 20, 23, 29}, 3) }

// TestLate is TestDesks with nodes that learn late what the others know.
func TestLate(t *testing.T) { runSeeds(t, LatePlan, from(1, 5), 3) }

// TestLoad runs the load model (I18 to I23).
func TestLoad(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	runSeeds(t, LoadPlan, from(1, 100), 6)
}

func from(first uint64, count int) []uint64 {
	list := make([]uint64, count)
	for i := range list {
		list[i] = first + uint64(i)
	}
	return list
}

// runSeeds runs the seeds of list in the long tests, and otherwise the first few.
func runSeeds(t *testing.T, plan func(seed uint64) Plan, list []uint64, few int) {
	if *seeds != 0 {
		list = from(*first, *seeds)
	} else if !testlevel.IsLong() {
		list = list[:min(len(list), few)]
	}
	total := Stats{ByFault: make(map[string]int), Outcomes: make(map[string]int)}
	begin := time.Now()
	for _, seed := range list {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			p := plan(seed)
			r := simulate(t, p)
			total.add(r.Stats)
			if len(r.Violations) > 0 {
				report(t, p, r)
			}
		})
	}
	t.Logf("total: %s, real time %v", total, time.Since(begin).Round(time.Millisecond))
}

// simulate runs a plan in virtual time.
func simulate(t *testing.T, plan Plan) (r Result) {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	if *logs {
		log = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
	var err error
	synctest.Test(t, func(t *testing.T) { r, err = Run(t, plan, log) })
	if err != nil {
		t.Fatalf("seed %d: %v", plan.Seed, err)
	}
	return r
}

// report prints a failure with a plan that is as small as the runs allow.
func report(t *testing.T, plan Plan, r Result) {
	t.Helper()
	left := *shrink
	for i := 0; i < len(plan.Faults) && left > 0; left-- {
		smaller := plan
		smaller.Faults = slices.Delete(slices.Clone(plan.Faults), i, i+1)
		if again := simulate(t, smaller); len(again.Violations) > 0 {
			plan, r = smaller, again
		} else {
			i++
		}
	}
	t.Errorf("seed %d:\n  %s", plan.Seed, strings.Join(r.Violations, "\n  "))
	t.Logf("again: go test ./internal/tests/sim -run %s -first %d -seeds 1 -count 5", strings.Split(t.Name(), "/")[0], plan.Seed)
	t.Logf("faults that are enough: %v", plan.Faults)
	t.Logf("trace:\n%s", strings.Join(r.Trace, "\n"))
}
