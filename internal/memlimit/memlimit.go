// SPDX-License-Identifier: MIT

// Package memlimit finds out how much more memory the process may use.
package memlimit

import (
	"io/fs"
	"math"
	"os"
	"path"
	"runtime"
	"runtime/metrics"
	"strconv"
	"strings"
)

// Room returns the bytes that the process can add to its heap, and the limit that bounds them:
// GOMEMLIMIT, or on Linux the limit of its cgroup, of its data segment, or of the machine. Without a
// known limit, both are close to math.MaxInt64. Room runs a garbage collection and waits for it.
func Room() (room, limit int64) {
	runtime.GC()
	samples := []metrics.Sample{
		{Name: "/gc/gomemlimit:bytes"},
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
	}
	metrics.Read(samples)
	value := func(i int) int64 { return int64(min(samples[i].Value.Uint64(), math.MaxInt64)) }
	soft, live, used := value(0), value(1), value(2)-value(3)-value(4)
	root := os.DirFS("/")
	room, limit = soft-used, soft
	lower := func(hard, used int64) {
		if hard < soft { // the collector does not know this limit, and lets the heap double
			used += live
		}
		if hard-used < room {
			room, limit = hard-used, hard
		}
	}
	lower(systemLimit(root), used)
	if mapped := number(root, "proc/self/status", "VmData:", 1<<10); mapped != math.MaxInt64 {
		// This limit counts address space, of which the heap can use its idle part again.
		lower(number(root, "proc/self/limits", "Max data size", 1), mapped-value(3)-value(4))
	}
	return room, limit
}

// number returns the number after a label in a file, or math.MaxInt64. Systems other than Linux lack
// the files, and "max" is no number.
func number(root fs.FS, file, label string, unit int64) int64 {
	data, _ := fs.ReadFile(root, file)
	_, rest, _ := strings.Cut(string(data), label)
	if words := strings.Fields(rest); len(words) > 0 {
		if n, err := strconv.ParseInt(words[0], 10, 64); err == nil && n > 0 {
			return n * unit
		}
	}
	return math.MaxInt64
}

// systemLimit returns the smallest limit of the machine and of the cgroups of the process.
func systemLimit(root fs.FS) int64 {
	limit := number(root, "proc/meminfo", "MemTotal:", 1<<10)
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")
		mount, file := "sys/fs/cgroup", "memory.max"
		if strings.Contains(controllers, "memory") {
			mount, file = "sys/fs/cgroup/memory", "memory.limit_in_bytes"
		} else if controllers != "" {
			continue
		}
		// A parent may have the limit, and a container sees its own group at the top.
		for group = path.Join("/", group); ; group = path.Dir(group) {
			if limit = min(limit, number(root, path.Join(mount, group, file), "", 1)); group == "/" {
				break
			}
		}
	}
	return limit
}
