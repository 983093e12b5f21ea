// SPDX-License-Identifier: MIT

// The notices by which a gate binds commands to a stay, and probes a seated client; see roomlink.Notice.

package room

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
)

// seatNotice is what a player has told the gate of its session.
type seatNotice struct {
	pass  int64     // of the current or the last stay
	began time.Time // zero if that stay is older than this instance
	// replaces is true until the gate knows that the client may show an earlier stay.
	replaces bool
	sent     roomlink.Notice
}

// renew makes the next heartbeat repeat the notice.
func (n *seatNotice) renew(e gate.SessionEvent) {
	if e.Change != gate.Skipped && e.Change.Renews() {
		n.sent = roomlink.Notice{}
	}
	if e.Change == gate.Opened {
		keptItsPicture := e.Identity.LastContact != 0
		n.replaces = keptItsPicture && n.began.UnixMilli() > e.Identity.LastContact
	}
}

// announceSeat tells the gate of a change of the seat. It must run before the client can learn of a new seat.
func (p *Player[D, T, R]) announceSeat() {
	n, s := &p.notice, &p.state.Stored
	if s.Pass != 0 && s.Pass != n.pass {
		n.pass, n.began, n.replaces = s.Pass, time.Now(), true
	}
	notice, session := roomlink.Notice{Stay: roomlink.StayOf(n.pass), Seated: s.Pass != 0}, p.Client.Session()
	if n.pass == 0 || notice == n.sent || session.IsZero() {
		return
	}
	notice.Replaces = n.replaces && len(s.Past) > 0
	err := p.Client.Push(p, roomlink.NoticeEvent, notice.Encode())
	if err != nil { // the next heartbeat or session tries again
		return
	}
	n.sent, n.replaces = roomlink.Notice{Stay: notice.Stay, Seated: notice.Seated}, false
	if notice.Replaces && session.Gate != p.Node().Name() {
		awaitPushes(roomlink.Of(p), session.Gate)
	}
}

// awaitPushes waits up to gateTimeout until a gate has this node's pushes. A reply or the room's snapshot could
// overtake the notice, and the gate would refuse a command that the client sends in response.
func awaitPushes(gates roomlink.Gates, name string) {
	if gates == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), gateTimeout)
	defer cancel()
	gates.Respond(ctx, []string{name})
}
