// SPDX-License-Identifier: MIT

package cases

import (
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// mqCases compare durable messages with plain JetStream publishing. peers/mq has the work.
func mqCases() []compare.Case {
	return []compare.Case{{
		Name: "mq/send", N: 10_000, SmokeN: 256, Runs: 3, MaxRounds: 5, Long: true, Timeout: 2 * time.Minute,
		Contenders: []compare.Contender{{Name: compare.Ours, Program: "mq"}, {Name: "publish", Program: "mq"}},
		About: "durable messages of 256 actors to 256 others, from the call until the servers have them: three nodes in one process, each with a server, all synced; " +
			"publish is 256 plain publishers to the same servers, which wait for each acknowledgement. all_us is the time per message until it is also processed and saved",
	}}
}
