// SPDX-License-Identifier: MIT

// The documents of one actor during a turn. Before a turn, each document has a baseline, to which it
// returns if the turn panics, leaves a document that cannot be saved, or is a failed attempt of a durable
// message. A write within the turn moves the baselines, because it cannot be undone.
//
// One comparison after the turn also serves saves, views and history. They skip the fields that have
// not changed since they last read them.

package orm

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/shadow"
)

var _ cause.Observer = (*unit)(nil)

// turnState belongs to the owner's turn.
type turnState struct {
	// undoes is false for rooms and for the library's own actors. They have baselines only in an attempt.
	undoes bool
	// running is true from BeginTurn until the turn is kept or undone.
	running bool
	// isAttempt means that the turn handles a durable message, and has not written yet.
	isAttempt bool
	// hasSavedCopy means that the turn has called Save of a changed copy of a Doc.
	hasSavedCopy bool
	// hasKeptChanges is for Interrupt.
	hasKeptChanges bool
	// quietFlushes counts the flushes since the last turn.
	quietFlushes uint8
}

// A baseline is the state of a document before the running turn. Only an actor that has run recently has one.
type baseline struct {
	snapshot *shadow.Snapshot
	// image is nil outside of an attempt, and for a type without caches. A retry must not find the cache of a failed attempt.
	image *shadow.Image
	// isCurrent means that no code of the game has run since the snapshot was compared with the document.
	isCurrent bool
	// isCompared means that changed and maxBytes are the result of binding.compare for the ending turn.
	isCompared, changed bool
	maxBytes            int32

	remove, isAbsent bool
	stored           []byte
	entries          uint64 // recorder.count
	outbox           Outbox
}

// The readers of a snapshot.
const (
	forSave shadow.Reader = 1 << iota
	forView
	forHistory
)

// unknownSize is the binding.maxBytes of a document that has not been encoded.
const unknownSize = math.MaxInt32

// Bind implements cause.Observer. The owner's first load happens within a turn.
func (u *unit) Bind(source cause.Source) { u.source, u.turn.running = source, true }

// joinTurn is called after the load of b.
func (u *unit) joinTurn(b *binding) {
	if u.source != nil && !b.typ.isLibrary() && !private.UndoesItself(private.StructOf(u.actor)) {
		u.turn.undoes = true
	}
	if u.turn.running {
		u.takeBaselines()
	}
}

// BeginTurn implements cause.Observer.
func (u *unit) BeginTurn() {
	if u.turn.running {
		return
	}
	u.turn.running = true
	for _, b := range u.docs {
		if b.baseline != nil {
			u.mark(b)
		}
	}
	u.takeBaselines()
}

// beginAttempt is BeginTurn for a durable message. No code of the game has run since an outer BeginTurn.
func (u *unit) beginAttempt() {
	u.turn.running, u.turn.isAttempt = false, true
	u.BeginTurn()
	for _, b := range u.docs {
		if b.typ.hasCaches {
			b.baseline.image = b.typ.plan.Capture(b.live)
		}
	}
}

// takeBaselines gives a baseline to each document that needs one.
func (u *unit) takeBaselines() {
	if !u.turn.undoes && !u.turn.isAttempt {
		return
	}
	for _, b := range u.docs {
		if b.baseline != nil {
			continue
		}
		reused, ok := u.db.baselines.Get().(*baseline)
		if !ok {
			reused = new(baseline)
		}
		b.baseline, reused.snapshot = reused, b.typ.snapshots.Take(b.live)
		u.mark(b)
	}
}

// mark notes the part of a baseline that is outside of its snapshot.
func (u *unit) mark(b *binding) {
	was := b.baseline
	was.isCurrent, was.isCompared, was.image = false, false, nil
	was.remove, was.isAbsent, was.stored = b.remove, !b.exists && !b.stale, b.stored
	if b.history != nil {
		was.entries = b.history.count
	}
	if u.mail != nil && u.mail.doc == b {
		was.outbox = u.mail.box
	}
}

func (db *DB) releaseBaseline(was *baseline) {
	if was != nil {
		was.snapshot.Release()
		*was = baseline{}
		db.baselines.Put(was)
	}
}

func (u *unit) dropBaselines() {
	for _, b := range u.docs {
		u.db.releaseBaseline(b.baseline)
		b.baseline = nil
	}
}

// A baseline of keptBaselineBytes or more is expensive to take again, so it outlasts keptBaselineFlushes without a turn.
const (
	keptBaselineBytes   = 8 << 10
	keptBaselineFlushes = 3
)

// ageBaselines is called at each flush, so that an idle actor has no baselines. It reports whether it needs another flush.
func (u *unit) ageBaselines() (isKept bool) {
	u.turn.running = false // a flush can run as a function of Owner.Do
	u.turn.quietFlushes++
	isLarge := func(b *binding) bool { return b.baseline != nil && b.baseline.snapshot.Bytes() >= keptBaselineBytes }
	if u.turn.quietFlushes <= keptBaselineFlushes && slices.ContainsFunc(u.docs, isLarge) {
		return true
	}
	u.dropBaselines()
	return false
}

// compare finds the changes since the baseline.
func (b *binding) compare() {
	was := b.baseline
	changed, growth := was.snapshot.Compare()
	was.isCompared, was.changed, was.maxBytes = true, changed, b.maxBytes
	if changed {
		was.maxBytes = int32(min(int64(b.maxBytes)+growth, was.snapshot.MaxBytes()+int64(len(b.stored)), unknownSize))
	}
}

// CheckTurn implements cause.Observer. It encodes a document only if the bound of its size is above the limit.
func (u *unit) CheckTurn() error {
	if !u.turn.running || !u.turn.undoes {
		return nil
	}
	if u.turn.hasSavedCopy {
		return errCopied
	}
	for _, b := range u.docs {
		b.compare()
		if !b.baseline.changed {
			continue
		}
		if b.isOverwritten() {
			return b.overwrittenError()
		}
		if int(b.baseline.maxBytes) <= u.db.maxBytesOf(b) {
			continue
		}
		_, size, err := u.db.encode(b, b.live)
		if err != nil {
			u.db.stats.add(CountRefused, 1)
			return err
		}
		b.baseline.maxBytes = int32(size)
	}
	return nil
}

// keepChanges moves the baselines to the present state.
func (u *unit) keepChanges() {
	for _, b := range u.docs {
		was := b.baseline
		if was == nil {
			continue
		}
		if !was.isCompared {
			b.compare()
		}
		was.snapshot.Keep()
		b.maxBytes, was.isCompared = was.maxBytes, false
		u.turn.hasKeptChanges = u.turn.hasKeptChanges || was.changed
	}
}

// keepWritten is keepChanges within a turn, whose documents may have changed since a CheckTurn.
func (u *unit) keepWritten() {
	for _, b := range u.docs {
		if b.baseline != nil {
			b.baseline.isCompared = false
		}
	}
	u.keepChanges()
}

// noteWrite follows keepWritten when the present state has joined a write, and can no longer be undone.
func (u *unit) noteWrite() {
	u.turn.isAttempt = false
	for _, b := range u.docs {
		if b.baseline != nil {
			u.mark(b)
		}
	}
}

// KeepTurn implements cause.Observer.
func (u *unit) KeepTurn(noHistoryHandler string) {
	if !u.turn.running {
		return
	}
	u.keepChanges()
	u.endTurn()
	if noHistoryHandler != "" {
		u.history.skip(noHistoryHandler)
	} else {
		u.history.endTurn()
	}
}

func (u *unit) endTurn() {
	u.turn.running, u.turn.isAttempt, u.turn.hasSavedCopy, u.turn.quietFlushes = false, false, false, 0
	if !u.turn.undoes {
		u.dropBaselines()
	}
	for _, b := range u.docs {
		if b.baseline != nil {
			b.baseline.isCurrent, b.baseline.image = true, nil
		}
	}
}

// UndoTurn implements cause.Observer.
func (u *unit) UndoTurn() {
	if !u.turn.running || u.tx != nil {
		return
	}
	for _, b := range u.docs {
		if b.baseline != nil {
			u.undo(b)
		}
	}
	u.endTurn()
	if u.history != nil {
		u.history.turnNotes = turnNotes{}
	}
}

func (u *unit) undo(b *binding) {
	was := b.baseline
	if was.image != nil {
		was.image.Restore()
	}
	was.snapshot.Undo()
	was.isCompared = false
	b.remove, b.stored = was.remove, was.stored
	b.stale = b.stale && !was.isAbsent // a needless write of an existing document does no harm
	if m := u.mail; m != nil && m.doc == b {
		m.box = was.outbox
		m.put(m.box.Out)
	}
	if b.history != nil {
		b.history.dropAfter(was.entries, b.content())
	}
	if b.isOverwritten() {
		u.endOverwritten(b)
	}
}

// UndoAttempt implements cause.Observer.
func (u *unit) UndoAttempt() {
	hasWritten := u.mail != nil && !u.turn.isAttempt
	if !hasWritten {
		u.UndoTurn()
	}
}

// defersSaves reports whether Doc.Save leaves its write to the end of an atomic handler or a durable message.
// The library's own saves precede messages to other actors, so an attempt does not defer them.
func (u *unit) defersSaves(ctx context.Context, b *binding) bool {
	isSavedByGame := !b.typ.isLibrary() && !private.SavesNow(ctx)
	return u.inAtomic() || u.inPlainAttempt() && isSavedByGame
}

// inPlainAttempt reports whether the turn is an attempt of a durable message, outside of a transaction.
func (u *unit) inPlainAttempt() bool { return u.turn.isAttempt && u.tx == nil }

// SaveKeptTurns implements cause.Observer.
func (u *unit) SaveKeptTurns(ctx context.Context) {
	if u.turn.undoes && !u.ended.Load() {
		_ = u.finishSaving(u.save(ctx)) // InstanceEnded reports a loss
	}
}

// Interrupt implements cause.Observer. The inner handler gets its own baselines. If it changes a document,
// the changes that the outer handler has made so far are kept with it.
func (u *unit) Interrupt() (resume func()) {
	resumeHistory := u.history.interrupt()
	outer, baselines := u.turn, make(map[*binding]*baseline)
	for _, b := range u.docs {
		if b.baseline != nil {
			b.baseline.snapshot.Refresh()
		}
		baselines[b], b.baseline, b.maxBytes = b.baseline, nil, unknownSize
	}
	u.turn = turnState{undoes: outer.undoes}
	sent := u.sentLetters()
	return func() {
		resumeHistory()
		isKept := u.turn.hasKeptChanges || u.sentLetters() != sent
		for b, was := range baselines {
			if !isKept {
				was, b.baseline = b.baseline, was
			}
			u.db.releaseBaseline(was)
		}
		u.turn.hasKeptChanges, u.turn.hasSavedCopy = isKept || outer.hasKeptChanges, outer.hasSavedCopy
		u.turn.running, u.turn.isAttempt = !isKept, outer.isAttempt && !isKept
		u.BeginTurn()
		u.takeBaselines()
	}
}

// EndStep implements cause.Observer.
func (u *unit) EndStep() { u.history.capture() }

// filter returns the fields that a reader need not compare. A save never relies on an earlier comparison,
// so it also finds a change that was made outside of a turn.
func (b *binding) filter(reader shadow.Reader) shadow.Filter {
	was := b.baseline
	if was == nil || b.visit.Provisional() {
		return shadow.Filter{}
	}
	if !was.isCurrent || reader == forSave {
		was.snapshot.Refresh()
	}
	return was.snapshot.Filter(reader)
}

// Unchanged implements shadow.Document.
func (b *binding) Unchanged() shadow.Filter { return b.filter(forView) }

// Stale implements shadow.Document. The shadow is now ahead of the database (O4).
func (b *binding) Stale() { b.stale = true }

// isOverwritten reports whether the game has assigned to the Doc, so that its Data no longer belongs to its key.
func (b *binding) isOverwritten() bool { return b.holder != nil && b.holder.doc != b }

// isChangedByOverwriting also finds an assignment that has replaced unsaved turns with the stored value.
func (b *binding) isChangedByOverwriting() bool {
	if b.baseline == nil || !b.isOverwritten() {
		return false
	}
	b.compare()
	return b.baseline.changed
}

func (b *binding) overwrittenError() error {
	return fmt.Errorf("save %s %s: %w: its Doc was overwritten, or moved within a slice; call Release first, and keep pointers in slices",
		b.typ.name, b.key, ErrNotLoaded)
}

// endOverwritten restores a Doc, saves the earlier turns and ends the owner, whose other fields no longer match its Docs.
func (u *unit) endOverwritten(b *binding) {
	err := b.overwrittenError()
	*b.holder = docCore{unit: u, doc: b, db: u.db, loadedAt: b.live}
	_ = u.owner.Do(func(ctx context.Context) { // after an error, the owner ends anyway
		ctx, cancel := context.WithTimeout(ctx, u.db.cfg.SaveTimeout)
		defer cancel()
		if failed := u.save(ctx); failed != nil {
			u.logLoss(failed)
		}
		u.abandon(err)
	})
}
