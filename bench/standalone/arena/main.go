// SPDX-License-Identifier: MIT

// Arena restarts or deploys the game of "troupe new -arena" on a distant PostgreSQL that allows 20 connections,
// and prints the result as a line of JSON. It is the program of the benchmark cases standalone/arena/*, and runs
// in the root of the repository.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/bench/standalone"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
)

var (
	players   = flag.Int("players", 1000, "players in matches during the deploy")
	restart   = flag.Bool("restart", false, "measure a restart without players instead of a deploy")
	latency   = flag.Duration("latency", 40*time.Millisecond, "round trip to the database")
	printLogs = flag.Bool("logs", false, "print the logs of both processes of the deploy")
)

const (
	source      = "cmd/troupe/internal/scaffold/_arena"
	connections = 20
)

func main() {
	flag.Parse()
	debug.SetGCPercent(800) // the players share the CPUs with the servers
	ctx := context.Background()
	err := standalone.WithPostgres(ctx, func(database string) error { return withLimitedRole(ctx, database, run) })
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// withLimitedRole calls f with the database's URL for a temporary role, because no limit applies to a superuser.
func withLimitedRole(ctx context.Context, database string, f func(ctx context.Context, database string) error) (err error) {
	u, err := url.Parse(database)
	if err != nil {
		return err
	}
	admin, err := pgx.Connect(ctx, database)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, admin.Close(ctx)) }()
	role := admin.Config().Database
	const create = "CREATE ROLE %s LOGIN PASSWORD '%[1]s' CONNECTION LIMIT %d; GRANT ALL ON SCHEMA public TO %[1]s"
	_, err = admin.Exec(ctx, fmt.Sprintf(create, role, connections))
	if err != nil {
		return err
	}
	u.User = url.UserPassword(role, role)
	err = f(ctx, u.String())
	_, dropErr := admin.Exec(ctx, fmt.Sprintf("DROP OWNED BY %s; DROP ROLE %[1]s", role))
	return errors.Join(err, dropErr)
}

// game is the compiled arena.
type game struct {
	dir, program string
	port         int // the first of two
}

func run(ctx context.Context, database string) (err error) {
	if *players < 1 || *players%seats != 0 || *latency <= 0 {
		return fmt.Errorf("-players must be a positive multiple of %d, and -latency must be positive", seats)
	}
	dir, err := os.MkdirTemp("", "arena")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	g := game{dir: dir, program: filepath.Join(dir, "arena")}
	err = proctest.Build(ctx, g.program, ".", "-C", source)
	if err != nil {
		return err
	}
	g.port, err = proctest.FreePorts(2)
	if err != nil {
		return err
	}
	_, err = g.timeStart(ctx, "first", database) // creates the tables
	if err != nil {
		return err
	}
	link, err := hosting.NewLink(database, *latency)
	if err != nil {
		return err
	}
	defer link.Close()
	var result any
	if *restart {
		result, err = g.measureRestart(ctx, database, link.URL)
	} else {
		result, err = g.measureDeploy(ctx, link.URL)
	}
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}

// timeStart starts a process with an empty disk, and stops it. It returns the time until the process was ready.
func (g game) timeStart(ctx context.Context, name, database string) (time.Duration, error) {
	group := proctest.NewGroup(g.dir)
	platform := hosting.NewPlatform(group, g.program, database)
	defer platform.Close()
	began := time.Now()
	err := platform.Start(ctx, &hosting.Instance{Name: name, Port: g.port})
	if err != nil {
		return 0, err
	}
	took := time.Since(began)
	return took, group.Shutdown(syscall.SIGTERM, name)
}

// restartResult has the times of a restart without and with the latency. Their difference gives
// the number of sequential round trips.
type restartResult struct {
	Near, Far  time.Duration
	RoundTrips float64
}

func (g game) measureRestart(ctx context.Context, near, far string) (r restartResult, err error) {
	r.Near, err = g.timeStart(ctx, "near", near)
	if err != nil {
		return r, err
	}
	r.Far, err = g.timeStart(ctx, "far", far)
	r.RoundTrips = float64(r.Far-r.Near) / float64(*latency)
	return r, err
}
