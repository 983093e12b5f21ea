// SPDX-License-Identifier: MIT

package cases

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// deploysFolder has the programs of the cases standalone/* and idle/*.
const deploysFolder = "chaos/deploys"

// standaloneCases measure one server with PostgreSQL: a deploy, and durable messages.
func standaloneCases() []compare.Case {
	if os.Getenv(PostgresVariable) == "" {
		return nil
	}
	return []compare.Case{
		handoverCase("sigterm", "SIGTERM starts the handover as the traffic moves"),
		handoverCase("traffic", "a login at the new process starts the handover, and SIGTERM comes after it", "-traffic-first"),
		messageCase("latency", 2000, "the median time from sending to the receiver's handler, at 16 senders that each save a message every 50 ms",
			func(r messageResult) time.Duration { return r.Median }, "-senders=16", "-pause=50ms"),
		messageCase("throughput", 20_000, "the time per message until all effects are stored, at 256 senders that save messages without a pause",
			func(r messageResult) time.Duration { return r.Elapsed / time.Duration(r.Messages) }, "-senders=256"),
	}
}

// handoverCase has the number of players as its N, and their longest pause as its result.
func handoverCase(name, about string, flags ...string) compare.Case {
	prepare := func(b *compare.B) func(n int) {
		tree, program := buildDeploysProgram(b, "handover", compare.Ours, "")
		return func(n int) {
			var r struct {
				Longest, Median time.Duration
				FailedCalls     float64
			}
			printed := output(b, tree, slices.Concat([]string{program, fmt.Sprint("-players=", n)}, flags)...)
			compare.Must(json.Unmarshal([]byte(printed), &r))
			b.Elapsed(r.Longest * time.Duration(n))
			b.Report("longest_pause_ms", 1000*r.Longest.Seconds())
			b.Report("median_pause_ms", 1000*r.Median.Seconds())
			b.Report("failed_calls", r.FailedCalls)
		}
	}
	return compare.Case{
		Name: "standalone/handover/" + name, N: 1000, SmokeN: 10, Runs: 1, MaxRounds: 5, Long: true, Timeout: 10 * time.Minute,
		Contenders: []compare.Contender{{Name: compare.Ours, New: prepare}},
		About: "the longest wait for a reply among 1,000 players, who call once a second and when they lose their connection, in a deploy of the starter " +
			"with a queue; " + about,
	}
}

type messageResult struct {
	Messages             int
	Elapsed, Median, P99 time.Duration
}

func messageCase(name string, messages int, about string, timePerOp func(messageResult) time.Duration, flags ...string) compare.Case {
	contender := func(name, commit string) compare.Contender {
		return compare.Contender{Name: name, New: func(b *compare.B) func(n int) {
			tree, program := buildDeploysProgram(b, "messages", name, commit)
			return func(n int) {
				var r messageResult
				printed := output(b, tree, slices.Concat([]string{program, fmt.Sprint("-messages=", n)}, flags)...)
				compare.Must(json.Unmarshal([]byte(printed), &r))
				b.Elapsed(timePerOp(r) * time.Duration(n))
				b.Report("per_second", float64(r.Messages)/r.Elapsed.Seconds())
				b.Report("p50_ms", 1000*r.Median.Seconds())
				b.Report("p99_ms", 1000*r.P99.Seconds())
			}
		}}
	}
	who := []compare.Contender{contender(compare.Ours, "")}
	if commit := os.Getenv(mmoBaseline); commit != "" {
		who = append(who, contender(commit, commit))
	}
	return compare.Case{
		Name: "standalone/message/" + name, N: messages, SmokeN: 32, Runs: 1, MaxRounds: 5, Long: true, Timeout: 10 * time.Minute, Contenders: who,
		About: "durable messages on a standalone server with PostgreSQL: " + about,
	}
}

// buildDeploysProgram builds a command of deploysFolder in the working tree, or with the library of a commit.
func buildDeploysProgram(b *compare.B, command, contender, commit string) (tree, program string) {
	tree = output(b, "", "git", "rev-parse", "--show-toplevel")
	program = filepath.Join(tree, "bin", "bench", command+"-"+contender)
	if commit != "" {
		tree = checkOut(b, tree, commit, deploysFolder)
	}
	output(b, filepath.Join(tree, deploysFolder, command), "go", "build", "-trimpath", "-buildvcs=false", "-o", program)
	return tree, program
}
