// SPDX-License-Identifier: MIT

// Handover deploys the starter once on PostgreSQL while players are online, and prints their pauses as a
// line of JSON. It is the program of the benchmark cases standalone/handover/*, and runs in the root of the repository.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/bench/standalone"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
)

var (
	players      = flag.Int("players", 1000, "players online")
	trafficFirst = flag.Bool("traffic-first", false, "a new player's login starts the handover, and SIGTERM comes after it; otherwise SIGTERM starts it")
	latency      = flag.Duration("latency", 0, "round trip to the database")
	oneAddress   = flag.Bool("one-address", false, "the limits per IP address are on, and all players return from one address")
	printLogs    = flag.Bool("logs", false, "print the logs of both processes")
)

const (
	waitLimit = 2 * time.Minute
	// loginsAtOnce is the number of concurrent logins before the deploy.
	loginsAtOnce = 32
	// settle is the time for which the players play before and after the handover.
	settle = 2 * time.Second
)

// result has the longest and the median of the players' longest pauses.
type result struct {
	Longest, Median time.Duration
	FailedCalls     int64
	// First and Last are the times from the start of the handover to the first and the last new session.
	// LongestGap is the longest time between two new sessions.
	First, Last, LongestGap time.Duration
}

func main() {
	flag.Parse()
	debug.SetGCPercent(800) // the players share the CPUs with the servers
	ctx := context.Background()
	err := standalone.WithPostgres(ctx, func(database string) error { return run(ctx, database) })
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, database string) (err error) {
	if *players < 1 {
		return errors.New("-players must be positive")
	}
	dir, err := os.MkdirTemp("", "handover")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	program, err := hosting.BuildStarter(ctx, dir)
	if err != nil {
		return err
	}
	port, err := proctest.FreePorts(2)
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
	d := &deploy{
		group: group, platform: hosting.NewPlatform(group, program, database),
		old: &hosting.Instance{Name: "old", Port: port}, next: &hosting.Instance{Name: "new", Port: port + 1},
	}
	defer d.platform.Close()
	d.web = &http.Client{Transport: &http.Transport{
		MaxIdleConnsPerHost: *players,
		DisableKeepAlives:   *oneAddress, // a connection would keep its first address
		DialContext:         func(ctx context.Context, _, _ string) (net.Conn, error) { return d.dial(ctx) },
	}}
	r, err := d.measure(ctx)
	if err != nil || *printLogs {
		fmt.Fprintf(os.Stderr, "old process:\n%s\nnew process:\n%s\n", group.Tail(d.old.Name, 40), group.Tail(d.next.Name, 40))
	}
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(r)
}

type deploy struct {
	group     *proctest.Group
	platform  *hosting.Platform
	old, next *hosting.Instance
	web       *http.Client // of all players
	moving    atomic.Bool  // the handover has begun
}

func (d *deploy) start(ctx context.Context, i *hosting.Instance) error {
	if *oneAddress {
		return d.platform.Start(ctx, i, "-no-ip-limits=false", "-proxies", "127.0.0.2") // the players are not that proxy
	}
	return d.platform.Start(ctx, i)
}

// dial bypasses the proxy, which a platform runs on other machines.
func (d *deploy) dial(ctx context.Context) (net.Conn, error) {
	if !*oneAddress || d.moving.Load() {
		return d.platform.Dial(ctx)
	}
	// The players of a real game arrive over hours. These avoid the limits by using many addresses.
	from := &net.TCPAddr{IP: net.IPv4(127, 1, 0, 1+rand.N[byte](250))}
	return (&net.Dialer{LocalAddr: from}).DialContext(ctx, "tcp", d.old.Addr())
}

// loginAll connects new guests.
func (d *deploy) loginAll(ctx context.Context, count int) ([]*player, error) {
	all, failures := make([]*player, count), make([]error, loginsAtOnce)
	var logins sync.WaitGroup
	for first := range loginsAtOnce {
		logins.Go(func() {
			for i := first; i < count && failures[first] == nil; i += loginsAtOnce {
				all[i], failures[first] = d.login(ctx)
			}
		})
	}
	logins.Wait()
	return all, errors.Join(failures...)
}

func (d *deploy) measure(ctx context.Context) (r result, err error) {
	err = d.start(ctx, d.old)
	if err != nil {
		return r, err
	}
	d.platform.Route(d.old)
	playing, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	stop := func() {
		cancel()
		running.Wait()
	}
	defer stop()
	all, err := d.loginAll(ctx, *players)
	if err != nil {
		return r, err
	}
	for _, p := range all {
		running.Go(func() { p.play(playing) })
	}
	err = d.start(ctx, d.next)
	if err != nil {
		return r, err
	}
	time.Sleep(settle)
	for _, p := range all {
		p.beginMeasuring()
	}
	began := time.Now()
	err = d.handOver(ctx, all)
	if err != nil {
		return r, err
	}
	time.Sleep(settle)
	stop()

	var pauses, returns []time.Duration
	var digs int64
	for _, p := range all {
		pauses = append(pauses, p.longestPause)
		returns = append(returns, p.returnedAt().Sub(began))
		digs += p.digs
		r.FailedCalls += p.failedCalls
	}
	slices.Sort(pauses)
	r.Longest, r.Median = pauses[len(pauses)-1], pauses[len(pauses)/2]
	slices.Sort(returns)
	r.First, r.Last = returns[0], returns[len(returns)-1]
	for i := 1; i < len(returns); i++ {
		r.LongestGap = max(r.LongestGap, returns[i]-returns[i-1])
	}
	return r, d.awaitGold(ctx, digs, digs+r.FailedCalls)
}

// handOver returns when all players have had a reply from the new process, and the old process has ended.
func (d *deploy) handOver(ctx context.Context, all []*player) error {
	awaitMoved := func() error {
		return d.group.Await(ctx, d.next.Name, waitLimit, func() error {
			if slices.ContainsFunc(all, func(p *player) bool { return !p.hasMoved() }) {
				return errors.New("a player has had no reply from the new process")
			}
			return nil
		})
	}
	d.platform.Route(d.next)
	d.moving.Store(true)
	d.web.CloseIdleConnections() // they lead to the old process
	if !*trafficFirst {
		return errors.Join(d.group.Shutdown(syscall.SIGTERM, d.old.Name), awaitMoved())
	}
	newcomer, err := d.login(ctx)
	if err != nil {
		return err
	}
	return errors.Join(newcomer.session.Close(), awaitMoved(), d.group.Shutdown(syscall.SIGTERM, d.old.Name))
}

// awaitGold checks that the handover has saved every confirmed Dig.
func (d *deploy) awaitGold(ctx context.Context, least, most int64) error {
	return d.group.Await(ctx, d.next.Name, waitLimit, func() error {
		stored, err := d.platform.Stored(ctx)
		if err != nil {
			return err
		}
		var gold int64
		for _, p := range stored.Players {
			gold += p.Gold
		}
		if gold < least || gold > most {
			return fmt.Errorf("the players have %d gold, want %d to %d", gold, least, most)
		}
		return nil
	})
}
