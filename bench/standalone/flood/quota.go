// SPDX-License-Identifier: MIT

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// quotaPeriod is the kernel's default, in microseconds.
const quotaPeriod = 100_000

// limitCPU moves a process into a new cgroup with a quota. Call remove after the process has ended.
func limitCPU(pid int, cpus float64) (remove func() error, err error) {
	mount, file := "/sys/fs/cgroup/cpu", "cpu.cfs_quota_us"
	if _, err := os.Stat("/sys/fs/cgroup/cgroup.controllers"); err == nil { // v2
		mount, file = "/sys/fs/cgroup", "cpu.max"
	}
	dir, err := os.MkdirTemp(mount, "troupe-flood")
	if err != nil {
		return nil, fmt.Errorf("-cpus needs permission to create a cgroup: %w", err)
	}
	remove = func() error { return os.Remove(dir) }
	err = os.WriteFile(filepath.Join(dir, file), fmt.Append(nil, int(cpus*quotaPeriod)), 0)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "cgroup.procs"), fmt.Append(nil, pid), 0)
	}
	if err != nil {
		return nil, errors.Join(err, remove())
	}
	return remove, nil
}
