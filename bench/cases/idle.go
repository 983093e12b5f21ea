// SPDX-License-Identifier: MIT

package cases

import (
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// idleCases measure the traffic between the starter and its database while no player is online.
func idleCases() (all []compare.Case) {
	for _, nodes := range []int{1, 3} {
		if os.Getenv(PostgresVariable) != "" {
			all = append(all, idleCase("postgres", nodes))
		}
		if os.Getenv("TROUPE_TEST_MYSQL") != "" {
			all = append(all, idleCase("mysql", nodes))
		}
	}
	return all
}

// idleCase has the length of the measurement in seconds as its N.
func idleCase(database string, nodes int) compare.Case {
	const secondsPerDay = 24 * 60 * 60
	prepare := func(b *compare.B) func(n int) {
		tree, program := buildStandaloneProgram(b, "idle", compare.Ours, "")
		return func(n int) {
			var perSecond struct{ Sent, Received, Binlog float64 }
			duration := time.Duration(n) * time.Second
			settle := duration / 3 // excludes the daily purge, which first runs a minute after the start
			printed := output(b, tree, program, fmt.Sprint("-mysql=", database == "mysql"), fmt.Sprint("-nodes=", nodes),
				fmt.Sprint("-duration=", duration), fmt.Sprint("-settle=", settle))
			compare.Must(json.Unmarshal([]byte(printed), &perSecond))
			b.Elapsed(duration)
			b.Report("sent_gb_month", perSecond.Sent*30*secondsPerDay/1e9)
			b.Report("received_gb_month", perSecond.Received*30*secondsPerDay/1e9)
			b.Report("binlog_mb_day", perSecond.Binlog*secondsPerDay/1e6)
		}
	}
	return compare.Case{
		Name: fmt.Sprintf("idle/%s/%d", database, nodes), N: 300, SmokeN: 2, Runs: 1, MaxRounds: 1, Long: true, Timeout: 15 * time.Minute,
		Contenders: []compare.Contender{{Name: compare.Ours, New: prepare}},
		About:      "the bytes to and from the database, and its binary log, for the starter with a queue, history, matchmaking and a leaderboard, without players",
	}
}
