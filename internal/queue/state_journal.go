// SPDX-License-Identifier: MIT

// The journal and the parked messages, as a part of the state machine.

package queue

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
)

// The journal's oldest messages are parked when it exceeds one of these limits.
const (
	maxJournalAge      = 5 * time.Second
	maxJournalMessages = 32 << 10
	maxJournalBytes    = 16 << 20
)

// journal has the segments that are in the database, oldest first.
type journal struct {
	segments        []*segment
	messages, bytes int
}

// segment is a row of the journal.
type segment struct {
	entries []*entry
	bytes   int
	added   time.Time
	// open counts the entries that are not done.
	open atomic.Int32
}

// entry is a message of the journal. The delivery worker sets its flags, on any goroutine.
type entry struct {
	Message
	segment *segment
	isDone  atomic.Bool
	// isStalled reports that its receiver fails, so that there is no reason to keep it in the journal.
	isStalled atomic.Bool
}

// finish records that the receiver has saved the message's effect.
func (e *entry) finish() {
	if !e.isDone.Swap(true) {
		e.segment.open.Add(-1)
	}
}

// addSegment adds a row's entries to the journal.
func (j *journal) addSegment(entries []*entry, now time.Time) {
	g := &segment{entries: entries, added: now}
	g.open.Store(int32(len(entries)))
	for _, e := range entries {
		e.segment = g
		g.bytes += e.size()
	}
	j.segments = append(j.segments, g)
	j.messages, j.bytes = j.messages+len(entries), j.bytes+g.bytes
}

// closeSegment puts the messages that were appended for the next change into one row.
func (s *state) closeSegment(now time.Time) {
	entries := s.next.appended
	if len(entries) == 0 {
		return
	}
	messages := make([]*Message, len(entries))
	for i, e := range entries {
		messages[i] = &e.Message
	}
	s.changeLog(numbered(journalPrefix(s.partition), entries[0].Seq), messages)
	s.journal.addSegment(entries, now)
}

// retireSegments removes the segments whose messages are done. It also parks the oldest others (L5), if they
// need that.
func (s *state) retireSegments(now time.Time) {
	j := &s.journal
	isOldest, parkedBytes := true, 0
	j.segments = slices.DeleteFunc(j.segments, func(g *segment) bool {
		if g.open.Load() > 0 {
			hasRoom := len(s.next.parked) < maxChangeRows && parkedBytes < maxChangeBytes
			if isOldest = isOldest && hasRoom && s.mustPark(g, now); !isOldest {
				return false
			}
			s.parkSegment(g)
			parkedBytes += g.bytes
		}
		s.changeLog(numbered(journalPrefix(s.partition), g.entries[0].Seq), nil)
		j.messages, j.bytes = j.messages-len(g.entries), j.bytes-g.bytes
		return true
	})
}

func (s *state) mustPark(g *segment, now time.Time) bool {
	isTooLarge := s.journal.messages > maxJournalMessages || s.journal.bytes > maxJournalBytes
	if isTooLarge || s.isSplitting() || now.Sub(g.added) >= maxJournalAge {
		return true
	}
	isUnderWay := func(e *entry) bool { return !e.isDone.Load() && !e.isStalled.Load() }
	return !slices.ContainsFunc(g.entries, isUnderWay)
}

func (s *state) parkSegment(g *segment) {
	for _, e := range g.entries {
		if !e.isDone.Load() {
			s.park(&e.Message)
			s.next.parked = append(s.next.parked, e)
		}
	}
}

func (s *state) park(m *Message) {
	s.insertItem(parkedKey(m), m, m.size())
	s.head.Parked[bucketOf(m.To)]++
}

// unpark deletes parked messages of one receiver.
func (s *state) unpark(messages []*Message) error {
	to := messages[0].To
	if !s.owns(to) {
		return errMoved
	}
	prefix := receiverPrefix(to)
	for _, m := range messages {
		s.removeItem(numbered(prefix, m.Seq))
	}
	s.head.Parked[bucketOf(to)] -= len(messages)
	return nil
}

// deadLetter turns a parked message into a dead letter (L6).
func (s *state) deadLetter(m *Message, reason string, tries int, now time.Time) error {
	if err := s.unpark([]*Message{m}); err != nil {
		return err
	}
	s.addDead(DeadLetter{Message: *m, Reason: reason, Tries: tries}, now)
	return nil
}

// hasRecent reports whether the journal has a message for a receiver, including one that is done.
func (s *state) hasRecent(to troupe.Ref) bool {
	isFor := func(e *entry) bool { return e.To == to }
	hasAny := func(g *segment) bool { return slices.ContainsFunc(g.entries, isFor) }
	return slices.ContainsFunc(s.next.appended, isFor) || slices.ContainsFunc(s.journal.segments, hasAny)
}

// pending returns the number of messages that are not done, and when the first of them was stored, or 0.
func (j *journal) pending() (count int, oldest int64) {
	for _, g := range j.segments {
		open := int(g.open.Load())
		if count == 0 && open > 0 {
			oldest = g.entries[0].Stored
		}
		count += open
	}
	return count, oldest
}
