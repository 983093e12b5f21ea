// SPDX-License-Identifier: MIT

// Messages for sessions that move between gates; see session_resume.go for the move
// itself.
//
// The old gate remembers where a session went, and forwards its pushes for
// forwardFor. The new gate buffers the pushes that arrive before the session's
// state, and queues them after the session's window. If that buffer overflows,
// the client is told that pushes were lost.

package gate

import (
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// movedTo records where a released session went, so that pushes can be
// forwarded.
type movedTo struct {
	gate   string
	player troupe.Ref
	until  time.Time
}

// forwardFor is how long pushes follow a session that moved.
const forwardFor = time.Minute

func (g *Gate) movedTo(id uint64) (gate string, ok bool) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	to, ok := g.moved[id]
	return to.gate, ok && g.cfg.Peers != nil
}

// movedPlayer returns the last session of a player that has left this gate within forwardFor, or the zero value.
func (g *Gate) movedPlayer(player troupe.Ref) SessionRef {
	g.mu.RLock()
	defer g.mu.RUnlock()
	id := g.movedPlayers[player]
	to, moved := g.moved[id]
	if !moved {
		return SessionRef{}
	}
	return SessionRef{Gate: to.gate, ID: id}
}

// forgetMoveLocked ends the forwarding for a session.
func (g *Gate) forgetMoveLocked(id uint64) {
	to, moved := g.moved[id]
	if moved && g.movedPlayers[to.player] == id {
		delete(g.movedPlayers, to.player)
	}
	delete(g.moved, id)
}

// locate returns the session if it is here, its arrival if it is being fetched,
// and the gate it went to if it has left.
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
			g.forgetMoveLocked(id)
		}
	}
}

// An arrival buffers the messages for a session that is being fetched from
// another gate.
type arrival struct {
	entered uint64 // Gate.entered when the fetch began; logins during the fetch count as later
	pushes  []Push
	lost    uint64        // pushes that did not fit
	bye     frame.Goodbye // a requested end, applied after the pushes
	over    chan struct{} // closed when the session is attached, or the fetch has failed
}

// errMoving: the session is on its way to another gate.
var errMoving = errors.New("gate: the session is moving")

// maxArrivalPushes bounds the pushes that wait for one session. The session is
// then told how many were lost.
const maxArrivalPushes = 1024

// expect registers that a session is being fetched. It reserves capacity,
// because the session is lost if it cannot be admitted after its old gate has
// released it. expect returns the errors of roomLocked, or errMoving if the
// session is already here or being fetched. The caller closes arrival.over.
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

// lose interrupts a session that was released but cannot be restored. s must name the former
// gate, under which the actor knows the session.
func (g *Gate) lose(s SessionRef, who Identity) {
	g.mu.Lock()
	g.forgetMoveLocked(s.ID) // two gates that point to each other would forward pushes in a loop
	g.mu.Unlock()
	g.interrupt(s, who, "lost on its way")
}

// postpone buffers a push for a session that is being fetched, or counts it as
// lost. It reports false if the session is not expected.
func (g *Gate) postpone(id uint64, p Push) (expected bool, err error) {
	if g.expected.Load() == 0 {
		return false, nil
	}
	defer func() { // after the unlock
		if errors.Is(err, ErrSlow) && !p.Volatile {
			g.warnLimit(arrivalLimit)
		}
	}()
	g.mu.Lock()
	defer g.mu.Unlock()
	a := g.arriving[id]
	if a == nil {
		return false, nil
	}
	if a.bye.Reason == frame.ReasonReplaced {
		return true, errOffline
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

// postponeMiss is postpone for n pushes that were lost.
func (g *Gate) postponeMiss(id, n uint64) bool {
	if g.expected.Load() == 0 {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	a := g.arriving[id]
	if a != nil {
		a.lost += n
	}
	return a != nil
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

// returnRounds limits the rounds in which buffered pushes are sent back after a
// failed fetch. If the session is lost, two gates may each consider the other
// its holder.
const returnRounds = 8

// arrived ends a fetch, and delivers the buffered pushes in order. If the fetch
// has failed, s is nil, and the pushes go back to holder. holder is empty if it
// has already released the session.
func (g *Gate) arrived(id uint64, s *session, holder string) {
	failed := false
	for round := 0; ; round++ {
		g.mu.Lock()
		a := g.arriving[id]
		waiting, lost := a.pushes, a.lost
		a.pushes, a.lost = nil, 0
		failed = failed || s == nil && lost > 0
		drained := len(waiting) == 0 && lost == 0
		undeliverable := s == nil && (holder == "" || round == returnRounds)
		if drained || undeliverable {
			delete(g.arriving, id)
			g.expected.Add(-1)
			g.mu.Unlock()
			if failed || !drained { // the session may still be at its holder
				g.undelivered(&Push{}, id)
			}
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

// arrivedEnd applies or forwards an end that was requested during the fetch.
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
