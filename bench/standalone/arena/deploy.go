// SPDX-License-Identifier: MIT

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
)

const (
	waitLimit = time.Minute
	// callsAtOnce is the number of concurrent logins and searches before the deploy.
	callsAtOnce = 100
	// settle is the time for which all matches run before the handover.
	settle = 2 * time.Second
)

// pauses are the times from a player's lost connection until the match is shown again.
type pauses struct{ Shortest, Median, Longest time.Duration }

type deploy struct {
	group     *proctest.Group
	platform  *hosting.Platform
	old, next *hosting.Instance
	web       *http.Client // of all players; it bypasses the proxy, which a platform runs on other machines
	players   []player
}

func (g game) measureDeploy(ctx context.Context, database string) (result pauses, err error) {
	group := proctest.NewGroup(g.dir)
	d := &deploy{
		group: group, platform: hosting.NewPlatform(group, g.program, database), players: make([]player, *players),
		old: &hosting.Instance{Name: "old", Port: g.port}, next: &hosting.Instance{Name: "new", Port: g.port + 1},
	}
	defer d.platform.Close()
	d.web = &http.Client{Transport: &http.Transport{
		MaxIdleConnsPerHost: *players,
		DialContext:         func(ctx context.Context, _, _ string) (net.Conn, error) { return d.platform.Dial(ctx) },
	}}
	err = d.prepare(ctx)
	if err == nil {
		result, err = d.handOver(ctx)
	}
	if err != nil || *printLogs {
		fmt.Fprintf(os.Stderr, "old process:\n%s\nnew process:\n%s\n", group.Tail(d.old.Name, 40), group.Tail(d.next.Name, 40))
	}
	return result, errors.Join(err, d.forAll((*player).close))
}

// prepare returns when the successor is ready, and all players are in matches.
func (d *deploy) prepare(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*waitLimit)
	defer cancel()
	if err := d.platform.Start(ctx, d.old); err != nil {
		return err
	}
	d.platform.Route(d.old)
	if err := d.forAll(func(p *player) error { return p.login(ctx, d.platform, d.web) }); err != nil {
		return fmt.Errorf("log in: %w", err)
	}
	if err := d.platform.Start(ctx, d.next); err != nil { // before the matches, which last only 33 s
		return err
	}
	if err := d.forAll(func(p *player) error { return p.search(ctx) }); err != nil {
		return fmt.Errorf("search for a match: %w", err)
	}
	return d.group.Await(ctx, d.old.Name, waitLimit, func() error { return d.forAll((*player).checkPlaying) })
}

func (d *deploy) handOver(ctx context.Context) (pauses, error) {
	time.Sleep(settle)
	d.platform.Route(d.next)
	d.web.CloseIdleConnections() // they lead to the old process
	if err := d.group.Shutdown(syscall.SIGTERM, d.old.Name); err != nil {
		return pauses{}, err
	}
	all := make([]time.Duration, len(d.players))
	err := d.group.Await(ctx, d.next.Name, waitLimit, func() (err error) {
		for i := range d.players {
			all[i], err = d.players[i].pause()
			if err != nil {
				return err
			}
		}
		return nil
	})
	slices.Sort(all)
	return pauses{Shortest: all[0], Median: all[len(all)/2], Longest: all[len(all)-1]}, err
}

// forAll calls f for callsAtOnce players at a time.
func (d *deploy) forAll(f func(*player) error) error {
	failures := make([]error, callsAtOnce)
	var calls sync.WaitGroup
	for first := range callsAtOnce {
		calls.Go(func() {
			for i := first; i < len(d.players) && failures[first] == nil; i += callsAtOnce {
				failures[first] = f(&d.players[i])
			}
		})
	}
	calls.Wait()
	return cmp.Or(failures...)
}
