// SPDX-License-Identifier: MIT

package transport

import (
	"context"
	"encoding"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
)

// link is one incarnation of one peer; see Link.
type link struct {
	ep    *Endpoint
	peer  atomic.Pointer[Peer] // written under ep.mu; bound once it has an incarnation
	lanes [laneCount]*lane
}

func newLink(e *Endpoint, p Peer) *link {
	l := &link{ep: e}
	l.peer.Store(&p)
	for i := range l.lanes {
		l.lanes[i] = newLane(l, Lane(i))
	}
	return l
}

func (l *link) Peer() Peer { return *l.peer.Load() }

func (l *link) Send(m Meta, frame []byte) error {
	if m.Lane >= laneCount {
		m.Lane = LaneMessages
	}
	return l.lanes[m.Lane].send(sendqueue.Options{}, m, frame)
}

// The next three methods are for the cluster, and apply to LaneMessages.

// SendAs is Send for a class of traffic.
func (l *link) SendAs(how sendqueue.Options, m Meta, frame []byte) error {
	return l.lanes[LaneMessages].send(how, m, frame)
}

// IsFull reports whether the senders of a class other than OneWay should wait. It takes no lock.
func (l *link) IsFull(class sendqueue.Class) bool { return l.lanes[LaneMessages].q.full[class].Load() }

// IsEmpty reports whether all frames are written.
func (l *link) IsEmpty() bool {
	ln := l.lanes[LaneMessages]
	ln.mu.Lock()
	defer ln.mu.Unlock()
	return ln.q.empty()
}

func (l *link) SendAppend(m Meta, a encoding.BinaryAppender) error {
	if m.Lane >= laneCount {
		m.Lane = LaneMessages
	}
	return l.lanes[m.Lane].sendAppend(m, a)
}

func (l *link) Wait(ctx context.Context, lane Lane) error {
	return l.lanes[min(lane, laneCount-1)].wait(ctx)
}

func (l *link) Refuse(lane Lane) {
	ln := l.lanes[min(lane, laneCount-1)]
	ln.mu.Lock()
	defer ln.mu.Unlock()
	if ln.conn != nil {
		ln.conn.refused.Store(true)
	}
}

func (l *link) Close(reason error) {
	if reason == nil {
		reason = ErrClosed
	}
	l.ep.forget(l)
	for _, ln := range l.lanes {
		ln.close(reason)
	}
}

// orderAfter makes the readers of l wait for those of old (T4), unless the links are to different
// incarnations. This node can close a link while the peer still sends on it. The peer then
// continues on the new link, and its frames must stay in order.
func (l *link) orderAfter(old *link) {
	if a, b := l.Peer().Incarnation, old.Peer().Incarnation; a != b && a != 0 && b != 0 {
		return
	}
	for i, ln := range l.lanes {
		before := old.lanes[i]
		before.mu.Lock()
		ln.last = before.last
		before.mu.Unlock()
	}
}

// reading reports whether any reader has not ended yet.
func (l *link) reading() bool {
	for _, ln := range l.lanes {
		ln.mu.Lock()
		last := ln.last
		ln.mu.Unlock()
		if last == nil {
			continue
		}
		select {
		case <-last.readDone:
		default:
			return true
		}
	}
	return false
}

// live reports whether any lane has a connection.
func (l *link) live() bool {
	for _, ln := range l.lanes {
		ln.mu.Lock()
		up := ln.conn != nil
		ln.mu.Unlock()
		if up {
			return true
		}
	}
	return false
}

// lost reports whether no lane has a connection, and at least one has lost a connection or is
// dialing. A link that was just created for an incoming connection is not lost.
func (l *link) lost() bool {
	down := false
	for _, ln := range l.lanes {
		ln.mu.Lock()
		up := ln.conn != nil
		down = down || !ln.downSince.IsZero()
		ln.mu.Unlock()
		if up {
			return false
		}
	}
	return down
}

func (l *link) tick(now time.Time) {
	for _, ln := range l.lanes {
		ln.tick(now)
	}
}

var _ Link = (*link)(nil)
