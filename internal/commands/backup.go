// SPDX-License-Identifier: MIT

package commands

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
)

// WriteBackup writes the response to POST backup: the output of write, and then its SHA-256. A
// response that an error or a proxy has cut short lacks the sum.
func WriteBackup(w io.Writer, write func(io.Writer) error) error {
	sum := sha256.New()
	if err := write(io.MultiWriter(w, sum)); err != nil {
		return err
	}
	_, err := w.Write(sum.Sum(nil))
	return err
}

var errIncomplete = errors.New("the backup is incomplete, and was discarded; the server's log has the cause")

// backup creates the file only when it is complete, and never replaces a file: that could be the
// running database.
func backup(ctx context.Context, c *call) error {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM) // to delete the partial file
	defer stop()
	path := c.args[0]
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return cmp.Or(err, fmt.Errorf("%s exists; choose a new file name", path))
	}
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".partial-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	size, err := download(ctx, c, f)
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), path); err != nil {
		return err
	}
	return c.report(fmt.Sprintf("Wrote %s, %d bytes.", path, size))
}

func download(ctx context.Context, c *call, f *os.File) (size int64, err error) {
	body, err := c.Open(ctx, base+"/backup", Request{Why: c.why})
	if err != nil {
		return 0, err
	}
	defer body.Close()
	if size, err = io.Copy(f, body); err != nil {
		return 0, fmt.Errorf("the backup is incomplete, and was discarded: %w", err)
	}
	if size -= sha256.Size; size < 0 {
		return 0, errIncomplete
	}
	sum, want := sha256.New(), make([]byte, sha256.Size)
	if _, err := io.Copy(sum, io.NewSectionReader(f, 0, size)); err != nil {
		return 0, err
	}
	if _, err := f.ReadAt(want, size); err != nil {
		return 0, err
	}
	if !bytes.Equal(sum.Sum(nil), want) {
		return 0, errIncomplete
	}
	return size, errors.Join(f.Truncate(size), f.Sync())
}
