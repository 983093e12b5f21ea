// SPDX-License-Identifier: MIT

package memlimit

import (
	"cmp"
	"io/fs"
	"math"
)

// A source is a memory limit that applies to the process.
type source interface {
	limit(root fs.FS) int64
	// usage returns the bytes that count toward the limit and cannot be reclaimed, or 0 if that is unknown.
	usage(root fs.FS) int64
}

// sources returns the cgroups with a limit, and the stated limit unless it is 0. If there is neither, it returns the
// machine, provided that its memory is known.
func sources(root fs.FS, stated int64) (all []source) {
	const unlimited = 1 << 62 // cgroup v1 shows a number close to math.MaxInt64
	total := min(machineMemory(root), unlimited)
	for _, group := range cgroups(root) {
		if group.limit(root) < total {
			all = append(all, group)
		}
	}
	if stated > 0 {
		all = append(all, statedLimit(stated))
	}
	if len(all) == 0 && total < unlimited {
		all = append(all, machine{})
	}
	return all
}

// machine is the memory of the whole machine, with its swap space.
type machine struct{}

func (machine) limit(root fs.FS) int64 {
	total, _ := readMeminfo(root)
	return total
}

func (machine) usage(root fs.FS) int64 {
	total, available := readMeminfo(root)
	return max(total-available, 0)
}

// readMeminfo returns math.MaxInt64 for an unknown value.
func readMeminfo(root fs.FS) (total, available int64) {
	data, _ := fs.ReadFile(root, "proc/meminfo")
	text := string(data)
	withSwap := func(memoryLabel, swapLabel string) int64 {
		memory, swap := numberIn(text, memoryLabel, 1<<10), numberIn(text, swapLabel, 1<<10)
		if memory == math.MaxInt64 || swap == math.MaxInt64 {
			return memory
		}
		return memory + swap
	}
	return cmp.Or(withSwap("MemTotal:", "SwapTotal:"), math.MaxInt64), withSwap("MemAvailable:", "SwapFree:")
}

// statedLimit is the operator's limit for this process alone.
type statedLimit int64

func (l statedLimit) limit(fs.FS) int64 { return int64(l) }

func (statedLimit) usage(root fs.FS) int64 {
	if used := number(root, "proc/self/status", "RssAnon:", 1<<10); used != math.MaxInt64 {
		return used
	}
	return 0
}
