// SPDX-License-Identifier: MIT

// The states of a Presence.

package gate

import "time"

// presenceState is what a Presence knows about its session. Opened, Moved, Online and Alive lead to stateOnline
// from every state. A Closed event for which Ended is true leads to stateNone.
type presenceState uint8

const (
	// stateNone: no session is known.
	stateNone presenceState = iota
	// stateUnlocated: no gate is known to have the session, which may come from an outdated document or event.
	stateUnlocated
	// stateInterrupted: the server has ended the session, and the player is expected to log in again.
	stateInterrupted
	// stateOffline: the session waits for a resume. Its gate buffers pushes.
	stateOffline
	// stateOnline: the client is connected.
	stateOnline
)

// certainty is what a Presence knows about other sessions of its player.
type certainty uint8

const (
	// unverified: the player may have another session.
	unverified certainty = iota
	// verifying: a query of the gates is running. Pushes wait for it.
	verifying
	// verified: the player has no other session, as a login or that query has shown.
	verified
)

// hasSession reports whether p knows a session that can receive pushes.
func (p *Presence) hasSession() bool { return !p.session.IsZero() && !p.awaitsSession() }

// awaitsSession reports whether p keeps its session only until a gate names the player's current one.
func (p *Presence) awaitsSession() bool {
	return p.state == stateUnlocated || p.state == stateInterrupted
}

// disconnect records that the client has no connection.
func (p *Presence) disconnect() {
	if p.state == stateOnline {
		p.state = stateOffline
	}
}

// unverify records that the player may have another session. A running query continues.
func (p *Presence) unverify() {
	if p.certainty == verified {
		p.certainty = unverified
	}
}

// knownLogin is the part of a session's Identity that a Presence keeps.
type knownLogin struct {
	device    string
	issued    int64
	opened    int64
	contact   int64
	listEdits bool
	handled   time.Time // when the Opened event arrived; zero if that was before this activation
}

func (l *knownLogin) update(who *Identity) {
	l.device, l.listEdits = who.Device, who.ListEdits
	l.opened, l.contact = who.Opened, who.LastContact
	l.issued = max(l.issued, who.Issued)
}

// isContinuedBy reports whether a later login comes from the same client.
func (l *knownLogin) isContinuedBy(who *Identity) bool {
	if who.LastContact != 0 { // an automatic login; a session from a document has no device
		return l.device == who.Device || l.device == ""
	}
	return sameDevice(l.device, who.Device)
}

func (l *knownLogin) identity() *Identity {
	return &Identity{Device: l.device, Issued: l.issued, Opened: l.opened, LastContact: l.contact}
}
