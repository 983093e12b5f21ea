// SPDX-License-Identifier: MIT

// Test runs the short tests of the library. It is "make test", and needs neither make nor a shell:
//
//	go -C tools run ./cmd/test [-list] [-with PROGRAM] [-- flags of go test]
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"
)

func main() {
	root := flag.String("root", "..", "top of the repository")
	list := flag.Bool("list", false, "only print the packages")
	program := flag.String("with", "go", "the `program` whose test command runs the packages, such as cmd/reuse")
	flag.Parse()
	began := time.Now()
	packages, err := testedPackages(*root, runtime.GOOS)
	if err != nil {
		fmt.Fprintln(os.Stderr, "test:", err)
		os.Exit(1)
	}
	if *list {
		fmt.Println(strings.Join(packages, "\n"))
		return
	}
	err = run(*program, *root, packages, flag.Args())
	reportOmissions()
	if err != nil {
		fmt.Printf("make test: FAILED in %.0f s (%v)\n", time.Since(began).Seconds(), err)
		os.Exit(1)
	}
	fmt.Printf("make test: PASSED in %.0f s\n", time.Since(began).Seconds())
}

// run tests two packages per CPU, because short tests spend much of their time waiting. The slowest package
// takes 90 s, and over 3 min on an overloaded machine. At the timeout, go test names the tests that still run.
func run(program, root string, packages, flags []string) error {
	args := []string{"test", "-vet=off", "-timeout=10m", "-short", fmt.Sprint("-p=", 2*runtime.NumCPU())}
	cmd := exec.Command(program, slices.Concat(args, flags, packages)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = root, os.Stdout, os.Stderr
	return cmd.Run()
}

func reportOmissions() {
	if runtime.GOOS != "linux" {
		fmt.Println("NOT RUN: the packages that are tested only on Linux (see docs/contributing/checks.md)")
		return
	}
	for _, store := range []struct{ variable, tests string }{
		{"TROUPE_TEST_POSTGRES", "the PostgreSQL store tests in orm/postgres"},
		{"TROUPE_TEST_MYSQL", "the MySQL store tests in orm/mysql"},
	} {
		if os.Getenv(store.variable) == "" {
			fmt.Printf("SKIPPED: %s, because %s is not set (see docs/contributing/checks.md)\n", store.tests, store.variable)
		}
	}
	fmt.Println("NOT RUN: the MongoDB store tests; make databases runs them")
}
