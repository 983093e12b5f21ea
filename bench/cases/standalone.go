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

// standaloneFolder has the programs of the cases standalone/* and idle/*.
const standaloneFolder = "bench/standalone"

// standaloneCases measure one server with PostgreSQL: a deploy, a flood of guests, and durable messages.
func standaloneCases() []compare.Case {
	if os.Getenv(PostgresVariable) == "" {
		return nil
	}
	return []compare.Case{
		handoverCase("sigterm", 1000, "SIGTERM starts the handover as the traffic moves"),
		handoverCase("traffic", 1000, "a login at the new process starts the handover, and SIGTERM comes after it", "-traffic-first"),
		handoverCase("crowd", 3000, "the limits per IP address are on, and all players return from one address", "-one-address"),
		handoverCase("far", 500, "a round trip to the database takes 80 ms", "-latency=80ms"),
		arenaDeployCase(),
		arenaRestartCase(),
		floodCase("database", "the smallest pool and a round trip of 5 ms limit the server", "-pool=5", "-latency=5ms"),
		floodCase("quota", "a quota of 1/4 CPU limits the server", quotaFlag),
		messageCase("latency", 20_000, "the median time from sending to the receiver's handler, at 16 senders that each save a message every 50 ms",
			func(r messageResult) time.Duration { return r.Median }, "-senders=16", "-pause=50ms"),
		messageCase("throughput", 20_000, "the time per message until all effects are stored, at 256 senders that save messages without a pause",
			func(r messageResult) time.Duration { return r.Elapsed / time.Duration(r.Messages) }, "-senders=256"),
		messageCase("latency-on-3-nodes", 20_000, "the case latency, in a cluster of three nodes in one process",
			func(r messageResult) time.Duration { return r.Median }, "-senders=16", "-pause=50ms", "-nodes=3"),
		messageCase("throughput-on-3-nodes", 20_000, "the case throughput, in a cluster of three nodes in one process",
			func(r messageResult) time.Duration { return r.Elapsed / time.Duration(r.Messages) }, "-senders=256", "-nodes=3"),
	}
}

// handoverCase has the number of players as its N, and their longest pause as its result.
func handoverCase(name string, players int, about string, flags ...string) compare.Case {
	measure := func(b *compare.B, n int, run standaloneRun) {
		var r struct {
			Longest, Median, First, Last, LongestGap time.Duration
			FailedCalls                              float64
		}
		run(&r, fmt.Sprint("-players=", n))
		b.Elapsed(r.Longest * time.Duration(n))
		b.Report("longest_pause_ms", 1000*r.Longest.Seconds())
		b.Report("median_pause_ms", 1000*r.Median.Seconds())
		b.Report("first_session_ms", 1000*r.First.Seconds())
		b.Report("last_session_ms", 1000*r.Last.Seconds())
		b.Report("longest_gap_ms", 1000*r.LongestGap.Seconds())
		b.Report("failed_calls", r.FailedCalls)
	}
	return compare.Case{
		Name: "standalone/handover/" + name, N: players, SmokeN: 10, Runs: 1, MaxRounds: 5, Long: true, Timeout: 10 * time.Minute,
		Contenders: standaloneContenders("handover", flags, measure),
		About: fmt.Sprintf("the longest wait for a reply among %d players, who call once a second and when they lose their connection, "+
			"in a deploy of the starter with a queue; %s", players, about),
	}
}

// arenaDeployCase has the number of players as its N, and their median pause as its result.
func arenaDeployCase() compare.Case {
	measure := func(b *compare.B, n int, run standaloneRun) {
		var r struct{ Shortest, Median, Longest time.Duration }
		run(&r, fmt.Sprint("-players=", n))
		b.Elapsed(r.Median * time.Duration(n))
		b.Report("shortest_pause_ms", 1000*r.Shortest.Seconds())
		b.Report("median_pause_ms", 1000*r.Median.Seconds())
		b.Report("longest_pause_ms", 1000*r.Longest.Seconds())
	}
	return compare.Case{
		Name: "standalone/arena/deploy", N: 1000, SmokeN: 16, Runs: 1, MaxRounds: 5, Long: true, Timeout: 10 * time.Minute,
		Contenders: standaloneContenders("arena", []string{"-latency=40ms"}, measure),
		About:      "the median pause of 1,000 players in matches, in a deploy of the arena; the database allows 20 connections, and a round trip takes 40 ms",
	}
}

// arenaRestartCase has the time until the server is ready as its result.
func arenaRestartCase() compare.Case {
	measure := func(b *compare.B, n int, run standaloneRun) {
		var r struct {
			Near, Far  time.Duration
			RoundTrips float64
		}
		run(&r, "-restart")
		b.Elapsed(r.Far * time.Duration(n))
		b.Report("ready_ms", 1000*r.Far.Seconds())
		b.Report("ready_without_latency_ms", 1000*r.Near.Seconds())
		b.Report("sequential_round_trips", r.RoundTrips)
	}
	return compare.Case{
		Name: "standalone/arena/restart", N: 1, SmokeN: 1, Runs: 1, MaxRounds: 5, Long: true, Timeout: 10 * time.Minute,
		Contenders: standaloneContenders("arena", []string{"-latency=80ms"}, measure),
		About:      "a restart of the arena until it is ready, and its sequential round trips to the database, which take 80 ms each",
	}
}

const quotaFlag = "-cpus=0.25"

// floodCase has the seconds of the flood as its N, and the time per completed guest as its result.
func floodCase(name, about string, flags ...string) compare.Case {
	measure := func(b *compare.B, n int, run standaloneRun) {
		if slices.Contains(flags, quotaFlag) && !mayCreateCgroup() {
			compare.Must(compare.Skip("a CPU quota needs permission to create a cgroup"))
		}
		var r struct {
			Capacity, Flooded, Unfinished float64
			Quiet, DuringFlood            struct {
				Median, Longest time.Duration
				Failed          float64
			}
		}
		run(&r, fmt.Sprintf("-for=%ds", n))
		b.Elapsed(time.Duration(float64(n) / max(r.Flooded, 1) * float64(time.Second)))
		b.Report("capacity_per_s", r.Capacity)
		b.Report("share_of_capacity", r.Flooded/r.Capacity)
		b.Report("unfinished", r.Unfinished)
		b.Report("save_quiet_p50_ms", 1000*r.Quiet.Median.Seconds())
		b.Report("save_p50_ms", 1000*r.DuringFlood.Median.Seconds())
		b.Report("save_longest_ms", 1000*r.DuringFlood.Longest.Seconds())
		b.Report("saves_failed", r.DuringFlood.Failed)
	}
	return compare.Case{
		Name: "standalone/flood/" + name, N: 20, SmokeN: 2, Runs: 1, MaxRounds: 5, Long: true, Timeout: 10 * time.Minute,
		Contenders: standaloneContenders("flood", flags, measure),
		About:      "a new guest signs up, logs in and makes a call, while guests arrive at 5 times the starter's capacity; " + about,
	}
}

func mayCreateCgroup() bool {
	for _, mount := range []string{"/sys/fs/cgroup/cpu", "/sys/fs/cgroup"} { // v1 and v2
		dir, err := os.MkdirTemp(mount, "troupe-bench")
		if err == nil {
			return os.Remove(dir) == nil
		}
	}
	return false
}

type messageResult struct {
	Messages             int
	Elapsed, Median, P99 time.Duration
}

func messageCase(name string, messages int, about string, timePerOp func(messageResult) time.Duration, flags ...string) compare.Case {
	measure := func(b *compare.B, n int, run standaloneRun) {
		var r messageResult
		run(&r, fmt.Sprint("-messages=", n))
		b.Elapsed(timePerOp(r) * time.Duration(n))
		b.Report("per_second", float64(r.Messages)/r.Elapsed.Seconds())
		b.Report("p50_ms", 1000*r.Median.Seconds())
		b.Report("p99_ms", 1000*r.P99.Seconds())
	}
	return compare.Case{
		Name: "standalone/message/" + name, N: messages, SmokeN: 32, Runs: 1, MaxRounds: 5, Long: true, Timeout: 10 * time.Minute,
		Contenders: standaloneContenders("messages", flags, measure),
		About:      "durable messages with PostgreSQL: " + about,
	}
}

// A standaloneRun runs a command of standaloneFolder with one further flag, and decodes its output into result.
type standaloneRun func(result any, flag string)

// standaloneContenders returns the working tree, and the baseline commit if one is set.
func standaloneContenders(command string, flags []string, measure func(b *compare.B, n int, run standaloneRun)) []compare.Contender {
	contender := func(name, commit string) compare.Contender {
		return compare.Contender{Name: name, New: func(b *compare.B) func(n int) {
			tree, program := buildStandaloneProgram(b, command, name, commit)
			run := func(result any, flag string) {
				printed := output(b, tree, slices.Concat([]string{program, flag}, flags)...)
				compare.Must(json.Unmarshal([]byte(printed), result))
			}
			return func(n int) { measure(b, n, run) }
		}}
	}
	who := []compare.Contender{contender(compare.Ours, "")}
	if commit := os.Getenv(mmoBaseline); commit != "" {
		who = append(who, contender(commit, commit))
	}
	return who
}

// buildStandaloneProgram builds a command of standaloneFolder in the working tree, or with the library of a commit.
func buildStandaloneProgram(b *compare.B, command, contender, commit string) (tree, program string) {
	tree = output(b, "", "git", "rev-parse", "--show-toplevel")
	program = filepath.Join(tree, "bin", "bench", command+"-"+contender)
	if commit != "" {
		tree = checkOut(b, tree, commit, "bench", "internal/proctest")
	}
	output(b, filepath.Join(tree, standaloneFolder, command), "go", "build", "-trimpath", "-buildvcs=false", "-o", program)
	return tree, program
}
