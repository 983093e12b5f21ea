// SPDX-License-Identifier: MIT

// The events of consumer groups, as a part of the state machine. Each subscription gets its own row of an event.

package queue

import (
	"slices"
	"time"
)

// queuedEvent is the copy of an event for one subscription.
type queuedEvent struct {
	group uint64
	Message
}

// recentEvents has the latest events of any name, in memory only. They are for a subscription whose request
// was slower than the events of another node.
type recentEvents struct {
	events []Message
	bytes  int
}

func (r *recentEvents) trim(now time.Time) {
	const maxAge, maxBytes = 10 * time.Second, 4 << 20
	for len(r.events) > 0 && (r.bytes > maxBytes || now.Sub(r.events[0].storedAt()) > maxAge) {
		r.bytes -= r.events[0].size()
		r.events[0] = Message{}
		r.events = r.events[1:]
	}
}

// findGroup returns nil if there is no such subscription. The result is valid until a subscription is added or dropped.
func (s *state) findGroup(group, event string) *subscription {
	for i := range s.head.Groups {
		if g := &s.head.Groups[i]; g.Group == group && g.Event == event && !g.Removed {
			return g
		}
	}
	return nil
}

// groupByID is findGroup for an ID.
func (s *state) groupByID(id uint64) *subscription {
	for i := range s.head.Groups {
		if g := &s.head.Groups[i]; g.ID == id && !g.Removed {
			return g
		}
	}
	return nil
}

func (s *state) publish(m Message) {
	s.recent.events, s.recent.bytes = append(s.recent.events, m), s.recent.bytes+m.size()
	s.next.bytes += m.size()
	for i := range s.head.Groups {
		if g := &s.head.Groups[i]; g.Event == m.Method && !g.Removed {
			s.queueEvent(g, m)
		}
	}
}

func (s *state) queueEvent(g *subscription, m Message) {
	m.Seq = s.nextSeq()
	g.Waiting++
	s.insertItem(numbered(eventPrefix(g.ID), m.Seq), m, m.size())
	s.next.queued = append(s.next.queued, queuedEvent{g.ID, m})
}

// subscribe returns the ID of a subscription. If it is new, it also gets the recent events since a time.
func (s *state) subscribe(group, event string, since time.Time) uint64 {
	if g := s.findGroup(group, event); g != nil {
		return g.ID
	}
	s.head.Groups = append(s.head.Groups, subscription{ID: s.nextSeq(), Group: group, Event: event})
	g := s.findGroup(group, event)
	for _, m := range s.recent.events {
		if m.Method == event && m.Stored >= since.UnixMicro() {
			s.queueEvent(g, m)
		}
	}
	return g.ID
}

// finishEvent deletes a stored event.
func (s *state) finishEvent(group, seq uint64) {
	if g := s.groupByID(group); g != nil {
		g.Waiting--
		s.removeItem(numbered(eventPrefix(group), seq))
	}
}

// deadLetterEvent turns a stored event into a dead letter.
func (s *state) deadLetterEvent(group uint64, m *Message, reason string, tries int, now time.Time) {
	if g := s.groupByID(group); g != nil {
		s.finishEvent(group, m.Seq)
		s.addDead(DeadLetter{Message: *m, Group: g.Group, Reason: reason, Tries: tries}, now)
	}
}

// dropGroup forgets a removed subscription whose rows have been deleted.
func (s *state) dropGroup(id uint64) {
	s.head.Groups = slices.DeleteFunc(s.head.Groups, func(g subscription) bool { return g.ID == id })
}
