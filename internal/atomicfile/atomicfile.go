// SPDX-License-Identifier: MIT

// Package atomicfile replaces small files in one step. A reader, or a crash, sees either the old or the new content.
package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Write replaces the file at path, and creates its directory. Only the owner can read them.
func Write(path string, data []byte) error { return replace(path, data, 0o600, 0o700) }

// WriteMode is Write for a file with the given permissions. All users can list a new directory.
func WriteMode(path string, data []byte, mode fs.FileMode) error {
	return replace(path, data, mode, 0o755)
}

func replace(path string, data []byte, mode, dirMode fs.FileMode) error {
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, dirMode); err != nil {
		return err
	}
	f, err := os.CreateTemp(dir, "."+filepath.Base(path)+"-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.Write(data)
	if err := errors.Join(err, chmod(f, mode), f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}

// chmod skips the mode that CreateTemp has set, because some mounted file systems refuse any change.
func chmod(f *os.File, mode fs.FileMode) error {
	if mode == 0o600 {
		return nil
	}
	return f.Chmod(mode)
}
