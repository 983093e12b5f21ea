// SPDX-License-Identifier: MIT

package cases

import (
	"fmt"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// scaleCases count what grows with the size of a cluster. peers/scale has the work.
func scaleCases() []compare.Case {
	long := func(name string, n, smoke int, about string) compare.Case {
		return compare.Case{
			Name: "scale/" + name, N: n, SmokeN: smoke, About: about, Runs: 1, MaxRounds: 1, Long: true, Timeout: 15 * time.Minute,
			Contenders: []compare.Contender{{Name: compare.Ours, Program: "scale"}},
		}
	}
	nodes := func(n, smoke int) compare.Case {
		return long(fmt.Sprint("nodes", n), n, smoke, "whole nodes in virtual time, 3 of them voters: log, feed, requests and connections "+
			"at rest and at 6,667 activations a second; then a join and the loss of a voter. Rates are per second")
	}
	topics := func(kind string) compare.Case {
		return long("topics-"+kind, 100_000, 200, "this many rooms with one "+kind+" topic and one subscriber each, in virtual time: growth of the log, "+
			"heap per topic, and the share of messages that arrive 3 s after the lease of the rooms' crashed node has expired")
	}
	return []compare.Case{
		topics("global"), topics("actor"),
		nodes(3, 0), nodes(10, 4), nodes(30, 0), nodes(100, 0),
		long("election", 200, 2, "the leader of 10 nodes crashes, this many times, in virtual time: how often and for how long another node is not ready"),
		long("directory", 5_000_000, 10_000, "one copy of the directory with this many ids, in real time: its memory, and the time to write and read its snapshot"),
		long("peak", 5_000_000, 10_000, "the metadata stores of 100 nodes with this many ids, at 6,667 activations a second in virtual time: a node joins, "+
			"a voter is cut off, then the leader. 5 nodes hold the directory; the join is charged the times of scale/directory and a link of 1 Gbit/s. Needs 6 GB"),
	}
}
