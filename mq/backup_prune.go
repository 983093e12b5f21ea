// SPDX-License-Identifier: MIT

// Which messages the backup must keep (M17).

package mq

import (
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
)

const (
	// keepRows is how long a running queue keeps every row. Few senders have a message for longer, and
	// Work has created its consumer by then.
	keepRows = 4 * time.Second
	// overdueAfter is later than the time after which package orm reports the sender of a message as due.
	overdueAfter = 4 * time.Second
	// maxOverdue bounds the query for senders. If more are overdue, the messages of all actors stay.
	maxOverdue = 10_000
)

// backupRow is what decides whether a message is still needed.
type backupRow struct {
	stored time.Time
	// sender is zero unless an actor has sent the message.
	sender troupe.Ref
	// to is set for a message to an actor. It is zero for an invalid one.
	to        troupe.Ref
	isMessage bool
	// event is the name of an event, and consumer its headerConsumer.
	event, consumer string
	// hasID: the stream drops a repetition of the message; see Queue.As.
	hasID bool
}

// backupRowOf describes a message of the stream p. needed is false for an
// internal message that has neither a sender's number nor an ID.
func (s *stream) backupRowOf(p partition, m *jetstream.RawStreamMsg) (row backupRow, needed bool) {
	row.stored = firstStored(m.Header, m.Time)
	if p == deadStream {
		return row, true
	}
	r := recordOf(m)
	row.hasID = m.Header.Get(jetstream.MsgIDHeader) != ""
	if sender, err := senderOf(m.Subject); err == nil && r.Number != 0 {
		sender.Kind, _ = s.kindNames(sender.Kind)
		row.sender = sender
	}
	switch classOf(m.Subject) {
	case classMessage:
		row.to, row.isMessage = s.messageOf(r).To, true
	case classEvent:
		row.event, row.consumer = eventOf(m.Subject), m.Header.Get(headerConsumer)
	case classInternal:
		return row, row.hasID || r.Number != 0
	}
	return row, true
}

func eventOf(subject string) string { return subject[strings.LastIndexByte(subject, '.')+1:] }

// needs is a snapshot of the database and the server that decides which
// messages the backup must keep.
type needs struct {
	// All messages that were stored after since are needed, and those with an ID after sinceID.
	since, sinceID time.Time
	// overdue has the actors whose saved outboxes may have a message from before since. They would repeat
	// that message. It is nil if there are too many.
	overdue map[troupe.Ref]bool
	// offsets has the saved offsets of the readers that have reached their stream's era.
	offsets   map[partition]*offsets
	consumers []backupConsumer
	handled   map[handledEvent]bool
	// firstEvent is the first event in the events stream that a consumer has not handled.
	firstEvent uint64
	firstDead  uint64
}

// has reports whether a restore needs a message.
func (n *needs) has(id rowID, row *backupRow) bool {
	if id.stream == deadStream {
		return id.seq >= n.firstDead
	}
	callerMayRepeat := row.hasID && row.stored.After(n.sinceID)
	senderMayRepeat := !row.sender.IsZero() && (n.overdue == nil || n.overdue[row.sender])
	if callerMayRepeat || senderMayRepeat || row.stored.After(n.since) {
		return true
	}
	if row.isMessage {
		return n.isPending(id, row)
	}
	return row.event != "" && slices.ContainsFunc(n.consumers, func(c backupConsumer) bool {
		return c.receives(row.event, row.consumer) && id.seq >= c.Next && !n.handled[handledEvent{c.Name, id.seq}]
	})
}

// isPending reports whether a row may be a message that waits for its receiver.
func (n *needs) isPending(id rowID, row *backupRow) bool {
	saved := n.offsets[id.stream]
	return row.isMessage && (saved == nil || saved.isPending(&postman.Letter{To: row.to, At: troupe.Mark{Seq: id.seq}}))
}

// findNeeds queries the database only if streams is not empty. All messages that are younger than keep are needed.
func (b *backup) findNeeds(ctx context.Context, streams []partition, keep time.Duration) (*needs, error) {
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()
	now := time.Now()
	n := &needs{since: now.Add(-keep), sinceID: now.Add(-b.q.cfg.Keep), offsets: make(map[partition]*offsets)}
	main, _, err := b.source(ctx, mainStream)
	if err != nil {
		return nil, err
	}
	dead, err := main.dead.Info(ctx)
	if err != nil {
		return nil, err
	}
	n.firstDead = dead.State.FirstSeq
	if err := b.findConsumers(ctx, main, n); err != nil || len(streams) == 0 {
		return n, err
	}
	for _, p := range streams {
		s, _, err := b.source(ctx, p)
		if err != nil {
			return nil, err
		}
		data, err := readerInDatabase(ctx, b.q.node, p)
		if err != nil {
			return nil, err
		}
		if data.Era == s.era {
			n.offsets[p] = new(s.offsetsOf(data))
		}
	}
	senders, err := b.db.Due(ctx, n.since.Add(overdueAfter), maxOverdue)
	if err != nil || len(senders) >= maxOverdue {
		return n, err
	}
	n.overdue = make(map[troupe.Ref]bool, len(senders))
	for _, sender := range senders {
		n.overdue[sender] = true
	}
	return n, nil
}

// findConsumers sets the fields of n that concern events.
func (b *backup) findConsumers(ctx context.Context, s *stream, n *needs) error {
	info, err := s.events.Info(ctx)
	if err != nil {
		return err
	}
	b.mu.Lock()
	n.handled = maps.Clone(b.handled)
	b.mu.Unlock()
	n.firstEvent = math.MaxUint64
	if info.State.Consumers == 0 {
		return nil
	}
	var copied uint64 // the events stream has all events up to this message of the main stream
	if info.State.Msgs > 0 {
		last, err := s.get(ctx, s.events, info.State.LastSeq)
		if err != nil {
			return err
		}
		if last != nil {
			copied = sourceOf(last.Header)
		}
	}
	guard, list := &eventGuard{q: b.q, s: s}, s.events.ListConsumers(ctx)
	for c := range list.Info() {
		if err != nil || !guard.isOurs(c) {
			continue // the list has to be read to its end
		}
		consumer := backupConsumer{Name: c.Name, Filter: c.Config.FilterSubject, Filters: c.Config.FilterSubjects, Next: copied + 1}
		var first *jetstream.RawStreamMsg
		first, err = guard.firstFor(ctx, c, c.AckFloor.Stream+1)
		for first != nil && n.handled[handledEvent{c.Name, sourceOf(first.Header)}] { // its acknowledgment is under way
			first, err = guard.firstFor(ctx, c, first.Sequence+1)
		}
		if first != nil {
			consumer.Next = min(consumer.Next, sourceOf(first.Header))
			n.firstEvent = min(n.firstEvent, first.Sequence)
		}
		n.consumers = append(n.consumers, consumer)
	}
	slices.SortFunc(n.consumers, func(a, b backupConsumer) int { return strings.Compare(a.Name, b.Name) })
	if err != nil {
		return err
	}
	return list.Err()
}

// prune removes the rows that no restore needs, and saves the positions of the consumers.
func (b *backup) prune(ctx context.Context, keep time.Duration) error {
	if b.incomplete {
		return b.copyAll(ctx)
	}
	inUse := make(map[partition]bool)
	for id, row := range b.rows {
		if id.stream != deadStream && time.Since(row.stored) >= keep {
			inUse[id.stream] = true
		}
	}
	need, err := b.findNeeds(ctx, slices.Collect(maps.Keys(inUse)), keep)
	if err != nil {
		return err
	}
	w := b.newWrite()
	w.head.Consumers = need.consumers
	for _, s := range b.streams {
		doubt, err := s.doubtUntil(ctx)
		if err != nil {
			b.incomplete = true // usually an era has begun
			return err
		}
		w.head.Doubt = max(w.head.Doubt, doubt)
	}
	idle := true
	for id, row := range b.rows {
		if len(w.writes) < maxPruned && !need.has(id, &row) {
			w.remove(id)
		}
		idle = idle && !need.isPending(id, &row)
	}
	b.noteIdle(idle)
	garbage := b.garbage[:min(len(b.garbage), maxPruned)]
	for _, key := range garbage {
		w.writes = append(w.writes, b.removal(key))
	}
	if err := w.flush(ctx); err != nil {
		return err
	}
	b.garbage = b.garbage[len(garbage):]
	b.forgetHandled(need)
	return nil
}

// maxPruned bounds the rows that one call of prune removes, and so the time for which new messages wait.
const maxPruned = 20_000

// forgetHandled keeps the handled events that their consumer's position has not passed.
func (b *backup) forgetHandled(need *needs) {
	next := make(map[string]uint64, len(need.consumers))
	for _, c := range need.consumers {
		next[c.Name] = c.Next
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.handled, func(e handledEvent, _ bool) bool {
		from, exists := next[e.consumer]
		return need.handled[e] && (!exists || e.seq < from)
	})
}
