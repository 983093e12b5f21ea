// SPDX-License-Identifier: MIT

// The notices by which a gate binds commands to a stay, and probes a seated client; see roomlink.Notice.
//
// A stay refuses the commands that the client has sent before its notice, so the notice should precede everything that
// can tell the client of the seat. If a move of the player or its session delays the notice, a reply or the room's snapshot
// can overtake it. The first commands then fail, which is safer than commands for the earlier seat that run.

package room

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/private"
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
	requested int64 // the last pass that the handler of a client's request has taken
	bound     int64 // the last pass that this session's client cannot have known before its notice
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
		n.missedStay, n.hidden, n.bound = isKnown && contact < n.unknownAt.UnixMilli(), 0, 0
	}
}

// allows reports whether a command that the gate has marked with a stay may use a pass.
func (n *seatNotice) allows(stay roomlink.Stay, pass int64) bool {
	switch stay {
	case 0, roomlink.StayOf(pass):
		return true
	case roomlink.StayOf(pass).Before():
		return false
	case roomlink.NoStay:
		return pass != n.bound
	case roomlink.NextStay:
		return pass != n.bound || pass == n.requested
	}
	return pass == n.watched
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

// announceSeat tells the gate of a change of the seat. It must run before the client can learn of that change.
func (p *playerCore) announceSeat() {
	n, s := &p.notice, &p.state.Stored
	isNew := s.Pass != 0 && s.Pass != n.pass
	if isNew {
		p.noteNewPass()
	}
	isUnseen := n.missedStay || isNew && s.Pass != n.watched
	n.missedStay = false
	notice, session := roomlink.Notice{Stay: roomlink.StayOf(n.pass), Seated: s.Pass != 0}, p.client.Session()
	replaces := isUnseen && len(s.Past) > 0
	if replaces {
		n.bound = n.pass
	}
	if n.pass == 0 || notice == n.sent || session.IsZero() {
		return
	}
	notice.Replaces, notice.Requested, notice.MayBeKnown = replaces, n.pass == n.requested, n.pass == n.watched && !isUnseen
	err := roomlink.Push(p, p.client, roomlink.NoticeEvent, notice.Encode())
	if err != nil { // the next heartbeat or session tries again
		return
	}
	n.sent = roomlink.Notice{Stay: notice.Stay, Seated: notice.Seated}
	gates := roomlink.Of(p)
	if session.Gate == p.Node().Name() || !gates.PushesAtOnce(p.client) {
		return
	}
	// After the reply to Leave, the client may join again and send a command at once.
	replyEndsStay := !notice.Seated && p.handlesClientRequest()
	if replaces || replyEndsStay {
		p.awaitNotice(gates, session.Gate)
	}
}

// noteNewPass records when and why the player has got its pass.
func (p *playerCore) noteNewPass() {
	n := &p.notice
	n.pass, n.unknownAt = p.state.Stored.Pass, time.Now()
	isOwn := n.pass != n.invited
	if isOwn || p.client.Online() {
		n.unknownAt = n.unknownAt.Add(-contactError)
	}
	if isOwn && p.handlesClientRequest() {
		n.requested = n.pass
	}
}

func (p *playerCore) handlesClientRequest() bool {
	instances, _ := troupe.Service[private.Instances](p)
	senders, ok := instances.(instance.Senders[troupe.Actor])
	return ok && senders.HandlesClientMethod(p.Actor)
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
