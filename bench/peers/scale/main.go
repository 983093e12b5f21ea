// SPDX-License-Identifier: MIT

// Scale counts what grows with the size of a cluster. It is a program of its own because virtual
// time (testing/synctest) needs a *testing.T, which only testing.Main provides outside of go test.
package main

import (
	"flag"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

func main() {
	child := flag.String("child", "", "CASE,CONTENDER")
	n := flag.Int("n", 0, "the size of the case")
	runs := flag.Int("runs", 1, "runs")
	// Standard output is for the sample alone; package testing reports to os.Stdout.
	sample := os.Stdout
	os.Stdout = os.Stderr
	testing.Main(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "scale", F: func(t *testing.T) {
		name, who, _ := strings.Cut(*child, ",")
		if err := compare.RunChild(sample, all(t), name, who, *n, *runs); err != nil {
			t.Fatal(err)
		}
	}}}, nil, nil)
}

// all lists the cases of bench/cases/scale.go with their work.
func all(t *testing.T) (cases []compare.Case) {
	for name, work := range map[string]func(t *testing.T, b *compare.B, n int){
		"nodes3": nodes, "nodes10": nodes, "nodes30": nodes, "nodes100": nodes, "election": election, "directory": directory, "peak": peak,
		"topics-global": globalTopics, "topics-actor": actorTopics,
	} {
		cases = append(cases, compare.Case{Name: "scale/" + name, Contenders: []compare.Contender{{
			Name: compare.Ours, New: func(b *compare.B) func(int) { return func(n int) { work(t, b, n) } },
		}}})
	}
	return cases
}

const (
	voters = 3
	// peakRate is 5,000 logins and 1,667 new rooms a second.
	peakRate = 6667
	// commit is the round trip between two voters, which stands for their disks too.
	commit = time.Millisecond
	// roundTrip is that between any other two nodes.
	roundTrip = 200 * time.Microsecond
	// firstID makes ids as long as those of Snowflakes.
	firstID = 1 << 60
)

// arrive calls f at an even rate per second, each time in a new goroutine. stop waits for all calls.
func arrive(rate int, f func()) (stop func()) {
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		tick := time.NewTicker(time.Second / time.Duration(rate))
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				wg.Go(f)
			case <-done:
				return
			}
		}
	})
	return func() { close(done); wg.Wait() }
}

// watchReady samples unready for d. It returns the largest result, and for how long that was not 0.
func watchReady(d time.Duration, unready func() int) (most int, outage time.Duration) {
	const every = 10 * time.Millisecond
	for range d / every {
		time.Sleep(every)
		if now := unready(); now > 0 {
			most, outage = max(most, now), outage+every
		}
	}
	return most, outage
}
