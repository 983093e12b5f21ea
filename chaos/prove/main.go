// SPDX-License-Identifier: MIT

// Command prove runs every layer of the proofs and writes what came of it to
// tmp/prove.md. It must be run in the root of the repository.
//
//	go run ./chaos/prove                  everything, about 90 minutes
//	go run ./chaos/prove -only L3         real processes, 26 minutes
package main

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// plan is the command line.
type plan struct {
	seeds, coreSeeds, runs int
	coreLength, duration   time.Duration
	rate                   int
	label, out             string
	only                   *regexp.Regexp
}

func main() {
	var p plan
	flag.IntVar(&p.seeds, "seeds", 2000, "seeds of the simulation of whole nodes")
	flag.IntVar(&p.coreSeeds, "core-seeds", 2000, "seeds of the simulation of the core")
	flag.DurationVar(&p.coreLength, "core-length", 9*time.Minute, "virtual time of faults for each of those")
	flag.IntVar(&p.runs, "runs", 3, "runs of real processes; every third is on PostgreSQL, if that is installed")
	flag.DurationVar(&p.duration, "duration", 5*time.Minute+45*time.Second, "length of each of them; one more with the default lease has three quarters of that")
	flag.IntVar(&p.rate, "rate", 2600, "operations per second of each of them")
	flag.StringVar(&p.label, "label", "full", "what kind of run the report says this is")
	flag.StringVar(&p.out, "o", "tmp/prove.md", "the report")
	pattern := flag.String("only", "", "run only the steps whose titles match, and keep the rest of the report")
	flag.Parse()
	var err error
	if p.only, err = regexp.Compile(*pattern); err != nil {
		fmt.Fprintln(os.Stderr, "prove:", err)
		os.Exit(2)
	}
	if err := p.prove(); err != nil {
		fmt.Fprintln(os.Stderr, "prove:", err)
		os.Exit(1)
	}
}

// step is one command of a proof and what the report keeps of its output.
type step struct {
	title string
	args  []string
	keep  func(text []byte) string
}

var (
	totals     = regexp.MustCompile(`total: .*|^ok .*|^FAIL.*|^\s+I\d+: .*|^panic: .*|seed \d+:.*`)
	states     = regexp.MustCompile(`^ok .*|^FAIL.*|--- (PASS|FAIL).*|\d+ states.*`)
	violations = regexp.MustCompile(`^ok .*|^FAIL.*|I\d+: .*`)
	everything = regexp.MustCompile(`.+`)
	skipped    = regexp.MustCompile(`(?m)^SKIPPED: `) // by chaos
)

// table lists the fault classes of "Failover" in docs/reference/benchmarks/cluster.md, which are measured
// with a lease of 5 s.
const table = "kill,kill-leader,stop-half-ttl,stop-three-ttl,fsync-hang,one-way-out,one-way-in,drain,power-cut-all"

func (p plan) steps() []step {
	test := func(pkg, run string, args ...string) []string {
		return append([]string{"go", "test", "-count=1", "-v", "-timeout", "90m", "-run", run, pkg}, args...)
	}
	list := []step{
		{"L1: exhaustive search over the core", []string{"go", "test", "-count=1", "-v", "./internal/tests/model"}, lines(states)},
		{"L2: the core in one goroutine", test("./internal/tests/coresim", "TestSeeds", "-seeds", fmt.Sprint(p.coreSeeds), "-length", p.coreLength.String(), "-shrink", "0"), lines(totals)},
		{"L2: the core in one goroutine: the same seed is the same run; wall clocks; rules left out", test("./internal/tests/coresim", "TestRepro|TestWall|TestRules"), lines(states)},
		{"L2: metastore with the real raft in virtual time", test("./internal/cluster/metastore", "TestSimulation", "-sim.seeds", fmt.Sprint(max(3, p.seeds/20))), metastoreRuns},
		{"L2: whole nodes, raft, documents in virtual time", test("./internal/tests/sim", "TestSeeds", "-seeds", fmt.Sprint(p.seeds), "-shrink", "0"), lines(totals)},
		{"L2: shards that send to each other while they move", test("./internal/tests/sim", "TestDesks", "-seeds", fmt.Sprint(p.seeds), "-shrink", "0"), lines(totals)},
		{"L2: the same, with nodes that learn late what the others know", test("./internal/tests/sim", "TestLate", "-seeds", fmt.Sprint(p.seeds), "-shrink", "0"), lines(totals)},
		{"L2: whole nodes under load", test("./internal/tests/sim", "TestLoad", "-seeds", fmt.Sprint(p.seeds), "-shrink", "0"), lines(totals)},
	}
	real := func(title string, duration time.Duration, rate int, args ...string) {
		n := len(list)
		page := filepath.Join(os.TempDir(), fmt.Sprintf("chaos-%d.html", n))
		list = append(list, step{
			"L3: real processes, " + title,
			append([]string{"go", "run", "./chaos", "-duration", duration.String(), "-every", "500ms", "-rate", fmt.Sprint(rate), "-json", "-report", page}, args...), realRun,
		})
	}
	for i := range p.runs {
		seed := fmt.Sprint(i + 1)
		if i%3 == 2 {
			real("seed "+seed+", PostgreSQL", p.duration, p.rate, "-seed", seed, "-db", "postgres")
		} else {
			real("seed "+seed, p.duration, p.rate, "-seed", seed)
		}
	}
	if p.runs > 0 { // half the load: the bounds are not those of a machine with too much to do
		real("the table of unavailability with the default lease", p.duration*3/4, p.rate/2, "-seed", "100", "-ttl", "5s", "-pairs", "0", "-faults", table)
		list = append(list, step{"L3: durable messages", []string{"go", "run", "./chaos/letters", "-duration", p.duration.String(), "-seed", "1"}, lines(everything)})
	}
	return append(list, step{"L4: mutants", []string{"go", "run", "./chaos/mutants"}, lines(everything)})
}

func (p plan) prove() error {
	r := &report{path: p.out, label: p.label, commit: capture("git", "describe", "--always", "--dirty")}
	failed := 0
	var steps []step
	for _, s := range p.steps() {
		r.titles = append(r.titles, s.title)
		if p.only.MatchString(s.title) {
			steps = append(steps, s)
		}
	}
	begin := time.Now()
	var real []byte
	verdictOfAll := "passed"
	for n, s := range steps {
		fmt.Printf("== %d of %d, after %v: %s\n   %s\n", n+1, len(steps), time.Since(begin).Round(time.Second), s.title, strings.Join(s.args, " "))
		started := time.Now()
		text, err := watched(s.args)
		verdict := "passed"
		switch {
		case err != nil:
			failed++
			verdict = "FAILED"
		case skipped.Match(text):
			verdict = "skipped"
		}
		fmt.Printf("   %s in %v\n", verdict, time.Since(started).Round(time.Second))
		// After every step: a run that is interrupted has its report, too.
		if err := r.put(s, text, verdict, time.Since(started)); err != nil {
			return err
		}
		if strings.HasPrefix(s.title, "L3: real processes") {
			if err := os.WriteFile(filepath.Join(os.TempDir(), fmt.Sprintf("chaos-run-%d.log", n+1)), text, 0o600); err != nil {
				return err
			}
			real = append(append(real, text...), '\n')
			if err != nil {
				verdictOfAll = verdict
			}
			all := step{"L3: all runs together", []string{"go", "run", "./chaos/prove", "-only", "L3"}, together}
			if err := r.put(all, real, verdictOfAll, time.Since(begin)); err != nil {
				return err
			}
			fmt.Print(together(real))
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d steps failed; see %s", failed, p.out)
	}
	return nil
}

// watched runs a command and returns its output. What it says on the way is
// printed as it comes, one line in a few seconds.
func watched(args []string) ([]byte, error) {
	var all bytes.Buffer
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = append(cmd.Environ(), "TROUPE_TEST_LONG=1")
	cmd.Stdout = io.MultiWriter(&all, &ticker{every: 10 * time.Second})
	cmd.Stderr = cmd.Stdout
	err := cmd.Run()
	return all.Bytes(), err
}

// ticker prints the newest line now and then.
type ticker struct {
	every time.Duration
	last  time.Time
}

// Write implements io.Writer.
func (t *ticker) Write(b []byte) (int, error) {
	if time.Since(t.last) >= t.every {
		line, _, _ := bytes.Cut(bytes.TrimSpace(b), []byte("\n"))
		fmt.Printf("   %.160s\n", line)
		t.last = time.Now()
	}
	return len(b), nil
}
