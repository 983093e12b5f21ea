// SPDX-License-Identifier: MIT

package room

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/wallclock"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	// maxSampleGap is the longest time between two samples of a node that is no failure.
	maxSampleGap = 3 * maintainEvery
	// reportAhead is how long before a deadline a node begins to ask the watchdog.
	reportAhead = 10 * time.Second
	// refreshEvery leaves a report valid until a failed watchdog is replaced; see failoverTime.
	refreshEvery = 10 * time.Second
	// failoverTime is how long the cluster gets to remove a node that does not respond.
	failoverTime = 20 * time.Second
)

// A monitor tracks outages for all rooms and parties of one node. It asks the watchdog at most once a
// second while a deadline is near, and once per refreshEvery while a room is played. Any goroutine may use it.
type monitor struct {
	node *troupe.Node
	db   *orm.DB
	// crashTime is the time from a crash until the node has left the cluster.
	crashTime time.Duration
	wanted    chan struct{}

	mu      sync.Mutex // serializes the changes of current
	current atomic.Pointer[knowledge]
}

// knowledge is an immutable state of a monitor.
type knowledge struct {
	// report is the watchdog's last response, to the query at the time asked.
	report outageReport
	asked  time.Time
	// Deadlines pass only before validUntil.
	validUntil time.Time
	// available is when this node began to serve in an available cluster, after its last failure.
	// It is zero until a report has confirmed that.
	available time.Time
	// failures has the last failure of each node. The start of this node is its failure with the serial 0.
	failures map[string]failure
	serial   int // of the last failure
}

// A failure is an outage of one node.
type failure struct {
	outage
	serial int
	left   bool // the node has crashed, and has not joined again
}

func newMonitor(s *server.Server) *monitor {
	m := &monitor{node: s.Node(), db: s.DB(), wanted: make(chan struct{}, 1)}
	if cluster := s.Config().Node.Cluster; cluster != nil {
		m.crashTime = cmp.Or(cluster.TTL, troupe.DefaultTTL) * 3 / 2 // an election prolongs the leases
	}
	m.current.Store(&knowledge{failures: map[string]failure{}})
	return m
}

func (m *monitor) update(change func(k *knowledge, now time.Time)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	k := *m.current.Load()
	change(&k, wallClock())
	m.current.Store(&k)
}

// set replaces the failure of a node, and forgets the old failures of others.
func (m *monitor) set(k *knowledge, node string, f failure) {
	k.failures = maps.Clone(k.failures)
	maps.DeleteFunc(k.failures, func(name string, old failure) bool { return name != m.node.Name() && time.Since(old.End) > time.Hour })
	k.failures[node] = f
}

// fail records that a node has not served from since until now.
func (m *monitor) fail(node string, since time.Time, left bool) {
	m.update(func(k *knowledge, now time.Time) {
		if last := k.failures[node]; last.serial > 0 && !last.End.Before(since) {
			since = earlier(since, last.Start)
		}
		k.serial++
		m.set(k, node, failure{outage: outageOf(since, now), serial: k.serial, left: left})
		if node == m.node.Name() {
			k.asked, k.validUntil = time.Time{}, time.Time{}
			k.available = time.Time{}
		}
	})
}

// crash returns the outage of a node that has just left the cluster.
func (m *monitor) crash() outage {
	now := wallClock()
	return outageOf(now.Add(-m.crashTime), now)
}

func (m *monitor) started() {
	m.update(func(k *knowledge, _ time.Time) { m.set(k, m.node.Name(), failure{outage: m.crash()}) })
	m.want() // without a report, a crash of the watchdog's node would stop the clocks of this node's rooms
}

func (m *monitor) memberChanged(e troupe.MemberEvent) {
	name := e.Member.Name
	if e.Left && !e.Member.Draining {
		// The event of a node's next lease can come first.
		isBack := slices.ContainsFunc(m.node.Members(), func(member troupe.Member) bool { return member.Name == name })
		m.fail(name, m.crash().Start, !isBack)
	} else if f := m.current.Load().failures[name]; f.left {
		f.left = false
		m.update(func(k *knowledge, _ time.Time) { m.set(k, name, f) })
	}
}

// hasServedSince reports whether this node has had no failure since t.
func (m *monitor) hasServedSince(t time.Time) bool {
	own, started := m.current.Load().failures[m.node.Name()]
	return started && own.End.Before(t)
}

// run samples this node once a second until ctx ends.
func (m *monitor) run(ctx context.Context) error {
	defer m.node.WatchMembers(m.memberChanged)()
	ticker := time.NewTicker(maintainEvery)
	defer ticker.Stop()
	sampled, wanted := wallClock(), m.wanted
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
			sampled, _ = m.sample(sampled)
			wanted = m.wanted
		case <-wanted:
			var serves bool
			sampled, serves = m.sample(sampled)
			if serves {
				m.ask(ctx)
			}
			wanted = nil
		}
	}
}

// sample records a failure of this node since the last sample. A jump of its clock is one too, and so ends no game.
func (m *monitor) sample(last time.Time) (now time.Time, serves bool) {
	now, name := wallClock(), m.node.Name()
	if _, started := m.current.Load().failures[name]; !started {
		return now, false
	}
	health, unsaved := m.node.Health(), m.db.CannotSaveSince().Round(0)
	hasLease := health.Lease == "" || health.Lease == "live"
	serves = hasLease && unsaved.IsZero()
	if !serves || now.Sub(last) > maxSampleGap || wallclock.Wrong(last, now) {
		m.fail(name, earlier(earlier(unsaved, last), now), false)
	}
	return now, serves
}

// ask queries the watchdog. While only the watchdog's node is failing, its last report stays valid.
func (m *monitor) ask(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, maintainEvery)
	defer cancel()
	var report outageReport
	asked := wallClock()
	err := troupe.CallFrom(ctx, m.node.WhileDraining(), troupe.ID(watchdogKind, 0), "Outages", &report)
	report.Outages = m.affectingNode(report.Outages)
	m.update(func(k *knowledge, now time.Time) {
		if err == nil {
			k.report, k.asked = report, asked
		}
		lastEnd := outages(k.report.Outages).lastEnd()
		isShortenedTakeover := lastEnd.Equal(k.available)
		inOutage := lastEnd.After(k.report.Checked) && !isShortenedTakeover
		k.validUntil = now.Add(maxSampleGap)
		if inOutage || now.Sub(k.asked) > failoverTime {
			k.validUntil = time.Time{}
		}
		isAvailable := err == nil && !inOutage
		if isAvailable && k.available.IsZero() {
			k.available = later(lastEnd, k.failures[m.node.Name()].End)
		}
	})
}

// affectingNode removes the times in which this node has served from the watchdog's outages.
// A takeover begins at the last saved check, which can be older than this node.
func (m *monitor) affectingNode(reported []outage) (affecting []outage) {
	available := m.current.Load().available
	for _, o := range reported {
		if o.Takeover && m.hasServedSince(o.Start) {
			continue
		}
		servedBeforeEnd := !available.Before(o.Start) && available.Before(o.End)
		if o.Takeover && servedBeforeEnd {
			o.End = available
			o.Length = min(o.Length, available.Sub(o.Start))
		}
		affecting = append(affecting, o)
	}
	return affecting
}

// want requests a new report.
func (m *monitor) want() {
	select {
	case m.wanted <- struct{}{}:
	default:
	}
}

// refresh keeps the report recent. A short timeout could otherwise begin when the watchdog's node has already failed.
func (m *monitor) refresh() {
	if time.Since(m.current.Load().asked) >= refreshEvery {
		m.want()
	}
}

// outages returns the known outages of the whole server.
func (m *monitor) outages() outages {
	return outages(m.current.Load().report.Outages).until(time.Now())
}

// reached reports whether a period is over. It can miss an outage of the database that has begun in the last watchEvery.
func (m *monitor) reached(end func() time.Time) bool {
	k, now := m.current.Load(), time.Now() // before end, which must see at least these outages
	left := end().Sub(now)
	if left < reportAhead {
		m.want()
	}
	lead := max(0, k.asked.Sub(k.report.Now)) // one node whose clock is ahead ends no period
	return now.Before(k.validUntil) && left+lead <= 0
}

// confirmed is reached, but waits until the watchdog has checked the database after the period.
func (m *monitor) confirmed(end func() time.Time) bool {
	return m.reached(end) && !m.current.Load().report.Checked.Before(end())
}
