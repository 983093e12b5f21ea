// SPDX-License-Identifier: MIT

package main

// The go command already knows whether a test binary has changed, and replays a cached result without
// linking the binary. But it checks only the files that the test process itself opens in its own module.
//
// Reuse therefore starts each test binary through go test -exec, and writes the log of inputs that the
// go command expects from the binary. That log names the record in place of all files. Before the next
// go test, reuse deletes the outdated records, and the go command runs those packages again.

import (
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const testBinaryMode = "test-binary"

// ownPackage cannot be traced, because its tests start tracers.
const ownPackage = "tools/cmd/reuse"

// runGoTest runs go test for the packages whose binaries or inputs have changed.
func runGoTest(args []string) error {
	c, err := findCheckout()
	if err != nil {
		return err
	}
	configuration, err := currentConfiguration()
	if err != nil {
		report("cannot reuse results: %v", err)
		return attach(slices.Concat([]string{"go", "test", "-count=1"}, args)).Run()
	}
	if err := c.validateAll(testRecords); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	// The value of -exec is a part of the go command's cache key. With the root in it, two checkouts
	// never use each other's records.
	wrapper := fmt.Sprintf(`-exec="%s" %s %s`, self, testBinaryMode, digest(configuration, c.root))
	return attach(slices.Concat([]string{"go", "test", wrapper}, args)).Run()
}

// runTestBinary is called by go test, in the package's folder.
func runTestBinary(configuration string, command []string) error {
	if len(command) == 0 {
		return errors.New("no test binary")
	}
	c, err := findCheckout()
	if err != nil {
		return err
	}
	binary, flags := command[0], command[1:]
	goLog := filepath.Join(filepath.Dir(binary), "testlog.txt")
	name := c.relative(c.dir)
	if name == ownPackage {
		return attach(slices.Concat([]string{binary, "-test.testlogfile=" + goLog}, flags)).Run()
	}
	if slices.ContainsFunc(flags, func(flag string) bool { return strings.HasPrefix(flag, "-test.count=") }) {
		return attach(command).Run() // the go command does not cache such a run
	}
	build, err := buildinfo.ReadFile(binary)
	if err != nil {
		return err
	}
	// The build settings distinguish binaries with -race or with build tags. A run with another
	// configuration replaces the record, which ends the earlier result.
	lastingFlags := slices.DeleteFunc(slices.Clone(flags), goWorkFolder.MatchString)
	file := c.recordFile(testRecords, name, fmt.Sprint(build.GoVersion, build.Settings, lastingFlags))
	recorded, err := c.runAndRecord(command, record{Name: name, Configuration: configuration}, file)
	if !recorded {
		return err // without a log, the go command caches nothing
	}
	// Of all entries of the log, only chdir makes the go command check a path outside the test's module.
	return os.WriteFile(goLog, []byte("# test log\nchdir "+file+"\n"), 0o644)
}
