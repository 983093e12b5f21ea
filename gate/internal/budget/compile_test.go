// SPDX-License-Identifier: MIT

package budget

import (
	"bytes"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	_ "github.com/troupe-go/troupe/internal/nocache"
)

// TestCompiledFunctions bounds the functions that the compiler generates for a package that uses the
// public types. "Compile time" in docs/contributing/tests.md explains how to lower a count.
func TestCompiledFunctions(t *testing.T) {
	for name, budget := range map[string]int{"node": 600, "actor": 770, "server": 710} {
		t.Run(name, func(t *testing.T) {
			listing, err := exec.CommandContext(t.Context(), "go", "build", "-gcflags=-S", "./testdata/"+name).CombinedOutput()
			require.NoError(t, err, "%s", listing)
			count := bytes.Count(listing, []byte(" STEXT"))
			t.Logf("%d functions", count)
			require.Positive(t, count, "the format of the assembly listing has changed")
			require.LessOrEqual(t, count, budget)
		})
	}
}
