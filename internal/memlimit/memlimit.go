// SPDX-License-Identifier: MIT

// Package memlimit finds out how much more memory the process may use, and keeps a server within
// its limit.
package memlimit

import (
	"cmp"
	"io/fs"
	"math"
	"os"
	"runtime"
	"runtime/metrics"
	"strconv"
	"strings"
)

// System returns the memory limit of the process's cgroup or of the machine. Without a known limit, it is close to math.MaxInt64.
func System() int64 { return systemLimit(os.DirFS("/")) }

// Room returns the bytes that the process can add to its heap, and the limit that bounds them:
// GOMEMLIMIT, or on Linux the limit of its cgroup, of its data segment, or of the machine. Without a
// known limit, both are close to math.MaxInt64. Room runs a garbage collection and waits for it.
func Room() (room, limit int64) { return roomIn(os.DirFS("/")) }

func roomIn(root fs.FS) (room, limit int64) {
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
		// An emulated kernel can report less than that part.
		lower(number(root, "proc/self/limits", "Max data size", 1), max(mapped-value(3)-value(4), 0))
	}
	return room, limit
}

// number returns the number after a label in a file, or math.MaxInt64. Systems other than Linux lack
// the files, and "max" is no number. An emulated kernel reports 0 for what it does not know.
func number(root fs.FS, file, label string, unit int64) int64 {
	data, _ := fs.ReadFile(root, file)
	return cmp.Or(numberIn(string(data), label, unit), math.MaxInt64)
}

func numberIn(text, label string, unit int64) int64 {
	_, rest, _ := strings.Cut(text, label)
	line, _, _ := strings.Cut(rest, "\n")
	if words := strings.Fields(line); len(words) > 0 {
		if n, err := strconv.ParseInt(words[0], 10, 64); err == nil && n >= 0 {
			return n * unit
		}
	}
	return math.MaxInt64
}

func machineMemory(root fs.FS) int64 { return number(root, "proc/meminfo", "MemTotal:", 1<<10) }

// systemLimit returns the smallest limit of the machine and of the cgroups of the process.
func systemLimit(root fs.FS) int64 {
	limit := machineMemory(root)
	for _, group := range cgroups(root) {
		limit = min(limit, group.limit(root))
	}
	return limit
}
