// SPDX-License-Identifier: MIT

package cases

import (
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// leaderboardCases measure one board. peers/orm has the work. Their N is the number of entries.
func leaderboardCases() []compare.Case {
	const about = "a leaderboard with this many entries on PostgreSQL, three nodes in one process. The result is a rank with 5 neighbors " +
		"on each side, from another node; rank_cpu_us is its CPU time on both nodes, and rank_statements counts the board's queries and saves meanwhile. " +
		"move_s and failover_s last from the stop or crash of the board's node to the next rank; failover_s includes the node lease of 5 s"
	all := []compare.Case{
		ormCase("orm/leaderboard100k/postgres", about, 100_000, compare.Ours),
		ormCase("orm/leaderboard1m/postgres", about, 1_000_000, compare.Ours),
	}
	for i := range all {
		all[i].Long, all[i].Runs, all[i].MaxRounds, all[i].Timeout = true, 1, 1, 20*time.Minute
	}
	return all
}
