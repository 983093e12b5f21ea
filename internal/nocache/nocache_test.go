// SPDX-License-Identifier: MIT

package nocache

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyTheImporterRunsAgain(t *testing.T) {
	var out []byte
	for range 2 {
		var err error
		out, err = exec.CommandContext(t.Context(), "go", "test", "-vet=off", "./testdata/plain", "./testdata/importer").CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	require.Regexp(t, `plain\s+\(cached\)`, string(out))
	require.Regexp(t, `importer\s+\d+\.\d+s`, string(out))
}
