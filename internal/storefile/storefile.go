// SPDX-License-Identifier: MIT

// Package storefile creates database files atomically. An empty or short file is therefore an
// incomplete copy, and never the result of a crash during the first start.
package storefile

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"go.etcd.io/bbolt"
)

// ErrIncomplete reports a file that is empty, truncated, or not a database.
var ErrIncomplete = errors.New("incomplete or damaged copy")

// Incomplete returns ErrIncomplete with its cause and the remedy.
func Incomplete(cause error) error {
	return fmt.Errorf("%w: %w; copy the backup again, or delete the file to start without data", ErrIncomplete, cause)
}

// CheckNotEmpty fails if path is a file of 0 bytes.
func CheckNotEmpty(path string) error {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Size() == 0 {
		return fmt.Errorf("%s: %w", path, Incomplete(errors.New("the file is empty")))
	}
	return nil
}

// Create calls write with a temporary name and links that file to path, unless path exists. Several
// processes may call it concurrently.
func Create(path string, write func(temporary string) error) error {
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return nil // opening the file reports any other error
	}
	temporary := path + ".new-" + rand.Text()[:8]
	defer os.Remove(temporary)
	if err := write(temporary); err != nil {
		return err
	}
	// The link fails if another process was first, or if the file system has no hard links. In the
	// second case, the caller creates the file in place.
	_ = os.Link(temporary, path)
	return nil
}

// CreateBolt is Create for a bbolt database.
func CreateBolt(path string) error {
	return Create(path, func(temporary string) error {
		db, err := bbolt.Open(temporary, 0o600, nil)
		if err != nil {
			return err
		}
		return db.Close()
	})
}

// MakePrivate removes the permissions of the group and of others from an existing file. A file keeps its mode if it
// belongs to another user, or its file system has no modes: the game must still start on such a volume.
func MakePrivate(path string) {
	const groupAndOthers = 0o077
	info, err := os.Stat(path)
	if err == nil && info.Mode().IsRegular() && info.Mode()&groupAndOthers != 0 {
		_ = os.Chmod(path, info.Mode()&^groupAndOthers)
	}
}
