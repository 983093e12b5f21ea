// SPDX-License-Identifier: MIT

package cputime

import (
	"io/fs"
	"os"
	"path"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// Throttles returns how often a CPU quota has stopped the process's cgroup or its ancestors. It
// supports cgroup v1 and v2 below /sys/fs/cgroup, and returns 0 elsewhere. It reads several files.
func Throttles() uint64 {
	if runtime.GOOS != "linux" {
		return 0
	}
	return throttles(os.DirFS("/"))
}

func throttles(root fs.FS) (count uint64) {
	mount, group := cpuGroup(root)
	// A container may have its own group at the mount point, and the folders of group then do not exist.
	for ; path.IsAbs(group); group = path.Dir(group) {
		count += readThrottles(root, path.Join(mount, group, "cpu.stat"))
		if group == "/" {
			break
		}
	}
	return count
}

// cpuGroup returns the mount point of the cpu controller and the process's group in it, or "".
func cpuGroup(root fs.FS) (mount, group string) {
	text, err := fs.ReadFile(root, "proc/self/cgroup")
	if err != nil {
		return "", ""
	}
	for line := range strings.Lines(string(text)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, name, _ := strings.Cut(rest, ":")
		switch {
		case slices.Contains(strings.Split(controllers, ","), "cpu"):
			return "sys/fs/cgroup/cpu", path.Clean(name)
		case controllers == "": // v2, unless a later line gives the controller to v1
			mount, group = "sys/fs/cgroup", path.Clean(name)
		}
	}
	return mount, group
}

// readThrottles returns 0 if the file or its counter is missing, as in a group without the cpu controller.
func readThrottles(root fs.FS, name string) uint64 {
	text, err := fs.ReadFile(root, name)
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(text), "nr_throttled ")
	number, _, _ := strings.Cut(rest, "\n")
	count, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return 0
	}
	return count
}
