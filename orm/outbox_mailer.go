// SPDX-License-Identifier: MIT

// The outbox of an active actor: it sends durable messages, processes received
// ones, and fires reminders.
//
// A message is added to the document's Outbox, and is saved atomically with the
// actor's state. After the save has committed, the outbox relay forwards it to
// the message broker (Q1). A later save removes it. If the node
// crashes in between, DB.Due finds the sender, whose next activation forwards
// the message again. A reminder waits in the outbox without a sequence number
// until it is due.

package orm

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe"
)

// mailer sends and processes the durable messages of an actor. Only the owner's
// turn may use it.
type mailer struct {
	unit *unit
	doc  *binding
	// box is the authoritative outbox, which copyToDocument copies to field. The
	// game may assign a whole new value to the document, and that must not lose
	// messages.
	box    Outbox
	field  *Outbox // in the document
	relay  outboxRelay
	timer  *time.Timer // fires at the next reminder; nil if none is scheduled
	packed uint64      // sequence number of the last message that was included in a write
	// keepUntil is when the row of a deleted document is due for removal, in microseconds since 1970.
	// Until then a repeated message or a reminder may be on its way. The queue then wakes the actor, which
	// asks whether the queue still holds such a message. 0: nothing is expected.
	keepUntil int64
	// inFallback is true while the actor responds to a message that must not create it; see existing.go.
	inFallback bool
}

// keepDeleted is how long after its last message a deleted document waits before it is due.
const keepDeleted = time.Minute

// expectDelivery extends keepUntil.
func (m *mailer) expectDelivery() {
	if m.relay.carrier != nil {
		m.keepUntil = m.unit.clock().Now().Add(keepDeleted).UnixMicro()
	}
}

// inFlightLetters is the messages in a write that is in flight. They are
// forwarded when the write commits.
type inFlightLetters struct {
	job     *job
	relay   *outboxRelay
	letters []troupe.Letter
}

// openOutbox creates the mailer of u, if b has an outbox.
func (u *unit) openOutbox(b *binding) error {
	offset, _, ok := b.typ.outbox()
	if !ok || b.key != u.key {
		return nil // DB.Due could not map a custom key to an actor
	}
	if u.mail != nil {
		return fmt.Errorf("%w: an actor can have only one Outbox, but %s and %s of %s have one each", ErrConfig, u.mail.doc.typ.name, b.typ.name, u.key)
	}
	m := &mailer{unit: u, doc: b, field: (*Outbox)(unsafe.Add(b.live, offset))}
	m.box = *m.field
	m.packed = m.box.Sent
	m.relay.init(u, m.settle)
	u.mail = m
	if m.box.Deleted && len(m.box.Out) == 0 {
		m.keepUntil = int64(m.box.Due)
	} else if m.box.In != (troupe.Mark{}) || m.box.Partitions != 0 || m.box.Sent != 0 {
		m.expectDelivery()
	}
	if len(m.box.Out) > 0 || m.box.Deleted {
		m.relay.add(m.numbered()) // loaded messages are already saved
		m.fireReminders()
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
	if m.relay.carrier == nil {
		return fmt.Errorf("%w: the node has no troupe.Carrier: add mq.Part to server.Config.Parts; without package server, use mq.Join, or troupetest.Queue in tests, before Start", ErrConfig)
	}
	if db, _ := serviceOf(m.unit.owner); db != m.unit.db {
		return fmt.Errorf("%w: the outbox is not in the queue's database: load its document from the *orm.DB that the node provides", ErrConfig)
	}
	if !l.To.IsZero() {
		if _, err := m.unit.db.keyOf(l.To); err != nil {
			return fmt.Errorf("%w: receiver: %w", troupe.ErrBadArguments, err)
		}
	}
	if len(l.Args) > MaxLetterBytes {
		return fmt.Errorf("%w: arguments of %d bytes, the limit of an outbox is %d", ErrTooLarge, len(l.Args), MaxLetterBytes)
	}
	m.unit.visit.keepIfStored()
	if v := m.unit.visit; v.Provisional() && !m.inFallback {
		v.held, v.mail = append(v.held, l), m
		return nil
	}
	m.tidy()
	immediate, reminders := usageOf(m.box.Out)
	switch {
	case l.At > 0 && l.At > m.unit.clock().Due().UnixMicro():
		if !reminders.fits(&l, MaxReminders, MaxReminderBytes) {
			return m.refuse(&l, remindersRemedy, fmt.Errorf("%w: it has %d reminders with %d bytes, the limits are %d and %d",
				troupe.ErrOutboxFull, reminders.count, reminders.bytes, MaxReminders, MaxReminderBytes))
		}
	case !immediate.fits(&l, MaxLetters, MaxLetterBytes):
		return m.refuse(&l, immediateRemedy, fmt.Errorf("%w: %d messages with %d bytes wait for the queue, the limits are %d and %d",
			troupe.ErrOutboxFull, immediate.count, immediate.bytes, MaxLetters, MaxLetterBytes))
	default:
		m.number(&l)
	}
	if m.box.Deleted && m.isSelf(&l) && m.unit.hasOther(m.doc) {
		m.box.Deleted = false // Take drops the reminders of a tombstone
	}
	if immediate.protoBytes+len(l.Proto.Forms) > m.unit.db.cfg.MaxDocBytes/4 {
		l.Proto.Forms = "" // optional, so it must not fill the document
	}
	if m.inFallback {
		m.useTombstone()
	} else {
		m.unit.history.posted(&l)
	}
	m.put(append(m.box.Out, l))
	return nil
}

const (
	immediateRemedy = "check the queue and the database; an actor that sends many messages must continue in a later turn"
	remindersRemedy = "withdraw outdated reminders, or keep the times in the document and set a reminder only for the next one"
)

// refuse counts and logs a message that does not fit into the outbox, and returns err.
func (m *mailer) refuse(l *troupe.Letter, remedy string, err error) error {
	db := m.unit.db
	db.stats.add(CountOutboxRefusals, 1)
	db.repeats.Warn(db.log, "orm: outbox full, message refused", "actor", m.unit.key, "method", l.Method, "err", err, "remedy", remedy)
	return err
}

// usage is the space that messages take in an outbox.
type usage struct{ count, bytes, protoBytes int }

func (u *usage) add(l *troupe.Letter) {
	u.count++
	u.bytes += len(l.Args)
	u.protoBytes += len(l.Proto.Forms)
}

func (u *usage) fits(l *troupe.Letter, count, bytes int) bool {
	return u.count < count && u.bytes+len(l.Args) <= bytes
}

func usageOf(letters []troupe.Letter) (immediate, reminders usage) {
	for i := range letters {
		if l := &letters[i]; l.Number != 0 {
			immediate.add(l)
		} else {
			reminders.add(l)
		}
	}
	return immediate, reminders
}

// Withdraw implements troupe.Postbox. match sees the current name of a renamed kind.
func (m *mailer) Withdraw(match func(*troupe.Letter) bool) int {
	var rest []troupe.Letter // a new slice, because a baseline may have the old one
	for _, l := range m.box.Out {
		renamed := l
		renamed.To.Kind, _ = m.unit.db.KindNames(l.To.Kind)
		if l.Number != 0 || !match(&renamed) {
			rest = append(rest, l)
		}
	}
	n := len(m.box.Out) - len(rest)
	m.put(rest)
	return n
}

// Take implements troupe.Postbox.
func (m *mailer) Take(ctx context.Context, letters []troupe.Arrival, handle func(*troupe.Arrival) error) (troupe.Taken, error) {
	m.fireReminders()
	var taken troupe.Taken
	if len(letters) == 0 { // the queue has woken the actor for its overdue messages
		if m.box.Deleted && m.keepUntil <= m.unit.clock().Due().UnixMicro() {
			m.endRetention(ctx)
		}
		return taken, m.unit.save(ctx) // waiting for it slows down the queue's sweep
	}
	m.expectDelivery()
	for i := range letters {
		l := &letters[i]
		if l.Self && m.box.Deleted && m.isEmpty() { // a reminder that was forwarded before Delete
			l = &troupe.Arrival{At: l.At, Partitions: l.Partitions, Skip: true}
		}
		if m.box.isNew(l) {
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

// endRetention lets the row of a deleted document go, unless the queue may repeat a message that only the
// outbox can recognize.
func (m *mailer) endRetention(ctx context.Context) {
	m.keepUntil = 0
	if m.relay.carrier == nil {
		return
	}
	if holds, err := m.relay.carrier.Holds(ctx, m.unit.owner.Ref()); holds || err != nil {
		m.expectDelivery()
	}
}

// handle processes one message. It advances the offset first, so that a commit inside the handler
// includes the offset. Without such a commit, a failure undoes the offset together with the handler's changes.
func (m *mailer) handle(l *troupe.Arrival, handle func(*troupe.Arrival) error) error {
	u := m.unit
	if !l.Skip {
		u.visit.keepFor(l.Method)
	}
	u.beginAttempt()
	m.box.advance(l)
	m.copyToDocument()
	err := handle(l)
	if err != nil {
		u.UndoAttempt()
	}
	u.KeepTurn("")
	if err == nil || m.box.isNew(l) {
		return err
	}
	// A redelivery would apply the committed changes twice.
	u.db.log.Error("orm: durable handler failed after a commit, message counts as processed",
		"actor", u.key, "method", l.Method, "from", l.From, "err", err)
	return nil
}

// sentLetters returns the number of the owner's last durable message.
func (u *unit) sentLetters() uint64 {
	if u.mail == nil {
		return 0
	}
	return u.mail.box.Sent
}

// numbered returns a copy of the messages that have a sequence number, which
// excludes waiting reminders.
func (m *mailer) numbered() []troupe.Letter {
	var letters []troupe.Letter
	for _, l := range m.box.Out {
		if l.Number != 0 {
			letters = append(letters, l)
		}
	}
	return letters
}

// fireReminders turns due reminders into immediate messages, in the order of
// their times. They may use half of the capacity for immediate messages. The
// remaining reminders fire after the broker has stored those.
func (m *mailer) fireReminders() { m.fireRemindersInto(usage{}) }

// fireRemindersInto is fireReminders after the broker has stored messages. The
// reminders also get half of the freed space, and at least one place, because
// new messages could otherwise keep them waiting forever.
func (m *mailer) fireRemindersInto(freed usage) {
	now := m.unit.clock().Due().UnixMicro()
	var due, rest []troupe.Letter
	for _, l := range m.box.Out {
		if l.Number == 0 && l.At <= now {
			due = append(due, l)
		} else {
			rest = append(rest, l)
		}
	}
	slices.SortStableFunc(due, func(a, b troupe.Letter) int { return cmp.Compare(a.At, b.At) })
	immediate, _ := usageOf(rest)
	isOwedOne := immediate.count == 0 || freed.count > 0 && immediate.bytes <= MaxLetterBytes
	var fired usage
	for i := range due {
		l := &due[i]
		fits := immediate.fits(l, MaxLetters/2, MaxLetterBytes/2) || fired.fits(l, freed.count/2, freed.bytes/2)
		if !fits && (i > 0 || !isOwedOne) {
			break
		}
		immediate.add(l)
		fired.add(l)
		m.number(l)
	}
	m.put(append(rest, due...))
	if fired.count > 0 {
		m.unit.list(time.Now())
	}
}

// number assigns the next sequence number and send time to l.
func (m *mailer) number(l *troupe.Letter) {
	m.box.Sent++
	m.box.SentAt = max(m.box.SentAt+1, time.Now().UnixMicro())
	l.Number, l.At = m.box.Sent, m.box.SentAt
}

// isSelf reports whether the actor has sent l to itself.
func (m *mailer) isSelf(l *troupe.Letter) bool {
	to := l.To
	to.Kind, _ = m.unit.db.KindNames(to.Kind)
	return to == m.unit.owner.Ref()
}

// put replaces the messages of the outbox, and updates Outbox.Due and the
// reminder timer.
func (m *mailer) put(letters []troupe.Letter) {
	due, next := int64(0), int64(0)
	now := time.Now().UnixMicro()
	// While immediate messages wait, overdue reminders need no timer, because
	// tidy fires them.
	waiting := slices.ContainsFunc(letters, func(l troupe.Letter) bool { return l.Number != 0 })
	for i := range letters {
		l := &letters[i]
		at := l.At
		if l.Number != 0 { // At can be in the future if the clock has gone back; see SentAt
			at = min(at, now) + dueAfter.Microseconds()
		}
		if due == 0 || at < due {
			due = at
		}
		if l.Number == 0 && (l.At > now || !waiting) && (next == 0 || l.At < next) {
			next = l.At
		}
	}
	if m.box.Deleted && len(letters) == 0 {
		due = m.keepUntil
	}
	m.box.Out, m.box.Due = letters, dueTime(due)
	m.copyToDocument()
	if next != 0 || m.timer != nil {
		m.setReminderTimer(next)
	}
}

// copyToDocument copies m.box into the document.
func (m *mailer) copyToDocument() { *m.field = m.box }

// setReminderTimer sets the timer that calls fireReminders at next, or stops it
// if next is 0. It runs no turn before that time, because each turn delays
// passivation. If the clock jumps forward, DB.Due finds the actor.
func (m *mailer) setReminderTimer(next int64) {
	if m.timer != nil {
		m.timer.Stop()
		m.timer = nil
	}
	if next == 0 || m.unit.ended.Load() {
		return
	}
	m.timer = time.AfterFunc(max(time.UnixMicro(next).Sub(m.unit.clock().Due()), time.Millisecond), func() {
		_ = m.unit.owner.Do(func(context.Context) { // if the owner has ended, DB.Due finds the reminder
			m.fireReminders()
			m.unit.flushNow()
		})
	})
}

// tidy removes the messages that the broker has stored. The next save persists
// the removal.
func (m *mailer) tidy() {
	if m.unit.tx != nil {
		return // a rollback could not undo it
	}
	number := m.relay.progress()
	stored := func(l troupe.Letter) bool { return l.Number != 0 && l.Number <= number }
	if slices.ContainsFunc(m.box.Out, stored) {
		m.expectDelivery()
		var rest []troupe.Letter // a new slice, because a baseline may have the old one
		var freed usage
		for _, l := range m.box.Out {
			if stored(l) {
				freed.add(&l)
			} else {
				rest = append(rest, l)
			}
		}
		m.put(rest)
		if due := int64(m.box.Due); due != 0 && due <= time.Now().UnixMicro() {
			m.fireRemindersInto(freed) // reminders were waiting for capacity
		}
	}
	if m.box.Deleted && len(m.box.Out) == 0 {
		m.remove()
	}
	m.copyToDocument()
}

// settle runs tidy after the broker has confirmed messages. If that fires
// reminders, it starts a save.
func (m *mailer) settle(context.Context) {
	if m.unit.ended.Load() {
		return
	}
	sent := m.box.Sent
	if m.tidy(); m.box.Sent != sent {
		m.unit.flushNow()
	}
}

// delete is called after Doc.Delete has cleared the document. The row stays as
// a tombstone while it has messages (Q5).
func (m *mailer) delete() {
	m.box.Deleted = true
	m.Withdraw(m.isSelf)
	m.tidy()
}

// isEmpty reports whether the document has nothing but its outbox.
func (m *mailer) isEmpty() bool {
	defer m.copyToDocument()
	*m.field = Outbox{}
	return m.doc.typ.isZero(m.doc.live) || m.doc.visit.Provisional()
}

// remove handles a tombstone without messages. It marks the row for deletion,
// unless the document has been filled again or a delivery is still expected.
func (m *mailer) remove() {
	if !m.isEmpty() {
		m.box.Deleted = false
		m.put(nil)
		return
	}
	if m.keepUntil == 0 && m.box.SentAt >= time.Now().UnixMicro() {
		m.keepUntil = m.box.SentAt + 1 // the broker tells the messages of a new outbox from the old ones only by their later time
	}
	if m.keepUntil != 0 {
		if int64(m.box.Due) != m.keepUntil {
			m.put(nil)
		}
		return
	}
	m.doc.remove, m.doc.stale = true, true
	m.box, m.packed = Outbox{}, 0
	m.relay.forget()
}

// pack records the messages that j contains. They are forwarded when j has
// committed (Q1).
func (m *mailer) pack(j *job) {
	if m.box.Sent == m.relay.queued() {
		return
	}
	if letters := m.numbered(); len(letters) > 0 {
		m.packed = m.box.Sent
		m.unit.lettersInFlight.Store(&inFlightLetters{j, &m.relay, letters})
	}
}

// leave is called after the last save of a deactivation. It waits up to
// leaveWait for the broker to store the remaining messages, so that the queue
// does not have to activate the actor again for them.
func (m *mailer) leave(ctx context.Context) error {
	if p := m.unit.lettersInFlight.Swap(nil); p != nil {
		m.relay.add(p.letters)
	}
	m.relay.await(ctx)
	m.tidy()
	return m.unit.save(ctx)
}

// close ends the mailer with its owner, or when its document is released.
func (m *mailer) close() {
	m.setReminderTimer(0)
	m.relay.end()
	if m.box.Due != 0 && m.relay.carrier != nil {
		m.relay.carrier.Expect(time.UnixMicro(int64(m.box.Due)))
	}
}
