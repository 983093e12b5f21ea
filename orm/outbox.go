// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe"
)

// Outbox is all that a document needs so that its actor can send and take in durable
// messages: a field of this type, in the struct itself or one that is part of it. An actor has
// one, in a document that it has loaded by Load. Its fields are the library's.
//
//	type MailboxData struct {
//		Letters []Letter
//		Outbox  orm.Outbox
//	}
//
// Immediate messages and reminders have separate limits: MaxLetters and MaxReminders. See docs/queue.md.
type Outbox struct {
	// Due is when somebody has to look after the letters in Out, in microseconds since 1970. 0:
	// there are none. By this column DB.Due finds them.
	Due dueTime `orm:"index"`
	// Sent is the number of the last letter, SentAt its time: each has a later one than the
	// letter before, whatever the clock does, so that the two tell letters apart for good.
	Sent   uint64
	SentAt int64
	// Last is where the last letter lies that is known to be stored by the carrier.
	Last troupe.Mark
	// In is where the last letter lies that was taken in.
	In troupe.Mark
	// Out has the letters that are not known to be stored, those that wait for their time
	// without a number.
	Out []troupe.Letter
	// Deleted: Doc.Delete was called. The row stays until Out is empty and Due has passed.
	Deleted bool
}

// The bounds of an Outbox.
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

// dueAfter is how long a sender has for its letters before DB.Due tells of them.
const dueAfter = 3 * time.Second

// dueTime has a type of its own, by which the outbox of a document is found.
type dueTime int64

var dueType = reflect.TypeFor[dueTime]()

// outbox returns where documents of the type have their first outbox, and its column.
func (t *Type) outbox() (offset uintptr, column string, ok bool) {
	for i, x := range t.indexes {
		if x.plan.Type == dueType {
			return x.offset - unsafe.Offsetof(Outbox{}.Due), t.table.Columns[i].Name, true
		}
	}
	return 0, "", false
}

// Due returns actors whose outboxes have letters that nobody looks after, at the time t: their
// time has come while their sender was not in memory, or it has not sent them within seconds,
// because its node has died. The oldest come first, at most limit of each type. It is for
// carriers, which wake the actors with troupe.DeliverLetters. It reads the database only, and blocks.
func (db *DB) Due(ctx context.Context, t time.Time, limit int) ([]troupe.Ref, error) {
	var refs []troupe.Ref
	for _, typ := range db.types {
		_, column, ok := typ.outbox()
		if !ok {
			continue
		}
		q := Query{OrderBy: column, Limit: limit, Where: []Condition{
			{Column: column, Op: Gt, Value: int64(0)}, {Column: column, Op: Lt, Value: t.UnixMicro()},
		}}
		// Rows of actors that ended with their node stay due. They must not hide the others.
		for found := 0; found < limit; {
			rows, err := db.store.Find(ctx, typ.table, q)
			if err != nil {
				return refs, fmt.Errorf("due messages of %s: %w", typ.name, err)
			}
			for _, row := range rows {
				if ref, ok := db.refOf(row.Key); ok && found < limit {
					refs, found = append(refs, ref), found+1
				}
			}
			if len(rows) < limit {
				break
			}
			q.After = &Position{Value: rows[limit-1].Order, Key: rows[limit-1].Key}
		}
	}
	return refs, nil
}

// StoredOutbox returns the outbox of an actor as the database has it, and false if there is none. It
// is for carriers that have to know whether a sender knows of a letter. It reads the database only, and
// blocks.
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
		behind := &Position{Key: key + "\x01"} // no key is between the two
		rows, err := db.store.Find(ctx, typ.table, Query{Desc: true, After: behind, Limit: 1})
		if err != nil {
			return Outbox{}, false, fmt.Errorf("outbox of %s: %w", key, err)
		}
		if len(rows) == 0 || rows[0].Key != key {
			continue
		}
		doc := reflect.New(typ.goType)
		if _, err := typ.decode(rows[0].Schema, rows[0].Data, doc.UnsafePointer()); err != nil {
			return Outbox{}, false, fmt.Errorf("outbox of %s: %w", key, err)
		}
		return *(*Outbox)(unsafe.Add(doc.UnsafePointer(), offset)), true, nil
	}
	return Outbox{}, false, nil
}

// refOf is the reverse of keyOf for actors that any node can have. It reports false for keys
// that are no such actor's.
func (db *DB) refOf(key string) (troupe.Ref, bool) {
	kind, id, ok := strings.Cut(key, "/")
	if !ok || kind == "" || strings.Contains(kind, "@") || !isActorKey(id) {
		return troupe.Ref{}, false
	}
	if now, ok := formerOf(db.cfg.FormerKinds, kind); ok {
		kind = now
	}
	if name, ok := strings.CutPrefix(id, "@"); ok {
		return troupe.Name(kind, name), name != ""
	}
	n, err := strconv.ParseInt(id, 10, 64)
	return troupe.ID(kind, n), err == nil
}
