// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/proctest"
)

const (
	serverLog = "server"
	// settleTime keeps the work after a start out of the results: troupe checks its search index after 2 s.
	settleTime = 2300 * time.Millisecond
	// smokePlayers is the SmokeN of the cases. A smoke run is ten times shorter, at a tenth of the rates.
	smokePlayers = 20
)

// A world is one contender on a new PostgreSQL, with its guests.
type world struct {
	b         *compare.B
	server    contender
	site      site
	processes *proctest.Group
	db        *database
	started   time.Time // of the server
	dataDir   string    // the server's working directory, below that of the processes

	guests        []*guest
	ledgerEntries atomic.Int64 // that the acknowledged calls must have written
}

func playInNewWorld(b *compare.B, server contender, play scenario, databaseOptions ...string) (err error) {
	ctx, stop := signal.NotifyContext(b.Context, os.Interrupt)
	defer stop()
	dir, err := os.MkdirTemp("", "bench-game")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	w := &world{b: b, server: server, processes: proctest.NewGroup(dir)}
	defer w.processes.Close()

	port, err := proctest.FreePorts(1 + portsPerServer)
	if err != nil {
		return err
	}
	w.db, err = startDatabase(ctx, w.processes, port, databaseOptions)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.db.stop(ctx)) }()
	w.site = site{database: w.db.url, firstPort: port + 1}
	if err := server.migrate(ctx, w.site); err != nil {
		return err
	}
	err = w.startServer(ctx)
	if err == nil {
		err = play(ctx, w, b.N)
	}
	if err != nil {
		return fmt.Errorf("%w; the server's log ends with: %s", err, w.processes.Tail(serverLog, 20))
	}
	return nil
}

func (w *world) startServer(ctx context.Context) error {
	cmd := w.server.command(w.site)
	cmd.Dir = filepath.Join(w.processes.Dir, w.dataDir)
	if err := os.MkdirAll(cmd.Dir, 0o700); err != nil {
		return err
	}
	_, err := w.processes.Start(cmd, serverLog)
	if err != nil {
		return err
	}
	err = w.processes.Await(ctx, serverLog, time.Minute, func() error {
		conn, err := net.Dial("tcp", w.site.players())
		if err != nil {
			return err
		}
		return conn.Close()
	})
	w.started = time.Now()
	return err
}

// restartServer disconnects all guests, and empties the server's caches.
func (w *world) restartServer(ctx context.Context) error {
	for _, g := range w.guests {
		g.player.close()
	}
	if err := w.processes.Stop(syscall.SIGTERM, serverLog); err != nil {
		return err
	}
	return w.startServer(ctx)
}

func (w *world) serverPID() int { return w.processes.Process(serverLog).PID() }

// scale is the factor for durations and rates.
func (w *world) scale() float64 {
	if w.b.N == smokePlayers {
		return 0.1
	}
	return 1
}

func (w *world) scaled(d time.Duration) time.Duration { return time.Duration(w.scale() * float64(d)) }
