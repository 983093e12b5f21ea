// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
)

// Presence tracks a player's session for the player's actor. Keep one in the actor's
// struct and use it only on the actor's turn. The zero value has no known session.
//
// An actor that is activated again after a node crash or a hand-off has a new Presence,
// while the session continues at its gate. Find, or the first Push, queries the gates for
// the session. Pushes wait until a gate responds.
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
	//
	// An actor that knows no session, for example after a move, queries all nodes at
	// each login. It waits up to 0.5 s, and ignores nodes that do not respond.
	RefuseSecond bool

	session  SessionRef
	closed   uint64       // ID of the last session that was known until its Closed event
	look     troupe.Timer // of the next check; see lost.go
	silence  int          // checks since the last event of the session
	issued   int64        // Identity.Issued of the session's login
	opened   time.Time    // when the Opened event arrived; zero if that was before this activation
	device   string
	began    int64 // Identity.Opened of the session
	contact  int64 // its Identity.LastContact
	online   bool
	asked    time.Time // when the gates were asked for the session
	waiting  []Push
	missed   uint64    // lost pushes that the client has not been notified of yet
	settles  time.Time // until when pushes are held back; zero if they are not
	settling bool      // the timer of holdBack is running
	misses   int       // Missed events
	viewer   uint64    // the number of the last Viewer
	edits    bool      // Identity.ListEdits of the session
	owned    string    // see Viewer.Owned
}

// Pushes are held back for up to findTimeout while the gates are queried for the session. They are held back
// for up to settleTimeout while earlier pushes pass through the session's previous gate, which may crash, and
// while this node does not know the session's gate yet. At most maxWaitingPushes are held back.
const (
	findTimeout      = 2 * time.Second
	settleTimeout    = time.Second
	maxWaitingPushes = 1024
)

// Handle processes a session event. Return its error from the Session handler. Handle ends
// the player's older session at any gate. If the actor was activated again and does not know
// that session yet, Handle ends it at the session's next event, which follows within
// Timeouts.Announce plus 1 s.
func (p *Presence) Handle(from troupe.Caller, e SessionEvent) error {
	same := e.Session.ID == p.session.ID
	switch e.Change {
	case Opened:
		if p.session.IsZero() && memoryFull(from) {
			return errSilent // the gate may be on another node; it tells the client to try again
		}
		if !same && !p.session.IsZero() {
			if err := p.refuseAutomatic(from, &e.Identity); err != nil {
				return err
			}
		}
		if p.RefuseSecond && p.session.IsZero() {
			if err := refuseForUnknown(from, e); err != nil {
				return err
			}
		}
		if !same && !p.session.IsZero() && !p.away(from) {
			if err := p.refuse(from, e); err != nil {
				return err
			}
		}
		if !p.session.IsZero() && !same {
			_ = p.session.replace(from) // if this fails because the gate is gone, the session has ended too
		}
		if !same {
			p.missed, p.opened = 0, time.Now() // a new session has missed nothing
		}
		p.set(from, e)
	case Moved, Online, Alive:
		switch {
		case p.session.IsZero() || same:
		case !hasLoginTime(p.login()) && hasLoginTime(&e.Identity):
			// The actor has taken its session from a document, which may be outdated, and no gate has confirmed
			// it. If that session still exists, its next event decides which of the two stays.
		case compareLogins(&e.Identity, p.login()) > 0:
			// After a new activation, the actor first learned of an older session, which had not been ended
			// when the player logged in again. This event is from the newer session.
			_ = p.session.replace(from)
		default:
			return e.Session.replace(from) // e is from an older session, which was not ended at the newer login
		}
		p.set(from, e)
	case Offline:
		if p.session == e.Session {
			p.online = false
			p.heard(from)
		}
	case Closed:
		if p.session == e.Session {
			p.session, p.online, p.closed = SessionRef{}, false, e.Session.ID
			p.waiting, p.missed, p.settles = nil, 0, time.Time{}
			p.look.Stop() // it would keep the actor in memory
		}
	case Settled:
		if p.session == e.Session {
			p.settle(from)
		}
	case Missed:
		if p.session == e.Session {
			p.misses++
		}
	}
	return nil
}

// Ended reports whether e has left the player without a session. Use it in the Session
// handler to leave a room or to cancel a search. It is false for a lost connection, a move,
// Skipped, and the Closed event of a session that another login has replaced.
//
// If the actor was activated again and has not learned of its session yet, Ended queries
// all gates for another session at a Closed event. The turn then waits up to 0.5 s.
//
// No event arrives if the gate and the player's actor crash together. State that must not
// outlive a session therefore also needs an expiry.
func (p *Presence) Ended(from troupe.Caller, e SessionEvent) bool {
	switch {
	case e.Change != Closed:
		return false
	case !p.session.IsZero():
		return p.session == e.Session // Handle has not seen e yet
	case p.closed != 0:
		return p.closed == e.Session.ID
	}
	return !hasOtherSession(from, e.Identity.Player, e.Session.ID)
}

// login returns what is known about the login of the session.
func (p *Presence) login() *Identity {
	return &Identity{Device: p.device, Issued: p.issued, Opened: p.began, LastContact: p.contact}
}

// refuseAutomatic returns an error if an automatic login (see Identity.LastContact) must not replace the
// session.
func (p *Presence) refuseAutomatic(from troupe.Caller, who *Identity) error {
	if who.LastContact == 0 || p.began == 0 {
		return nil
	}
	// A login by the player on another device is the newer one, even if the clocks of the gates disagree.
	if byPlayer := p.contact == 0 && p.device != who.Device; !byPlayer && !who.yieldsTo(p.login()) {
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
	late := p.overtook(e.Identity.Issued) && (p.contact == 0 || p.contact == e.Identity.LastContact)
	if !late && (!p.RefuseSecond || !p.online || sameDevice(p.device, e.Identity.Device)) {
		return nil
	}
	switch reply, answers := gateHas(from, p.session, !late); {
	case answers && !reply.Has:
		return nil // the gate has restarted, or the Closed event was lost
	case answers && reply.Client == clientMissing:
		return nil
	case answers && reply.Client == clientAlive || late:
		return ErrDuplicate
	}
	return errSilent
}

// refuseForUnknown applies RefuseSecond for an actor that knows no session. The actor may have
// been activated again while the first client stayed connected.
func refuseForUnknown(from troupe.Caller, e SessionEvent) error {
	session, device := connectedSession(from, e.Identity.Player)
	if session.IsZero() || session.ID == e.Session.ID {
		return nil
	}
	first := Presence{RefuseSecond: true, session: session, device: device, online: true}
	if err := first.refuse(from, e); err != nil {
		return err
	}
	_ = session.replace(from) // if this fails because the gate is gone, the session has ended too
	return nil
}

// overtaken bounds how much older than the session's token the token of a delayed login can be. A larger
// difference means that the clocks of the login servers disagree.
const overtaken = time.Minute

// racing is how long a new session takes precedence over a login with an older token. After that time, every
// login counts as newer than the session, regardless of the tokens' times.
const racing = 2 * time.Second

// overtook reports whether the session has overtaken a concurrent login whose token has the time issued.
func (p *Presence) overtook(issued int64) bool {
	late := p.issued - issued
	return issued != 0 && late > 0 && late < overtaken.Milliseconds() && time.Since(p.opened) < racing
}

// set records the session, and sends the held pushes unless they must wait for the previous gate.
func (p *Presence) set(from troupe.Caller, e SessionEvent) {
	s, former := e.Session, p.session
	p.session, p.online, p.edits = s, true, e.Identity.ListEdits
	p.device, p.began, p.contact = e.Identity.Device, e.Identity.Opened, e.Identity.LastContact
	p.heard(from)
	p.issued = max(p.issued, e.Identity.Issued)
	switch {
	case former.ID == s.ID && former.Gate != s.Gate:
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

// holdBack delays pushes for at most d. A timer then sends them, even if no further push occurs.
func (p *Presence) holdBack(from troupe.Caller, d time.Duration) {
	p.settles = time.Now().Add(d)
	a, ok := from.(timed)
	if !ok || p.settling {
		return
	}
	p.settling = true
	a.After(d, func(context.Context) {
		p.settling = false
		switch left := time.Until(p.settles); {
		case p.settles.IsZero(): // they have been sent
		case left > 0:
			p.holdBack(a, left)
		default:
			p.settle(a)
		}
	})
}

// settle sends the held pushes. Push has already returned nil for them, so the client is notified of those
// that cannot be sent to its gate.
func (p *Presence) settle(from troupe.Caller) {
	waiting := p.waiting
	p.waiting, p.settles = nil, time.Time{}
	p.tellMissed(from)
	for _, w := range waiting {
		err := push(from, p.session.Gate, []uint64{p.session.ID}, w)
		if err != nil && !w.Volatile && !p.local(from) { // a local gate counts the loss itself
			p.missed++
		}
	}
	p.tellMissed(from)
}

// tellMissed makes the gate notify the client of lost pushes. After a failure, the session's next event tries
// again.
func (p *Presence) tellMissed(from troupe.Caller) {
	if p.missed > 0 && tellGate(from, p.session.Gate, &gateMessage{Missed: &missedArgs{Session: p.session.ID, Count: p.missed}}) == nil {
		p.missed = 0
	}
}

// local reports whether the session's gate is on this node.
func (p *Presence) local(from troupe.Caller) bool {
	c, ok := troupe.Service[*Cluster](from)
	return ok && p.session.Gate == c.node.Name()
}

// Find queries the gates for the player's session, unless the session is known or a query
// was already sent. Call it in OnActivate if the actor needs the session before its first
// Push. from is the actor. Find does not block: if a session exists, the actor receives a
// session event.
func (p *Presence) Find(from troupe.Caller) {
	a, ok := from.(fenced)
	if !p.session.IsZero() || !p.asked.IsZero() || !ok {
		return
	}
	p.asked = time.Now()
	if c, ok := troupe.Service[*Cluster](from); ok {
		c.ask(from, a.Ref())
	}
}

// Session returns the player's session, or the zero SessionRef if none is known. The zero
// value does not mean that a session has ended: after a move or a restart, the actor may
// receive other events before it learns of its session. Use Ended to detect the end.
func (p *Presence) Session() SessionRef { return p.session }

// Online reports whether the player has a connection, as far as is known here.
func (p *Presence) Online() bool { return p.online }

// Push sends an event to the player; see SessionRef.Push. Without a session it
// is dropped with ErrNoSession.
func (p *Presence) Push(from troupe.Caller, event int32, data []byte) error {
	return p.push(from, newPush(from, event, data, false))
}

// PushVolatile is like Push, for data that the next push replaces; see Push.Volatile.
func (p *Presence) PushVolatile(from troupe.Caller, event int32, data []byte) error {
	return p.push(from, newPush(from, event, data, true))
}

func (p *Presence) push(from troupe.Caller, w Push) error {
	if err := w.checkSize(); err != nil {
		return err
	}
	if !p.session.IsZero() {
		if !p.settles.IsZero() {
			if time.Now().Before(p.settles) && len(p.waiting) < maxWaitingPushes {
				p.waiting = append(p.waiting, w)
				return nil
			}
			p.settle(from)
		}
		err := push(from, p.session.Gate, []uint64{p.session.ID}, w)
		if errors.Is(err, errNotAnnounced) {
			p.holdBack(from, settleTimeout)
			p.waiting, err = append(p.waiting, w), nil
		}
		return err
	}
	p.Find(from)
	if time.Since(p.asked) > findTimeout {
		for _, lost := range p.waiting { // the client is notified of them if a gate responds later
			if !lost.Volatile {
				p.missed++
			}
		}
		p.waiting = nil
		return ErrNoSession
	}
	if len(p.waiting) >= maxWaitingPushes {
		return ErrNoSession
	}
	if !w.Volatile {
		p.waiting = append(p.waiting, w)
	}
	return nil
}

// Push sends an event to a session from any node. from is the pushing actor or a node; an
// actor's pushes carry its Fence. Push does not block, and a nil error does not mean that
// the client has received the event. data must not change afterward.
func (s SessionRef) Push(from troupe.Caller, event int32, data []byte) error {
	return push(from, s.Gate, []uint64{s.ID}, newPush(from, event, data, false))
}

// PushVolatile is like Push, for data that the next push replaces; see Push.Volatile.
func (s SessionRef) PushVolatile(from troupe.Caller, event int32, data []byte) error {
	return push(from, s.Gate, []uint64{s.ID}, newPush(from, event, data, true))
}

// Kick ends the session and shows text to the client. Earlier pushes from the same actor
// are sent first.
func (s SessionRef) Kick(from troupe.Caller, text string) error {
	return tellGate(from, s.Gate, &gateMessage{End: &endArgs{Session: s.ID, Text: text}})
}

func (s SessionRef) replace(from troupe.Caller) error {
	return tellGate(from, s.Gate, &gateMessage{End: &endArgs{Session: s.ID, Replaced: true}})
}

// fenced is a Caller with a fence: an actor, not a node.
type fenced interface {
	Ref() troupe.Ref
	Fence() troupe.Fence
}

func newPush(from troupe.Caller, event int32, data []byte, volatile bool) Push {
	p := Push{Event: event, Data: data, Volatile: volatile}
	if a, ok := from.(fenced); ok {
		f := a.Fence()
		p.From, p.Fence = a.Ref(), Fence{Generation: f.Generation, Epoch: f.Epoch}
	}
	return p
}

func push(from troupe.Caller, gate string, ids []uint64, p Push) error {
	if err := p.checkSize(); err != nil {
		return err
	}
	return tellGate(from, gate, &gateMessage{Deliver: &deliverArgs{Sessions: ids, Push: p}})
}

func tellGate(from troupe.Caller, gate string, m *gateMessage) error {
	if gate == "" {
		return ErrNoSession
	}
	c, ok := troupe.Service[*Cluster](from)
	if !ok {
		return errNotJoined
	}
	return c.tell(from, gate, m)
}
