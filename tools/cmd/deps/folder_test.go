// SPDX-License-Identifier: MIT

package main

import (
	"path/filepath"
	"testing"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

// TestFolder takes every module from the folder that `make package` writes.
func TestFolder(t *testing.T) {
	long(t, "packs and installs all modules")
	root := filepath.Join("..", "..", "..")
	folder := filepath.Join(t.TempDir(), "modules")
	if err := writeFolder(root, folder); err != nil {
		t.Fatal(err)
	}
	dirs, err := repo.Public(root)
	if err != nil {
		t.Fatal(err)
	}
	if err := getAll(t.TempDir(), folder, dirs, "latest"); err != nil {
		t.Fatal(err)
	}
}
