// SPDX-License-Identifier: MIT

// Command chaos injects faults into real processes and checks what their clients saw.
//
//	go run ./chaos -duration 60s -faults all -seed 1 -json
//	go run ./chaos -duration 60s -letters
//
// Every node lives in a network namespace of its own inside one that is made for
// the run, and disappears with it. Who is not root needs a kernel that allows
// namespaces of users, and gets all faults but those of the power; without
// namespaces all nodes are on loopback, and there are no faults of the network.
// The exit status is 1 when something was violated, and 2 when nothing was tested
// or a class that was asked for by name is not possible here. A run with violations
// keeps its directory, with the nodes' log and violations.txt.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

func main() {
	var o options
	flag.DurationVar(&o.duration, "duration", time.Minute, "how long faults are injected")
	faults := flag.String("faults", "all", "classes, comma separated, or all")
	flag.Uint64Var(&o.seed, "seed", 1, "seed of faults and workload")
	flag.BoolVar(&o.json, "json", false, "print one JSON line instead of a summary to read")
	flag.StringVar(&o.report, "report", "", "write an HTML report to this file")
	flag.BoolVar(&o.keep, "keep", false, "keep the directory with the nodes' log also when nothing was violated")
	flag.DurationVar(&o.every, "every", time.Second, "mean time from the recovery of one fault to the next one")
	flag.BoolVar(&o.explain, "explain", false, "print why operations are tried again")
	flag.DurationVar(&o.ttl, "ttl", 2*time.Second, "session lease")
	flag.IntVar(&o.rate, "rate", 1800, "operations per second of the clients of slots; the bank and the ids come on top")
	flag.IntVar(&o.pairs, "pairs", 4, "every how many faults two are injected at once; 0 never")
	flag.StringVar(&o.db, "db", "bolt", "bolt: the embedded store in a process of its own; postgres: a PostgreSQL server of the run's own")
	flag.StringVar(&o.breaks, "break", "", "leave a rule out, to see that the run notices: groups, shards, requests, transactions or recovery")
	flag.BoolVar(&o.letters, "letters", false, "add the queue, and payments by durable messages; implies -db postgres, and has its own classes of faults")
	flag.Parse()
	if o.letters {
		o.db = "postgres"
	}
	if o.breaks != "" && broken[o.breaks] == nil {
		fmt.Fprintf(os.Stderr, "chaos: there is no -break %q\n", o.breaks)
		os.Exit(2)
	}
	o.faults = strings.Split(*faults, ",")
	if class, unknown := o.unknownFault(); unknown {
		fmt.Fprintf(os.Stderr, "chaos: there are no faults of class %q; the classes are %s\n", class, strings.Join(o.allFaults(), ", "))
		os.Exit(2)
	}
	if !testbed.Isolated() {
		err := downloadModules()
		if err != nil {
			fmt.Fprintln(os.Stderr, "chaos: download the server's modules:", err)
			os.Exit(2)
		}
	}
	testbed.Enter()
	o.namespaces = testbed.Isolated()
	if missing := o.impossible(); len(missing) > 0 {
		fmt.Fprintln(os.Stderr, "chaos: not possible here:", strings.Join(missing, ", "))
		if o.faults[0] != "all" {
			os.Exit(2)
		}
	}
	sum, err := run(o)
	if errors.Is(err, testbed.ErrNoPostgres) {
		fmt.Println("SKIPPED:", err)
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "chaos:", err)
		os.Exit(2)
	}
	line, err := json.Marshal(sum)
	if !o.json {
		line, err = json.MarshalIndent(sum, "", "  ")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "chaos:", err)
		os.Exit(2)
	}
	fmt.Println(string(line))
	if len(sum.Violations) > 0 || sum.CheckerTimeouts > 0 {
		os.Exit(1)
	}
}

// options are the command line.
type options struct {
	duration, every time.Duration
	ttl             time.Duration
	faults          []string
	seed            uint64
	rate, pairs     int
	json            bool
	report, db      string
	breaks          string
	namespaces      bool
	keep, explain   bool
	letters         bool
}

// run is one run: build, start, torment, check, report.
func run(o options) (*Summary, error) {
	dir, err := testbed.TempDir("chaos")
	if err != nil {
		return nil, err
	}
	keep := o.keep
	defer func() {
		if keep {
			fmt.Fprintln(os.Stderr, "the nodes' log is", filepath.Join(dir, logName+".log"))
			return
		}
		_ = os.RemoveAll(dir)
	}()
	ctx, cancel := context.WithTimeout(context.Background(), o.duration+15*time.Minute)
	defer cancel()
	bin := filepath.Join(dir, "server")
	if err := build(ctx, dir, bin, o.breaks); err != nil {
		return nil, err
	}
	bed, err := testbed.New(ctx, dir, "chaos")
	if err != nil {
		return nil, err
	}
	c := newCluster(o, bed, bin)
	defer c.close()
	if err := c.start(ctx); err != nil {
		return nil, err
	}
	w := newWorkload(c, o)
	if o.letters {
		if err := w.grow(ctx); err != nil {
			keep = true
			return nil, err
		}
	}
	w.run(ctx, o)
	sum := w.check()
	keep = keep || len(sum.Violations) > 0
	err = w.saveViolations(dir)
	if o.report != "" {
		err = errors.Join(err, os.WriteFile(o.report, []byte(w.html(sum)), 0o600))
	}
	return sum, err
}
