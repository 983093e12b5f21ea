// SPDX-License-Identifier: MIT

// How a link keeps a slow client in the present: it drops volatile pushes while they would arrive too late.
//
// The link puts probes between the pushes, and measures the time until the client acknowledges them. That time includes
// the buffers of proxies, which the gate's socket does not show. Its excess over the round trip is the client's lag.
//
// The lag alone would be the wrong test. A large snapshot also causes a lag, and a drop would cause the next snapshot.
// A client is therefore behind only if its pushes also come faster than its connection delivers them.

package gate

import (
	"cmp"
	"math"
	"slices"
	"time"
)

const (
	// measureEvery is the least time between two measurements, just below two ticks of 100 ms. A connection without
	// a lag is measured only after measureBytes of volatile pushes.
	measureEvery = 190 * time.Millisecond
	measureBytes = 1 << 10
	// calmProbeEvery is the least time between the probes of a client without a lag. Each costs the gate a read.
	calmProbeEvery = time.Second
	// maxProbes bounds the probes that wait for their acknowledgment.
	maxProbes = 16
	// unknownRoundTrip applies until the first acknowledgment.
	unknownRoundTrip = 2 * time.Second

	// leastLag is the lag from which a link watches its client closely.
	leastLag = 100 * time.Millisecond
	// A connection is slow for slowFor after its lag has risen to maxLag in at least slowAfter steps. A lost packet causes
	// only one step. The rate of a slow connection predicts the lag of the next push, which may reach maxLag.
	slowAfter = 3
	slowFor   = 20 * time.Second
	maxLag    = 500 * time.Millisecond
	// Any other connection may stall for maxStall plus stallRoundTrips, in which TCP can resend a packet twice.
	maxStall        = 600 * time.Millisecond
	stallRoundTrips = 3

	// The inflow is the least of the last burstIntervals between measurements, which excludes a snapshot. That also
	// excludes large pushes with a long period, so the mean of meanIntervals counts when the snapshot is older than those.
	burstIntervals = 3
	meanIntervals  = 5
)

// probeSpacing is the least number of bytes between two probes, for a client without a lag and with one.
type probeSpacing struct{ calm, lagging int64 }

// probeSpacing keeps the probes of a client without a lag below 4 % of its bytes.
func (l *link) probeSpacing() probeSpacing {
	if l.acksProbes {
		return probeSpacing{calm: 2 << 10, lagging: 256}
	}
	return probeSpacing{calm: 10 << 10, lagging: 2 << 10}
}

// isBehindLocked reports whether a volatile push of that size would be outdated when it arrives.
func (l *link) isBehindLocked(size int) bool {
	var wasBehind, isBehind bool
	if l.s.attached != nil {
		wasBehind = l.backlog.isBehind
		isBehind = l.hasBacklogLocked(size)
	} else {
		wasBehind = l.lag != nil && l.lag.isBehind
		isBehind = l.lagsLocked(size)
	}
	l.hasDropped = isBehind
	if wasBehind && !isBehind {
		l.g.wg.Go(l.s.tellMissed) // at the next upkeep, the snapshot would wait behind new pushes
	}
	return isBehind
}

// staysBehindLocked reports whether the client is still behind at an upkeep. While pushes arrive, it leaves the end of
// that state to them, so that the client gets a current frame before the snapshot.
func (l *link) staysBehindLocked() bool {
	hasDropped := l.hasDropped
	l.hasDropped = false
	switch {
	case hasDropped:
		return true
	case l.s.attached != nil:
		return l.drainsBacklogLocked()
	}
	return l.lag != nil && l.lag.drains(time.Since(l.g.begun))
}

// lagsLocked is isBehindLocked for a client of the gate's own protocol.
func (l *link) lagsLocked(size int) bool {
	m, out := l.lag, &l.s.out
	l.unmeasured = int32(min(int(l.unmeasured)+size, measureBytes))
	if l.unmeasured < measureBytes && (m == nil || !m.isWatching) {
		return false
	}
	now := point{time.Since(l.g.begun), out.enqueued}
	if m == nil {
		m = &lagMeter{roundTrip: cmp.Or(l.welcomeTrip, unknownRoundTrip), recent: [meanIntervals + 1]point{now}}
		l.lag = m
	}
	if m.drains(now.at) {
		return true
	}
	if now.at < m.next {
		return false
	}
	m.next, l.unmeasured = now.at+measureEvery, 0
	if l.isBacklogged() || l.delayed.Load() { // the acknowledgments wait behind the client's own frames
		m.forgetProbes(now)
		return false
	}
	m.skipIdleTime(l.burst)
	m.measure(now)
	if m.wantsProbe(now, size, l.probeSpacing()) && l.s.hasRoomForProbeLocked() {
		m.addProbe(probe{point: now, seq: l.s.sendProbeLocked()})
	}
	return m.isBehind
}

// beginLagLocked takes the frames that wait for a new connection as its first burst.
func (l *link) beginLagLocked() {
	out := &l.s.out
	waiting := out.queueBytes - len(out.queue)*(entryOverhead-frameOverhead)
	l.welcomed = time.Since(l.g.begun)
	l.burst, l.burstEnd = point{l.welcomed, out.enqueued - int64(waiting)}, l.welcomed
}

// noteBurstLocked precedes each ordinary push. Large pushes that follow each other closely are one burst.
func (l *link) noteBurstLocked(size int) {
	if size < measureBytes {
		return
	}
	now := time.Since(l.g.begun)
	if now-l.burstEnd > measureEvery {
		l.burst = point{now, l.s.out.enqueued}
	}
	l.burstEnd = now
}

// noteAckFrameLocked takes the first Ack of a connection as the answer to its Welcome. Unlike the first probe, the Welcome
// does not wait behind the data of a login or a resume.
func (l *link) noteAckFrameLocked() {
	if l.welcomeTrip != 0 {
		return
	}
	l.welcomeTrip = min(max(time.Since(l.g.begun)-l.welcomed, 1), unknownRoundTrip)
	if l.lag != nil {
		l.lag.roundTrip = min(l.lag.roundTrip, l.welcomeTrip)
	}
}

// A point is a time from the gate's start, with the value of outbox.enqueued.
type point struct {
	at       time.Duration
	position int64
}

// rateSince returns the bytes per second since an earlier point.
func (p point) rateSince(earlier point) float64 {
	if p.at <= earlier.at {
		return math.Inf(1)
	}
	return float64(p.position-earlier.position) / (p.at - earlier.at).Seconds()
}

// A probe has the point at which it was queued, and its first sequence number.
type probe struct {
	point
	seq uint64
}

// A lagMeter decides whether one connection's client is behind. The session's lock guards it.
type lagMeter struct {
	next       time.Duration // the earliest time of the next measurement
	isWatching bool          // the client has a lag, or its connection is slow
	isBehind   bool
	// isDrained reports that the next acknowledged probe has had no volatile push before it, so its time is a round trip.
	isDrained bool

	probes    []probe // without an acknowledgment, the oldest first
	probed    point   // of the newest probe
	confirmed point   // the position of the last acknowledged probe, and the time of that acknowledgment
	lastLag   time.Duration
	// peakLag is the highest lag since the last probe without one, and rises counts its increases.
	peakLag   time.Duration
	rises     int
	roundTrip time.Duration

	// delivered has the bytes and the time of the intervals between acknowledgments in which the connection was busy.
	// Each interval halves the weight of the earlier ones. It is zero if the connection's limit is unknown.
	delivered point
	slowUntil time.Duration

	// recent has the last measurements, the newest first. watched counts those since isWatching was set.
	recent  [meanIntervals + 1]point
	watched int
}

// skipIdleTime measures the connection's rate from the start of a burst, if the client had no lag before it.
func (m *lagMeter) skipIdleTime(burst point) {
	if !m.isWatching && len(m.probes) == 0 && burst.position >= m.confirmed.position {
		m.confirmed = point{burst.at + m.roundTrip, burst.position}
	}
}

// measure sets isWatching and isBehind.
func (m *lagMeter) measure(now point) {
	copy(m.recent[1:], m.recent[:])
	m.recent[0] = now
	lag, isSlow := max(m.lastLag, m.overdue(now.at)), now.at < m.slowUntil
	m.isWatching = lag >= leastLag || isSlow
	if !m.isWatching {
		m.watched = 0
		return
	}
	m.watched++
	rate := m.rate(now.at)
	if m.inflow() <= rate {
		return
	}
	unconfirmedFor := float64(now.position-m.confirmed.position) / rate
	isPredicted := isSlow && unconfirmedFor > (now.at-m.confirmed.at+m.roundTrip+maxLag).Seconds()
	m.isBehind = isPredicted || lag > maxStall+stallRoundTrips*m.roundTrip
}

// overdue returns the lag that the oldest probe without an acknowledgment has so far.
func (m *lagMeter) overdue(now time.Duration) time.Duration {
	if len(m.probes) == 0 {
		return 0
	}
	return now - m.probes[0].at - m.roundTrip
}

// rate returns the bytes per second that the connection delivers at most, which may be infinite.
func (m *lagMeter) rate(now time.Duration) float64 {
	rate := m.delivered.rateSince(point{})
	if m.overdue(now) >= leastLag {
		rate = min(rate, point{now, m.probes[0].position}.rateSince(m.confirmed))
	}
	return rate
}

// inflow returns the bytes per second that the session queues, without a single burst. It is 0 while that is unknown.
func (m *lagMeter) inflow() float64 {
	if m.watched <= burstIntervals {
		return 0
	}
	inflow := math.Inf(1)
	for i := range burstIntervals {
		inflow = min(inflow, m.recent[i].rateSince(m.recent[i+1]))
	}
	if m.watched > 2*meanIntervals {
		inflow = max(inflow, m.recent[0].rateSince(m.recent[meanIntervals]))
	}
	return inflow
}

// wantsProbe reports whether a probe should precede a push of that size. The probe of a client that is behind follows
// its last push.
func (m *lagMeter) wantsProbe(now point, size int, spacing probeSpacing) bool {
	bytes := now.position + int64(size) - m.probed.position
	switch {
	case m.isBehind, m.isDrained && len(m.probes) == 0, m.probed == point{}:
		return true
	case len(m.probes) >= maxProbes:
		return false
	case m.isWatching:
		return bytes >= spacing.lagging
	}
	// A lag often begins with the snapshot of a crowd.
	followsBurst := m.recent[0].position-m.recent[1].position > 2*(m.recent[1].position-m.recent[2].position)
	return bytes >= spacing.calm && (followsBurst || now.at-m.probed.at >= calmProbeEvery)
}

func (m *lagMeter) addProbe(p probe) { m.probes, m.probed = append(m.probes, p), p.point }

// forgetProbes discards the measurements that are under way.
func (m *lagMeter) forgetProbes(now point) {
	m.probes, m.confirmed, m.lastLag, m.watched = m.probes[:0], now, 0, 0
}

// awaits reports whether an acknowledgment of seq confirms a probe. m may be nil.
func (m *lagMeter) awaits(seq uint64) bool {
	return m != nil && len(m.probes) > 0 && m.probes[0].seq <= seq
}

// confirm records an acknowledgment for which awaits is true.
func (m *lagMeter) confirm(seq uint64, now time.Duration) {
	if m.isDrained { // the round trip may have grown
		m.roundTrip, m.isDrained = now-m.probes[0].at, false
	}
	var newest probe
	for m.awaits(seq) {
		newest = m.probes[0]
		m.probes = slices.Delete(m.probes, 0, 1)
	}
	m.roundTrip = min(m.roundTrip, now-newest.at)
	m.noteLag(now-newest.at-m.roundTrip, now)
	interval := point{now - m.confirmed.at, newest.position - m.confirmed.position}
	m.confirmed = point{now, newest.position}
	switch {
	case m.lastLag >= leastLag:
		m.delivered = point{m.delivered.at/2 + interval.at, m.delivered.position/2 + interval.position}
	case now >= m.slowUntil:
		m.delivered = point{}
	default: // the connection may have been idle, so the interval can only raise the rate
		interval.at = max(interval.at, measureEvery)
		if interval.rateSince(point{}) > m.delivered.rateSince(point{}) {
			m.delivered = interval
		}
	}
}

// noteLag records the lag of an acknowledged probe.
func (m *lagMeter) noteLag(lag, now time.Duration) {
	switch {
	case lag < leastLag:
		m.rises, m.peakLag = 0, 0
	case lag > m.peakLag:
		m.rises, m.peakLag = m.rises+1, lag
	}
	m.lastLag = lag
	endsAtPeak := m.isBehind && len(m.probes) == 0 && lag > max(m.peakLag-leastLag, leastLag)
	isStillSlow := endsAtPeak && now < m.slowUntil
	hasGrown := m.rises >= slowAfter && lag == m.peakLag && lag >= maxLag
	if hasGrown || isStillSlow {
		m.slowUntil = now + slowFor
	}
}

// drains reports whether the client is behind, and has not acknowledged its last probe. Otherwise it ends that state.
func (m *lagMeter) drains(now time.Duration) bool {
	if m.isBehind && len(m.probes) == 0 {
		m.isBehind, m.isDrained = false, true
		m.next, m.lastLag, m.watched = now, 0, 0
	}
	return m.isBehind
}
