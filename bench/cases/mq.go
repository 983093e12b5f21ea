// SPDX-License-Identifier: MIT

package cases

import (
	"os"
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
	spread := func(name, servers string) compare.Case {
		who := program(compare.Ours, "one")
		if commit := os.Getenv(mmoBaseline); commit != "" {
			who = append(who, program(commit)...)
		}
		return compare.Case{
			Name: "mq/spread/" + name, N: 7200, Runs: 1, MaxRounds: 5, Long: true, Timeout: 5 * time.Minute, Contenders: who,
			About: "CPU time of all processes for each of 2,000 durable messages a second between 3,600 actors on nine nodes, with " + servers +
				": 8 partitions, and one. node_us, node_messages, server_us and server_messages are the work of the busiest process for each message",
		}
	}
	return []compare.Case{
		spread("separate", "nine separate NATS servers"),
		spread("embedded", "a server in each of three voters"),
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
