// SPDX-License-Identifier: MIT

package memlimit

import (
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// A reading is the memory of the Go runtime, in bytes.
type reading struct {
	limit    int64 // the soft limit; math.MaxInt64 without one
	resident int64 // all memory that the runtime has not returned to the system
	overhead int64 // the part of resident outside of the heap, such as stacks
	objects  int64 // live and dead
	live     int64 // at the last collection
	free     int64 // pages of the heap without objects

	collections uint64
}

// needed returns the memory that no collection can free.
func (m reading) needed() int64 { return m.live + m.overhead }

// garbage returns the most that a collection can free.
func (m reading) garbage() int64 { return max(m.objects-m.live, 0) }

func readRuntime() reading {
	samples := []metrics.Sample{
		{Name: "/gc/gomemlimit:bytes"},
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/memory/classes/heap/unused:bytes"},
		{Name: "/gc/cycles/total:gc-cycles"},
	}
	metrics.Read(samples)
	value := func(i int) int64 { return int64(min(samples[i].Value.Uint64(), math.MaxInt64)) }
	m := reading{limit: value(0), live: value(1), resident: value(2) - value(3), objects: value(5), collections: samples[7].Value.Uint64()}
	m.free = value(4)
	m.overhead = m.resident - m.free - m.objects - value(6)
	return m
}

// goRuntime has the operations of a Guard that affect the whole process.
type goRuntime interface {
	read() reading
	// limitInEnvironment reports whether GOMEMLIMIT is set. A reading does not show the value "off".
	limitInEnvironment() bool
	setLimit(bytes int64)
	collect()
	// release collects, and returns the free memory to the system.
	release()
}

type thisRuntime struct{}

func (thisRuntime) read() reading            { return readRuntime() }
func (thisRuntime) limitInEnvironment() bool { return os.Getenv("GOMEMLIMIT") != "" }
func (thisRuntime) setLimit(bytes int64)     { debug.SetMemoryLimit(bytes) }
func (thisRuntime) collect()                 { runtime.GC() }
func (thisRuntime) release()                 { debug.FreeOSMemory() }
