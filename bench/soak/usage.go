// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// A sample is the usage of the permanent nodes after a round, when no player is left.
type sample struct {
	logins int
	nodes  []nodeUsage
}

type nodeUsage struct {
	name  string
	voter bool
	testbed.Usage
}

func (s sample) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d new players", s.logins)
	for _, n := range s.nodes {
		fmt.Fprintf(&b, "\n  %-3s heap %6d KiB, %4d goroutines, %4d files", n.name, n.HeapBytes>>10, n.Goroutines, n.Files)
	}
	return b.String()
}

// defaultRest outlasts the routes to actors of other nodes, which a node drops after 90 to 120 s.
const defaultRest = 125 * time.Second

// measure waits until all players are passivated, and then for -rest.
// It also saves the profiles of the permanent nodes,
// for "go tool pprof -diff_base".
func (c *cluster) measure(ctx context.Context, round, logins int) (s sample, err error) {
	for _, n := range c.nodes {
		err := c.bed.Await(ctx, n.name(), waitLimit, func() error {
			active, err := proctest.Request(ctx, http.MethodGet, n.httpAddr()+"/players")
			if err == nil && string(active) != "0" {
				err = fmt.Errorf("%s players are active", active)
			}
			return err
		})
		if err != nil {
			return s, err
		}
	}
	if testbed.Pause(ctx, c.o.rest); ctx.Err() != nil {
		return s, context.Cause(ctx)
	}
	s.logins = logins
	for _, n := range c.permanent() {
		u, err := testbed.ReadUsage(n.httpAddr())
		if err != nil {
			return s, err
		}
		s.nodes = append(s.nodes, nodeUsage{n.name(), n.place < voters, u})
		for _, profile := range []string{"heap", "goroutine"} {
			data, err := proctest.Request(ctx, http.MethodGet, n.httpAddr()+"/debug/pprof/"+profile)
			if err == nil {
				err = os.WriteFile(filepath.Join(c.bed.Dir, fmt.Sprintf("%s.%s.%d", n.name(), profile, round)), data, 0o600)
			}
			if err != nil {
				return s, err
			}
		}
	}
	return s, nil
}

// A resource may grow by slack in the second half of a run, because pools and caches vary. A voter
// has more slack: it may become the leader, and keeps 4 MiB of recent log entries.
type resource struct {
	name              string
	slack, voterSlack int64
	of                func(testbed.Usage) int64
}

var resources = []resource{
	{"heap bytes", 1 << 20, 5 << 20, func(u testbed.Usage) int64 { return u.HeapBytes }},
	{"goroutines", 16, 64, func(u testbed.Usage) int64 { return int64(u.Goroutines) }},
	{"open files", 12, 32, func(u testbed.Usage) int64 { return int64(u.Files) }},
}

// levelOff checks I15. It compares each node's lowest usage in the last quarter of the samples with
// its highest usage in the first half.
func levelOff(samples []sample) error {
	if len(samples) < 2 {
		return errors.New("too few rounds to compare their usage")
	}
	early, late := samples[:len(samples)/2], samples[len(samples)*3/4:]
	var errs []error
	for i, n := range samples[0].nodes {
		for _, r := range resources {
			highest, lowest := int64(0), r.of(late[0].nodes[i].Usage)
			for _, s := range early {
				highest = max(highest, r.of(s.nodes[i].Usage))
			}
			for _, s := range late {
				lowest = min(lowest, r.of(s.nodes[i].Usage))
			}
			slack := r.slack
			if n.voter {
				slack = r.voterSlack
			}
			if lowest > highest+slack {
				errs = append(errs, fmt.Errorf("I15: %s of %s do not level off: at most %d until login %d, at least %d from login %d",
					r.name, n.name, highest, early[len(early)-1].logins, lowest, late[0].logins))
			}
		}
	}
	return errors.Join(errs...)
}
