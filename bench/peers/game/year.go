// SPDX-License-Identifier: MIT

// The cases year/*: the same steps on an empty database, and on one with the rows of a year.

package main

import (
	"context"
	"fmt"
	"net/http"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/proctest"
)

const (
	// yearPlayers play during the measurement. All of them are erased at its end.
	yearPlayers = 100
	// afterStart is the time after a start or a deploy whose background work counts for it.
	afterStart = 10 * time.Second
	// upgradeLimit bounds the work that the rows of an earlier version cause once.
	upgradeLimit = 30 * time.Minute
)

// yearCase has the number of guests as its N. The contender "empty" omits them.
func yearCase(name, who string) compare.Case {
	prepare := func(b *compare.B) func(n int) {
		server, err := newTroupeServer("year")
		compare.Must(err)
		play := func(ctx context.Context, w *world, guests int) error {
			if who != compare.Ours {
				guests = 0
			}
			return (&yearRun{world: w, web: newHTTP()}).play(ctx, guests)
		}
		return func(int) {
			compare.Must(playInNewWorld(b, server, play, "-c", "shared_preload_libraries=pg_stat_statements"))
		}
	}
	return compare.Case{Name: name, Contenders: []compare.Contender{{Name: who, New: prepare}}}
}

// A yearRun is one sample.
type yearRun struct {
	*world
	web     *http.Client
	players []*yearPlayer
	// endedCPU is the CPU time of the server's processes that have ended.
	endedCPU time.Duration
}

// A yearStep is measured as a whole, and reported for one of its operations.
type yearStep struct {
	name       string
	operations int
	run        func(ctx context.Context) error
}

func (y *yearRun) play(ctx context.Context, guests int) error {
	if err := y.seed(ctx); err != nil {
		return fmt.Errorf("seed: %w", err)
	}
	if err := y.stop(syscall.SIGTERM); err != nil {
		return err
	}
	if err := y.fill(ctx, guests); err != nil {
		return fmt.Errorf("fill: %w", err)
	}
	began := time.Now()
	if err := y.measureStep(ctx, yearStep{"upgrade", 1, y.upgrade}); err != nil {
		return fmt.Errorf("upgrade: %w", err)
	}
	y.b.Report("upgrade_seconds", time.Since(began).Seconds())
	if err := y.maintain(ctx); err != nil {
		return err
	}
	count := int(y.scale() * yearPlayers)
	y.players = newYearPlayers(y.site, count)
	each := func(op func(ctx context.Context, p *yearPlayer) error) func(context.Context) error {
		return func(ctx context.Context) error { return y.forPlayers(ctx, op) }
	}
	steps := []yearStep{
		{"guest", count, each(y.connect)},
		{"start", 1, func(ctx context.Context) error { return y.restart(ctx, syscall.SIGTERM) }},
		{"deploy", 1, y.deploy},
		{"idle", 1, y.idle},
		{"login", count, each(y.connect)},
		{"match", count / 2, each(y.duel)},
		{"score", 2 * scoresPerPlayer * count, each(y.score)},
		{"export", count, each(y.export)},
		{"console", count, each(y.viewConsole)},
		{"erasure", count, y.erase},
		{"crash", 1, func(ctx context.Context) error { return y.restart(ctx, syscall.SIGKILL) }},
	}
	for _, step := range steps {
		if err := y.measureStep(ctx, step); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
	}
	if guests == 0 {
		return nil
	}
	return y.measureStep(ctx, yearStep{"old_export", 1, func(ctx context.Context) error { return y.checkFill(ctx, guests) }})
}

// seed lets the server write the rows that fill multiplies.
func (y *yearRun) seed(ctx context.Context) error {
	y.players = newYearPlayers(y.site, 2)
	err := y.awaitReady(ctx)
	for _, op := range []func(context.Context, *yearPlayer) error{y.connect, y.duel, y.score, y.export} {
		if err == nil {
			err = y.forPlayers(ctx, op)
		}
	}
	if err != nil {
		return err
	}
	job := map[string]any{"name": "gift", "kind": "player", "step": "Gift", "args": []string{"5"}, "all": true, "why": "outage"}
	if err := post(ctx, y.web, y.admin("jobs/start"), "", job, nil); err != nil {
		return err
	}
	err = y.awaitCount(ctx, callTimeout, "finished jobs", 1, `SELECT count(*) FROM doc_troupe_job WHERE data::jsonb->>'Ended' > '2'`)
	if err != nil {
		return err
	}
	return y.awaitCount(ctx, callTimeout, "finished matches", 1, `SELECT count(*) FROM doc_troupe_match WHERE data IS NULL`)
}

func (y *yearRun) admin(path string) string {
	return "http://" + proctest.Addr(y.site.consolePort()) + "/admin/" + path
}

func (y *yearRun) awaitReady(ctx context.Context) error {
	return y.processes.AwaitReady(ctx, serverLog, time.Minute, proctest.Addr(y.site.consolePort()))
}

// awaitCount polls on the connection whose CPU time and blocks are not counted.
func (y *yearRun) awaitCount(ctx context.Context, limit time.Duration, what string, want int, query string) error {
	return y.processes.Await(ctx, serverLog, limit, func() error {
		var got int
		if err := y.db.conn.QueryRow(ctx, query).Scan(&got); err != nil {
			return err
		}
		return expect(what, got, want)
	})
}

func (y *yearRun) stop(signal syscall.Signal) error {
	for _, p := range y.players {
		p.disconnect()
	}
	return y.stopProcess(y.processes.Process(serverLog), signal)
}

func (y *yearRun) stopProcess(p *proctest.Process, signal syscall.Signal) error {
	p.Signal(signal)
	err := p.Wait(time.Minute)
	state := p.State()
	if state == nil || err != nil && signal != syscall.SIGKILL {
		return err
	}
	y.endedCPU += state.UserTime() + state.SystemTime()
	return nil
}

func (y *yearRun) start(ctx context.Context) error {
	if err := y.startServer(ctx); err != nil {
		return err
	}
	err := y.awaitReady(ctx)
	time.Sleep(y.scaled(afterStart))
	return err
}

// upgrade starts the server, and waits for the work that it does once.
func (y *yearRun) upgrade(ctx context.Context) error {
	if err := y.start(ctx); err != nil {
		return err
	}
	err := y.awaitCount(ctx, upgradeLimit, "finished tasks", 2, upgradeProgress)
	if err != nil || y.b.N == smokePlayers { // the purge begins after a minute
		return err
	}
	return y.awaitCount(ctx, upgradeLimit, "listed tables", 3, purgeProgress)
}

func (y *yearRun) restart(ctx context.Context, signal syscall.Signal) error {
	if err := y.stop(signal); err != nil {
		return err
	}
	return y.start(ctx)
}

// deploy starts a successor with other ports and another folder, and then stops the old process.
func (y *yearRun) deploy(ctx context.Context) (err error) {
	old := y.processes.Process(serverLog)
	y.site.firstPort, err = proctest.FreePorts(portsPerServer)
	if err != nil {
		return err
	}
	for _, p := range y.players {
		p.account.URL = "http://" + y.site.players()
	}
	y.dataDir = "successor"
	if err := y.startServer(ctx); err != nil {
		return err
	}
	if err := y.stopProcess(old, syscall.SIGTERM); err != nil {
		return err
	}
	time.Sleep(y.scaled(afterStart))
	return y.awaitReady(ctx)
}

func (y *yearRun) idle(context.Context) error {
	time.Sleep(y.scaled(y.scaled(time.Minute)))
	return nil
}
