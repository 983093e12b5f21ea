// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// diskBytes is the size of a node's own file system, most of it a hole.
const diskBytes = 2 << 30

// canCutPower reports whether nodes have an ext4 of their own each: there are loop devices.
func canCutPower() bool {
	_, err := exec.LookPath("mkfs.ext4")
	_, loop := os.Stat("/dev/loop-control")
	return err == nil && loop == nil
}

// withoutPower leaves out the fault that is not possible here.
func withoutPower(faults []string) []string {
	if canCutPower() || !slices.Contains(faults, "power") {
		return faults
	}
	fmt.Fprintln(os.Stderr, "no power cuts: they need mkfs.ext4 and loop devices")
	return slices.DeleteFunc(slices.Clone(faults), func(what string) bool { return what == "power" })
}

// makeDisk gives a new node its folder.
func (p *place) makeDisk(dir string) error {
	if err := os.MkdirAll(p.folder(dir), 0o700); err != nil || !canCutPower() {
		return err
	}
	file := p.folder(dir) + ".disk"
	if err := errors.Join(os.WriteFile(file, nil, 0o600), os.Truncate(file, diskBytes), command("mkfs.ext4 -q -F "+file)); err != nil {
		return err
	}
	return p.plugIn(dir)
}

func (p *place) plugIn(dir string) error {
	return command("mount -o loop " + p.folder(dir) + ".disk " + p.folder(dir))
}

// unplug takes the file system away, whose node has ended.
func (p *place) unplug(dir string) error {
	if !canCutPower() {
		return nil
	}
	var err error
	for range 40 {
		if err = command("umount " + p.folder(dir)); err == nil {
			return nil
		}
		time.Sleep(50 * time.Millisecond)
	}
	return err
}

// throwAway removes all that a node had on its disk.
func (p *place) throwAway(dir string) {
	_ = p.unplug(dir)
	_ = errors.Join(os.RemoveAll(p.folder(dir)), os.RemoveAll(p.folder(dir)+".disk")) // they are in the run's folder
}

// cutPower ends all nodes at once. Their disks have what was synced, and nothing else.
func (c *cluster) cutPower(ctx context.Context, away time.Duration) error {
	const shutdown, withoutLog = 0x8004587d, 2 // EXT4_IOC_SHUTDOWN, and not even the journal is written
	for _, n := range c.nodes {
		disk, err := os.Open(n.folder(c.o.dir))
		if err != nil {
			return err
		}
		err = errors.Join(unix.IoctlSetPointerInt(int(disk.Fd()), shutdown, withoutLog), disk.Close())
		if err != nil {
			return fmt.Errorf("cut the power of %s: %w", filepath.Base(n.folder(c.o.dir)), err)
		}
	}
	for _, n := range c.nodes {
		n.kill()
	}
	pause(ctx, away)
	for i, n := range c.nodes {
		if err := errors.Join(n.unplug(c.o.dir), n.plugIn(c.o.dir)); err != nil {
			return err
		}
		if err := c.launch(i, n.place); err != nil {
			return err
		}
	}
	return nil
}
