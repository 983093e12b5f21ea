// SPDX-License-Identifier: MIT

// Bank transfers money between accounts, each a virtual actor, while random panics are
// injected. It shows that no money is created or lost.
//
//	go run ./examples/bank -chaos 0.05
//
// A transfer is a transaction across two accounts (docs/guides/data/transactions.md). The accounts are
// stored in a temporary file. The program exits with status 1 if the audit fails.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"time"
)

func main() {
	o := Options{}
	flag.IntVar(&o.Accounts, "accounts", 1000, "number of accounts, at least 2")
	flag.IntVar(&o.Transfers, "transfers", 20_000, "number of transfers")
	flag.IntVar(&o.Tellers, "tellers", 64, "number of concurrent transfers")
	flag.Int64Var(&o.Initial, "initial", 1000, "money in each account")
	flag.Float64Var(&o.Chaos, "chaos", 0.01, "probability of a panic at each step, 0 to 0.5")
	verbose := flag.Bool("v", false, "log panics and restarts")
	flag.Parse()
	if *verbose {
		o.Log = os.Stderr
	}
	if o.Accounts < 2 || o.Transfers < 0 || o.Tellers < 1 || o.Initial < 1 || o.Chaos < 0 || o.Chaos > 0.5 {
		fmt.Fprintln(os.Stderr, "bank: a flag is out of range")
		flag.Usage()
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	summary, err := runInTempDir(ctx, o)
	stop()
	summary.print(os.Stdout, o)
	if err != nil {
		fmt.Fprintln(os.Stderr, "bank:", err)
		os.Exit(1)
	}
	fmt.Println("audit:       money is conserved")
}

func runInTempDir(ctx context.Context, o Options) (Summary, error) {
	dir, err := os.MkdirTemp("", "bank")
	if err != nil {
		return Summary{}, err
	}
	defer os.RemoveAll(dir)
	cfg := assembly(o)
	cfg.DataDir = dir
	return run(ctx, cfg, o)
}

func (s *Summary) print(out io.Writer, o Options) {
	fmt.Fprintf(out, "transfers:   %d paid, %d refused, in %v (%.0f/s)\n",
		s.Paid, s.Refused, s.Elapsed.Round(time.Millisecond), float64(s.Paid+s.Refused)/max(s.Elapsed, 1).Seconds())
	fmt.Fprintf(out, "faults:      %d panics; retries: %d after a conflict, %d after another error\n", s.Panics, s.Conflicts, s.Errors)
	fmt.Fprintf(out, "activations: %d of %d accounts\n", s.Activations, o.Accounts)
}
