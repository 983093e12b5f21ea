// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"reflect"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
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
	// Last is the broker offset of the last message that the broker has confirmed.
	Last troupe.Mark
	// In is the broker offset of the last message that the actor has processed.
	In troupe.Mark
	// InPartition is In for the messages that came through a partition of the broker, and Partitions is
	// how many partitions there were. Neither is stored before the first such message.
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

// isNew reports whether a message is beyond the processed offset of its stream.
// A message with a higher partition count is always new: the broker switches to
// more partitions only after the actor has processed its messages in the old
// ones.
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

// dueAfter is how long a sender has to forward a message before DB.Due reports
// the sender.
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
	return db.dueAmong(ctx, t, limit, func(troupe.Ref) bool { return true }, false)
}

// dueAmong is Due for the actors that match. It also reads the due rows of the others. A caller
// that polls skips quiet tables (see isQuiet) and failed shards.
func (db *DB) dueAmong(ctx context.Context, t time.Time, limit int, match func(troupe.Ref) bool, polls bool) ([]troupe.Ref, error) {
	if polls {
		ctx = private.AllowPartial(ctx)
	}
	var refs []troupe.Ref
	for _, typ := range db.types {
		_, column, ok := typ.outbox()
		if !ok || polls && db.isQuiet(ctx, typ.table, column, t) {
			continue
		}
		found := 0
		// Rows of actors that ended with their node stay due. They must not hide the others.
		err := db.scan(ctx, typ, dueQuery(column, t.UnixMicro(), limit), func(row *Row) bool {
			if ref, ok := db.RefOf(row.Key); ok && ref.Node == "" && match(ref) {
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

// dueQuery selects the outboxes that are due before a time in microseconds since 1970, oldest first.
func dueQuery(column string, before int64, limit int) Query {
	return Query{OrderBy: column, Limit: limit, Where: []Condition{
		{Column: column, Op: Gt, Value: int64(0)}, {Column: column, Op: Lt, Value: before},
	}}
}

// eachSender implements private.DB.
func (db *DB) eachSender(ctx context.Context, visit func(from troupe.Ref, last troupe.Mark, sentAt int64)) error {
	for _, typ := range db.types {
		if !typ.hasOutbox() {
			continue
		}
		err := db.scan(ctx, typ, Query{Limit: countPage}, func(row *Row) bool {
			doc := reflect.New(typ.goType).UnsafePointer()
			from, isActor := db.RefOf(row.Key)
			if _, err := typ.decode(row.Schema, row.Data, doc); err != nil || !isActor {
				return true
			}
			box := typ.outboxAt(doc)
			if waiting, _ := usageOf(box.Out); box.Sent > uint64(waiting.count) {
				visit(from, box.Last, box.SentAt)
			}
			return true
		})
		if err != nil {
			return fmt.Errorf("outboxes of %s: %w", typ.name, err)
		}
	}
	return nil
}

// StoredOutbox returns the saved outbox of an actor, or false if there is none. Message brokers use
// it to check whether a sender has a record of a message. It reads only the database, and blocks.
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
