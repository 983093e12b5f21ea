// SPDX-License-Identifier: MIT

package cases

import (
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/bench/cases/savina"
	"github.com/troupe-go/troupe/bench/cases/savina/withtroupe"
	"github.com/troupe-go/troupe/bench/compare"
)

// savinaCases are twelve workloads of the Savina suite, and the Skynet test. A sample is one run without a
// warm-up, because the creation of the actors is part of the work.
func savinaCases(linked []Library) (all []compare.Case) {
	for _, w := range savina.Workloads() {
		c := compare.Case{
			Name:  "savina/" + w.Name,
			About: "a workload of the Savina suite, or Skynet, with default settings; compare wall_ms. snowflakes and strings are troupe with such keys",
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
	return func(b *compare.B, workload string) savina.Run { return withtroupe.Prepare(b, workload, keys()) }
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

// WriteSavinaSummary writes the geometric mean and the worst of the ratios to the fastest other framework. It
// writes nothing if the results have no such ratio.
func WriteSavinaSummary(w io.Writer, results []compare.Result) error {
	speedups := compare.Speedups(results)
	count, logSum, worst, worstCase := 0, 0.0, math.Inf(1), ""
	for _, workload := range savina.Workloads() {
		ratio := math.Inf(1)
		for _, p := range peerPrograms {
			if speedup, ok := speedups["savina/"+workload.Name][p.name]; ok {
				ratio = min(ratio, speedup)
			}
		}
		if math.IsInf(ratio, 1) {
			continue
		}
		count++
		logSum += math.Log(ratio)
		if ratio < worst {
			worst, worstCase = ratio, workload.Name
		}
	}
	if count == 0 {
		return nil
	}
	_, err := fmt.Fprintf(w, "\nsavina, fastest other framework / troupe: geometric mean %.2f of %d workloads, worst %.2f in %s\n",
		math.Exp(logSum/float64(count)), count, worst, worstCase)
	return err
}
