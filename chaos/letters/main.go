// SPDX-License-Identifier: MIT

// Command letters pays gold from actor to actor by durable messages while their nodes are
// killed, paused and cut off, and lose their disks or the power. Then it counts.
//
//	go run ./chaos/letters -duration 1h -seed 1
//
// A cluster of one node becomes one of three, and the queue's servers with it. Each node is a
// process in a network namespace of its own. Each payment is a letter with a
// number that its receiver expects: one that is lost, doubled or out of order is seen. Ctrl-C
// ends the faults and counts. The exit
// status is 1 if there was one, or if letters do not arrive, and 2 if nothing was tested.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

func main() {
	var o options
	flag.DurationVar(&o.duration, "duration", time.Minute, "how long faults are injected")
	flag.Uint64Var(&o.seed, "seed", 1, "seed of faults and payments")
	faults := flag.String("faults", strings.Join(allFaults, ","), "kinds of faults")
	flag.IntVar(&o.workers, "workers", 32, "payers that pay at the same time")
	flag.DurationVar(&o.pause, "pause", 20*time.Millisecond, "mean time between two payments of a worker")
	flag.DurationVar(&o.ttl, "ttl", 5*time.Second, "the nodes' leases; longer ones for a machine that has other things to do")
	flag.BoolVar(&o.later, "later", false, "servers acknowledge before letters are on disk")
	flag.BoolVar(&o.keep, "keep", false, "keep the directory with logs and files")
	flag.StringVar(&o.node, "node", "", "be this node, as the program itself starts it")
	flag.StringVar(&o.dir, "dir", "", "directory of the run, for -node")
	flag.Parse()
	o.faults = strings.Split(*faults, ",")
	var err error
	switch {
	case o.node != "":
		err = runNode(o)
	default:
		testbed.Enter()
		err = run(o)
	}
	switch {
	case errors.Is(err, errWrong):
		os.Exit(1)
	case err != nil:
		fmt.Fprintln(os.Stderr, "letters:", err)
		os.Exit(2)
	}
}

// options are the command line.
type options struct {
	duration, pause, ttl time.Duration
	seed                 uint64
	faults               []string
	workers              int
	later, keep          bool
	node, dir            string
}

// errWrong: letters were lost, doubled or out of order, or do not arrive.
var errWrong = errors.New("letters went wrong")

// summary is the line that a run prints.
type summary struct {
	Seed     uint64         `json:"seed"`
	Seconds  float64        `json:"seconds"`
	Faults   map[string]int `json:"faults"`
	Payments int64          `json:"payments"`
	books
	Settled float64 `json:"settled_s"` // from the last payment until all letters had arrived
}

func run(o options) error {
	if !testbed.Isolated() {
		return errors.New("network namespaces need root, or a kernel that allows user namespaces")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	dir, err := os.MkdirTemp("", "letters")
	if err != nil {
		return err
	}
	o.dir, o.faults = dir, withoutPower(o.faults)
	keep := o.keep
	defer func() {
		if keep {
			fmt.Fprintln(os.Stderr, "logs and files are in", dir)
			return
		}
		_ = os.RemoveAll(dir)
	}()
	c, err := newCluster(ctx, o)
	if err != nil {
		return err
	}
	defer c.close()
	begin := time.Now()
	p := startPaying(c, o)
	err = c.grow(ctx)
	if err == nil {
		err = c.torment(ctx, o)
	}
	paid := p.stop()
	if err != nil {
		keep = true
		tell(err)
		return errors.Join(errWrong, err)
	}
	s := summary{Seed: o.seed, Faults: c.injected, Payments: paid}
	last := time.Now()
	s.books, err = c.settle(context.WithoutCancel(ctx), paid) // whoever interrupts a run wants to know, too
	s.Settled = time.Since(last).Seconds()
	s.Seconds = time.Since(begin).Seconds()
	line, jsonErr := json.Marshal(s)
	fmt.Println(string(line))
	if err != nil {
		keep = true
	}
	tell(err)
	return errors.Join(err, jsonErr)
}

// tell prints an error that main does not.
func tell(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "letters:", err)
	}
}
