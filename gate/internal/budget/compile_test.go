// SPDX-License-Identifier: MIT

package budget

import (
	"bytes"
	"os/exec"
	"regexp"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestCompiledFunctions bounds the functions that the compiler generates for a package that uses the
// public types. "Compile time" in docs/contributing/tests.md explains how to lower a count.
func TestCompiledFunctions(t *testing.T) {
	for name, budget := range map[string]int{"node": 600, "actor": 770, "server": 710, "rooms": 1400} {
		t.Run(name, func(t *testing.T) {
			count := bytes.Count(assemblyOf(t, name), []byte(" STEXT"))
			t.Logf("%d functions", count)
			require.Positive(t, count, "the format of the assembly listing has changed")
			require.LessOrEqual(t, count, budget)
		})
	}
}

// TestTypedLayersStayThin bounds the bytes of machine code that a game with rooms compiles from three generic
// libraries. The budgets allow for the longer code of other architectures.
func TestTypedLayersStayThin(t *testing.T) {
	listing := assemblyOf(t, "rooms")
	for library, budget := range map[string]int{"gate/room": 40_000, "matchmaking": 22_000, "orm": 17_000} {
		function := regexp.MustCompile(`(?m)^github\.com/troupe-go/troupe/` + library + `\..* STEXT.* size=(\d+)`)
		total := 0
		for _, match := range function.FindAllSubmatch(listing, -1) {
			size, err := strconv.Atoi(string(match[1]))
			require.NoError(t, err)
			total += size
		}
		t.Logf("%s: %d bytes", library, total)
		require.Positive(t, total, "the format of the assembly listing has changed")
		require.LessOrEqual(t, total, budget, "move the logic of %s out of its generic code", library)
	}
}

// assemblyOf compiles a package in testdata, and returns its assembly listing.
func assemblyOf(t *testing.T, name string) []byte {
	t.Helper()
	listing, err := exec.CommandContext(t.Context(), "go", "build", "-gcflags=-S", "./testdata/"+name).CombinedOutput()
	require.NoError(t, err, "%s", listing)
	return listing
}
