// SPDX-License-Identifier: MIT

// The log of a partition as a state machine. It makes no request, reads no clock and starts no goroutine.
//
// Each method changes the state at once, and adds the rows that say so to the next change. The caller takes that
// change and commits it, before it takes another one or tells any client the results. If the commit cannot succeed,
// the caller discards the state.

package queue

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// state is not safe for concurrent use.
type state struct {
	partition int
	head      head
	journal   journal
	receipts  receipts
	recent    recentEvents
	next      change
}

// change is one commit, and what the partition does after it.
type change struct {
	head head
	rows []rowChange
	// bytes is the size of the messages in rows and appended.
	bytes int

	appended, parked []*entry
	queued           []queuedEvent
	dead             []DeadLetter
	hasIDs           bool
}

// rowChange inserts a row, or removes it if value is nil. The value does not change afterward.
type rowChange struct {
	inLog bool // the table is private.QueueLogTable
	key   string
	value any
}

// The size at which a change is full. The last request may exceed it.
const (
	maxChangeRows  = 2048
	maxChangeBytes = 2 << 20
)

// errMoved means that a split has given the receiver to another partition.
var errMoved = errors.New("the receiver belongs to another partition")

func (s *state) owns(to troupe.Ref) bool { return s.head.owns(s.partition, bucketOf(to)) }

func (s *state) isSplitting() bool { return s.head.Target > s.head.Partitions }

// isFull reports whether requests must wait until the next change has been taken.
func (s *state) isFull() bool {
	return len(s.next.rows)+len(s.next.appended) >= maxChangeRows || s.next.bytes >= maxChangeBytes || s.isSplitting()
}

func (s *state) insertItem(key string, value any, size int) {
	s.next.rows = append(s.next.rows, rowChange{key: key, value: value})
	s.next.bytes += size
}

func (s *state) removeItem(key string) { s.next.rows = append(s.next.rows, rowChange{key: key}) }

// changeLog inserts or removes a row of the log table.
func (s *state) changeLog(key string, value any) {
	s.next.rows = append(s.next.rows, rowChange{inLog: true, key: key, value: value})
}

// add stores a message that is known to be new.
func (s *state) add(m Message, now time.Time) {
	m.Stored = now.UnixMicro()
	if m.ID != "" {
		s.addID(&m)
	}
	m.ID, m.Position = "", Position{}
	switch {
	case m.Invalid != "":
		s.addDead(DeadLetter{Message: m, Reason: m.Invalid}, now)
	case m.isEvent():
		s.publish(m)
	default:
		m.Seq = s.nextSeq()
		s.next.appended = append(s.next.appended, &entry{Message: m})
		s.next.bytes += m.size()
	}
}

func (s *state) addID(m *Message) {
	s.insertItem(idKey(m.ID), idRow{m.Stored, bucketOf(m.To)}, 0)
	s.next.hasIDs = true
}

func (s *state) nextSeq() uint64 {
	s.head.End++
	return s.head.End
}

// submit stores messages that are from no actor, except those whose position has been passed.
func (s *state) submit(messages []Message, now time.Time) error {
	if !s.ownsAll(messages) {
		return errMoved
	}
	for _, m := range messages {
		if stream := m.Position.Stream; stream != "" {
			if !m.Position.isAfter(s.head.Streams[stream]) {
				continue
			}
			if s.head.Streams == nil {
				s.head.Streams = make(map[string]Position)
			}
			s.head.Streams[stream] = m.Position
		}
		s.add(m, now)
	}
	return nil
}

func (s *state) ownsAll(messages []Message) bool {
	return !slices.ContainsFunc(messages, func(m Message) bool { return !s.owns(m.To) })
}

// take returns the next change, and begins another one.
func (s *state) take(now time.Time) change {
	s.retireSegments(now)
	s.closeSegment(now)
	s.closeReceipts(now)
	s.recent.trim(now)
	if s.isSplitting() && len(s.journal.segments) == 0 {
		s.split()
	}
	c := s.next
	c.head = s.head.clone()
	s.next = change{}
	return c
}

func (h head) clone() head {
	h.Streams, h.Groups = maps.Clone(h.Streams), slices.Clone(h.Groups)
	return h
}

// split gives half of the buckets to a new partition. The journal must be empty. Parked messages, dead
// letters and IDs stay in their rows, whose keys do not depend on the partition. The new partition continues the
// sequence numbers (L4), and gets a copy of the receipts.
func (s *state) split() {
	sibling := s.partition + s.head.Partitions
	s.head.Partitions *= 2
	theirs := s.head.clone()
	theirs.Groups = nil
	for bucket := range MaxPartitions {
		loser := &theirs
		if theirs.owns(sibling, bucket) {
			loser = &s.head
		}
		loser.Parked[bucket], loser.Dead[bucket] = 0, 0
	}
	s.changeLog(headKey(sibling), theirs)
	for _, r := range s.receipts.rows {
		s.changeLog(numbered(receiptsPrefix(sibling), r.number), r.receiptRow)
	}
}

// addDead numbers and stores a dead letter. The number begins with the time, and ends with the partition.
func (s *state) addDead(d DeadLetter, now time.Time) {
	tick := max(uint64(now.UnixMilli()), s.head.LastDead/MaxPartitions+1)
	s.head.LastDead = tick*MaxPartitions + uint64(s.partition)
	d.Number, d.At, d.Reason = s.head.LastDead, now.UnixMicro(), shorten(d.Reason, maxText)
	s.insertDead(d)
	s.next.dead = append(s.next.dead, d)
}

func (s *state) insertDead(d DeadLetter) {
	s.insertItem(numbered(deadPrefix, d.Number), d, d.Message.size())
	s.head.Dead[bucketOf(d.Message.To)]++
}

// removeDead deletes a stored dead letter.
func (s *state) removeDead(d *DeadLetter) error {
	if !s.owns(d.Message.To) {
		return errMoved
	}
	s.removeItem(numbered(deadPrefix, d.Number))
	s.head.Dead[bucketOf(d.Message.To)]--
	return nil
}

// errNoGroup refuses the retry of an event.
var errNoGroup = errors.New("its consumer group has been removed")

// retryDead replaces a stored dead letter with a new message.
func (s *state) retryDead(d *DeadLetter, now time.Time) error {
	m := d.Message
	m.Imported, m.Invalid, m.Stored = ImportedOffset{}, "", now.UnixMicro()
	group := s.findGroup(d.Group, m.Method)
	if m.isEvent() && group == nil {
		return errNoGroup
	}
	if err := s.removeDead(d); err != nil {
		return err
	}
	if m.isEvent() {
		s.queueEvent(group, m)
	} else {
		s.add(m, now)
	}
	return nil
}

func sum(counts [MaxPartitions]int) (total int) {
	for _, n := range counts {
		total += n
	}
	return total
}
