// SPDX-License-Identifier: MIT

package mq

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

// smallDisk returns the folder of a volume of 32 MiB.
func smallDisk(t *testing.T) string {
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=32m"); err != nil {
		t.Skip("a small volume needs root: ", err)
	}
	t.Cleanup(func() { require.NoError(t, syscall.Unmount(dir, syscall.MNT_DETACH)) })
	return dir
}

// TestPowerCut: the power fails while messages are in flight, and the disk keeps only synced data. Each message
// that has left its sender's outbox is in the stream.
func TestPowerCut(t *testing.T) {
	dir := t.TempDir()
	disk, file := filepath.Join(dir, "disk"), filepath.Join(dir, "file")
	require.NoError(t, os.Mkdir(disk, 0o700))
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	require.NoError(t, os.Truncate(file, 128<<20))
	run := func(line ...string) error {
		out, err := exec.CommandContext(t.Context(), line[0], line[1:]...).CombinedOutput()
		if err != nil {
			t.Logf("%v: %v: %s", line, err, out)
		}
		return err
	}
	if run("mkfs.ext4", "-q", "-F", file) != nil || run("mount", "-o", "loop", file, disk) != nil {
		t.Skip("ext4 on a loop device needs root and e2fsprogs")
	}
	t.Cleanup(func() { require.NoError(t, syscall.Unmount(disk, syscall.MNT_DETACH)) })
	p := newPlace(t, Config{DataDir: filepath.Join(disk, "queue"), MaxBytes: 16 << 20})
	defer p.stop() // before the disk is unmounted
	p.waiting.Store(true)
	p.ready()
	previous := file
	for round := range int64(3) {
		p.write(1, 10+round, "wait")
		require.True(t, assertSoon(func() bool { // the database has it no longer
			box, ok, err := p.db.StoredOutbox(t.Context(), troupe.ID("box", 1))
			return err == nil && ok && len(box.Out) == 0 && box.Sent == uint64(round+1)
		}))
		cutPower(t, disk)
		p.crash()
		require.NoError(t, syscall.Unmount(disk, 0))
		// A mount namespace that another program has created meanwhile keeps the failed file system alive, and
		// mount would reuse its loop device for the same file.
		image := fmt.Sprint(file, round)
		require.NoError(t, run("cp", "--sparse=always", previous, image))
		require.NoError(t, run("mount", "-o", "loop", image, disk))
		previous = image
		p.start()
	}
	p.waiting.Store(false)
	for round := range int64(3) {
		p.want(10+round, "wait")
	}
}

// cutPower makes an ext4 lose what was not synced, and its journal's buffers.
func cutPower(t *testing.T, folder string) {
	const shutdown, withoutLog = 0x8004587d, 2
	dir, err := os.Open(folder)
	require.NoError(t, err)
	how := uint32(withoutLog)
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, dir.Fd(), shutdown, uintptr(unsafe.Pointer(&how)))
	require.Zero(t, errno)
	require.NoError(t, dir.Close())
}
