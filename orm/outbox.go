// SPDX-License-Identifier: MIT

package orm

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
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
// It holds MaxLetters letters and MaxLetterBytes. See docs/queue.md.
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
	// Deleted: Doc.Delete was called, and waits for Out.
	Deleted bool
}

// The bounds of an Outbox.
const (
	// MaxLetters includes those that are for later.
	MaxLetters = 256
	// MaxLetterBytes is the sum of their arguments.
	MaxLetterBytes = 64 << 10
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
		rows, err := db.store.Find(ctx, typ.table, Query{OrderBy: column, Limit: limit, Where: []Condition{
			{Column: column, Op: Gt, Value: int64(0)}, {Column: column, Op: Lt, Value: t.UnixMicro()},
		}})
		if err != nil {
			return refs, fmt.Errorf("due letters of %s: %w", typ.name, err)
		}
		for _, row := range rows {
			if ref, ok := db.refOf(row.Key); ok {
				refs = append(refs, ref)
			}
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

// mailer sends and takes in an actor's durable messages. Its methods run on the owner's turn,
// as its fields do, where nothing else is said.
type mailer struct {
	unit *unit
	doc  *binding
	// box is what the document's field has to be. A game may assign a whole new state, and
	// must not lose letters by that.
	box     Outbox
	field   *Outbox // in the document
	courier courier
	timer   *time.Timer // for letters that wait for their time; nil: none do
	saves   int         // calls of unit.save
	packed  uint64      // number of the last letter that was in a write
}

// parcel is the letters in a write that is on its way.
type parcel struct {
	job     *job
	courier *courier
	letters []troupe.Letter
}

// openOutbox lets u send and take in letters, if b has an outbox.
func (u *unit) openOutbox(b *binding) error {
	offset, _, ok := b.typ.outbox()
	if !ok || b.key != u.key {
		return nil // a document with a key of its own is found by nobody
	}
	if u.mail != nil {
		return fmt.Errorf("%w: an actor has one Outbox, but %s and %s of %s have one each", ErrConfig, u.mail.doc.typ.name, b.typ.name, u.key)
	}
	m := &mailer{unit: u, doc: b, field: (*Outbox)(unsafe.Add(b.live, offset))}
	m.box = *m.field
	m.packed = m.box.Sent
	m.courier.init(u, m.settle, m.box.Last)
	u.mail = m
	if len(m.box.Out) > 0 {
		m.courier.add(m.numbered()) // they are saved, since they were loaded
		m.ring()
	}
	return nil
}

// Postbox returns the owner's outbox, for package troupe.
func (u *unit) Postbox() troupe.Postbox {
	if u.mail == nil || u.ended.Load() {
		return nil
	}
	return u.mail
}

// Post implements troupe.Postbox.
func (m *mailer) Post(l troupe.Letter) error {
	if m.courier.carrier == nil {
		return fmt.Errorf("%w: the node has no troupe.Carrier: use mq.Join, or troupetest.Queue in tests, before Start", ErrConfig)
	}
	m.tidy()
	size := len(l.Args)
	if size > MaxLetterBytes {
		return fmt.Errorf("%w: arguments of %d bytes, an outbox has room for %d", ErrTooLarge, size, MaxLetterBytes)
	}
	for i := range m.box.Out {
		size += len(m.box.Out[i].Args)
	}
	if len(m.box.Out) >= MaxLetters || size > MaxLetterBytes {
		return fmt.Errorf("%w: %d letters wait in it", troupe.ErrOutboxFull, len(m.box.Out))
	}
	if l.At <= time.Now().UnixMicro() {
		m.number(&l)
	}
	m.put(append(m.box.Out, l))
	return nil
}

// Withdraw implements troupe.Postbox.
func (m *mailer) Withdraw(match func(*troupe.Letter) bool) int {
	var rest []troupe.Letter // a new one: see handle
	for i := range m.box.Out {
		if l := &m.box.Out[i]; l.Number != 0 || !match(l) {
			rest = append(rest, *l)
		}
	}
	n := len(m.box.Out) - len(rest)
	m.put(rest)
	return n
}

// Take implements troupe.Postbox.
func (m *mailer) Take(ctx context.Context, letters []troupe.Arrival, handle func(*troupe.Arrival) error) (troupe.Taken, error) {
	m.ring()
	var taken troupe.Taken
	if len(letters) == 0 { // somebody has woken the actor for what is due
		m.unit.flushNow()
		return taken, nil
	}
	for i := range letters {
		l := &letters[i]
		if m.box.In.Less(l.At) {
			if err := m.handle(l, handle); err != nil {
				taken.Failed, taken.Hopeless = err.Error(), troupe.Hopeless(err)
				break
			}
		}
		taken.Done = l.At
	}
	if err := m.unit.save(ctx); err != nil {
		return troupe.Taken{}, err
	}
	return taken, nil
}

// handle takes one letter in. The mark moves first, so that it is there if the handler saves;
// it moves back if that fails, with what the handler has sent.
func (m *mailer) handle(l *troupe.Arrival, handle func(*troupe.Arrival) error) error {
	before, saves := m.box, m.saves
	m.box.In = l.At
	m.show()
	err := handle(l)
	if err == nil {
		return nil
	}
	if m.saves != saves {
		// It has changed something, or it would not have saved: this letter has had its
		// effect, in the database or on the way there. A second one would be one too many.
		m.unit.db.log.Error("orm: the handler of a durable message has saved and then failed; its message counts as taken in",
			"actor", m.unit.key, "method", l.Method, "from", l.From, "err", err)
		return nil
	}
	m.box.In = before.In
	if m.packed <= before.Sent {
		m.box.Sent, m.box.SentAt = before.Sent, before.SentAt
		m.put(before.Out)
	}
	m.show()
	return err
}

// numbered returns a copy of the letters whose time has come.
func (m *mailer) numbered() []troupe.Letter {
	var letters []troupe.Letter
	for _, l := range m.box.Out {
		if l.Number != 0 {
			letters = append(letters, l)
		}
	}
	return letters
}

// ring gives letters whose time has come their numbers, in the order of their times.
func (m *mailer) ring() {
	now := time.Now().UnixMicro()
	var due, rest []troupe.Letter
	for _, l := range m.box.Out {
		if l.Number == 0 && l.At <= now {
			due = append(due, l)
		} else {
			rest = append(rest, l)
		}
	}
	slices.SortStableFunc(due, func(a, b troupe.Letter) int { return cmp.Compare(a.At, b.At) })
	for i := range due {
		m.number(&due[i])
	}
	m.put(append(rest, due...))
	if len(due) > 0 {
		m.unit.list(time.Now())
	}
}

// number makes l the sender's next letter.
func (m *mailer) number(l *troupe.Letter) {
	m.box.Sent++
	m.box.SentAt = max(m.box.SentAt+1, time.Now().UnixMicro())
	l.Number, l.At = m.box.Sent, m.box.SentAt
}

// put replaces the letters, and sets what follows from them: the column, the alarm.
func (m *mailer) put(letters []troupe.Letter) {
	due, next := int64(0), int64(0)
	now := time.Now().UnixMicro()
	for i := range letters {
		l := &letters[i]
		at := l.At
		if l.Number != 0 { // after a clock that was ahead, At is, too: see SentAt
			at = min(at, now) + dueAfter.Microseconds()
		}
		if due == 0 || at < due {
			due = at
		}
		if l.Number == 0 && (next == 0 || l.At < next) {
			next = l.At
		}
	}
	m.box.Out, m.box.Due = letters, dueTime(due)
	m.show()
	if next != 0 || m.timer != nil {
		m.alarm(next)
	}
}

// show writes the box into the document.
func (m *mailer) show() { *m.field = m.box }

// maxAlarm bounds how long a jump of the clock can hold up a letter of an actor in memory.
const maxAlarm = time.Minute

// alarm calls ring at next, 0 for never.
func (m *mailer) alarm(next int64) {
	if m.timer != nil {
		m.timer.Stop()
		m.timer = nil
	}
	if next == 0 || m.unit.ended.Load() {
		return
	}
	wait := min(max(time.Until(time.UnixMicro(next)), time.Millisecond), maxAlarm)
	m.timer = time.AfterFunc(wait, func() {
		_ = m.unit.owner.Do(func(context.Context) { // if it is gone, DB.Due finds the letter
			m.ring()
			m.unit.flushNow()
		})
	})
}

// tidy takes out what is stored. That leaves with the next save.
func (m *mailer) tidy() {
	number, at := m.courier.progress()
	stored := func(l troupe.Letter) bool { return l.Number != 0 && l.Number <= number }
	if slices.ContainsFunc(m.box.Out, stored) {
		m.box.Last = at
		rest := slices.DeleteFunc(slices.Clone(m.box.Out), stored)
		if len(rest) == 0 {
			rest = nil
		}
		m.put(rest)
	}
	if m.box.Deleted && len(m.box.Out) == 0 {
		m.remove()
	}
	m.show()
}

// settle is tidy as the courier asks for it.
func (m *mailer) settle(context.Context) {
	if !m.unit.ended.Load() {
		m.tidy()
	}
}

// delete is called when the document was emptied. It stays as long as there are letters in it
// (Q5).
func (m *mailer) delete() {
	m.box.Deleted = true
	m.tidy()
}

// remove deletes a document that has waited for its letters, unless it is used again.
func (m *mailer) remove() {
	*m.field = Outbox{}
	if !m.doc.typ.isZero(m.doc.live) {
		m.box.Deleted = false
		return
	}
	m.doc.remove, m.doc.stale = true, true
	m.box, m.packed = Outbox{}, 0
	m.courier.forget()
}

// pack notes which letters j has. They leave when it is written (M1).
func (m *mailer) pack(j *job) {
	if m.box.Sent == m.courier.queued() {
		return
	}
	if letters := m.numbered(); len(letters) > 0 {
		m.packed = m.box.Sent
		m.unit.parcel.Store(&parcel{j, &m.courier, letters})
	}
}

// leave is called after the last save. It waits a moment for letters on their way, so that
// nobody has to wake the actor for them.
func (m *mailer) leave(ctx context.Context) error {
	if p := m.unit.parcel.Swap(nil); p != nil {
		m.courier.add(p.letters)
	}
	m.courier.await(ctx)
	m.tidy()
	return m.unit.save(ctx)
}

// close ends the mailer with its owner, or when its document is released.
func (m *mailer) close() {
	m.alarm(0)
	m.courier.end()
}
