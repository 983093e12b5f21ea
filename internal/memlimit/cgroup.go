// SPDX-License-Identifier: MIT

package memlimit

import (
	"io/fs"
	"math"
	"path"
	"strings"
)

// A cgroup is the folder of a group with the memory controller.
type cgroup struct {
	dir string
	v1  bool
}

// cgroups returns the groups of the process and their visible ancestors, whose limits apply too.
func cgroups(root fs.FS) (all []cgroup) {
	text, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(text)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")
		mount, v1 := "sys/fs/cgroup", strings.Contains(controllers, "memory")
		if v1 {
			mount = "sys/fs/cgroup/memory"
		} else if controllers != "" {
			continue
		}
		for group = belowMount(root, mount, group); ; group = path.Dir(group) {
			all = append(all, cgroup{path.Join(mount, group), v1})
			if group == "/" {
				break
			}
		}
	}
	return all
}

// belowMount returns the end of a group's path that exists below mount. A container without a cgroup
// namespace sees the host's paths, but has its own group at the mount point.
func belowMount(root fs.FS, mount, group string) string {
	for group = path.Join("/", group); group != "/"; {
		if _, err := fs.Stat(root, path.Join(mount, group)); err == nil {
			break
		}
		_, rest, _ := strings.Cut(group[1:], "/")
		group = "/" + rest
	}
	return group
}

// limit returns the usage at which the kernel kills or stalls the group's processes, or math.MaxInt64.
func (g cgroup) limit(root fs.FS) int64 {
	read := func(file, label string) int64 { return number(root, path.Join(g.dir, file), label, 1) }
	if g.v1 { // memory.stat also has the limit of an ancestor that the container cannot see
		return min(read("memory.limit_in_bytes", ""), read("memory.stat", "hierarchical_memory_limit "))
	}
	return min(read("memory.max", ""), read("memory.high", ""))
}

// usage returns the memory of the group that the kernel cannot reclaim, or 0 if that is unknown. It
// omits the page cache, which fills any group that writes files. Files in a tmpfs count.
func (g cgroup) usage(root fs.FS) int64 {
	file, reclaimable := "memory.current", []string{"active_file", "inactive_file", "slab_reclaimable"}
	if g.v1 {
		file, reclaimable = "memory.usage_in_bytes", []string{"total_active_file", "total_inactive_file"}
	}
	used := number(root, path.Join(g.dir, file), "", 1)
	stat, err := fs.ReadFile(root, path.Join(g.dir, "memory.stat"))
	if used == math.MaxInt64 || err != nil {
		return 0
	}
	lines := "\n" + string(stat)
	for _, name := range reclaimable {
		if n := numberIn(lines, "\n"+name+" ", 1); n != math.MaxInt64 {
			used -= n
		}
	}
	if g.v1 { // v1 does not report which part of the kernel's memory is its cache of folders and inodes
		if kernel := number(root, path.Join(g.dir, "memory.kmem.usage_in_bytes"), "", 1); kernel != math.MaxInt64 {
			used -= kernel
		}
	}
	return max(used, 0)
}
