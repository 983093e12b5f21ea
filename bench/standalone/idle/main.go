// SPDX-License-Identifier: MIT

// Idle measures what the starter costs without players, and prints the result as a line of JSON. The game has a queue,
// history, matchmaking and a leaderboard. It is the program of the benchmark cases idle/*, and runs in the root of the repository.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/troupe-go/troupe/bench/standalone"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
)

var (
	useMySQL = flag.Bool("mysql", false, "use TROUPE_TEST_MYSQL instead of TROUPE_TEST_POSTGRES; nothing else may write to that server's binary log")
	nodes    = flag.Int("nodes", 1, "1 is a standalone server, and more are a cluster")
	settle   = flag.Duration("settle", 100*time.Second, "the time between the only player's visit and the measurement")
	duration = flag.Duration("duration", 5*time.Minute, "the length of the measurement")
)

// result has bytes per second. Binlog is zero if the server has no binary log.
type result struct{ Sent, Received, Binlog float64 }

func main() {
	flag.Parse()
	ctx := context.Background()
	var err error
	if *useMySQL {
		err = runOnMySQL(ctx)
	} else {
		err = standalone.WithPostgres(ctx, func(database string) error {
			return run(ctx, database, func() (int64, error) { return 0, nil })
		})
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func runOnMySQL(ctx context.Context) (err error) {
	cfg, err := mysql.ParseDSN(os.Getenv("TROUPE_TEST_MYSQL"))
	if err != nil {
		return fmt.Errorf("TROUPE_TEST_MYSQL: %w", err)
	}
	server, err := sql.Open("mysql", cfg.FormatDSN())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Close()) }()
	cfg.DBName = fmt.Sprint("idle", rand.N(1_000_000)) // each column of a response has this name
	_, err = server.ExecContext(ctx, "CREATE DATABASE "+cfg.DBName)
	if err != nil {
		return err
	}
	err = run(ctx, "mysql://"+cfg.FormatDSN(), func() (int64, error) { return binlogBytes(ctx, server) })
	_, dropErr := server.ExecContext(ctx, "DROP DATABASE "+cfg.DBName)
	return errors.Join(err, dropErr)
}

func binlogBytes(ctx context.Context, server *sql.DB) (total int64, err error) {
	var enabled bool
	err = server.QueryRowContext(ctx, "SELECT @@log_bin").Scan(&enabled)
	if err != nil || !enabled {
		return 0, err
	}
	rows, err := server.QueryContext(ctx, "SHOW BINARY LOGS")
	if err != nil {
		return 0, err
	}
	defer rows.Close()
	columns, err := rows.Columns()
	if err != nil {
		return 0, err
	}
	for rows.Next() {
		var size int64
		err = rows.Scan([]any{new(string), &size, new(string)}[:len(columns)]...) // MariaDB has no third column
		if err != nil {
			return 0, err
		}
		total += size
	}
	return total, rows.Err()
}

func run(ctx context.Context, database string, binlog func() (int64, error)) (err error) {
	dir, err := os.MkdirTemp("", "idle")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	link, err := hosting.NewLink(database, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, link.Close()) }()
	group := proctest.NewGroup(dir)
	defer group.Close()
	addr, err := start(ctx, group, link.URL)
	if err != nil {
		return err
	}
	err = visit(ctx, addr)
	if err != nil {
		return err
	}
	time.Sleep(*settle)

	logged, err := binlog()
	if err != nil {
		return err
	}
	began, sent, received := time.Now(), link.Sent.Load(), link.Received.Load()
	time.Sleep(*duration)
	loggedLater, err := binlog()
	if err != nil {
		return err
	}
	perSecond := func(bytes int64) float64 { return float64(bytes) / time.Since(began).Seconds() }
	r := result{perSecond(link.Sent.Load() - sent), perSecond(link.Received.Load() - received), perSecond(loggedLater - logged)}
	err = visit(ctx, addr) // a server that has failed costs nothing
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(r)
}

// start starts the nodes, and returns the address for players.
func start(ctx context.Context, group *proctest.Group, database string) (addr string, err error) {
	program, err := hosting.BuildStarter(ctx, group.Dir)
	if err != nil {
		return "", err
	}
	port, err := proctest.FreePorts(200 + *nodes) // a voter's queue uses its port plus 100 and plus 200
	if err != nil {
		return "", err
	}
	name := func(i int) string { return fmt.Sprint("n", i) }
	playersAddr := func(i int) string { return proctest.Addr(port + 50 + i) }
	var peers []string
	for i := range *nodes {
		peers = append(peers, name(i)+"="+proctest.Addr(port+i))
	}
	for i := range *nodes {
		cmd := exec.Command(program, "-data", filepath.Join(group.Dir, name(i)), "-admin", "127.0.0.1:0", "-http", playersAddr(i), "-db", database)
		cmd.Env = []string{hosting.AllParts}
		if *nodes > 1 {
			cmd.Args = append(cmd.Args, "-name", name(i), "-peers", strings.Join(peers, ","))
		} else {
			cmd.Args = append(cmd.Args, "-url", "https://game.example", "-plain-text") // the lease has the host
		}
		_, err = group.Start(cmd, name(i))
		if err != nil {
			return "", err
		}
	}
	for i := range *nodes {
		err = group.AwaitReady(ctx, name(i), 2*time.Minute, playersAddr(i))
		if err != nil {
			return "", err
		}
	}
	return playersAddr(0), nil
}

// visit signs up a guest.
func visit(ctx context.Context, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	_, err := (&client.Account{URL: "http://" + addr}).Login(ctx)
	return err
}
