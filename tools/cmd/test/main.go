// SPDX-License-Identifier: MIT

// Test runs the quick tests of the library. It is "make test", and needs neither make, git nor a shell:
//
//	go -C tools run ./cmd/test [-landing] [-list] [-with PROGRAM] [-- flags of go test]
//
// It adds no build flags, so it shares its compiled packages with go run and with a plain go test.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"
)

type options struct {
	root    string
	program string   // runs "test" as the go command does
	landing bool     // include the tests of the landing check
	flags   []string // of go test
}

func main() {
	var o options
	flag.StringVar(&o.root, "root", "..", "top of the repository")
	flag.StringVar(&o.program, "with", "go", "the `program` whose test command runs the packages, such as cmd/reuse")
	flag.BoolVar(&o.landing, "landing", false, "add the models, simulations and other tests of the landing check")
	list := flag.Bool("list", false, "only print the packages")
	flag.Parse()
	o.flags = flag.Args()
	began := time.Now()
	packages, err := testedPackages(o.root, runtime.GOOS, o.landing)
	if err != nil {
		fmt.Fprintln(os.Stderr, "test:", err)
		os.Exit(1)
	}
	if *list {
		fmt.Println(strings.Join(packages, "\n"))
		return
	}
	counts, err := run(o, packages, os.Stdout)
	fmt.Printf("\n%s\n%s\n", strings.Join(omissions(o, runtime.GOOS), "\n"), counts)
	if err != nil {
		fmt.Printf("FAILED in %.0f s (%v)\n", time.Since(began).Seconds(), err)
		os.Exit(1)
	}
	fmt.Printf("PASSED in %.0f s\n", time.Since(began).Seconds())
}

// run tests two packages per CPU, because the tests spend much of their time waiting.
// At the timeout, go test names the tests that still run.
func run(o options, packages []string, out io.Writer) (tally, error) {
	args := []string{"test", "-json", "-vet=off", fmt.Sprint("-p=", 2*runtime.NumCPU())}
	if !o.landing {
		args = append(args, "-short")
	}
	cmd := exec.Command(o.program, slices.Concat(args, o.flags, packages)...)
	cmd.Dir, cmd.Stderr = o.root, os.Stderr
	if os.Getenv("GOGC") == "" {
		cmd.Env = append(cmd.Environ(), "GOGC=400") // the compiler then needs 12 % less CPU time
	}
	events, err := cmd.StdoutPipe()
	if err != nil {
		return tally{}, err
	}
	if err := cmd.Start(); err != nil {
		return tally{}, err
	}
	r := newReport(out, slices.Contains(o.flags, "-v"))
	readErr := r.read(events)
	return r.counts, errors.Join(cmd.Wait(), readErr)
}

// omissions names the tests that a run leaves out, each with the command that runs them.
func omissions(o options, system string) []string {
	if system != "linux" {
		return []string{"Not run: the packages that need Linux. Run make test there."}
	}
	var lines []string
	if !o.landing {
		lines = append(lines, "Not run: models, simulations, large matrices, examples and tests with several processes. Run: make test-landing")
	}
	for _, store := range []struct{ name, variable, dir string }{
		{"PostgreSQL", "TROUPE_TEST_POSTGRES", "orm/postgres"},
		{"MySQL", "TROUPE_TEST_MYSQL", "orm/mysql"},
	} {
		if os.Getenv(store.variable) == "" {
			lines = append(lines, fmt.Sprintf("Not run: tests on %s. Run: %s=ADDRESS go test ./%s", store.name, store.variable, store.dir))
		}
	}
	return append(lines,
		"Not run: tests on MongoDB clusters. Run: make databases SERVERS=mongodb",
		"Not run: the long tests. Run: make test-all",
	)
}
