// SPDX-License-Identifier: MIT

package ballast

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// File is a ballast. It is not safe for concurrent use. Its methods block on the
// disk.
type File struct{ path string }

// In returns the ballast of a directory, which may not exist yet.
func In(dir string) File { return File{filepath.Join(dir, "ballast")} }

// Held reports whether the ballast is there, of any size.
func (f File) Held() bool {
	info, err := os.Stat(f.path)
	return err == nil && info.Size() > 0
}

// Fill makes the ballast. Its blocks are really taken, and on the disk.
func (f File) Fill(size int64) error {
	file, err := os.OpenFile(f.path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("create the ballast file: %w", err)
	}
	err = allocate(file, size)
	if errors.Is(err, errors.ErrUnsupported) {
		err = write(file, size)
	}
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return errors.Join(fmt.Errorf("create the ballast file: %w", err), f.Free())
	}
	return nil
}

// write fills the file with what no file system can make smaller.
func write(file *os.File, size int64) error {
	block := make([]byte, 1<<20)
	_, _ = rand.Read(block) // never fails, see crypto/rand
	for size > 0 {
		n, err := file.Write(block[:min(size, int64(len(block)))])
		if err != nil {
			return err
		}
		size -= int64(n)
	}
	return nil
}

// Free deletes the ballast, if it is there.
func (f File) Free() error {
	if err := os.Remove(f.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("delete the ballast file: %w", err)
	}
	return nil
}
