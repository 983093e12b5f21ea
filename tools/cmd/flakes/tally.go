// SPDX-License-Identifier: MIT

package main

import (
	"fmt"
	"slices"
	"strings"
	"sync"
)

// A tally counts runs and failures. Its methods are safe for concurrent use.
type tally struct {
	mu         sync.Mutex
	runs       map[string]int      // by suite
	seeds      map[failure][]int64 // of the failed runs
	allRuns    int
	failedRuns int
}

type failure struct{ suite, test string }

func newTally() *tally {
	return &tally{runs: make(map[string]int), seeds: make(map[failure][]int64)}
}

// add counts one run of a suite, in which the given tests have failed.
func (t *tally) add(suite string, seed int64, failed []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.runs[suite]++
	t.allRuns++
	if len(failed) > 0 {
		t.failedRuns++
	}
	for _, test := range failed {
		key := failure{suite, test}
		t.seeds[key] = append(t.seeds[key], seed)
	}
}

// report returns a line for each test that has failed, and a summary.
func (t *tally) report() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	lines := make([]string, 0, len(t.seeds))
	for key, seeds := range t.seeds {
		slices.Sort(seeds)
		runs := t.runs[key.suite]
		percent := 100 * float64(len(seeds)) / float64(runs)
		lines = append(lines, fmt.Sprintf("%s %s: failed in %d of %d runs (%.1f %%), seeds %v\n", key.suite, key.test, len(seeds), runs, percent, seeds))
	}
	slices.Sort(lines)
	return strings.Join(lines, "") + fmt.Sprintf("%d of %d runs failed\n", t.failedRuns, t.allRuns)
}
