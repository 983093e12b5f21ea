// SPDX-License-Identifier: MIT

// Loss reports: a push that cannot reach its session makes the client report Lossy.
//
// The sender may have an outdated SessionRef, or know only the player. It cannot tell such a session from
// one that has ended, so it reports the loss to all gates.

package gate

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// lossReportDelay collects losses for one message to each node. Most of them concern sessions that have ended.
const lossReportDelay = 250 * time.Millisecond

// maxReported bounds the sessions and players of one message.
const maxReported = 4096

// A lossReport names the sessions whose clients may have missed pushes.
type lossReport struct {
	Sessions []missedArgs   `troupe:"1"`
	Players  []missedPlayer `troupe:"2"`
	// All stands for every session of the gate.
	All bool `troupe:"3"`
	// Gradual is All for a report that reaches every gate at once.
	Gradual bool `troupe:"4"`
	// Viewers are the sessions that have missed only frames of package live. The gate renews their viewers within Spread.
	Viewers []uint64      `troupe:"5"`
	Spread  time.Duration `troupe:"6"`
}

type missedPlayer struct {
	Player troupe.Ref `troupe:"1"`
	Count  uint64     `troupe:"2"`
	// Age is the time since the last of these pushes. A later login has missed none of them.
	Age time.Duration `troupe:"3"`
}

// playerLoss is a missedPlayer that is not sent yet.
type playerLoss struct {
	count uint64
	at    time.Time
}

// pendingLosses counts the missed pushes that the next reports will name. The zero value is ready to use.
type pendingLosses struct {
	mu        sync.Mutex
	sessions  map[uint64]uint64
	players   map[troupe.Ref]playerLoss
	scheduled bool
}

// take returns the reports, and empties l.
func (l *pendingLosses) take() (reports []*lossReport) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var sessions []missedArgs
	for id, n := range l.sessions {
		sessions = append(sessions, missedArgs{Session: id, Count: n})
	}
	for part := range slices.Chunk(sessions, maxReported) {
		reports = append(reports, &lossReport{Sessions: part})
	}
	var players []missedPlayer
	for player, loss := range l.players {
		players = append(players, missedPlayer{Player: player, Count: loss.count, Age: time.Since(loss.at)})
	}
	for part := range slices.Chunk(players, maxReported) {
		reports = append(reports, &lossReport{Players: part})
	}
	l.sessions, l.players, l.scheduled = nil, nil, false
	return reports
}

// reportUndelivered reports the ordinary pushes of a message that has not reached their sessions.
func (c *Cluster) reportUndelivered(m *gateMessage) {
	if m.Missed != nil {
		c.reportSessions(m.Missed.Count, m.Missed.Session)
		return
	}
	tracked, _ := remember(m)
	c.reportTracked(tracked)
	if m.Batch == nil || m.Number != 0 {
		return
	}
	// The tracker does not have this batch. Its gate may be a member that this node does not know yet.
	for i := range m.Batch.Items {
		if item := &m.Batch.Items[i]; item.Event == liveEvent && !item.Volatile {
			c.reportSessions(1, item.Sessions...)
		}
	}
}

func (c *Cluster) reportTracked(m trackedMessage) {
	c.reportSessions(1, m.sessions...)
	for _, ids := range m.batch {
		c.reportSessions(1, ids...)
	}
}

// reportSessions reports that each of the sessions has missed n pushes. It does not block.
func (c *Cluster) reportSessions(n uint64, ids ...uint64) {
	if len(ids) == 0 {
		return
	}
	l := &c.losses
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.sessions == nil {
		l.sessions = make(map[uint64]uint64)
	}
	for _, id := range ids {
		l.sessions[id] += n
	}
	c.scheduleLossesLocked()
}

// reportPlayer reports that the session of a player, if there is one, has missed n pushes. It does not block.
func (c *Cluster) reportPlayer(player troupe.Ref, n uint64) {
	if !c.hasPeers() {
		c.broadcastLoss(&lossReport{Players: []missedPlayer{{Player: player, Count: n}}})
		return
	}
	l := &c.losses
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.players == nil {
		l.players = make(map[troupe.Ref]playerLoss)
	}
	l.players[player] = playerLoss{count: l.players[player].count + n, at: time.Now()}
	c.scheduleLossesLocked()
}

func (c *Cluster) scheduleLossesLocked() {
	if !c.losses.scheduled {
		c.losses.scheduled = true
		time.AfterFunc(lossReportDelay, c.sendLosses)
	}
}

// sendLosses sends the pending reports to all gates.
func (c *Cluster) sendLosses() {
	for _, report := range c.losses.take() {
		c.broadcastLoss(report)
	}
}

func (c *Cluster) broadcastLoss(report *lossReport) {
	if g := c.local(); g != nil {
		c.applyLoss(g, report)
	}
	for _, node := range c.peers() {
		_ = c.tell(node, &gateMessage{Loss: report}) // the tracker repeats it
	}
}

// applyLoss tells the clients of g that a report names. It passes the report on for sessions that have
// moved, because they may have been in transit when their new gate got the report.
func (c *Cluster) applyLoss(g *Gate, report *lossReport) {
	g.scheduleRenewals(report.Viewers, report.Spread)
	sessions := slices.Clone(report.Sessions)
	for _, p := range report.Players {
		s, moved := g.current(p.Player), g.movedPlayer(p.Player)
		switch {
		case s != nil && !s.isYoungerThan(p.Age):
			sessions = append(sessions, missedArgs{Session: s.id, Count: p.Count})
		case s == nil && !moved.IsZero():
			sessions = append(sessions, missedArgs{Session: moved.ID, Count: p.Count})
		}
	}
	if report.Gradual {
		g.reportToAllGradually()
	}
	if report.All {
		for _, id := range g.knownSessions() {
			sessions = append(sessions, missedArgs{Session: id, Count: 1})
		}
	}
	elsewhere := make(map[string][]missedArgs)
	for _, m := range sessions {
		to, _ := g.miss(m.Session, m.Count)
		if to != "" && to != c.node.Name() {
			elsewhere[to] = append(elsewhere[to], m)
		}
	}
	for to, moved := range elsewhere {
		for part := range slices.Chunk(moved, maxReported) {
			_ = c.tell(to, &gateMessage{Loss: &lossReport{Sessions: part}}) // the tracker repeats it
		}
	}
}

// isYoungerThan reports whether the session's login is known to be more recent than age.
func (s *session) isYoungerThan(age time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	openedHere := s.issued <= 1 // the clock of another gate may differ
	return openedHere && s.g.clock().Sub(time.UnixMilli(s.who.Opened)) < age
}

// knownSessions returns the sessions that are at this gate, are being fetched, or have moved within forwardFor.
func (g *Gate) knownSessions() []uint64 {
	g.mu.RLock()
	defer g.mu.RUnlock()
	ids := slices.Collect(maps.Keys(g.sessions))
	ids = slices.AppendSeq(ids, maps.Keys(g.arriving))
	ids = slices.AppendSeq(ids, maps.Keys(g.moved))
	slices.Sort(ids)
	return slices.Compact(ids)
}

// miss tells the client of a session that n pushes are missing. If the session has moved, miss returns the
// name of its new gate instead.
func (g *Gate) miss(id, n uint64) (to string, found bool) {
	if g.postponeMiss(id, n) {
		return "", true
	}
	s := g.find(id)
	if s != nil && s.miss(n) {
		return "", true
	}
	to, _ = g.movedTo(id)
	return to, false
}

// undelivered handles a push that this gate has not given to the sessions in ids.
func (g *Gate) undelivered(p *Push, ids ...uint64) {
	if p.Volatile {
		return
	}
	c := g.cluster()
	for _, id := range ids {
		_, found := g.miss(id, 1)
		if !found && c != nil && c.hasPeers() && !c.ended.has(id) {
			c.reportSessions(1, id)
		}
	}
}

// endedPerGeneration is the least number of ended sessions that a gate remembers.
const endedPerGeneration = 4096

// endedSessions has the last sessions that have ended at this gate. A push that follows a logout then needs no
// report to all gates. The zero value is ready to use.
type endedSessions struct {
	mu         sync.Mutex
	young, old map[uint64]bool
}

func (e *endedSessions) add(id uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.young == nil || len(e.young) == endedPerGeneration {
		e.young, e.old = make(map[uint64]bool), e.young
	}
	e.young[id] = true
}

func (e *endedSessions) has(id uint64) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.young[id] || e.old[id]
}
