// SPDX-License-Identifier: MIT

package overload

import (
	"runtime"
	"time"

	"github.com/troupe-go/troupe/internal/cputime"
)

// A Sample is one measurement by a goroutine that wakes once per SamplePeriod and then yields.
type Sample struct {
	// Yield is the wall time until the goroutine ran again.
	Yield time.Duration
	// CPUBefore and CPUAfter are the CPU time of the process around the yield, or 0 if it is unknown.
	CPUBefore, CPUAfter time.Duration
	// Throttled is the delay of the sample if the process has exhausted its CPU quota, and otherwise 0.
	Throttled time.Duration
}

// latency returns the scheduler latency: the part of the yield that the process has spent on other
// goroutines. It excludes the time in which a quota or other processes kept the process from running.
func (s Sample) latency() time.Duration {
	if s.CPUAfter == 0 {
		return s.Yield
	}
	return min(s.Yield, s.CPUAfter-s.CPUBefore)
}

// Latency yields the CPU once, and returns the scheduler latency.
func Latency() time.Duration { return yield().latency() }

func yield() Sample {
	s := Sample{CPUBefore: cputime.Used()}
	begun := time.Now()
	runtime.Gosched()
	s.Yield = time.Since(begun)
	s.CPUAfter = cputime.Used()
	return s
}

// A Probe takes the samples of one goroutine.
type Probe struct {
	throttles uint64 // the last result of cputime.Throttles
}

// Measure yields the CPU once. due is when the calling goroutine should have woken.
func (p *Probe) Measure(due time.Time) Sample {
	s := yield()
	delay := time.Since(due)
	if delay <= SamplePeriod { // not worth reading files
		return s
	}
	throttles := cputime.Throttles()
	if throttles != p.throttles {
		p.throttles, s.Throttled = throttles, delay
	}
	return s
}
