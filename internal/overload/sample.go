// SPDX-License-Identifier: MIT

package overload

import "time"

// A Sample is one measurement by a goroutine that wakes once per SamplePeriod and then yields.
type Sample struct {
	// Overslept is how long after its timer was due the goroutine woke.
	Overslept time.Duration
	// Yield is the wall time until the goroutine ran again.
	Yield time.Duration
	// CPUBefore and CPUAfter are the CPU time of the process around the yield, or 0 if it is unknown.
	CPUBefore, CPUAfter time.Duration
}

// latency returns the scheduler latency: the part of the yield that the process has spent on other
// goroutines. It excludes the time in which a quota or other processes kept the process from running.
func (s Sample) latency() time.Duration {
	if s.CPUAfter == 0 {
		return s.Yield
	}
	return min(s.Yield, s.CPUAfter-s.CPUBefore)
}

// delay returns the wall time that the goroutine has lost, for any reason.
func (s Sample) delay() time.Duration { return s.Overslept + s.Yield }

// A cpuMark is the CPU time that the process had used at a time.
type cpuMark struct {
	at   int64
	used time.Duration
}

// coresSince returns the average number of cores in use since an earlier mark.
func (m cpuMark) coresSince(earlier cpuMark) float64 {
	return float64(m.used-earlier.used) / float64(m.at-earlier.at)
}

// cpuUsage holds moving averages over about the last usageWindow.
type cpuUsage struct {
	last    cpuMark
	cores   float64 // CPU time per wall time
	delayed float64 // share of the wall time that samples have lost
}

// usageWindow is twice the usual period of a CPU quota.
const usageWindow = 200 * time.Millisecond

func (u *cpuUsage) update(s Sample, now int64) {
	mark := cpuMark{now, s.CPUAfter}
	if passed := float64(now - u.last.at); passed > 0 && u.last.used > 0 {
		weight := passed / (passed + float64(usageWindow))
		u.cores += weight * (mark.coresSince(u.last) - u.cores)
		u.delayed += weight * (min(float64(s.delay())/passed, 1) - u.delayed)
	}
	u.last = mark
}

// busy reports whether the process uses more than half a core between its delays. A process that
// exhausts its quota does. An idle process that is delayed by its neighbors does not.
func (u *cpuUsage) busy() bool { return u.cores > (1-u.delayed)/2 }
