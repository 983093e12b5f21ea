// SPDX-License-Identifier: MIT

package userfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReadText(t *testing.T) {
	name := filepath.Join(t.TempDir(), "file")
	for _, saved := range []string{"a李\n", "\ufeffa李\r\n", "a李\r", "\xff\xfea\x00\x4e\x67\n\x00", "\xfe\xff\x00a\x67\x4e\x00\n", "a\x00\x4e\x67\n\x00"} {
		require.NoError(t, os.WriteFile(name, []byte(saved), 0o600))
		text, err := ReadText(name, int64(len(saved)))
		require.NoError(t, err)
		require.Equal(t, "a李\n", string(text), "%q", saved)
	}
	_, err := ReadText(name, 5)
	require.ErrorContains(t, err, "6 bytes, the limit is 5")
}
