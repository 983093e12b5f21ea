// SPDX-License-Identifier: MIT

package cases

import (
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// mqCases are about durable messages. peers/mq has the work.
func mqCases() []compare.Case {
	program := func(names ...string) (all []compare.Contender) {
		for _, name := range names {
			all = append(all, compare.Contender{Name: name, Program: "mq"})
		}
		return all
	}
	return []compare.Case{
		{
			Name: "mq/send", N: 10_000, SmokeN: 256, Runs: 3, MaxRounds: 5, Long: true, Timeout: 2 * time.Minute, Contenders: program(compare.Ours, "event", "publish"),
			About: "durable messages of 256 actors to 256 others, from the call until the servers have them: three nodes in one process, each with a server, all synced; " +
				"publish is 256 plain publishers to the same servers, who wait for each answer. all_us is the time for each until they are taken in and saved, too; " +
				"event is the same sending, without anybody who takes in",
		},
		{
			Name: "mq/others", N: 1_000, Runs: 3, MaxRounds: 3, Long: true, Timeout: 2 * time.Minute, Contenders: program(compare.Ours, "failing", "dead", "hub", "spread"),
			About: "median time of a durable message from one actor to another: by themselves, while letters to an actor whose handler fails always are repeated, " +
				"while an actor cannot be activated, while 10,000 actors write to one, and while they write as much to 10,000 others",
		},
		{
			Name: "mq/idle", N: 1, Runs: 1, MaxRounds: 3, Long: true, Timeout: time.Minute, Contenders: program(compare.Ours, "without"),
			About: "a node that does nothing for 5 s, with a queue and without: core_percent, heap_mb and system_mb",
		},
	}
}
