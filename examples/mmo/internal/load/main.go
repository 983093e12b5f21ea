// SPDX-License-Identifier: MIT

//go:build unix

// Command load measures the CPU time of the example's server. It runs bots, starts the server as a
// second process, and prints one line of JSON. The cases mmo/* of the benchmark suite call it.
//
// The suite also builds this program inside older commits, to compare them. All files except
// current.go therefore use only what the released commits have.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/examples/mmo/bots"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/gate/client"
)

type options struct {
	serve            bool
	nodes, bots      int
	tls              bool
	cores, profile   string
	warmUp, duration time.Duration
}

func main() {
	var o options
	flag.BoolVar(&o.serve, "serve", false, "be the server's process")
	flag.IntVar(&o.nodes, "nodes", 3, "nodes in the server's process")
	flag.IntVar(&o.bots, "bots", 1000, "number of bots")
	flag.BoolVar(&o.tls, "tls", false, "connect the bots with TLS")
	flag.StringVar(&o.cores, "cores", "", "`list` of the server's cores, for taskset; by default all")
	flag.StringVar(&o.profile, "cpuprofile", "", "write the server's CPU profile of the measured time to this `file`")
	flag.DurationVar(&o.warmUp, "warm-up", 3*time.Second, "time between the last login and the measurement")
	flag.DurationVar(&o.duration, "duration", 10*time.Second, "measured time")
	flag.Parse()
	run := measure
	if o.serve {
		run = serve
	}
	if err := run(context.Background(), o); err != nil {
		fmt.Fprintln(os.Stderr, "load:", err)
		os.Exit(1)
	}
}

// result describes the measured time. CPU times are user and system time, in seconds.
type result struct {
	Players   int64   `json:"players"`
	Seconds   float64 `json:"seconds"`
	Moves     int64   `json:"moves"`
	Frames    int64   `json:"frames"`    // state updates that the bots have received
	Sightings int64   `json:"sightings"` // moves whose latency was measured
	Errors    int64   `json:"errors"`    // failed calls, since the start
	P50       float64 `json:"p50_ms"`
	P99       float64 `json:"p99_ms"`
	ServerCPU float64 `json:"server_cpu"`
	BotsCPU   float64 `json:"bots_cpu"`
}

// loginsPerSecond is low enough that logins and their handshakes do not overload a server on one core.
func (o options) loginsPerSecond() int {
	if o.tls {
		return 60
	}
	return 200
}

func measure(ctx context.Context, o options) (err error) {
	server, stop, err := startServer(ctx, o)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stop()) }()
	game, err := content.Open("")
	if err != nil {
		return err
	}
	cfg := bots.Config{Count: o.bots, Seed: 1, Tables: game.Tables, PerSecond: o.loginsPerSecond()}
	if o.tls {
		cfg.TLS = loopbackTLS()
	}
	cfg.Login = func(ctx context.Context, name, secret string) (ticket client.Ticket, err error) {
		err = server.call(ctx, "login", login{name, secret}, &ticket)
		return ticket, err
	}
	cfg.Place = func(ctx context.Context, player, zone int64, x, y float32) error {
		return server.call(ctx, "place", place{player, zone, x, y}, new(struct{}))
	}
	fleet := bots.Run(cfg)
	r, err := observe(ctx, o, server, fleet)
	stopping, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	fleet.Stop(stopping)
	if err != nil {
		return err
	}
	for cause, n := range fleet.Report(r.Seconds, r.Players).Errors {
		fmt.Fprintf(os.Stderr, "load: %d failed calls: %s\n", n, cause)
		r.Errors += n
	}
	return json.NewEncoder(os.Stdout).Encode(r)
}

// observe waits for the bots' logins and measures. An overloaded server does not admit all bots.
func observe(ctx context.Context, o options, server control, fleet *bots.Fleet) (r result, err error) {
	deadline := time.Now().Add(time.Duration(o.bots/o.loginsPerSecond()+10) * time.Second)
	for fleet.Totals().Joined < int64(o.bots) && time.Now().Before(deadline) {
		time.Sleep(50 * time.Millisecond)
	}
	time.Sleep(o.warmUp)
	var serverBefore, serverAfter time.Duration
	if err := server.call(ctx, "begin", struct{}{}, &serverBefore); err != nil {
		return r, err
	}
	fleet.ResetLatencies()
	begin, before, botsBefore := time.Now(), fleet.Totals(), cpuTime()
	time.Sleep(o.duration)
	err = server.call(ctx, "end", struct{}{}, &serverAfter)
	after, seen := fleet.Totals(), fleet.Seen()
	return result{
		Players: min(before.Joined, after.Joined), Seconds: time.Since(begin).Seconds(),
		Moves: after.Moves - before.Moves, Frames: after.Frames - before.Frames,
		Sightings: seen.Count, P50: seen.P50, P99: seen.P99,
		ServerCPU: (serverAfter - serverBefore).Seconds(), BotsCPU: (cpuTime() - botsBefore).Seconds(),
	}, err
}

// startServer starts the server's process, which ends when its standard input is closed.
func startServer(ctx context.Context, o options) (server control, stop func() error, err error) {
	self, err := os.Executable()
	if err != nil {
		return "", nil, err
	}
	args := append([]string{self, "-serve"}, os.Args[1:]...)
	if o.cores != "" {
		args = append([]string{"taskset", "-c", o.cores}, args...)
	}
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		return "", nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return "", nil, err
	}
	if err := cmd.Start(); err != nil {
		return "", nil, err
	}
	stop = func() error { return errors.Join(in.Close(), cmd.Wait()) }
	url, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return "", nil, fmt.Errorf("the server did not start: %w", errors.Join(err, stop()))
	}
	return control(strings.TrimSpace(url)), stop, nil
}

// cpuTime returns the user and system time of this process.
func cpuTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // fails only for invalid arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
