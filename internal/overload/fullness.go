// SPDX-License-Identifier: MIT

package overload

import (
	"sync/atomic"
	"time"
)

// fullness decides whether a node is full, which makes its gateway pause logins.
//
// Slow samples do not show whether the players or the logins use the CPU, but the pause does. If
// the CPU usage halves, the load has passed, and the state ends at once (OL8). Otherwise the players
// cause the load, and the state outlasts the slow samples.
type fullness struct {
	left      atomic.Int32 // number of samples for which the node remains full
	slowShare int32        // recent share of slow samples, in units of 1/shareScale
	slowCores float64      // CPU usage at the last slow sample
	calmFrom  cpuMark      // start of the current calmTime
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
	// calmTime is the time without a slow sample over which the CPU usage is compared. It covers
	// a period of a CPU quota, and a tick of a game.
	calmTime = int64(100 * time.Millisecond)
)

func (f *fullness) full() bool { return f.left.Load() > 0 }

// settled reports whether the slow samples are so old that further samples would change nothing.
func (f *fullness) settled() bool { return !f.full() && f.slowShare < slowWeight/2 }

// update records a sample, which usage already includes.
func (f *fullness) update(slow bool, usage *cpuUsage) {
	f.slowShare -= f.slowShare / shareWindow
	if slow {
		f.slowShare = min(f.slowShare+slowWeight, 2*fullShare)
		f.slowCores, f.calmFrom = usage.cores, usage.last
	}
	switch left := f.left.Load(); {
	case f.slowShare > fullShare && slow:
		f.left.Store(min(left+fullPerSample, maxFullFor))
	case f.slowShare <= fullShare && left > 0:
		f.left.Store(left - 1)
	}
	if f.full() {
		f.endIfRelieved(usage.last)
	}
}

// endIfRelieved ends the full state if the CPU usage has halved for calmTime.
func (f *fullness) endIfRelieved(now cpuMark) {
	if now.at-f.calmFrom.at < calmTime {
		return
	}
	if now.coresSince(f.calmFrom) < f.slowCores/2 {
		f.slowShare = 0
		f.left.Store(0)
	}
	f.calmFrom = now
}
