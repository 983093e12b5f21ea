// SPDX-License-Identifier: MIT

package cases

import (
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/cases/savina"
	"github.com/troupe-go/troupe/bench/cases/savina/withtroupe"
	"github.com/troupe-go/troupe/bench/compare"
)

// savinaCases are 18 workloads of the Savina suite, and the Skynet test. A sample is one run without a
// warm-up, because the creation of the actors is part of the work.
func savinaCases(linked []Library) (all []compare.Case) {
	for _, w := range savina.Workloads() {
		c := compare.Case{
			Name:  "savina/" + w.Name,
			About: "a workload of the Savina suite, or Skynet, with default settings; compare wall_ms. cluster is troupe as a cluster of one node; snowflakes and strings are troupe with such keys",
			N:     int(w.Size), SmokeN: 10, Runs: 1, Long: true, Timeout: time.Minute,
		}
		add(&c, "savina", linked, func(lib Library) func(b *compare.B) func(n int) {
			if lib.Savina == nil {
				return nil
			}
			return savinaWork(w, lib.Savina)
		})
		if slices.Contains([]string{"fjcreate", "fib", "barber", "skynet"}, w.Name) {
			// GoAkt's time for a spawn grows with the number of earlier ones, so it does not finish in a minute.
			c.Contenders = slices.DeleteFunc(c.Contenders, func(who compare.Contender) bool { return who.Name == "goakt" })
		}
		c.Contenders = append(c.Contenders, compare.Contender{Name: inCluster, New: savinaWork(w, clusterSavina)})
		hasPopulation := slices.Contains([]string{"ring", "fjthroughput", "chameneos", "big", "buffer", "philosophers", "bank"}, w.Name)
		if hasPopulation {
			c.Contenders = append(c.Contenders,
				compare.Contender{Name: "snowflakes", New: savinaWork(w, troupeSavina(withtroupe.Snowflakes))},
				compare.Contender{Name: "strings", New: savinaWork(w, troupeSavina(withtroupe.Strings))})
		}
		all = append(all, c)
	}
	return all
}

func troupeSavina(keys func() withtroupe.Keys) func(*compare.B, string) savina.Run {
	return func(b *compare.B, workload string) savina.Run {
		return withtroupe.Prepare(b, workload, troupe.Config{}, keys())
	}
}

// inCluster is the contender that runs troupe as a cluster of one node.
const inCluster = "cluster"

// clusterSavina keeps the Raft log in memory, so that the first messages do not measure the disk.
func clusterSavina(b *compare.B, workload string) savina.Run {
	voters := voterList([]string{"n1"})
	cluster := &troupe.ClusterConfig{Name: "bench", Listen: voters[0].Addr, Dev: true, Voter: true, Bootstrap: voters}
	logger := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	return withtroupe.Prepare(b, workload, troupe.Config{Name: voters[0].Name, Cluster: cluster, Logger: logger}, withtroupe.Numbers())
}

func savinaWork(w savina.Workload, prepare func(*compare.B, string) savina.Run) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		return func(n int) {
			run := prepare(b, w.Name)
			start := time.Now()
			got := run(int64(n))
			elapsed := time.Since(start)
			compare.Check("result", got, w.Want(int64(n)))
			b.Elapsed(elapsed)
			b.Report("wall_ms", elapsed.Seconds()*1e3)
			if peak, ok := peakMegabytes(); ok {
				b.Report("peak_mb", peak)
			}
		}
	}
}

// peakMegabytes returns the largest resident memory of the process. It works only on Linux.
func peakMegabytes() (peak float64, ok bool) {
	status, err := os.ReadFile("/proc/self/status")
	_, line, found := strings.Cut(string(status), "VmHWM:")
	if err != nil || !found {
		return 0, false
	}
	var kilobytes float64
	_, err = fmt.Sscan(line, &kilobytes)
	return kilobytes / 1024, err == nil
}
