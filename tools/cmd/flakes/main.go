// SPDX-License-Identifier: MIT

// Flakes measures how often tests fail. It builds the test binary of each package once, and repeats
// its quick tests in shuffled order while all cores are busy. The seed of a run also selects 1, 2 or 8
// processors. Flakes prints each test that failed, with its failure rate and the seeds of the failed runs.
//
//	flakes [flags] PACKAGE|SCRIPT.mjs...
//
// A package is a pattern of the go command. A script is a browser test, which Node.js runs in the
// parent of the script's directory. Both are relative to -root.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"syscall"
	"time"
)

type options struct {
	root    string
	logs    string
	count   int
	seed    int64
	jobs    int
	timeout time.Duration
	run     *regexp.Regexp
	virtual bool
	race    bool
	landing bool
	delay   bool
}

func main() {
	o := options{run: regexp.MustCompile("")}
	flag.StringVar(&o.root, "root", "..", "top of the repository")
	flag.StringVar(&o.logs, "logs", "tmp/flakes", "directory for the output of failed runs, relative to -root")
	flag.IntVar(&o.count, "count", 20, "runs of each package or script")
	flag.Int64Var(&o.seed, "seed", time.Now().Unix(), "shuffle seed of the first run; each further run adds 1")
	flag.IntVar(&o.jobs, "jobs", 3*runtime.NumCPU(), "runs at a time; more than the number of cores keeps them busy")
	flag.DurationVar(&o.timeout, "timeout", 10*time.Minute, "time limit of one run")
	flag.Func("run", "only the Go tests whose top-level names match this expression", func(text string) (err error) {
		o.run, err = regexp.Compile(text)
		return err
	})
	flag.BoolVar(&o.virtual, "virtual", false, "only the Go tests that run in virtual time")
	flag.BoolVar(&o.race, "race", false, "build with the race detector")
	flag.BoolVar(&o.landing, "landing", false, "add the tests of the landing check, which -short skips")
	flag.BoolVar(&o.delay, "delay", false, "build with a scheduler that often delays a runnable goroutine")
	flag.Parse()

	err := measure(o, flag.Args())
	if err != nil {
		fmt.Fprintln(os.Stderr, "flakes:", err)
		os.Exit(1)
	}
}

// measure returns an error if a test has failed. After an interrupt, it reports the completed runs.
func measure(o options, arguments []string) error {
	if o.count < 1 || o.jobs < 1 {
		return errors.New("-count and -jobs must be at least 1")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	var err error
	o.root, err = filepath.Abs(o.root)
	if err != nil {
		return err
	}
	o.logs = filepath.Join(o.root, o.logs)
	binaries, err := os.MkdirTemp("", "flakes")
	if err != nil {
		return err
	}
	defer os.RemoveAll(binaries)

	suites, err := prepare(ctx, o, arguments, binaries)
	if err != nil {
		return err
	}
	fmt.Printf("suites: %d; runs of each: %d; at a time: %d; first seed: %d\n", len(suites), o.count, o.jobs, o.seed)
	results := newTally()
	err = repeat(ctx, o, suites, results)
	fmt.Print(results.report())
	if err == nil && results.failedRuns > 0 {
		err = fmt.Errorf("the output of the failed runs is in %s", o.logs)
	}
	return err
}
