// SPDX-License-Identifier: MIT

// Package overload detects that a node is overloaded and limits the number of concurrent
// external calls, which are calls that do not come from an actor's handler.
//
// The package starts no goroutine, and only Probe reads a clock. The node passes in its monotonic
// time, in nanoseconds, and a Sample once per SamplePeriod. The invariants OL1 to OL8 are
// listed in docs/contributing/architecture.md.
package overload

import (
	"log/slog"
	"math/rand/v2"
	"sync/atomic"
	"time"
)

// SamplePeriod is the expected interval between two calls of Sample.
const SamplePeriod = 10 * time.Millisecond

// A Monitor tracks scheduler latency: the time a runnable goroutine waits for a CPU. Every
// heartbeat incurs this latency several times, so the Monitor starts its limiters before the
// latency costs the node its lease. CPU time lost to other processes or to a quota is not
// counted, because admitting fewer calls would not help. It does count during a flood of calls, when
// a higher limit would only make the admitted calls slower. An exhausted quota counts towards
// Full, because further players would make it worse.
//
// Only one goroutine may call Sample. The other methods, except SetThresholds and ExpectLogins, are safe for
// concurrent use.
type Monitor struct {
	overloadAt int64        // latency above which the node is overloaded; negative: never
	fullAt     int64        // latency above which a sample counts towards Full
	fullFrom   int64        // time before which no sample counts towards Full
	latency    atomic.Int64 // moving average

	// Local limits the external calls that start on this node. Excess calls are queued.
	Local Limiter
	// Remote limits the external calls that arrive from other nodes. Excess calls are shed.
	Remote Limiter
	// Peers counts the active limiters that the node keeps for calls to overloaded peers.
	Peers atomic.Int32

	episode  episode
	fullness fullness
	wasAbove bool // whether the previous sample exceeded overloadAt
}

// AnyLimiterActive reports whether this node limits calls, to itself or to another node.
func (m *Monitor) AnyLimiterActive() bool { return m.Local.Active() || m.Peers.Load() > 0 }

// SetThresholds sets the latency above which the node is overloaded, and the latency above
// which a sample counts towards Full. A negative overloadAt disables both. SetThresholds must
// be called before any other method.
func (m *Monitor) SetThresholds(overloadAt, fullAt time.Duration) {
	m.overloadAt, m.fullAt = int64(overloadAt), int64(fullAt)
}

// ExpectLogins makes Full ignore the samples before a time, because the players of a predecessor all log in
// at once. The limiters still apply. ExpectLogins must be called before Sample.
func (m *Monitor) ExpectLogins(until int64) { m.fullFrom = until }

// Latency returns the moving average of the scheduler latency.
func (m *Monitor) Latency() time.Duration { return time.Duration(m.latency.Load()) }

// Full reports whether gateways should pause logins.
func (m *Monitor) Full() bool { return m.fullness.full() }

// Sample records one measurement, and adjusts Local and Remote. The node samples only while calls
// begin, so that an idle node wakes no goroutine. Sample returns the time after which
// another sample is needed even if no call is in flight, or 0 if none is needed.
func (m *Monitor) Sample(s Sample, now int64, log *slog.Logger) (next time.Duration) {
	measured := s.latency()
	if m.Local.flooded() || m.Remote.flooded() {
		measured = s.Yield
	}
	latency := m.average(int64(measured))
	if m.overloadAt < 0 {
		return 0
	}
	m.fullness.update(m.slowness(s, now), cpuMark{now, s.CPUAfter})

	// One sample does not start the limiters, because it may be a GC pause.
	above := int64(measured) > m.overloadAt
	repeated := above && m.wasAbove
	m.wasAbove = above
	confirmed := repeated || m.limiting()
	overloaded := confirmed && latency > m.overloadAt

	remote, _ := m.Remote.Sample(overloaded, now)
	local, _ := m.Local.Sample(overloaded, now)
	if m.episode.since != 0 {
		m.episode.queued += local.delayed
		m.episode.rejected += local.rejected
		m.episode.shed += remote.delayed
	}
	untilRecovery := m.episode.update(m.Local.isNeeded() || m.Remote.Active(), latency, now, log)
	// A full node may receive no calls, and needs samples to leave that state.
	if m.limiting() || m.Peers.Load() > 0 || !m.fullness.settled() {
		return SamplePeriod
	}
	return untilRecovery
}

func (m *Monitor) limiting() bool { return m.Local.Active() || m.Remote.Active() }

// slowness returns the number of slow samples that s counts as. A process that exhausts its quota
// may have no scheduler latency, because its threads are stopped together and its backlog is in the
// sockets. It also takes few samples, so each period of the quota counts.
func (m *Monitor) slowness(s Sample, now int64) int32 {
	switch fullAt := time.Duration(m.fullAt); {
	case now < m.fullFrom:
		return 0
	case s.Throttled > fullAt:
		return int32(min(1+s.Throttled/quotaPeriod, maxSlowness))
	case s.latency() > fullAt:
		return 1
	}
	return 0
}

// average adds a latency to the moving average, and returns the average.
func (m *Monitor) average(latency int64) int64 {
	old := m.latency.Load()
	if latency > old {
		latency = (old + latency) / 2
	} else {
		latency = (3*old + latency) / 4
	}
	if latency != old {
		m.latency.Store(latency)
	}
	return latency
}

// Burst starts the Local limiter without waiting for a slow sample. The node calls Burst when
// thousands of calls are in flight. That alone is not logged as overload.
func (m *Monitor) Burst(now int64) {
	if m.overloadAt >= 0 {
		m.Local.start(now, true)
	}
}

// RetryAfter returns how long a rejected caller should wait. The result includes jitter, so
// that callers do not all retry at once.
func (m *Monitor) RetryAfter(now int64) time.Duration {
	least := min(max(m.Local.QueueDelay(now), time.Second), 10*time.Second)
	return least + rand.N(least/2)
}

// An episode is a series of overloads that are less than recoveryTime apart. The log has one
// line for its start and one for its end.
type episode struct {
	since    int64 // start; 0 if there is no episode
	last     int64 // last time at which a limiter was active
	queued   int   // local calls that were queued
	rejected int   // queued calls that were never admitted
	shed     int   // calls from other nodes that were shed
}

// recoveryTime is how long the limiters must be inactive before an episode ends.
const recoveryTime = int64(time.Minute)

// update starts, extends or ends the episode, and returns the time until it can end, or 0 if there is none.
func (e *episode) update(limiting bool, latency, now int64, log *slog.Logger) time.Duration {
	switch {
	case limiting && e.since == 0:
		e.since = now
		log.Warn("troupe: node overloaded, queueing external calls", "late", time.Duration(latency),
			"remedy", "if it lasts, add CPUs or nodes, or find the busy actors in the console")
		fallthrough
	case limiting:
		e.last = now
	case e.since != 0 && now-e.last >= recoveryTime:
		log.Info("troupe: node no longer overloaded", "after", time.Duration(e.last-e.since).Round(time.Millisecond),
			"waited", e.queued, "refused", e.rejected, "sentBack", e.shed)
		*e = episode{}
	}
	if e.since == 0 {
		return 0
	}
	return time.Duration(e.last + recoveryTime - now)
}
