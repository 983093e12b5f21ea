// SPDX-License-Identifier: MIT

// Package testlevel assigns a test to one of three levels. Each level includes the ones before it.
//
//	quick    go test -short                make test
//	landing  go test                       make test LEVEL=landing
//	long     TROUPE_TEST_LONG=1 go test    make test LEVEL=long
//
// A test that calls none of these functions is quick. docs/contributing/tests.md says which level a test belongs to.
package testlevel

import (
	"os"
	"testing"
)

const longVariable = "TROUPE_TEST_LONG"

// Landing skips the test under -short.
func Landing(tb testing.TB, reason string) {
	tb.Helper()
	if testing.Short() {
		tb.Skipf("%s: run it without -short", reason)
	}
}

// Long skips the test unless the long tests were requested.
func Long(tb testing.TB, reason string) {
	tb.Helper()
	if !IsLong() {
		tb.Skipf("%s: run it with %s=1 and without -short", reason, longVariable)
	}
}

// IsLong reports whether the long tests were requested. A test uses it to choose its size.
func IsLong() bool { return os.Getenv(longVariable) == "1" && !testing.Short() }
