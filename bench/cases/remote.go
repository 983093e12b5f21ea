// SPDX-License-Identifier: MIT

package cases

import (
	"slices"
	"time"

	"github.com/troupe-go/troupe/bench/cases/remote"
	"github.com/troupe-go/troupe/bench/compare"
)

// remoteRole is the role of the other nodes of a library in the cases remote/*.
func remoteRole(lib Library) string { return "remote-" + lib.Name }

// remoteCases measure messages between three processes on loopback. The contenders' speeds differ by a factor
// of up to 1,000, so N is the intended length of a run in milliseconds. In the shape Virtual, N is the number of rounds.
func remoteCases(linked []Library) (all []compare.Case) {
	for _, w := range remote.Workloads() {
		c := compare.Case{
			Name:  "remote/" + w.Name,
			About: w.About + ", in three processes; troupe and byhand use mutual TLS; compare wall_ns, because allocations are those of one process",
			N:     400, SmokeN: 2, Runs: 1, Long: true, Timeout: time.Minute,
		}
		add(&c, "remote", linked, func(lib Library) func(b *compare.B) func(n int) {
			if lib.Remote == nil {
				return nil
			}
			return func(b *compare.B) func(n int) {
				return remoteWork(b, w, remote.Start(b, w, remoteRole(lib), lib.Remote))
			}
		})
		c.Contenders = slices.DeleteFunc(c.Contenders, func(who compare.Contender) bool {
			return !canRun(who.Name, w)
		})
		all = append(all, c)
	}
	return all
}

// canRun reports whether a framework has the features that a workload needs.
func canRun(framework string, w remote.Workload) bool {
	switch framework {
	case "hollywood":
		return w.Shape != remote.Virtual
	case "ergo": // it closes a connection that carries a message above 64 KiB
		return w.Shape != remote.Virtual && w.Payload != remote.WithBlob
	}
	return true
}

// remoteWork warms the cluster up, and chooses the rounds of the measured run.
func remoteWork(b *compare.B, w remote.Workload, run remote.Run) func(n int) {
	timed := func(rounds int64) time.Duration {
		start := time.Now()
		got := run(rounds)
		elapsed := time.Since(start)
		compare.Check("result", got, w.Want(rounds))
		return elapsed
	}
	rounds := int64(b.N)
	if w.Shape == remote.Virtual {
		for range w.Warmup {
			timed(rounds)
		}
	} else {
		timed(w.Warmup) // activates actors and opens connections
		length := time.Duration(b.N) * time.Millisecond
		rounds = max(2*w.Warmup, w.Warmup*int64(length)/int64(timed(w.Warmup)+1))
	}
	return func(int) {
		elapsed, operations := timed(rounds), w.Operations(rounds)
		b.Elapsed(elapsed)
		b.Operations(operations)
		b.Report("wall_ns", float64(elapsed)/float64(operations))
	}
}
