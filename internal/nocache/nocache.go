// SPDX-License-Identifier: MIT

// Package nocache keeps a plain go test from caching the result of the test binary that imports it.
//
// The go command notices only the files that a test opens itself, in its own module. A test imports this
// package if it reads files of another module, starts a program, or uses a database server. The make
// targets still reuse its result, because tools/cmd/reuse traces those inputs.
package nocache

import (
	"os"
	"slices"
	"strings"
)

// The go command caches a result only if the binary has written the log of its inputs.
func init() { //nolint:gochecknoinits // the flag must be gone before package testing reads it
	os.Args = slices.DeleteFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "-test.testlogfile=") })
}
