// SPDX-License-Identifier: MIT

package cases

import (
	"fmt"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// yearCases compare a server on an old database with one on an empty database. peers/game has the work.
// Their N is the number of guests, and that of finished matches.
func yearCases() []compare.Case {
	both := []compare.Contender{{Name: compare.Ours, Program: "game"}, {Name: "empty", Program: "game"}}
	all := []compare.Case{
		{Name: "year/full", N: 1_000_000, Contenders: both},
		{Name: "year/tenth", N: 100_000, Contenders: both},
		{Name: "year/small", N: 1000, SmokeN: 20, Contenders: both[:1]},
	}
	for i := range all {
		c := &all[i]
		c.About = fmt.Sprintf("CPU time, blocks and rows of a start, a login, a match and other steps, after a year with %d guests", c.N)
		c.Long, c.Runs, c.MaxRounds, c.Timeout = true, 1, 1, time.Hour
	}
	return all
}
