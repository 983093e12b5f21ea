// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"reflect"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe"
)

// Outbox is a transactional outbox. To let an actor send and receive durable messages, add a field
// of this type to its document, directly or in a nested struct. An actor has one Outbox, in a
// document that it has loaded with Load. Only the library may change its fields.
//
//	type InboxData struct {
//		Mails  []Mail
//		Outbox orm.Outbox
//	}
//
// Immediate messages and reminders have separate limits: MaxLetters and MaxReminders. See
// docs/guides/data/durable-messages.md.
type Outbox struct {
	// Due is the time at which the messages in Out need attention, in microseconds since 1970, or 0
	// if there are none. DB.Due queries this column.
	Due dueTime `orm:"index"`
	// Sent is the sequence number of the last message, and SentAt is its time. SentAt increases
	// with every message, even if the clock goes back, so the pair identifies a message
	// permanently.
	Sent   uint64
	SentAt int64
	// Last is a part of the stored format. It is not used.
	Last troupe.Mark
	// In is the broker offset of the last message that the actor has processed.
	In troupe.Mark
	// InPartition is In for the messages from the partitions of a NATS queue, and Partitions is how
	// many partitions there were. Neither is stored before the first such message.
	Partitions  uint32      `orm:"omitzero"`
	InPartition troupe.Mark `orm:"omitzero"`
	// Out holds the messages that the broker has not confirmed. Reminders that are not due yet have
	// no sequence number.
	Out []troupe.Letter
	// Deleted is true after Doc.Delete. The row stays until Out is empty and Due has passed.
	Deleted bool
	// Jobs has the receipts of jobs. It is stored only if it is not empty.
	Jobs Receipts `orm:"omitzero"`
}

// isNew reports whether a message is beyond the processed offset. An imported message with a higher
// partition count is always new, because it follows all messages of the earlier partitions.
func (o *Outbox) isNew(l *troupe.Arrival) bool {
	switch l.Partitions {
	case 0:
		return o.In.Less(l.At)
	case o.Partitions:
		return o.InPartition.Less(l.At)
	}
	return o.Partitions < l.Partitions
}

// advance moves the offset of a message's stream to that message.
func (o *Outbox) advance(l *troupe.Arrival) {
	if l.Partitions == 0 {
		o.In = l.At
	} else {
		o.Partitions, o.InPartition = l.Partitions, l.At
	}
}

// The limits of an Outbox.
const (
	// MaxLetters limits the immediate messages and events that the queue has not stored yet.
	MaxLetters = 256
	// MaxLetterBytes limits the sum of their arguments, and the arguments of any single message.
	MaxLetterBytes = 64 << 10
	// MaxReminders limits the messages that wait for their time.
	MaxReminders = 1024
	// MaxReminderBytes limits the sum of their arguments.
	MaxReminderBytes = 128 << 10
)

// dueAfter is how long a sender has to forward a message before DB.Due reports the sender. While an outbox has
// a numbered message, its Due is at most dueAfter later than the message's At. SendersUntil relies on that.
const dueAfter = 3 * time.Second

// dueTime is a distinct type so that Type.outbox can find the Outbox among the
// indexed fields.
type dueTime int64

var dueType = reflect.TypeFor[dueTime]()

// outbox returns the offset of the type's first Outbox, and the column of its
// Due field.
func (t *Type) outbox() (offset uintptr, column string, ok bool) {
	for i, x := range t.indexes {
		if x.plan.Type == dueType {
			return x.offset - unsafe.Offsetof(Outbox{}.Due), t.table.Columns[i].Name, true
		}
	}
	return 0, "", false
}

func (t *Type) hasOutbox() bool {
	_, _, ok := t.outbox()
	return ok
}

// Due returns the actors whose outboxes have overdue messages at time t. A message is overdue if it
// became due while its sender was not active, or if the sender has not sent it within seconds
// because its node crashed. Due returns at most limit actors per document type, oldest first.
// Message brokers use it, and activate the actors with troupe.DeliverLetters. It reads only the
// database, and blocks.
func (db *DB) Due(ctx context.Context, t time.Time, limit int) ([]troupe.Ref, error) {
	var refs []troupe.Ref
	for _, typ := range db.types {
		_, column, ok := typ.outbox()
		if !ok {
			continue
		}
		found := 0
		// Rows of actors that ended with their node stay due. They must not hide the others.
		err := db.scan(ctx, typ, dueQuery(column, 1, t.UnixMicro(), limit), func(row *Row) bool {
			if ref, ok := db.RefOf(row.Key); ok && ref.Node == "" {
				refs, found = append(refs, ref), found+1
			}
			return found < limit
		})
		if err != nil {
			return refs, fmt.Errorf("due messages of %s: %w", typ.name, err)
		}
	}
	return refs, nil
}

// dueQuery selects the outboxes that are due from one time until before another, oldest first. Both are in
// microseconds since 1970.
func dueQuery(column string, from, before int64, limit int) Query {
	return Query{OrderBy: column, Limit: limit, Where: []Condition{
		{Column: column, Op: Ge, Value: from}, {Column: column, Op: Lt, Value: before},
	}}
}

// StoredOutbox returns the saved outbox of an actor, or false if there is none. It reads only the
// database, and blocks.
func (db *DB) StoredOutbox(ctx context.Context, ref troupe.Ref) (Outbox, bool, error) {
	key, err := db.keyOf(ref)
	if err != nil {
		return Outbox{}, false, err
	}
	for _, typ := range db.types {
		offset, _, ok := typ.outbox()
		if !ok {
			continue
		}
		row, err := db.rowOf(ctx, typ, key)
		if err != nil {
			return Outbox{}, false, err
		}
		if row.Data == nil {
			continue
		}
		doc := reflect.New(typ.goType)
		if _, err := typ.decode(row.Schema, row.Data, doc.UnsafePointer()); err != nil {
			return Outbox{}, false, fmt.Errorf("outbox of %s: %w", key, err)
		}
		return *(*Outbox)(unsafe.Add(doc.UnsafePointer(), offset)), true, nil
	}
	return Outbox{}, false, nil
}
