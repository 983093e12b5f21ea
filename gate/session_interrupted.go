// SPDX-License-Identifier: MIT

// Interrupted sessions: the server has ended them, and their clients log in again.
//
// The player's actor gets Offline instead of Closed. The actor may stop together with the gate, so it cannot
// wait for the player itself. A gate keeps the list of these players, and sends Closed for those who do not
// return. A stopping gate hands its list over; see session_interrupted_handover.go.

package gate

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

const (
	// interruptedPrefix begins the Reason of the Offline event of an interrupted session.
	interruptedPrefix = "interrupted: "
	// returnTimeout is the time that a player has to log in again. It counts only while the gate takes logins.
	returnTimeout = time.Minute
	// closersAtOnce bounds the actors that a gate activates at a time for their Closed events.
	closersAtOnce = 8
	// maxCloseAttempts bounds the attempts to deliver one Closed event. The pauses double from
	// returnTimeout on, and add up to 17 hours.
	maxCloseAttempts = 11
)

// An interruptedSession is the last session of a player who has not returned yet. The database has it as JSON.
type interruptedSession struct {
	Player  troupe.Ref `troupe:"1" json:"player"`
	Session SessionRef `troupe:"2" json:"session"`
	// Ended is the gate's time of the interruption, in Unix milliseconds.
	Ended int64 `troupe:"3" json:"ended"`
}

// awaited is an entry of interruptions.
type awaited struct {
	interruptedSession
	due      time.Duration // by interruptions.clock
	attempts int
}

// interruptions is a gate's list of interrupted sessions. The zero value is ready to use.
type interruptions struct {
	mu      sync.Mutex
	players map[troupe.Ref]awaited
	// returned has the players who have logged in while the stored list is not loaded yet.
	returned map[troupe.Ref]struct{}
	added    []troupe.Ref         // for updateDirectory
	unstored []interruptedSession // for storeLate
	clock    time.Duration        // the time in which the gate has taken logins
	busy     bool                 // a goroutine loads the stored list, or sends Closed events
	loaded   bool                 // the stored list has been taken over
	stored   bool                 // the database has a list of this gate
	retry    time.Time            // of the next attempt to read or write the stored list
	closed   bool                 // the list has been handed over
}

// add reports false if the list has been handed over.
func (l *interruptions) add(sessions ...interruptedSession) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return false
	}
	for _, s := range sessions {
		l.addLocked(s)
	}
	return true
}

func (l *interruptions) addLocked(s interruptedSession) {
	if l.players == nil {
		l.players = make(map[troupe.Ref]awaited)
	}
	if s.Ended >= l.players[s.Player].Ended {
		l.players[s.Player] = awaited{interruptedSession: s, due: l.clock + returnTimeout}
		l.added = append(l.added, s.Player)
	}
}

// takeAdded returns the players that were added since its last call, and whether the stored list has been taken over.
func (l *interruptions) takeAdded() (added []troupe.Ref, loaded bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	added, l.added = l.added, nil
	return added, l.loaded
}

func (l *interruptions) isLoaded() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.loaded
}

// forget removes a player who has returned.
func (l *interruptions) forget(player troupe.Ref) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.removeLocked(player)
	if l.loaded || len(l.returned) >= maxStoredSessions {
		return
	}
	if l.returned == nil {
		l.returned = make(map[troupe.Ref]struct{})
	}
	l.returned[player] = struct{}{}
}

func (l *interruptions) removeLocked(player troupe.Ref) {
	delete(l.players, player)
	if len(l.players) == 0 {
		l.players = nil // a map does not shrink
	}
}

// of returns the entry of a player, or the zero value.
func (l *interruptions) of(player troupe.Ref) interruptedSession {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.players[player].interruptedSession
}

// attempted records an attempt to deliver the Closed event of s, and reports whether another follows.
func (l *interruptions) attempted(s interruptedSession, done bool) (again bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	a := l.players[s.Player]
	if a.interruptedSession != s {
		return false
	}
	a.attempts++
	if done || a.attempts == maxCloseAttempts {
		l.removeLocked(s.Player)
		return false
	}
	a.due = l.clock + returnTimeout<<(a.attempts-1)
	l.players[s.Player] = a
	return true
}

func (l *interruptions) sessionsLocked() (sessions []interruptedSession) {
	for _, a := range l.players {
		sessions = append(sessions, a.interruptedSession)
	}
	return sessions
}

// isIdle reports whether the list needs no upkeep.
func (l *interruptions) isIdle() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.loaded && !l.stored && len(l.players) == 0
}

// interruptedWork is the upkeep of a list.
type interruptedWork struct {
	load bool
	due  []interruptedSession
}

// tick advances the clock by infoInterval, and returns the work that is due. If ok is true, the caller must call rest.
func (l *interruptions) tick(now time.Time) (work interruptedWork, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.clock += infoInterval
	if l.busy {
		return work, false
	}
	for _, a := range l.players {
		if a.due <= l.clock {
			work.due = append(work.due, a.interruptedSession)
		}
	}
	mayUseDB := !now.Before(l.retry)
	allReturned := l.stored && len(l.players) == 0
	work.load = !l.loaded && mayUseDB
	deletesStored := allReturned && mayUseDB
	l.busy = work.load || len(work.due) > 0 || deletesStored
	return work, l.busy
}

func (l *interruptions) rest() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.busy = false
}

// interrupt tells the player's actor that the server has ended a session. A gate from New cannot
// wait for the player, and sends Closed.
func (g *Gate) interrupt(s SessionRef, who Identity, reason string) {
	e := SessionEvent{Change: Closed, Session: s, Identity: who, Reason: reason}
	if backend, ok := g.cfg.Backend.(*nodeBackend); ok && g.cluster() != nil {
		if !backend.hasSession(who.Player.Kind) {
			return
		}
		e.Change, e.Reason = Offline, interruptedPrefix+reason
		g.interrupted.add(interruptedSession{Player: who.Player, Session: s, Ended: g.clock().UnixMilli()})
	}
	if err := g.report(g.ctx, e); err != nil {
		g.log.Debug("gate: session event not delivered", "player", who.Player, "change", e.Change, "error", err)
	}
}

// watchInterrupted starts the work that is due for the list. It is called once a second.
func (g *Gate) watchInterrupted(now time.Time) {
	c := g.cluster()
	if c == nil || g.interrupted.isIdle() || !g.takesLogins(c) {
		return
	}
	work, ok := g.interrupted.tick(now)
	if !ok {
		return
	}
	g.workUnlessStopped(func() {
		defer g.interrupted.rest()
		g.closeInterrupted(c, work.due)
		if work.load {
			g.loadInterrupted(c)
		} else {
			g.saveInterrupted(c)
		}
	})
}

// takesLogins reports whether a returning player could log in now.
func (g *Gate) takesLogins(c *Cluster) bool {
	return !g.closed() && !g.overloaded() && c.node.Health().Ready
}

// closeInterrupted sends the Closed events of sessions whose players have not returned.
func (g *Gate) closeInterrupted(c *Cluster, due []interruptedSession) {
	var closers sync.WaitGroup
	defer closers.Wait()
	slots := make(chan struct{}, closersAtOnce)
	for _, s := range due {
		slots <- struct{}{}
		if !g.takesLogins(c) {
			return
		}
		closers.Go(func() {
			defer func() { <-slots }()
			err := g.closeUnlessReturned(c, s)
			if g.ctx.Err() != nil {
				return // the next gate repeats it
			}
			again := g.interrupted.attempted(s, err == nil)
			if err != nil && !again {
				g.log.Warn("gate: failed to tell an actor that its player has not returned", "player", s.Player, "error", err)
			}
		})
	}
}

func (g *Gate) closeUnlessReturned(c *Cluster, s interruptedSession) error {
	hasReturned := slices.ContainsFunc(c.queryGates(hasArgs{Player: s.Player, Offline: true}), func(r hasReply) bool {
		return !r.Session.IsZero() || r.Interrupted.Ended > s.Ended
	})
	if hasReturned || g.interrupted.of(s.Player) != s {
		return nil
	}
	ctx, cancel := within(g.ctx, g.cfg.Timeouts.Call)
	defer cancel()
	return c.sendClosed(ctx, s)
}

func (c *Cluster) sendClosed(ctx context.Context, s interruptedSession) error {
	e := SessionEvent{Change: Closed, Session: s.Session, Identity: Identity{Player: s.Player}, Reason: frame.ReasonTimeout.String()}
	err := c.node.Call(ctx, s.Player, SessionMethod, nil, e)
	if err == nil || hasNoSessionHandler(err) {
		return nil
	}
	return err
}

// isClosedEvent implements wakeup.IsLogout. An erasure cannot reach the stored list of a gate that has crashed.
// Other Closed events do not count, because their handlers may save a player for the first time.
func isClosedEvent(event any) bool {
	e, ok := event.(SessionEvent)
	isFromList := e.Reason == frame.ReasonTimeout.String() && e.Identity == Identity{Player: e.Identity.Player} // see sendClosed
	return ok && e.Change == Closed && isFromList
}

// privateGates implements private.Gates without adding a method to Cluster.
type privateGates Cluster

func (p *privateGates) CloseInterrupted(ctx context.Context, player troupe.Ref) {
	c := (*Cluster)(p)
	for _, reply := range c.queryGates(hasArgs{Player: player, Offline: true, Forget: true}) {
		if reply.Interrupted.Session.IsZero() {
			continue
		}
		if err := c.sendClosed(ctx, reply.Interrupted); err != nil {
			c.node.Logger().Debug("gate: session event not delivered", "player", player, "change", Closed, "error", err)
		}
	}
}
