// SPDX-License-Identifier: MIT

// Flood measures how many new guests the starter completes per second on PostgreSQL, and then offers it a
// multiple of that. It prints the result as a line of JSON. It is the program of the benchmark cases
// standalone/flood/*, and runs in the root of the repository.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"os"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/troupe-go/troupe/bench/standalone"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
)

var (
	duration  = flag.Duration("for", 20*time.Second, "length of the flood; the capacity is measured for 1/4 of that")
	factor    = flag.Float64("factor", 5, "new guests per second, as a multiple of the capacity")
	latency   = flag.Duration("latency", 0, "round trip to the database")
	pool      = flag.Int("pool", 0, "pool_max_conns of the server (default: that of the store)")
	cpus      = flag.Float64("cpus", 0, "CPU quota of the server; needs permission to create a cgroup (default: none)")
	printLogs = flag.Bool("logs", false, "print the server's log")
)

// result has rates in completed guests per second, and the durations of the online players' saves.
type result struct {
	Capacity, Flooded float64
	// Unfinished counts the guests who had an account at the end of the flood, but no reply to their first call.
	Unfinished         int64
	Quiet, DuringFlood saveTimes
}

func main() {
	flag.Parse()
	debug.SetGCPercent(400) // the players share the CPUs with the server
	ctx := context.Background()
	err := standalone.WithPostgres(ctx, func(database string) error { return run(ctx, database) })
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, database string) (err error) {
	dir, err := os.MkdirTemp("", "flood")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	program, err := hosting.BuildStarter(ctx, dir)
	if err != nil {
		return err
	}
	port, err := proctest.FreePorts(1)
	if err != nil {
		return err
	}
	database, err = withPool(database, *pool)
	if err != nil {
		return err
	}
	if *latency > 0 {
		link, err := hosting.NewLink(database, *latency)
		if err != nil {
			return err
		}
		defer link.Close()
		database = link.URL
	}
	group := proctest.NewGroup(dir)
	platform, server := hosting.NewPlatform(group, program, database), &hosting.Instance{Name: "server", Port: port}
	defer platform.Close()
	err = platform.Start(ctx, server)
	if err != nil {
		return err
	}
	platform.Route(server)
	if *cpus > 0 {
		remove, failure := limitCPU(group.Process(server.Name).PID(), *cpus)
		if failure != nil {
			return failure
		}
		defer func() {
			group.Close() // a cgroup must be empty
			err = errors.Join(err, remove())
		}()
	}
	r, err := measure(ctx, game{platform})
	if err != nil || *printLogs {
		fmt.Fprintln(os.Stderr, group.Tail(server.Name, 40))
	}
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(r)
}

func withPool(database string, size int) (string, error) {
	u, err := url.Parse(database)
	if err != nil || size == 0 {
		return database, err
	}
	query := u.Query()
	query.Set("pool_max_conns", strconv.Itoa(size))
	u.RawQuery = query.Encode()
	return u.String(), nil
}

func measure(ctx context.Context, g game) (r result, err error) {
	online, err := g.connectSavers(ctx)
	if err != nil {
		return r, err
	}
	defer online.close()
	r.Quiet = online.saveDuring(ctx, func() { time.Sleep(*duration / 10) })
	g.capacity(ctx, *duration/10) // the warm-up
	r.Capacity = g.capacity(ctx, *duration/4)
	if r.Capacity == 0 {
		return r, errors.New("the server has completed no guest")
	}
	r.DuringFlood = online.saveDuring(ctx, func() { r.Flooded, r.Unfinished = g.flood(ctx, *factor*r.Capacity, *duration) })
	return r, nil
}
