// SPDX-License-Identifier: MIT

// The import of pending messages, and of the receipts for their senders.

package oldqueue

import (
	"context"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
	"github.com/troupe-go/troupe/orm"
)

func offsetOf(p Partition, era, seq uint64) queue.ImportedOffset {
	offset := queue.ImportedOffset{At: troupe.Mark{Era: era, Seq: seq}}
	if p != Main {
		offset.Partitions = uint32(p.among())
	}
	return offset
}

// messageOf returns a record without its receiver and its handler.
func (i *importer) messageOf(r *Record) queue.Message {
	m := queue.Message{Stored: r.storedAt(), Args: r.Data, JSON: r.Header.IsJSON(), Trace: r.Header.Trace()}
	kind, key := natsmsg.SenderOf(r.Subject)
	if from, err := natsmsg.ParseAddress(kind, key); err == nil && r.isFromActor() {
		m.From, m.Number, m.Sent = i.stored(from), uint64(r.Header.Int(natsmsg.Number)), r.Header.Int(natsmsg.At)
	} else {
		m.Origin = kind + "/" + key
	}
	return m
}

func (i *importer) addMessages(ctx context.Context) error {
	for _, p := range i.db.partitions() {
		isDone := i.doneIn(p)
		var newest int64
		err := i.source.EachRecord(ctx, p, ">", func(r *Record) error {
			newest = max(newest, r.Time.UnixNano())
			return i.addRecord(ctx, p, r, isDone)
		})
		if err != nil {
			return err
		}
		if p == Main && i.IsBridged && !i.isBackup {
			i.log.SetPosition(queue.Position{Stream: i.Name, Seq: i.streams[p].Last, Time: newest})
		}
	}
	return nil
}

// doneIn returns a function that reports whether the reader of a stream has finished a message.
func (i *importer) doneIn(p Partition) func(m *queue.Message) bool {
	r := i.db.reader(p)
	if s := i.streams[p]; r.Era != s.Era {
		r = reader{Floor: s.Begin}
	}
	late := make(map[troupe.Ref]uint64)
	for _, place := range r.Late {
		if to := i.stored(place.To); late[to] == 0 || place.Next < late[to] {
			late[to] = place.Next
		}
	}
	return func(m *queue.Message) bool {
		next, isLate := late[m.To]
		seq := m.Imported.At.Seq
		// A stream that has lost its end has new messages under the numbers of finished ones.
		replacesLost := i.mismatches[p] != "" && r.ReadAt != 0 && m.Stored > r.ReadAt/1000
		return seq <= r.Floor && (!isLate || seq < next) && !replacesLost
	}
}

// clockMargin covers the difference between the clocks of two machines.
const clockMargin = time.Minute

func (i *importer) addRecord(ctx context.Context, p Partition, r *Record, isDone func(*queue.Message) bool) error {
	s, m := i.streams[p], i.messageOf(r)
	m.Imported = offsetOf(p, s.Era, r.Seq)
	end := i.db.endOf(p)
	isBeyondEnd := end != nil && m.Number != 0 && end.Ends[p.index()].Less(m.Imported.At)
	i.noteStored(&m, func(l *letter) bool {
		switch {
		case i.mismatches[p] != "" && l.At != m.Sent: // the stream may be that of another game
			return false
		case l.To.IsZero():
			return p == Main
		}
		return p.has(l.To) && !isBeyondEnd
	})
	err := i.addID(ctx, r)
	if err != nil || !r.isMessage() || isBeyondEnd || i.deadIDs[p.deadID(m.Imported.At)] {
		return err
	}
	invalid := i.setReceiver(&m, r.Subject)
	switch {
	case isDone(&m):
		return nil
	case invalid != nil:
		m.Invalid = invalid.Error()
		return i.addInDoubt(ctx, queue.DeadLetter{Message: m, Reason: m.Invalid})
	case i.mismatches[p] != "":
		return i.addInDoubt(ctx, queue.DeadLetter{Message: m, Reason: reasonMismatch})
	case m.Number != 0 && m.Sent <= s.Doubt:
		return i.addInDoubt(ctx, queue.DeadLetter{Message: m, Reason: reasonRepeated})
	}
	if reader := i.db.reader(p); reader.offset().Less(m.Imported.At) {
		isUnknown, err := i.isUnknownToSender(ctx, r, &m)
		if err != nil {
			return err
		}
		if isUnknown {
			return i.addInDoubt(ctx, queue.DeadLetter{Message: m, Reason: reasonRolledBack, RolledBack: true})
		}
	}
	i.Messages++
	return i.log.AddMessage(ctx, m)
}

// setReceiver returns why no actor can receive the message, or nil.
func (i *importer) setReceiver(m *queue.Message, subject string) error {
	to, method, err := natsmsg.ParseMessage(subject)
	if err != nil {
		return err
	}
	if _, err := orm.Key(to); err != nil || to.Kind == "" || to.Node != "" || len(method) > queue.MaxMethod {
		return fmt.Errorf("%.200q names no valid receiver and handler", subject)
	}
	m.To, m.Method = i.stored(to), method
	return nil
}

// isUnknownToSender reports whether a restore of the database has undone the sending of an unread record.
func (i *importer) isUnknownToSender(ctx context.Context, r *Record, m *queue.Message) (bool, error) {
	key, invalid := orm.Key(m.From)
	if i.isBackup || m.Number == 0 || invalid != nil {
		return false, nil //nolint:nilerr // an actor without a key has no outbox
	}
	box, err := i.outboxes.load(ctx, key)
	if box == nil {
		return err == nil && r.Header.Get(headerKept) != "", err
	}
	return box.sentAt < m.Sent, nil
}

// addID keeps the ID of a message of Queue.As.
func (i *importer) addID(ctx context.Context, r *Record) error {
	const idBytes = 16
	id := r.Header.Get(headerID)
	if decoded, err := hex.DecodeString(id); err == nil && len(decoded) == idBytes && !i.ids[id] {
		i.ids[id] = true
		return i.log.AddID(ctx, queue.Message{ID: id, Stored: r.storedAt()})
	}
	return nil
}

// noteStored marks the letters in the sender's outbox that a stored message proves to be stored. A sender has
// stored its messages in order within each stream. isInStream selects the letters of the message's stream.
func (i *importer) noteStored(m *queue.Message, isInStream func(*letter) bool) {
	key, err := orm.Key(m.From)
	if m.Number == 0 || err != nil { // an actor without a key has no outbox
		return
	}
	box := i.outboxes.byKey[key]
	for n := 0; box != nil && n < len(box.letters); n++ {
		l := &box.letters[n]
		isSame, isEarlier := l.Number == m.Number && l.At == m.Sent, l.Number < m.Number && l.At <= m.Sent
		l.isStored = l.isStored || (isSame || isEarlier) && isInStream(l)
	}
}

// addReceipts keeps the senders from repeating the messages that are stored, or that may have been processed.
func (i *importer) addReceipts(ctx context.Context) error {
	for _, key := range slices.Sorted(maps.Keys(i.outboxes.byKey)) {
		box := i.outboxes.byKey[key]
		for n := 0; box != nil && n < len(box.letters); n++ {
			if err := i.addReceipt(ctx, key, box.table, &box.letters[n]); err != nil {
				return err
			}
		}
	}
	return nil
}

func (i *importer) addReceipt(ctx context.Context, sender, table string, l *letter) error {
	if !l.isStored {
		if !i.mayHaveArrived(l) {
			return nil
		}
		m := queue.Message{To: i.stored(l.To), Origin: sender, Method: l.Method, Args: l.Args, Trace: l.Trace, Stored: l.At}
		if err := i.addInDoubt(ctx, queue.DeadLetter{Message: m, Reason: reasonForgotten}); err != nil {
			return err
		}
	}
	return i.log.AddReceipt(ctx, sender, table, l.At)
}

// mayHaveArrived reports whether a message that no stream has may have been in one. It is false
// for an event, which may be handled twice.
func (i *importer) mayHaveArrived(l *letter) bool {
	return !l.To.IsZero() && slices.ContainsFunc(i.db.partitions(), func(p Partition) bool {
		if end := i.db.endOf(p); !p.has(l.To) || end != nil && l.At > end.At+clockMargin.Microseconds() {
			return false
		}
		s := i.streams[p]
		return l.At <= max(s.Forgotten, s.Doubt) || i.mismatches[p] != "" && l.At <= i.db.deliveredUntil(p)
	})
}
