// SPDX-License-Identifier: MIT

// Command mmo is a small multiplayer game built on troupe. It runs nodes, gateways, an
// embedded database, bots and a web client in one process.
//
//	go run ./examples/mmo
//
// Open the address that it prints. Ctrl-C shuts it down gracefully.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/bots"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/examples/mmo/server"
	"github.com/troupe-go/troupe/examples/mmo/web"
	"github.com/troupe-go/troupe/gate/client"
	troupeserver "github.com/troupe-go/troupe/server"
)

type options struct {
	nodes     int
	node      int
	listen    string
	join      string
	dataDir   string
	rollEvery time.Duration
	db        string
	content   string
	http      string
	bots      int
	crowd     bool
	duration  time.Duration
	warmUp    time.Duration
	seed      uint64
	killEvery time.Duration
	headless  bool
	json      bool
	verbose   bool
	profile   string
	fixKey    string
	fullAt    time.Duration
}

func main() {
	var o options
	flag.IntVar(&o.nodes, "nodes", 3, "nodes in this process")
	flag.IntVar(&o.node, "node", 0, "run node `N` of a cluster of processes; 0 runs a whole cluster in this one")
	flag.StringVar(&o.listen, "listen", "", "address for other nodes, with -node; 127.0.0.1:7400+N by default")
	flag.StringVar(&o.join, "join", "", "addresses of nodes 1, 2 and 3, with -node: 127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403 by default")
	flag.StringVar(&o.dataDir, "data", "", "directory of the Raft log, required for a persistent database; next to the -db file by default")
	flag.DurationVar(&o.rollEvery, "roll-every", 0, "perform a rolling restart of all nodes at this interval")
	flag.StringVar(&o.db, "db", "memory:", "database: a file, memory: for a temporary file, postgres://... or mysql://...")
	flag.StringVar(&o.content, "content", "", "directory with tables (CSV or JSON) and charts that override the built-in ones")
	flag.StringVar(&o.http, "http", "", "address of the page; by default 127.0.0.1:8080, or port 8079+N with -node N")
	flag.IntVar(&o.bots, "bots", 100, "number of bots")
	flag.BoolVar(&o.crowd, "crowd", false, "keep 3/4 of the bots in one town instead of spreading them over the world")
	flag.DurationVar(&o.duration, "duration", 0, "exit after this time; 0 runs until Ctrl-C")
	flag.DurationVar(&o.warmUp, "warm-up", 0, "measure latencies only after this time")
	flag.Uint64Var(&o.seed, "seed", 0, "seed that determines the bots' names; by default 1, or N with -node N")
	flag.DurationVar(&o.killEvery, "kill-every", 0, "kill a random node of this process at this interval, and restart it; not with -node")
	flag.BoolVar(&o.headless, "headless", false, "print no status line")
	flag.BoolVar(&o.json, "json", false, "print one line of JSON at the end")
	flag.BoolVar(&o.verbose, "v", false, "print the nodes' logs")
	flag.StringVar(&o.profile, "cpuprofile", "", "write a CPU profile to this file")
	flag.StringVar(&o.fixKey, "fix-key", "", "accept hot fixes signed with this key; needs a program built with -tags hotfix")
	flag.DurationVar(&o.fullAt, "full-at", 0, "reject logins above this scheduler latency, at most 10ms; by default 10ms, or 2ms with more than 2,000 bots")
	flag.Parse()
	if o.seed == 0 {
		o.seed = uint64(max(o.node, 1)) // bots of one name would log each other out
	}

	tuneMemory()
	tuneProcessors(o)
	ctx, stop := troupeserver.SignalContext(context.Background(), nil)
	err := run(ctx, o, os.Stdout, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mmo:", err)
		os.Exit(1)
	}
}

// tuneMemory makes garbage collections rarer at the cost of memory, because each collection delays players.
// The runtime's environment variables take precedence.
func tuneMemory() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(1000)
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(1500 << 20)
	}
}

// tuneProcessors raises GOMAXPROCS to twice the number of CPUs. A thread that waits for the disk, for a Raft
// log or the database, keeps its scheduler slot for up to 10 ms, which would delay players. The reader of a
// gateway also keeps one while it waits, so each further gateway adds a slot. The environment variable
// GOMAXPROCS takes precedence.
func tuneProcessors(o options) {
	threads := 2 * runtime.GOMAXPROCS(0)
	if o.node == 0 {
		threads += max(o.nodes-1, 0)
	}
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(threads)
	}
}

// stopTime bounds the end of the program.
const stopTime = 4500 * time.Millisecond

// Summary is the line that -json prints.
type Summary struct {
	bots.Report
	Nodes     int       `json:"nodes"`
	Seconds   float64   `json:"seconds"`
	Kills     int64     `json:"kills"`
	Takeovers []float64 `json:"takeovers_ms"`
	MemoryMiB uint64    `json:"memory_mib"`
	StopMilli int64     `json:"stop_ms"`
}

func run(ctx context.Context, o options, out, errOut io.Writer) error {
	level := slog.LevelError + 4
	if o.verbose {
		level = slog.LevelInfo
	}
	log := slog.New(slog.NewTextHandler(errOut, &slog.HandlerOptions{Level: level}))
	cfg, err := serverConfig(o)
	if err != nil {
		return err
	}
	cfg.Logger = log
	s, err := server.Start(ctx, cfg)
	if err != nil {
		return err
	}
	if !o.json {
		fmt.Fprintf(out, "\n  Game:     %s\n  Console:  %s\n  %d nodes, %d bots. Press Ctrl-C to stop.\n\n",
			s.URL(), s.ConsoleURL(), o.nodes, o.bots)
	}
	fleet := startBots(s, o, log)
	begin := time.Now()
	if o.profile != "" {
		f, err := os.Create(o.profile)
		if err != nil {
			return err
		}
		defer f.Close()
		if err := pprof.StartCPUProfile(f); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}
	watch(ctx, s, fleet, o, out)
	return finish(s, fleet, begin, o, out)
}

// errKillEvery refuses to kill a node in a process with fewer than three.
var errKillEvery = errors.New("-kill-every needs three nodes in this process; to kill one of a cluster of processes, use kill -9")

// serverConfig converts the flags to the server's configuration.
func serverConfig(o options) (server.Config, error) {
	if o.killEvery > 0 && (o.node > 0 || o.nodes < 3) {
		return server.Config{}, errKillEvery
	}
	if o.http == "" {
		o.http = fmt.Sprintf("127.0.0.1:%d", 8079+max(o.node, 1))
	}
	if o.fullAt == 0 && o.bots > 2000 { // two cores can serve 2,000 bots, so latency below that number is caused by other programs
		o.fullAt = 2 * time.Millisecond
	}
	cfg := server.Config{Nodes: o.nodes, Database: o.db, ContentDir: o.content, HTTP: o.http, DataDir: o.dataDir, FixKey: o.fixKey, FullAt: o.fullAt, Page: web.Page()}
	if o.node == 0 {
		return cfg, nil
	}
	if o.db == "memory:" {
		return cfg, errors.New("-node needs a -db that processes can share: postgres://... or mysql://...")
	}
	if o.join == "" {
		o.join = "127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403"
	}
	if o.listen == "" {
		o.listen = fmt.Sprintf("127.0.0.1:%d", 7400+o.node)
	}
	cfg.Node, cfg.Listen, cfg.Join = o.node, o.listen, strings.Split(o.join, ",")
	for i, addr := range cfg.Join {
		cfg.Bootstrap = append(cfg.Bootstrap, troupe.Server{Name: server.NodeName(i + 1), Addr: addr})
	}
	return cfg, nil
}

func startBots(s *server.Server, o options, log *slog.Logger) *bots.Fleet {
	return bots.Run(bots.Config{
		Count: o.bots, Seed: o.seed, Crowd: o.crowd, Tables: s.Tables, Place: s.Teleport, Logger: log,
		Login: func(ctx context.Context, name, secret string) (client.Ticket, error) {
			gate, token, err := s.Login(ctx, name, secret)
			return client.Ticket{Addr: gate.TCP, Token: token}, err
		},
	})
}

// watch prints the status line, and kills nodes until the run ends.
func watch(ctx context.Context, s *server.Server, fleet *bots.Fleet, o options, out io.Writer) {
	var over, warm, kill <-chan time.Time
	if o.duration > 0 {
		over = time.After(o.duration)
	}
	if o.warmUp > 0 {
		warm = time.After(o.warmUp)
	}
	if o.killEvery > 0 {
		t := time.NewTicker(o.killEvery)
		defer t.Stop()
		kill = t.C
	}
	var roll <-chan time.Time
	if o.rollEvery > 0 {
		t := time.NewTicker(o.rollEvery)
		defer t.Stop()
		roll = t.C
	}
	second := time.NewTicker(time.Second)
	defer second.Stop()
	last := fleet.Totals()
	for {
		select {
		case <-ctx.Done():
			return
		case <-over:
			return
		case <-warm:
			fleet.ResetLatencies()
		case <-kill:
			if s.KillRandom() == nil { // the node that was chosen may be down already
				fleet.NoteKill()
			}
		case <-roll:
			s.RollInBackground()
		case <-second.C:
			if o.headless {
				continue
			}
			now := fleet.Totals()
			seen := fleet.Seen()
			st := s.State(ctx)
			up := 0
			for _, n := range st.Nodes {
				if n.Up {
					up++
				}
			}
			fmt.Fprintf(out, "\r\x1b[K  %3.0fs  nodes %d/%d  bots %d  %d moves/s  %d pushes/s  bought %d  move latency p50 %.0f p99 %.0f ms  %d MiB",
				st.Uptime, up, len(st.Nodes), now.Joined, now.Moves-last.Moves, now.Frames+now.Events-last.Frames-last.Events,
				now.Acked, seen.P50, seen.P99, st.Memory>>20)
			last = now
		}
	}
}

// finish ends bots and nodes in this order, audits the database and reports.
func finish(s *server.Server, fleet *bots.Fleet, begin time.Time, o options, out io.Writer) error {
	seconds := time.Since(begin).Seconds()
	players := fleet.Totals().Joined
	st := s.State(context.Background())
	stopping := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), stopTime)
	defer cancel()
	half, cancelHalf := context.WithTimeout(ctx, stopTime/3)
	defer cancelHalf()
	fleet.Stop(half)
	err := s.Stop(ctx)
	took := time.Since(stopping)

	sum := Summary{
		Report: fleet.Report(seconds, players), Nodes: o.nodes, Seconds: seconds, Kills: st.Kills,
		MemoryMiB: st.Memory >> 20, StopMilli: took.Milliseconds(), Takeovers: s.Takeovers(),
	}
	audit := fleet.Audit(&sum.Report, func(each func(string, *game.PlayerData)) error {
		return s.Audit(context.Background(), each)
	})
	err = errors.Join(err, audit, s.Close())
	if o.json {
		line, e := json.Marshal(sum)
		if e != nil {
			return errors.Join(err, e)
		}
		fmt.Fprintln(out, string(line))
	} else {
		fmt.Fprintf(out, "\n\n  Stopped in %v. %d purchases were acknowledged, %d of them lost, %d doubled.\n",
			took.Round(time.Millisecond), sum.Acked, sum.Lost, sum.Doubled)
		fmt.Fprintf(out, "  %d trades, %d lost. Gold: %d, expected %d. Items: %d, expected %d. Conserved: %t.\n",
			sum.Trades, sum.TradesLost, sum.Gold, sum.GoldWant, sum.Items, sum.ItemsWant, sum.Conserved())
		fmt.Fprintf(out, "  Longest time that a client went without a state update: %.0f ms.\n", sum.MaxUpdateGap)
	}
	if err == nil && sum.Lost+sum.Doubled+sum.DuplicateIDs > 0 {
		err = errors.New("purchases were lost or doubled")
	}
	if err == nil && (sum.TradesLost > 0 || !sum.Conserved() && o.node == 0) { // other processes may write during the audit
		err = fmt.Errorf("trades were lost, or gold and items are not conserved: %+v", sum.Balance)
	}
	return err
}
