// SPDX-License-Identifier: MIT

//go:build linux

package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"golang.org/x/sys/unix"
)

// A Disk is the path of a directory that has its own file system. Use it only inside Enter.
type Disk string

// CanCutPower reports whether disks are ext4 on loop devices, which needs root. Otherwise they are
// in memory.
func CanCutPower() bool {
	_, err := exec.LookPath("mkfs.ext4")
	_, loop := os.Stat("/dev/loop-control")
	return os.Getenv(inside) != asUser && err == nil && loop == nil
}

func (d Disk) image() string { return string(d) + ".disk" }

// Create mounts an empty file system of size bytes.
func (d Disk) Create(ctx context.Context, size int64) error {
	if err := os.MkdirAll(string(d), 0o700); err != nil {
		return err
	}
	if !CanCutPower() {
		return Run(ctx, "mount -t tmpfs -o size=%d tmpfs %s", size, d)
	}
	if err := errors.Join(os.WriteFile(d.image(), nil, 0o600), os.Truncate(d.image(), size), Run(ctx, "mkfs.ext4 -q -F %s", d.image())); err != nil {
		return err
	}
	return d.mount(ctx)
}

func (d Disk) mount(ctx context.Context) error { return Run(ctx, "mount -o loop %s %s", d.image(), d) }

// Unmount unmounts the disk of a node that has ended. It waits up to 2 s for the kernel to release
// the node's files.
func (d Disk) Unmount(ctx context.Context) error {
	err := Run(ctx, "umount %s", d)
	for try := 0; err != nil && try < 40; try++ {
		Pause(ctx, 50*time.Millisecond)
		err = Run(ctx, "umount %s", d)
	}
	return err
}

// Remove unmounts and deletes the disk.
func (d Disk) Remove(ctx context.Context) error {
	return errors.Join(d.Unmount(ctx), os.RemoveAll(string(d)), os.RemoveAll(d.image()))
}

// CutPower stops all writes, including those of the journal, so data that was not synced is lost.
// Kill the node then, and call RestorePower.
func (d Disk) CutPower() error {
	const ext4Shutdown, noLogFlush = 0x8004587d, 2 // EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH
	dir, err := os.Open(string(d))
	if err != nil {
		return err
	}
	if err := errors.Join(unix.IoctlSetPointerInt(int(dir.Fd()), ext4Shutdown, noLogFlush), dir.Close()); err != nil {
		return fmt.Errorf("cut the power of %s: %w", d, err)
	}
	return nil
}

// RestorePower mounts the disk again, as a machine does at its start.
func (d Disk) RestorePower(ctx context.Context) error {
	if err := d.Unmount(ctx); err != nil {
		return err
	}
	return d.mount(ctx)
}
