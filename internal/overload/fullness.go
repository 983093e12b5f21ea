// SPDX-License-Identifier: MIT

package overload

import (
	"sync/atomic"
	"time"
)

// fullness decides whether a node is full, which makes its gateway pause logins.
//
// Slow samples do not show whether the players or the logins use the CPU, but the pause does. If
// the CPU usage falls by a quarter, the node has capacity, and the state ends at once (OL8). Otherwise
// the players cause the load, and the state outlasts the slow samples.
type fullness struct {
	left      atomic.Int32 // number of samples for which the node remains full
	slowShare int32        // recent share of slow samples, in units of 1/shareScale
	last      cpuMark
	cores     float64 // moving average of the CPU usage
	slowCores float64 // cores at the last slow sample
	calmFrom  cpuMark // start of the current series of calmSamples
	calm      int     // samples since calmFrom
}

const (
	shareScale = 1 << 16
	// A node is full while more than fullShare of about the last shareWindow samples are slow.
	// The size of the excess is ignored: a GC pause causes a few very slow samples,
	// whereas too many players cause many slightly slow ones.
	shareWindow = 128
	fullShare   = shareScale / 16
	slowWeight  = shareScale / shareWindow // what one slow sample adds to the share
	// fullPerSample is the number of samples by which each slow sample extends the full state.
	// Players who have just logged in do not yet cause their whole load, so the state has to
	// outlast the latency. A short stall extends it only briefly.
	fullPerSample = 10
	maxFullFor    = 2000 // about 20 s
	// maxSlowness limits the slow samples that one sample counts as, so that one pause is never enough.
	maxSlowness = 4
	// quotaPeriod is the default period of a CPU quota.
	quotaPeriod = 100 * time.Millisecond
	// calmSamples is the number of samples, none of them slow, over which the CPU usage is compared.
	// They cover a quotaPeriod, and a tick of a game.
	calmSamples = 10
	// usageWindow is the time over which the CPU usage is averaged.
	usageWindow = 3 * quotaPeriod
)

// A cpuMark is the CPU time that the process had used at a time.
type cpuMark struct {
	at   int64
	used time.Duration
}

// coresSince returns the average number of cores in use since an earlier mark.
func (m cpuMark) coresSince(earlier cpuMark) float64 {
	return float64(m.used-earlier.used) / float64(max(m.at-earlier.at, 1))
}

func (f *fullness) full() bool { return f.left.Load() > 0 }

// settled reports whether the slow samples are so old that further samples would change nothing.
func (f *fullness) settled() bool { return !f.full() && f.slowShare < slowWeight/2 }

// update records a sample that counts as slowness slow ones.
func (f *fullness) update(slowness int32, now cpuMark) {
	f.averageUsage(now)
	slow := slowness > 0
	f.slowShare = min(f.slowShare-f.slowShare/shareWindow+slowness*slowWeight, 2*fullShare)
	switch left := f.left.Load(); {
	case f.slowShare > fullShare && slow:
		f.left.Store(min(left+slowness*fullPerSample, maxFullFor))
	case f.slowShare <= fullShare && left > 0:
		f.left.Store(left - 1)
	}
	if slow {
		f.slowCores, f.calmFrom, f.calm = f.cores, now, 0
	} else if f.full() {
		f.endIfRelieved(now)
	}
}

func (f *fullness) averageUsage(now cpuMark) {
	if f.last.used > 0 {
		passed := float64(now.at - f.last.at)
		weight := passed / (passed + float64(usageWindow))
		f.cores += weight * (now.coresSince(f.last) - f.cores)
	}
	f.last = now
}

// endIfRelieved ends the full state if the CPU usage has been a quarter lower for calmSamples.
func (f *fullness) endIfRelieved(now cpuMark) {
	f.calm++
	if f.calm < calmSamples {
		return
	}
	if now.coresSince(f.calmFrom) < f.slowCores*3/4 {
		f.slowShare = 0
		f.left.Store(0)
	}
	f.calmFrom, f.calm = now, 0
}
