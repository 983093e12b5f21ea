// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

// repeat runs each suite o.count times, round by round, and adds the outcomes to results.
func repeat(ctx context.Context, o options, suites []suite, results *tally) error {
	var runs errgroup.Group
	runs.SetLimit(o.jobs)
	for round := range int64(o.count) {
		for _, s := range suites {
			runs.Go(func() error { return runOnce(ctx, o, s, o.seed+round, results) })
		}
	}
	err := runs.Wait()
	if err != nil {
		return err
	}
	return ctx.Err()
}

// processors returns the GOMAXPROCS of the run with a seed.
func processors(seed int64) int {
	choices := []int{1, 2, 8}
	return choices[uint64(seed)%uint64(len(choices))]
}

// runOnce saves the output of a failed run. A run that ctx ends does not count.
func runOnce(ctx context.Context, o options, s suite, seed int64, results *tally) error {
	// A Go test binary ends at its own timeout, and prints its goroutines. This limit is for scripts.
	limited, cancel := context.WithTimeout(ctx, o.timeout+time.Minute)
	defer cancel()
	command := s.command(seed)
	process := exec.CommandContext(limited, command[0], command[1:]...)
	process.Dir = s.dir
	process.Env = append(process.Environ(), fmt.Sprint("GOMAXPROCS=", processors(seed)))
	// An interrupt lets a script stop its servers and its browser. WaitDelay later, the process is killed.
	process.Cancel = func() error { return process.Process.Signal(os.Interrupt) }
	process.WaitDelay = 30 * time.Second // also bounds the wait for a child that keeps the output open
	output, failure := process.CombinedOutput()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if failure == nil {
		results.add(s.name, seed, nil)
		return nil
	}

	failed := failedTests(string(output))
	results.add(s.name, seed, failed)
	log := filepath.Join(o.logs, s.name, fmt.Sprint(seed, ".log"))
	fmt.Printf("FAIL %s, seed %d, GOMAXPROCS=%d: %s\n", s.name, seed, processors(seed), strings.Join(failed, ", "))
	err := os.MkdirAll(filepath.Dir(log), 0o750)
	if err != nil {
		return err
	}
	return os.WriteFile(log, fmt.Appendf(output, "\n%v\n", failure), 0o600)
}

// wholeSuite stands for a test in a failure that no single test explains, such as a leak check in TestMain.
const wholeSuite = "(suite)"

// testEvent matches the lines of top-level tests in verbose output.
var testEvent = regexp.MustCompile(`(?m)^(?:===|---) (RUN|PAUSE|CONT|PASS|SKIP|FAIL):? +([^\s/]+)(?: \(|$)`)

// failedTests returns the top-level tests that failed in the verbose output of a failed run. After a
// crash or a timeout, it returns those that were running.
func failedTests(output string) []string {
	var failed []string
	running := make(map[string]bool)
	for _, match := range testEvent.FindAllStringSubmatch(output, -1) {
		event, test := match[1], match[2]
		switch event {
		case "RUN", "CONT":
			running[test] = true
		case "FAIL":
			failed = append(failed, test)
		default:
			delete(running, test)
		}
	}
	switch {
	case len(failed) > 0:
		return failed
	case len(running) > 0:
		return slices.Sorted(maps.Keys(running))
	}
	return []string{wholeSuite}
}
