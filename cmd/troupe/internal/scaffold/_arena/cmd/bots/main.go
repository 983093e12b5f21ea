// SPDX-License-Identifier: MIT

// Command bots plays with many new guests against a server, and prints latencies and errors.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"os/signal"
	"slices"
	"sync"
	"time"
)

func main() {
	url := flag.String("url", "http://127.0.0.1:8080", "the server")
	n := flag.Int("n", 10, "the number of bots")
	duration := flag.Duration("for", 10*time.Second, "how long they play")
	if flag.Parse(); *n < 1 || *duration <= 0 || flag.NArg() > 0 {
		log.Fatal("-n and -for must be positive, and there are no other arguments; see -h")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	r := &results{took: map[string][]time.Duration{}, errors: map[string]int{}}
	var all sync.WaitGroup
	for range *n {
		all.Go(func() { play(ctx, *url, *duration, r) })
	}
	all.Wait()
	stop()
	if r.print(); len(r.errors) > 0 {
		os.Exit(1)
	}
}

// results collects the latencies by action, and counts the errors by text.
type results struct {
	mu     sync.Mutex
	took   map[string][]time.Duration
	errors map[string]int
}

func (r *results) measure(ctx context.Context, action string, do func(context.Context) error) bool {
	limited, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	began := time.Now()
	if err := do(limited); err != nil {
		if ctx.Err() == nil { // Ctrl-C is no error
			r.fail(action, err)
		}
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.took[action] = append(r.took[action], time.Since(began).Round(10*time.Microsecond))
	return true
}

func (r *results) fail(action string, err error) {
	if err != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.errors[action+": "+err.Error()]++
	}
}

func (r *results) print() {
	const row = "%-6s %8v %10v %10v %10v\n"
	fmt.Printf(row, "", "count", "p50", "p99", "max")
	for _, action := range slices.Sorted(maps.Keys(r.took)) {
		took := slices.Sorted(slices.Values(r.took[action]))
		fmt.Printf(row, action, len(took), took[len(took)/2], took[len(took)*99/100], took[len(took)-1])
	}
	for _, text := range slices.Sorted(maps.Keys(r.errors)) {
		fmt.Printf("error, %d times: %s\n", r.errors[text], text)
	}
}
