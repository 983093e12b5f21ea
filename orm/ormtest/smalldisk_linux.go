// SPDX-License-Identifier: MIT

package ormtest

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// smallDisk returns a folder on a disk that is half full, and a function that
// makes room on it.
func smallDisk(t *testing.T) (dir string, makeRoom func()) {
	t.Helper()
	if os.Getuid() != 0 {
		t.Skip("mounting a small tmpfs requires root")
	}
	dir = t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=8m"); err != nil {
		t.Skipf("mount: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	ballast := filepath.Join(dir, "ballast")
	if err := os.WriteFile(ballast, make([]byte, 5<<20), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir, func() {
		if err := os.Remove(ballast); err != nil {
			t.Fatal(err)
		}
	}
}
