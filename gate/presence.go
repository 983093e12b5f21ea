// SPDX-License-Identifier: MIT

package gate

import (
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Presence tracks a player's session for the player's actor. Keep one in the actor's
// struct and use it only on the actor's turn. The zero value has no known session.
//
// An actor that is activated again after a panic, a crash or a move has a new Presence,
// while the session continues at its gate. Find, or the first Push, queries the gates for
// the session. Pushes wait until the gates have responded. If a push cannot be delivered
// to a session that still exists, its client reports Lossy.
//
// A crashed gate cannot report that its sessions have ended. Presence therefore queries
// the gate when session events stop arriving. If there is no response, the actor receives
// a Closed event 20 to 40 s after the last contact.
//
// When the session moves to another gate, new pushes wait until those sent through the
// previous gate have arrived. The client receives all of them in order.
type Presence struct {
	// RefuseSecond makes a second login fail while the first is connected. By default the
	// newer login replaces the older. If the first session's gate is unreachable, the
	// second login gets a retryable error. The actor's turn waits up to 0.5 s for that
	// gate.
	//
	// A login with the same Device still replaces the first. So does any login if the
	// first client is silent and does not respond to the gate's probe within 3 s; until
	// then the second login gets a retryable error.
	RefuseSecond bool

	state     presenceState
	certainty certainty
	session   SessionRef
	login     knownLogin // of the session
	closed    uint64     // ID of the last session that was known until its Closed event
	asked     time.Time  // when the gates were asked for the session

	// See presence_lost.go.
	look       troupe.Timer // of the next check
	checksLeft int          // until a silent session counts as lost

	// See presence_push.go.
	waiting     heldQueue
	settles     time.Time    // until when pushes wait for the previous gate; zero if they do not
	settleTimer troupe.Timer // for settles
	sent        uint64       // ordinary pushes to the last known session
	dropped     uint64       // ordinary pushes that found no session
	attachment  *heldPushes  // nil until the actor needs it

	// See push_viewer.go.
	misses int    // Missed events
	viewer uint64 // the number of the last Viewer
	owned  string // see Viewer.Owned
	// viewed is the session for which the actor has had a Viewer or a reason to get one. It counts only with hasViewed.
	viewed    SessionRef
	hasViewed bool

	// For an attached client; nil until they are needed.
	stream   *streamPosition // of the last message to it
	requests *requestState
}

// Handle processes a session event. Return its error from the Session handler.
//
// At a login, Handle ends the player's older session at any gate. The first login of an
// activation queries the gates that know the player. The turn waits up to 0.5 s for the
// query, and as long for the older session's gate. A gate that does not respond ends its
// session when it can be reached again.
func (p *Presence) Handle(from troupe.Caller, e SessionEvent) error {
	err := p.handle(from, e)
	if err == nil {
		p.renewOutdatedViewer(from, e)
	}
	return err
}

func (p *Presence) handle(from troupe.Caller, e SessionEvent) error {
	if e.Interrupted() {
		p.interrupt(from, e)
		return nil
	}
	known := p.session == e.Session
	switch e.Change {
	case Opened:
		noteHandled(from, e.Identity.Player)
		return p.open(from, e)
	case Moved, Online, Alive:
		return p.locate(from, e)
	case Offline:
		switch {
		case e.Session.IsZero():
			p.doubt(from)
		case !p.hasSession() && e.Session.ID != p.closed:
			return p.locate(from, e)
		case known:
			p.disconnect()
			p.heard(from)
		}
	case Closed:
		p.close(from, e)
	case Settled:
		if known {
			p.settle(from)
		}
	case Missed:
		if known {
			p.misses++
		}
	}
	p.assume(from, e)
	return nil
}

// Ended reports whether the player has left: e has ended the player's last session. Use it in
// the Session handler to leave a room or to cancel a search. It is false for a lost connection,
// a move, Skipped, and the Closed event of a session that another login has replaced.
//
// A deploy is not a departure. After a session was interrupted, Ended becomes true only if the
// player does not log in again; see SessionEvent.Interrupted.
//
// If the actor was activated again and is not sure of its session yet, Ended queries
// the gates for another session at a Closed event. The turn then waits up to 0.5 s.
//
// No event arrives if the gate and the player's actor crash together. State that must not
// outlive a session therefore also needs an expiry.
func (p *Presence) Ended(from troupe.Caller, e SessionEvent) bool {
	hasOther := p.hasSession() && p.session != e.Session && hasLoginTime(p.login.identity())
	switch {
	case e.Change != Closed, e.Interrupted():
		return false
	case p.session.IsZero() && p.closed != 0:
		return p.closed == e.Session.ID
	case p.certainty == verified:
		return p.session == e.Session // Handle has not seen e yet
	case hasOther, e.Reason == frame.ReasonReplaced.String():
		return false
	}
	return !hasOtherSession(from, e.Identity.Player, e.Session.ID)
}

// open handles a login. An error refuses it.
func (p *Presence) open(from troupe.Caller, e SessionEvent) error {
	if !p.hasSession() && memoryFull(from) {
		return errSilent // the gate may be on another node; it tells the client to try again
	}
	older, err := p.olderSessions(from, e)
	if err != nil {
		return err
	}
	for _, s := range older {
		reconnects := s == p.session && p.login.isContinuedBy(&e.Identity)
		s.replaceNow(from, e.Session.Gate, reconnects)
	}
	if e.Session.ID != p.session.ID {
		p.login.handled = time.Now()
		p.sent, p.dropped = 0, 0 // a new session has missed nothing
	}
	p.certainty = verified
	p.set(from, e)
	return nil
}

// olderSessions returns the sessions that a login replaces, or the error that refuses the login.
func (p *Presence) olderSessions(from troupe.Caller, e SessionEvent) (older []SessionRef, err error) {
	if p.hasSession() && p.session.ID != e.Session.ID {
		err = p.refuseAutomatic(from, &e.Identity)
		if err == nil && !p.away(from) {
			err = p.refuse(from, e)
		}
		if err != nil {
			return nil, err
		}
		older = append(older, p.session)
	}
	c, joined := troupe.Service[*Cluster](from)
	knowsAllSessions := p.certainty == verified && !p.awaitsSession()
	if !joined || knowsAllSessions {
		return older, nil
	}
	replies, _ := c.queryEach(c.gatesAtLogin(&e), hasArgs{Player: e.Identity.Player, Offline: true, Forget: true})
	for _, found := range replies {
		connected := !found.Session.IsZero() && !found.Offline && found.Session.ID != e.Session.ID
		if p.RefuseSecond && connected && !sameDevice(found.Device, e.Identity.Device) {
			if err := refuseFor(from, found.Session, false); err != nil {
				return nil, err
			}
		}
		// A session that has left its gate may not have arrived at the next gate yet.
		for _, s := range []SessionRef{found.Session, found.Moved} {
			if !s.IsZero() && s.ID != e.Session.ID && !slices.Contains(older, s) {
				older = append(older, s)
			}
		}
	}
	return older, nil
}

// locate handles an event that names the gate of an existing session.
func (p *Presence) locate(from troupe.Caller, e SessionEvent) error {
	last := p.session.ID
	if p.session.IsZero() {
		last = p.closed
	}
	switch {
	case e.Session.ID == last:
	case !p.hasSession() && p.certainty == verified && compareLogins(&e.Identity, p.login.identity()) < 0:
		return e.Session.replace(from) // its gate was unreachable at the newer login, whose session has ended since
	case !p.hasSession():
	case !hasLoginTime(p.login.identity()) && hasLoginTime(&e.Identity):
		// The actor has taken its session from a document, which may be outdated, and no gate has confirmed
		// it. If that session still exists, verify finds it.
	case compareLogins(&e.Identity, p.login.identity()) > 0:
		// After a new activation, the actor first learned of an older session, which had not been ended
		// when the player logged in again. This event is from the newer session.
		_ = p.session.replace(from)
	default:
		return e.Session.replace(from) // e is from an older session, which was not ended at the newer login
	}
	missed := p.dropped
	p.dropped = 0
	if e.Session.ID != last {
		missed += p.sent
		p.sent, p.login.issued = 0, 0
	}
	if missed > 0 {
		_ = tellGate(from, e.Session.Gate, &gateMessage{Missed: &missedArgs{Session: e.Session.ID, Count: missed}}) // a failure causes a loss report
	}
	if !p.hasSession() || e.Session.ID != last {
		p.unverify()
	}
	p.set(from, e)
	return nil
}

// interrupt handles the end of a session that the server has caused. The session stays known, because
// games take a zero Session for a player who has left.
func (p *Presence) interrupt(from troupe.Caller, e SessionEvent) {
	known := p.session.ID == e.Session.ID
	if p.hasSession() && !known {
		return
	}
	p.session, p.state = e.Session, stateInterrupted
	// The gates send Closed. The checks are for a gate that crashes before.
	if known || e.Change == Closed {
		p.heard(from)
	}
	p.checksLeft = maxSilence + interruptedChecks
}

// doubt handles the result of a probe that has found no connection. A gate that has one corrects it.
func (p *Presence) doubt(from troupe.Caller) {
	if p.Online() {
		p.disconnect()
		p.askGates(from)
	}
}

// assume records the session of the first event of a new instance, until a gate names the player's session.
// Games take a zero Session for a player who has left.
func (p *Presence) assume(from troupe.Caller, e SessionEvent) {
	if !p.session.IsZero() || p.closed != 0 || e.Session.IsZero() {
		return
	}
	p.session, p.state = e.Session, stateUnlocated
	p.login.listEdits = e.Identity.ListEdits
	p.heard(from)
	p.Find(from)
}

// close handles a Closed event.
func (p *Presence) close(from troupe.Caller, e SessionEvent) {
	switch {
	case p.Ended(from, e):
		p.session, p.state = SessionRef{}, stateNone
		p.closed = e.Session.ID
		p.waiting, p.settles = heldQueue{}, time.Time{}
		if e.Reason == reasonGateLost {
			p.unverify() // the session may still exist
		}
		p.look.Stop() // it would keep the actor in memory
	case p.session == e.Session: // the player has a session that the actor does not know yet
		p.state = stateUnlocated
		p.askGates(from)
	}
}

// refuseAutomatic returns an error if an automatic login (see Identity.LastContact) must not replace the
// session.
func (p *Presence) refuseAutomatic(from troupe.Caller, who *Identity) error {
	if who.LastContact == 0 || p.login.opened == 0 {
		return nil
	}
	// A login by the player on another device is the newer one, even if the clocks of the gates disagree.
	if byPlayer := p.login.contact == 0 && p.login.device != who.Device; !byPlayer && !who.yieldsTo(p.login.identity()) {
		return nil
	}
	switch reply, answers := gateHas(from, p.session, false); {
	case !answers:
		return errSilent // until the gate responds again, or the session counts as lost
	case reply.Has:
		return errReplaced
	}
	return nil
}

// refuse returns an error if a second login must not replace the session: because the login was delayed and
// is the older one, or because of RefuseSecond.
func (p *Presence) refuse(from troupe.Caller, e SessionEvent) error {
	// An automatic login overtakes only earlier attempts of its own client.
	late := p.overtook(e.Identity.Issued) && (p.login.contact == 0 || p.login.contact == e.Identity.LastContact)
	exclusive := p.RefuseSecond && p.Online() && !sameDevice(p.login.device, e.Identity.Device)
	if !late && !exclusive {
		return nil
	}
	return refuseFor(from, p.session, late)
}

// refuseFor returns the error for a second login, or nil if the first session or its client is gone. For a
// late login, the client is not probed.
func refuseFor(from troupe.Caller, first SessionRef, late bool) error {
	switch reply, answers := gateHas(from, first, !late); {
	case answers && !reply.Has:
		return nil // the gate has restarted, or the Closed event was lost
	case answers && reply.Client == clientMissing:
		return nil
	case answers && reply.Client == clientAlive || late:
		return ErrDuplicate
	}
	return errSilent
}

// overtaken bounds how much older than the session's token the token of a delayed login can be. A larger
// difference means that the clocks of the login servers disagree.
const overtaken = time.Minute

// racing is how long a new session takes precedence over a login with an older token. After that time, every
// login counts as newer than the session, regardless of the tokens' times.
const racing = 2 * time.Second

// overtook reports whether the session has overtaken a concurrent login whose token has the time issued.
func (p *Presence) overtook(issued int64) bool {
	late := p.login.issued - issued
	return issued != 0 && late > 0 && late < overtaken.Milliseconds() && time.Since(p.login.handled) < racing
}

// set records the session, and sends the held pushes unless they must wait for verify or for the previous gate.
func (p *Presence) set(from troupe.Caller, e SessionEvent) {
	s, former := e.Session, p.session
	moved := p.hasSession() && former.ID == s.ID && former.Gate != s.Gate
	p.session, p.state = s, stateOnline
	if e.Change == Offline {
		p.disconnect()
	}
	p.login.update(&e.Identity)
	p.heard(from)
	p.verify(from)
	switch {
	case moved:
		// The previous gate forwards this marker after the earlier pushes. Its arrival causes the Settled
		// event.
		if tellGate(from, former.Gate, &gateMessage{Follow: &followArgs{Session: s.ID}}) == nil {
			p.holdBack(from, settleTimeout)
			return
		}
	case time.Now().Before(p.settles):
		return
	}
	p.settle(from)
}

// Session returns the player's session, or the zero SessionRef if none is known. The zero
// value does not mean that a session has ended: after a move or a restart, the actor may
// receive other messages before it learns of its session. Use Ended to detect the end.
// An interrupted session stays the player's session until the next login or its Closed event.
func (p *Presence) Session() SessionRef { return p.session }

// Online reports whether the player has a connection, as far as is known here.
func (p *Presence) Online() bool { return p.state == stateOnline }
