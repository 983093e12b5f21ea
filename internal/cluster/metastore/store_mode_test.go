// SPDX-License-Identifier: MIT

//go:build unix

package metastore

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/stretchr/testify/require"
)

func TestSnapshotsArePrivate(t *testing.T) {
	dir := t.TempDir()
	_, err := openSnapshots(dir, hclog.NewNullLogger())
	require.NoError(t, err)
	info, err := os.Stat(filepath.Join(dir, snapshotsDir))
	require.NoError(t, err)
	require.EqualValues(t, 0o700, info.Mode().Perm())
}
