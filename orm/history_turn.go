// SPDX-License-Identifier: MIT

// The history of one owner: when its changes are recorded, and how the entries join its writes.

package orm

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/shadow"
)

// The limits of a document's unsent entries.
const (
	// earlyFlushBytes starts a write without waiting for Config.FlushEvery. It also bounds what a
	// transaction carries from earlier turns.
	earlyFlushBytes = 32 << 10
	// maxWaitingBytes applies when entries have waited longer than FlushEvery, and maxBurstBytes
	// before that. Beyond them the oldest entries are merged.
	maxWaitingBytes = 256 << 10
	maxBurstBytes   = 4 << 20
	// maxNamed bounds the skipped handlers and the messages that an entry lists.
	maxNamed = 16
)

// Because sets the reason that history records for the changes of this turn, in all documents of the
// actor. It applies to the changes before and after the call, except for those that are already saved
// or were made under another reason. A reason is truncated to 128 bytes. Without fields tagged
// `orm:"history"`, Because does nothing. See docs/guides/data/history.md.
func (d *Doc[T]) Because(reason string) { d.core.Because(reason) }

func (d *docCore) Because(reason string) {
	if d.unit == nil || d.unit.history == nil {
		return
	}
	h := d.unit.history
	if reason = strings.ToValidUTF8(reason, "\uFFFD"); len(reason) > journal.MaxReasonBytes {
		reason = strings.ToValidUTF8(reason[:journal.MaxReasonBytes], "")
	}
	if h.reason != "" && h.reason != reason {
		h.capture()
	}
	h.reason = reason
}

// historyObserver records the changes of an owner that has a document with marked fields. It belongs to
// the owner's turn. The methods that unit calls do nothing on a nil receiver.
type historyObserver struct {
	unit *unit
	turnNotes
	// skipped are the handlers that have ended without a comparison since the last one.
	skipped []string
	// flushScheduled: an early flush is scheduled.
	flushScheduled bool
}

// turnNotes is what the running turn adds to its entries.
type turnNotes struct {
	reason string
	sent   []sentMessage
}

type sentMessage struct {
	to      troupe.Ref
	handler string
}

// checkHistoryKey refuses a key that leaves no room for the id of an entry.
func checkHistoryKey(typ *Type, key string) error {
	if typ.records != nil && len(key) > journal.MaxKeyBytes {
		return fmt.Errorf("%w: %d bytes, the limit for %s is %d because it has history", ErrKey, len(key), typ.name, journal.MaxKeyBytes)
	}
	return nil
}

// openHistory begins to record a document that has been loaded, if it has marked fields.
func (u *unit) openHistory(b *binding) {
	if b.typ.records == nil {
		return
	}
	b.history = u.db.newRecorder(b, u.key)
	if u.history == nil {
		u.history = &historyObserver{unit: u}
	}
}

// endTurn records the changes of a turn.
func (h *historyObserver) endTurn() {
	if h != nil {
		h.capture()
		h.turnNotes = turnNotes{}
	}
}

// skip replaces endTurn for a handler that is marked //troupe:nohistory.
func (h *historyObserver) skip(handler string) {
	if h == nil {
		return
	}
	h.turnNotes = turnNotes{}
	if db := h.unit.db; db.cfg.CheckNoHistory && h.capture() {
		db.log.Error("orm: a handler marked //troupe:nohistory changed a field that is tagged history", "owner", h.unit.key, "method", handler)
	} else if !db.cfg.CheckNoHistory && len(h.skipped) < maxNamed && !slices.Contains(h.skipped, handler) {
		h.skipped = append(h.skipped, handler)
	}
}

// interrupt separates the changes of an outer handler from those of an inner one.
func (h *historyObserver) interrupt() (resume func()) {
	if h == nil {
		return func() {}
	}
	h.capture()
	outer := h.turnNotes
	h.turnNotes = turnNotes{}
	return func() { h.turnNotes = outer }
}

// posted notes a durable message for the entries of this turn.
func (h *historyObserver) posted(l *troupe.Letter) {
	if h != nil && !l.To.IsZero() && len(h.sent) < maxNamed {
		h.sent = append(h.sent, sentMessage{l.To, l.Method})
	}
}

// beforeDelete separates the deletion of a document from the changes before it.
func (h *historyObserver) beforeDelete(b *binding) {
	if b.history != nil {
		h.capture()
		b.history.deleting = !b.absent() && !b.tombstone
	}
}

// capture adds an entry to each document whose marked fields have changed, and reports whether there
// was one. Every write is preceded by a capture (H3).
func (h *historyObserver) capture() (found bool) {
	if h == nil {
		return false
	}
	for _, b := range h.unit.docs {
		if b.history == nil {
			continue
		}
		unchanged := b.filter(forHistory)
		if !b.history.differs(b.content(), unchanged) {
			unchanged.Done()
		} else if !b.absent() {
			found = h.record(b, unchanged) || found
		}
	}
	h.skipped = h.skipped[:0]
	if found {
		h.sent = nil
	}
	return found
}

func (h *historyObserver) record(b *binding, unchanged shadow.Filter) bool {
	r := b.history
	rec, ok := r.diff(b.content(), unchanged)
	if !ok {
		return false
	}
	why := cause.Cause{Kind: cause.Background}
	if source := h.unit.source; source != nil {
		why = source.Cause()
	}
	rec.Cause, rec.Handler, rec.From, rec.With = string(why.Kind), why.Handler, why.From, why.With
	rec.Action, rec.Reason, rec.Skipped = why.Action, h.reason, h.skipped
	for _, m := range h.sent {
		rec.Sent = append(rec.Sent, journal.Message{To: m.to.String(), Handler: m.handler})
	}
	r.add(&rec, h.unit.clock().Now()) // an entry from a clock that is behind would expire early
	if i := slices.IndexFunc(rec.Changes, func(c journal.Change) bool { return c.Unpaired }); i >= 0 {
		h.warnOnce(r, "orm: an item id is zero or repeated in its list, recording it by position", "path", rec.Changes[i].Path)
	}
	if r.bytes > earlyFlushBytes && h.unit.tx == nil {
		h.flushEarly(b)
	}
	return true
}

// warnOnce logs a warning once for each document type.
func (h *historyObserver) warnOnce(r *recorder, text string, attrs ...any) {
	db := h.unit.db
	if _, logged := db.historyWarned.LoadOrStore([2]string{r.typ.name, text}, true); !logged {
		db.log.Warn(text, append([]any{"type", r.typ.name, "key", r.key}, attrs...)...)
	}
}

// flushEarly schedules an early save for a document with many unsent entries,
// and merges the entries if they exceed the limit.
func (h *historyObserver) flushEarly(b *binding) {
	if u := h.unit; !h.flushScheduled && u.settled() && (u.sent == nil || u.sent.err == nil) {
		// Defer the save: this turn may handle a durable message that can still
		// fail.
		h.flushScheduled = u.owner.Do(func(context.Context) {
			h.flushScheduled = false
			u.flushNow()
		}) == nil
	}
	h.trim(b)
}

// trim merges the oldest unsent entries of a document that has just been captured, if there are too many.
func (h *historyObserver) trim(b *binding) {
	u, r := h.unit, b.history
	if !r.hasUnsent() {
		return
	}
	oldest, limit := &r.pending[r.sent], maxBurstBytes
	if u.clock().Now().Sub(oldest.at) > u.db.cfg.FlushEvery {
		limit = maxWaitingBytes
	}
	if r.bytes-oldest.bytes <= limit { // the oldest may be a large one that was merged before
		return
	}
	entries := len(r.pending)
	if err := r.merge(b.content(), limit/2); err != nil {
		h.warnOnce(r, "orm: cannot merge history entries that wait for the database", "err", err)
		return
	}
	if len(r.pending) < entries {
		u.db.stats.add(CountHistoryMerges, 1)
		u.db.repeats.Warn(u.db.log, "orm: database is behind, merging the oldest unsaved history entries", "type", r.typ.name, "key", r.key,
			"remedy", "check the database, or remove the tag history from fields that change very often")
	}
}

// beforeWrite records the latest changes and applies the size limits. The
// caller has settled the previous write, so the entries of a refused write
// count as unsent.
func (h *historyObserver) beforeWrite() {
	if h == nil {
		return
	}
	for _, b := range h.unit.docs {
		if b.baseline != nil {
			b.baseline.isCurrent = false // H3 also holds for a change outside of a turn
		}
	}
	h.capture()
	for _, b := range h.unit.docs {
		h.trim(b)
	}
}

// anyRecorder reports whether the history of one of the documents matches.
func (u *unit) anyRecorder(match func(*recorder) bool) bool {
	return u.history != nil && slices.ContainsFunc(u.docs, func(b *binding) bool { return b.history != nil && match(b.history) })
}

// stuck reports whether so many entries are in unconfirmed writes that no more should join them.
// Only unsent entries can be merged.
func (r *recorder) stuck() bool { return sizeOf(r.pending[:r.sent]) > maxWaitingBytes }

// crowded reports whether the pending entries should be saved before a transaction begins.
func (r *recorder) crowded() bool { return sizeOf(r.pending) > earlyFlushBytes }

// carried describes the history entries of one document in a job. The job
// contains pending[:count], of which pending[:before] were also in an earlier
// write.
type carried struct {
	recorder      *recorder
	before, count int
}

// carryHistory adds the pending entries of j's documents to its writes (H1).
func (j *job) carryHistory() {
	docs := len(j.group)
	for _, b := range j.docs {
		if r := b.history; r != nil && len(r.pending) > 0 {
			var bytes int
			j.group, bytes = r.appendInserts(j.group, b.token)
			j.bytes += bytes
			j.history = append(j.history, carried{r, r.sent, len(r.pending)})
			r.setSent(len(r.pending))
		}
	}
	j.group, j.inserts = j.group[:docs], len(j.group)-docs
}

// writes returns the documents and the history entries. The entries are stored
// in the capacity of j.group, beyond its length.
func (j *job) writes() Group { return j.group[:len(j.group)+j.inserts] }

// settleHistory confirms the entries of a successful job. If the job is known
// not to have been applied, its new entries become unsent again.
func (j *job) settleHistory() {
	for _, c := range j.history {
		if j.err == nil {
			c.recorder.confirm(c.count)
		} else if !j.doubted.Load() {
			c.recorder.setSent(c.before)
		}
	}
}

// beginHistory is noteHistory, and saves the earlier entries if they would enlarge the transaction too much.
func (p *participant) beginHistory(ctx context.Context) error {
	p.noteHistory()
	if p.unit.anyRecorder((*recorder).crowded) {
		return p.unit.save(ctx)
	}
	return nil
}

// noteHistory separates the owner's earlier changes from those that may be rolled back.
func (p *participant) noteHistory() {
	if h := p.unit.history; h != nil {
		h.capture()
		p.notes = h.turnNotes
	}
}

// appendHistory adds the pending entries of a document to the writes of a transaction (H4), and
// returns their number.
func (p *participant) appendHistory(encoded []byte, b *binding) ([]byte, int) {
	r := b.history
	if r == nil || len(r.pending) == 0 {
		return encoded, 0
	}
	inserts, _ := r.appendInserts(nil, b.token)
	for i := range inserts {
		encoded = appendWrite(encoded, &inserts[i])
	}
	return encoded, len(r.pending)
}

// rollBackHistory drops the entries of a transaction, after its documents have been restored (H1).
func (p *participant) rollBackHistory() {
	if p.unit.history == nil {
		return
	}
	p.unit.history.turnNotes = p.notes
	for _, was := range p.before {
		b, r := was.doc, was.doc.history
		if r == nil {
			continue
		}
		r.pending = slices.Delete(r.pending, was.entries, len(r.pending))
		r.deleting = false
		if r.setSent(r.sent); b.absent() {
			r.reset(b.typ.newShadow())
		} else {
			r.reset(b.content())
		}
	}
}
