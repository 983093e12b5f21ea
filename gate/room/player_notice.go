// SPDX-License-Identifier: MIT

// The notices by which a gate binds commands to a stay, and probes a seated client; see roomlink.Notice.
//
// A stay refuses earlier commands only if its notice precedes everything that can tell the client of the seat.
// A late notice, as after a move of the player, would refuse commands that were sent for the new seat.

package room

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
)

const (
	// contactError allows for the latency and the clock differences in gate.Identity.LastContact.
	contactError = 2 * time.Second
	// noticeTries is the number of seconds for which a room stays hidden while the gate does not confirm a notice.
	noticeTries = 5
)

// seatNotice is what a player has told the gate of its session.
type seatNotice struct {
	pass int64 // of the current or the last stay
	// unknownAt is the latest time of a contact that has certainly not shown that stay to the client.
	// It is zero if the stay is older than this instance.
	unknownAt time.Time
	invited   int64 // the last pass that another actor has reserved
	watched   int64 // the last such pass for a room that the client was watching
	bound     int64 // the last pass that refuses the commands of other stays
	hidden    int64 // a pass whose room gets no viewer, because its notice is still in transit
	// missedStay is true for the first notice to a session whose client shows an earlier stay.
	missedStay bool
	sent       roomlink.Notice
}

// renew makes the next heartbeat repeat the notice.
func (n *seatNotice) renew(e gate.SessionEvent) {
	if e.Change != gate.Skipped && e.Change.Renews() {
		n.sent = roomlink.Notice{}
	}
	if e.Change == gate.Opened {
		contact := e.Identity.LastContact
		isKnown := contact != 0 && contact != frame.ContactUnknown
		n.missedStay, n.hidden = isKnown && contact < n.unknownAt.UnixMilli(), 0
	}
}

// allows reports whether a command that the gate has marked with a stay may use a pass.
func (n *seatNotice) allows(stay roomlink.Stay, pass int64) bool {
	if pass == n.bound {
		return stay.Allows(pass)
	}
	return stay != roomlink.StayOf(pass).Before()
}

// reserveInvited is reserve at the request of a room, or of another member of the party.
func (p *playerCore) reserveInvited(ctx context.Context, e Entry, pass int64) (entry, error) {
	s := &p.state.Stored
	isWatching := s.Pass == 0 && s.Room == e.Room
	reserved, err := p.reserve(ctx, e, pass)
	if s.Pass == pass {
		p.notice.invited = pass
		if isWatching {
			p.notice.watched = pass
		}
	}
	return reserved, err
}

// maySeeSeatIn reports whether a room of a kind can show the client its seat before it has told the player.
func (p *playerCore) maySeeSeatIn(kind string) bool {
	if p.state == nil || !p.state.isReserved() {
		return false
	}
	return p.state.Stored.Pass == p.notice.watched && p.state.Stored.Room.Kind == kind
}

// hidesRoom reports whether the room's snapshot could overtake the notice.
func (p *playerCore) hidesRoom() bool {
	return p.notice.hidden != 0 && p.notice.hidden == p.state.Stored.Pass
}

// announceSeat tells the gate of a change of the seat. It must run before the client can learn of a new seat.
func (p *playerCore) announceSeat() {
	n, s := &p.notice, &p.state.Stored
	isNew := s.Pass != 0 && s.Pass != n.pass
	isOwn := isNew && s.Pass != n.invited
	if isNew {
		n.pass, n.unknownAt = s.Pass, time.Now()
		if isOwn || p.client.Online() {
			n.unknownAt = n.unknownAt.Add(-contactError)
		}
	}
	isUnseen := n.missedStay || isNew && s.Pass != n.watched
	n.missedStay = false
	notice, session := roomlink.Notice{Stay: roomlink.StayOf(n.pass), Seated: s.Pass != 0}, p.client.Session()
	if n.pass == 0 || notice == n.sent || session.IsZero() {
		return
	}
	gates := roomlink.Of(p)
	isInOrder := gates != nil && gates.PushesAtOnce(p.client)
	notice.Replaces, notice.Own = isUnseen && isInOrder && len(s.Past) > 0, isOwn
	err := roomlink.Push(p, p.client, roomlink.NoticeEvent, notice.Encode())
	if err != nil { // the next heartbeat or session tries again
		return
	}
	n.sent = roomlink.Notice{Stay: notice.Stay, Seated: notice.Seated}
	if notice.Replaces && !isOwn {
		n.bound = n.pass
	}
	if notice.Replaces && session.Gate != p.Node().Name() {
		p.awaitNotice(gates, session.Gate)
	}
}

// awaitNotice holds the turn for up to gateTimeout, until a gate has this node's pushes. A reply then follows the
// notice. The room's snapshot takes another connection, so it waits longer, without holding the turn.
func (p *playerCore) awaitNotice(gates roomlink.Gates, name string) {
	ctx, cancel := context.WithTimeout(context.Background(), gateTimeout)
	defer cancel()
	if gates.Respond(ctx, []string{name}) {
		return
	}
	wait := func(ctx context.Context) (responded bool, _ error) {
		for try := 0; try < noticeTries && !responded; try++ {
			responded = gates.Respond(ctx, []string{name})
		}
		return responded, nil
	}
	n, pass := &p.notice, p.notice.pass
	err := troupe.Go(p, wait, func(responded bool, _ error) {
		if n.hidden != pass {
			return
		}
		n.hidden = 0
		if !responded { // the notice may be lost
			n.sent = roomlink.Notice{}
		}
		p.beat()
	})
	if err == nil { // otherwise the node stops
		n.hidden = pass
	}
}
