// SPDX-License-Identifier: MIT

// Automatic logins. A client whose session has ended logs in again by itself. That must not replace a
// session that the player has opened on another device in the meantime.
//
// The gate checks all sessions of the player when a resume fails, which covers clients of every
// version. The gate checks again at the login, which may come much later. Presence has the last word,
// because it orders concurrent logins and remembers a session whose gate is unreachable.

package gate

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// interruption is the longest absence, in milliseconds, of a client that still counts as in use: the
// default resume window, plus the heartbeat by which its last contact may be out of date.
const interruption = 75_000

// lastContact returns Identity.LastContact for the Hello of a login.
func lastContact(hello frame.Hello) int64 {
	if hello.LastSeq <= math.MaxUint32 { // too small for a time
		return min(int64(hello.LastSeq), frame.ContactUnknown)
	}
	return int64(min(hello.LastSeq, math.MaxInt64))
}

// yieldsTo reports whether i is an automatic login that must leave the other session in place.
func (i *Identity) yieldsTo(other *Identity) bool {
	otherDevice := i.Device != other.Device
	switch {
	case i.LastContact == 0:
		return false
	case i.LastContact == frame.ContactUnknown, other.Opened == 0:
		return otherDevice
	case other.LastContact == i.LastContact: // an earlier attempt of this client, whose welcome was lost
		return otherDevice
	case other.Opened < i.LastContact, other.Opened == i.LastContact && !otherDevice: // its own session, or an older one
		return false
	}
	// A client in active use may replace a device that woke up while this client
	// was reconnecting.
	wokeUp := other.LastContact != 0 && other.LastContact < i.LastContact
	return !wokeUp || i.Opened-i.LastContact > interruption
}

// hasLoginTime reports whether who has a time by which compareLogins can order it.
func hasLoginTime(who *Identity) bool { return who.Issued != 0 || who.Opened != 0 }

// compareLogins orders two sessions of a player that have missed each other. The result is positive if a
// stays, negative if b stays, and 0 if the order is unknown.
func compareLogins(a, b *Identity) int {
	dated := a.Opened != 0 && b.Opened != 0
	switch {
	case dated && a.Opened > b.Opened && a.yieldsTo(b):
		return -1
	case dated && b.Opened > a.Opened && b.yieldsTo(a):
		return 1
	case a.Issued != 0 && b.Issued != 0:
		return cmp.Compare(a.Issued, b.Issued)
	case dated:
		return cmp.Compare(a.Opened, b.Opened)
	}
	return 0
}

// hasSession reports whether the player has a matching session at any gate, connected or not. It waits
// up to answerTimeout for other gates.
func (g *Gate) hasSession(player troupe.Ref, match func(id uint64, who *Identity) bool) bool {
	if s := g.current(player); s != nil && match(s.id, &s.who) {
		return true
	}
	peers, ok := g.cfg.Peers.(*nodePeers)
	return ok && slices.ContainsFunc(peers.c.queryGates(hasArgs{Player: player, Offline: true}), func(r hasReply) bool {
		return !r.Session.IsZero() && match(r.Session.ID, r.login())
	})
}

// superseded reports whether who is an automatic login that must yield to a session of its player.
func (g *Gate) superseded(who *Identity) bool {
	return who.LastContact != 0 && g.hasSession(who.Player, func(_ uint64, other *Identity) bool { return who.yieldsTo(other) })
}

// reloadOrReplaced returns the error of a resume. If the error asks the client to log in again, and the
// player has a newer session, it returns the goodbye "replaced" instead.
func (g *Gate) reloadOrReplaced(hello frame.Hello, err error) error {
	if bye := (*goodbyeError)(nil); !errors.As(err, &bye) || bye.Reason != frame.ReasonReload {
		return err
	}
	c, invalid := g.cfg.Keys.Verify(hello.Token, PurposeResume, time.Time{})
	if invalid != nil {
		return err
	}
	now := g.clock().UnixMilli()
	if g.hasSession(c.Player, func(id uint64, other *Identity) bool {
		// This client may be the one in use. Only its login shows that; see yieldsTo.
		justWokeUp := other.LastContact != 0 && other.LastContact < c.Issued && now-other.Opened <= interruption
		mayBeNewer := other.Opened == 0 || other.Opened >= c.Issued
		return id != c.Session && mayBeNewer && !justWokeUp
	}) {
		return &goodbyeError{frame.Goodbye{Reason: frame.ReasonReplaced}}
	}
	return err
}
