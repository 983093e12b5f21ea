// SPDX-License-Identifier: MIT

package gate

import (
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// movedTo is where a released session went, for pushes still on their way.
type movedTo struct {
	gate  string
	until time.Time
}

// forwardFor is how long pushes follow a session that moved.
const forwardFor = time.Minute

func (g *Gate) movedTo(id uint64) (gate string, ok bool) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	to, ok := g.moved[id]
	return to.gate, ok && g.cfg.Peers != nil
}

// locate returns a session that is here, what is known of one that is on its way here, and where
// one went that has left.
func (g *Gate) locate(id uint64) (s *session, coming *arrival, to string) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	if s = g.sessions[id]; s == nil && g.cfg.Peers != nil {
		to = g.moved[id].gate
	}
	return s, g.arriving[id], to
}

func (g *Gate) forgetMoved(now time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for id, to := range g.moved {
		if now.After(to.until) {
			delete(g.moved, id)
		}
	}
}

// An arrival holds what is meant for a session that is on its way here.
type arrival struct {
	entered uint64 // when it was expected: whoever logs in meanwhile is later
	pushes  []Push
	lost    uint64        // further ones, for which there was no room
	bye     frame.Goodbye // comes after them
	over    chan struct{} // closed when the session has come and has its connection, or will not come
}

// errMoving: the session is on its way to another gate.
var errMoving = errors.New("gate: the session is moving")

// maxArrivalPushes bounds the pushes that wait for one session. The session is
// then told how many were lost.
const maxArrivalPushes = 1024

// expect announces that a player's session is being fetched, and keeps room for it:
// when its gate has given it up it has to find its place. The error is errBusy if there is
// none, and errMoving if it is being fetched already, or has come. The caller closes over.
func (g *Gate) expect(id uint64, player troupe.Ref, device string) (*arrival, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.arriving[id] != nil || g.sessions[id] != nil {
		return nil, errMoving
	}
	if err := g.roomLocked(player, device); err != nil {
		return nil, err
	}
	if g.arriving == nil {
		g.arriving = make(map[uint64]*arrival)
	}
	g.entered++
	g.arriving[id] = &arrival{entered: g.entered, over: make(chan struct{})}
	g.expected.Add(1)
	return g.arriving[id], nil
}

// lose tells the player's actor of the end of a session that was given up and cannot
// go on. The actor knows it by its former gate.
func (g *Gate) lose(s SessionRef, who Identity) {
	g.mu.Lock()
	delete(g.moved, s.ID) // two gates with notes that name each other would pass pushes to and fro
	g.mu.Unlock()
	e := SessionEvent{Change: Closed, Session: s, Identity: who, Reason: "lost on its way"}
	if err := g.report(g.ctx, e); err != nil {
		g.log.Debug("gate: session event not delivered", "player", who.Player, "change", e.Change, "error", err)
	}
}

// postpone keeps a push for a session on its way, or notes that it is missing. It reports
// false when the session is not expected.
func (g *Gate) postpone(id uint64, p Push) (expected bool, err error) {
	if g.expected.Load() == 0 {
		return false, nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	a := g.arriving[id]
	if a == nil {
		return false, nil
	}
	if a.lost == 0 && len(a.pushes) < maxArrivalPushes {
		a.pushes = append(a.pushes, p.kept())
		return true, nil
	}
	g.metrics.Dropped(p.Event, "arriving")
	if !p.Volatile {
		a.lost++
	}
	return true, ErrSlow
}

// postponeEnd is postpone for the end of a session.
func (g *Gate) postponeEnd(id uint64, bye frame.Goodbye) bool {
	if g.expected.Load() == 0 {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	a := g.arriving[id]
	if a != nil {
		a.bye = bye
	}
	return a != nil
}

// returnRounds bounds how often pushes that come meanwhile are sent after a session that did not
// come: two gates may each take the other for its holder when it is lost.
const returnRounds = 8

// arrived passes on what waited, in order, until nothing waits. s is nil when the session did not
// come; what waited then goes to its holder, if that has kept it.
func (g *Gate) arrived(id uint64, s *session, holder string) {
	for round := 0; ; round++ {
		g.mu.Lock()
		a := g.arriving[id]
		waiting, lost := a.pushes, a.lost
		a.pushes, a.lost = nil, 0
		if len(waiting) == 0 && lost == 0 || s == nil && (holder == "" || round == returnRounds) {
			delete(g.arriving, id)
			g.expected.Add(-1)
			g.mu.Unlock()
			g.arrivedEnd(id, s, holder, a.bye)
			return
		}
		g.mu.Unlock()
		for _, p := range waiting {
			if s != nil {
				_ = s.push(p, encodePush(p)) // counted and decided like any other
			} else if err := g.cfg.Peers.Forward(holder, []uint64{id}, p); err != nil {
				g.metrics.Dropped(p.Event, "gone")
			}
		}
		if lost > 0 && s != nil {
			s.miss(lost)
		}
	}
}

// arrivedEnd passes on the end that was ordered for a session on its way, if there was one.
func (g *Gate) arrivedEnd(id uint64, s *session, holder string, bye frame.Goodbye) {
	switch peers, ok := g.cfg.Peers.(interface {
		end(gate string, id uint64, bye frame.Goodbye)
	}); {
	case bye.Reason == 0:
	case s != nil:
		s.mu.Lock()
		s.bye = bye
		s.mu.Unlock()
	case ok && holder != "":
		peers.end(holder, id, bye)
	}
}
