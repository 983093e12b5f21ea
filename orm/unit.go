// SPDX-License-Identifier: MIT

// Saving the documents of one owner.
//
// The end of a turn adds the owner's unit to DB.touched. The flusher later
// calls runFlush on the owner's turn, which encodes the changed documents into
// a job for the commit queue. Doc.Save does the same at once, and waits. The
// shadows are updated when a job is created, so a failed job marks its
// documents as stale to keep them dirty (O4). An owner has at most one write in
// flight (O5), and writes nothing after it has been fenced (O1).

package orm

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/expiry"
	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/shadow"
)

// unit is one owner's documents, which are saved together. It is the owner's
// Attachment.
//
// Its methods run on the owner's turn unless stated otherwise. Only the turn
// may access the fields that are not marked as constant, guarded or safe for
// any goroutine.
type unit struct {
	db     *DB
	owner  Owner         // constant
	actor  *troupe.Actor // constant; nil unless a node hosts the owner
	source cause.Source  // constant after Attach; nil unless a node hosts the owner
	key    string
	flush  func(context.Context) // runFlush, stored to avoid an allocation per flush
	turns  expiry.Turns          // runs flush; constant after Attach

	docs []*binding
	// sent is the write in flight, or a finished write that settle has not
	// processed, or nil (O5).
	sent *job
	// waiting is the time of the oldest change that runFlush has found but could
	// not send yet.
	waiting time.Time
	// postponed is the time of the oldest change that waits for the FlushEvery of its type, or zero.
	postponed time.Time
	// flushed is true if runFlush has run since the last TurnEnd.
	flushed bool
	turn    turnState
	// alone is true if the database has refused the last group; see job.alone.
	alone bool
	// expendable is true if the owner embeds private.Expendable.
	expendable bool
	// failure is 0 unless the runtime is discarding the owner on purpose.
	failure instance.Failure
	// failed is the error of the last Deactivate, until a save succeeds.
	failed error
	// mail sends and processes durable messages. It is nil if no document has an
	// Outbox.
	mail *mailer
	// tx is the transaction in which the owner takes part, or nil.
	tx *participant
	// history is nil unless a document has fields that are tagged history.
	history *historyObserver
	// visit is nil unless the owner was activated for a visit.
	visit *visit
	// reserve is nil unless the owner is a room that lasts.
	reserve *reserve

	// reportedAt is when reportUnsaved last logged an error, in nanoseconds
	// since DB.begun, or 0. Any goroutine.
	reportedAt atomic.Int64
	// lost is true if DB.lost has counted this unit. Any goroutine.
	lost atomic.Bool
	// lossLogged is true if a loss of this unit needs no further log line. Any goroutine.
	lossLogged atomic.Bool

	// ended is true if the unit sends no more writes. Any goroutine.
	ended atomic.Bool
	// gone is true if the owner has also ended. Any goroutine.
	gone atomic.Bool
	// superseded: a later activation under the same key has loaded. Writes that
	// still wait are dropped. Any goroutine.
	superseded atomic.Bool
	// pending is u.sent while its outcome is unknown. The load of a successor
	// waits for it. Any goroutine.
	pending atomic.Pointer[job]
	// lettersInFlight has the durable messages of the last write. Any goroutine.
	lettersInFlight atomic.Pointer[inFlightLetters]
	// hasShortLived: the owner has loaded a document of a short-lived type. Any goroutine.
	hasShortLived atomic.Bool
	// listed: in DB.touched or taken from it to be flushed. Any goroutine.
	listed    atomic.Bool
	touchedAt time.Time // guarded by DB.touched
	next      *unit     // guarded by DB.touched
}

// binding is a document without its type parameter.
type binding struct {
	typ     *Type
	key     string
	live    unsafe.Pointer // the *T inside the Doc
	shadow  unsafe.Pointer // what was sent or loaded last
	token   Token          // of the last load or write, regardless of its outcome
	exists  bool           // the shadow represents a document, not a missing one
	stale   bool           // the database may not hold the shadow (O4)
	remove  bool           // to be deleted, unless it has been filled again
	proven  bool           // the fence of the load is durable; see unit.unproven
	large   bool           // ErrAlmostTooLarge has been reported
	watcher shadow.Watcher // may be nil
	// holder belongs to the Doc that has loaded the document. It is nil for a row without a Doc.
	holder *docCore
	// install is the fence of the load until it is known to be in the database.
	install *install
	// stored is the encoding that was sent or loaded last. It is nil unless the document
	// was loaded with members that its type has no field for.
	stored []byte
	// tombstone: the row that was sent or loaded last is that of a deleted document.
	tombstone bool
	// hasFallbackMail: the outbox is written, also in a provisional visit; see existing.go.
	hasFallbackMail bool
	// auxiliary: the document has other limits; see auxiliary.go.
	auxiliary bool
	// hasReserve: the document can exceed its limit; see reserve.go.
	hasReserve bool
	// unused: the row has never held a document; see unused.go. rowToken is its token, unless a write has failed.
	unused bool
	// maxBytes bounds the size of the document between turns.
	maxBytes int32
	rowToken Token
	baseline *baseline // may be nil
	// visit is nil unless a provisional visit has found the document missing or deleted.
	visit   *visit
	history *recorder // nil unless the type has marked fields
}

func (b *binding) changed() bool {
	if b.visit.Provisional() && !b.exists && !b.hasFallbackMail {
		return false
	}
	if b.stale || b.history.hasUnsent() || b.isChangedByOverwriting() {
		return true
	}
	unchanged := b.filter(forSave)
	if !unchanged.Equal(b.typ.plan, 0, b.content(), b.shadow) {
		return true
	}
	unchanged.Done()
	return false
}

// absent reports whether the document does not exist, and nothing is about to create it.
func (b *binding) absent() bool { return !b.exists && !b.changed() }

// TurnEnd lists the unit for the flusher. It costs a few nanoseconds if the
// unit is already listed. After a run of turns that included a flush, it lists
// the unit only if a document has changed. Otherwise each flush would schedule
// the next, and an idle actor would never be passivated.
func (u *unit) TurnEnd() {
	flushed := u.flushed
	u.flushed = false
	if u.ended.Load() {
		u.checkSuperseded()
		return
	}
	if u.listed.Load() {
		return
	}
	if flushed && !u.changed() {
		return
	}
	u.list(time.Now())
}

func (u *unit) list(now time.Time) {
	if u.listed.CompareAndSwap(false, true) {
		u.db.touched.push(u, now)
	}
}

func (u *unit) changed() bool {
	for _, b := range u.docs {
		if b.changed() {
			return true
		}
	}
	return false
}

// runFlush detects changes and queues their write. The flusher schedules it
// through u.turns.
func (u *unit) runFlush(context.Context) {
	since := u.touchedAt // safe to read: the list writes it only in the next push
	if !u.waiting.IsZero() {
		since, u.waiting = u.waiting, time.Time{}
	}
	u.flushed = true
	keepsBaselines := u.ageBaselines()
	fencing := u.fencing()
	if u.ended.Load() { // read after fencing, because a lost fence sets ended before it finishes
		return
	}
	u.listed.Store(false)
	if keepsBaselines {
		u.list(time.Now())
	}
	if !u.settled() || fencing || u.db.fullForFlushes() {
		isAside := !u.settled() && u.db.queue.isAside(u.sent)
		if !fencing && isAside && u.changed() {
			if _, err := u.overtake(); err != nil { // the newer state may no longer have the fault
				u.reportUnsaved(err)
			}
		}
		if !isAside { // or else the age would look like a backlog when the job has been saved
			u.waiting = since
		}
		u.list(time.Now()) // check again later: one write at a time (O5), within MaxPendingBytes
		return
	}
	if err := u.settle(); err != nil && u.ended.Load() {
		return
	}
	if u.postpone(since) {
		return
	}
	j, err := u.collect(since, nil)
	if err != nil {
		u.db.stats.add(CountRefused, 1)
		u.reportUnsaved(err)
		u.list(time.Now())
		return
	}
	if j == nil {
		u.failed = nil // the database has all changes
		return
	}
	u.send(j, false)
}

// settled reports whether no write is in flight.
func (u *unit) settled() bool { return u.sent == nil || u.sent.isDone() }

// settle applies the result of the finished write u.sent to its documents, and
// returns its error.
func (u *unit) settle() error {
	j := u.sent
	if j == nil {
		return nil
	}
	u.sent = nil
	u.alone = permanent(j.err)
	if j.err == nil {
		u.failed = nil
		u.reportedAt.Store(0)
	}
	for _, b := range j.docs {
		b.stale = b.stale || j.err != nil // the store has not confirmed the shadow (O4)
		b.proven = b.proven || j.err == nil
	}
	for _, b := range j.proofs {
		b.proven = b.proven || j.err == nil
	}
	j.settleHistory()
	return j.err
}

// tidy makes the library's own changes before a write, such as the removal of a tombstone.
func (u *unit) tidy() {
	u.keepIfChanged()
	if u.mail != nil {
		u.mail.tidy()
	}
}

// collect encodes the changed documents into a job, and updates their shadows.
// It returns nil if there is nothing to write. If it fails, no shadow or token
// has changed.
//
// over is an unfinished job that the new job replaces, or nil. The new job
// includes all documents of over, so it does not depend on the outcome of over.
func (u *unit) collect(since time.Time, over *job) (*job, error) {
	u.tidy()
	u.history.beforeWrite()
	j, err := u.encode(since, over)
	if err != nil {
		return nil, err
	}
	u.keepWritten()
	defer u.noteWrite()
	if j == nil {
		return nil, nil
	}
	for i, b := range j.bindings() {
		b.markSent(j.group[i].Data)
	}
	u.postponed = time.Time{}
	u.complete(j, over)
	return j, nil
}

// encode is the part of collect that can fail. It changes only the tokens, and only if it succeeds.
func (u *unit) encode(since time.Time, over *job) (*job, error) {
	var dirty []*binding
	for _, b := range u.docs {
		inReplacedJob := over != nil && over.has(b)
		if b.changed() || inReplacedJob {
			dirty = append(dirty, b)
		}
	}
	if len(dirty) == 0 {
		return nil, nil
	}
	j := &job{unit: u, docs: dirty, proofs: u.unproven(dirty), since: since, alone: u.alone, done: make(chan struct{})}
	all := j.bindings()
	j.group = make(Group, len(all))
	for i, b := range all {
		w, err := u.prepare(b)
		if err != nil {
			return nil, err
		}
		u.checkSize(b, len(w.Data))
		j.group[i] = w
		j.bytes += len(w.Data) + writeOverheadBytes
	}
	for i, b := range all {
		b.token.Seq++
		j.group[i].Token = b.token
	}
	return j, nil
}

// bindings returns the documents in the order of j.group.
func (j *job) bindings() []*binding { return append(slices.Clip(j.docs), j.proofs...) }

// complete adds history, durable messages and fences to a job of encode.
func (u *unit) complete(j, over *job) {
	j.carryHistory()
	if u.mail != nil {
		u.mail.pack(j)
	}
	j.fences = u.takeFences()
	if over != nil {
		j.fences = append(j.fences, over.fences...)
		if over.since.Before(j.since) {
			j.since = over.since
		}
	}
}

// markSent makes the present state, whose encoding is data, the basis for detecting changes.
func (b *binding) markSent(data []byte) {
	if b.watcher != nil {
		b.watcher.Look()
	}
	content := b.content()
	unchanged := b.filter(forSave)
	unchanged.Copy(b.typ.plan, 0, b.shadow, content)
	unchanged.Done()
	if data != nil && !b.visit.Provisional() {
		b.maxBytes = int32(min(len(data), unknownSize))
	}
	if b.stored != nil {
		b.stored = data
	}
	b.exists, b.tombstone = data != nil, b.typ.isTombstone(content)
	b.remove = b.remove && !b.exists
	b.unused, b.rowToken = b.staysUnused(data), b.token
	b.stale = false
}

// unproven returns the unchanged documents whose fences a database crash may
// have lost (Capabilities.VolatileLoads). Another owner may have written them
// since. They join the group, so that it is refused if it is based on such a
// stale read.
func (u *unit) unproven(dirty []*binding) (proofs []*binding) {
	if !u.db.volatile {
		return nil
	}
	for _, b := range u.docs {
		if !b.proven && !slices.Contains(dirty, b) {
			proofs = append(proofs, b)
		}
	}
	return proofs
}

// writeOverheadBytes is what a write costs besides its data: keys, tokens,
// columns, a record in the database's log.
const writeOverheadBytes = 128

// prepare is DB.prepare for a loaded document. If the game has overwritten its Doc, Data no longer belongs to
// its key. The owner then ends, because a save of the other documents would save a part of a turn.
func (u *unit) prepare(b *binding) (Write, error) {
	isIntact := !b.isOverwritten() || !b.changed()
	if isIntact && u.reserve != nil {
		return u.reserve.prepare(b, u.tx != nil)
	}
	if isIntact {
		return u.db.prepare(b)
	}
	err := b.overwrittenError()
	if u.turn.running && u.turn.undoes {
		return Write{}, err // the end of the turn saves the earlier turns
	}
	u.logLoss(err)
	u.abandon(err)
	return Write{}, err
}

// prepare encodes a changed document, without its token.
func (db *DB) prepare(b *binding) (Write, error) {
	w := Write{Table: b.typ.table, Key: b.key, Schema: b.typ.version}
	content := b.content()
	deleted := b.remove && b.typ.isZero(content)
	if b.absent() || deleted { // a proof must not create the document
		w.Index = w.Table.ZeroIndex()
		b.markIfUnused(&w)
		return w, nil
	}
	var err error
	if w.Data, _, err = db.encode(b, content); err != nil {
		return w, err
	}
	db.checkSharing(b)
	w.Schema, w.Index = b.typ.version, b.typ.index(content)
	b.markIfUnused(&w)
	return w, nil
}

// encode returns the stored form of a document, and a bound of the size that counts toward its limit.
func (db *DB) encode(b *binding, content unsafe.Pointer) (data []byte, size int, err error) {
	if data, err = b.typ.encode(content); err != nil {
		return nil, 0, err
	}
	if b.stored != nil {
		data = b.typ.codec.KeepUnknown(b.typ.plan, b.stored, data)
	}
	limit := db.maxBytesOf(b)
	size = b.typ.limitedSize(content, len(data), limit)
	if size > limit {
		return nil, 0, fmt.Errorf("%w: document %s of %s has %d bytes, Config.MaxDocBytes is %d",
			ErrTooLarge, b.typ.name, b.key, size, db.cfg.MaxDocBytes)
	}
	return data, size, nil
}

// limitedSize omits the outbox from the size of an encoded document, if that matters for the limit. The outbox has
// its own limits, and the library must be able to change it in a full document.
func (t *Type) limitedSize(content unsafe.Pointer, size, limit int) int {
	box := t.outboxAt(content)
	if size <= limit || box == nil {
		return size
	}
	encoded, _ := t.codec.Append(nil, t.outboxPlan, unsafe.Pointer(box)) // it is a part of the encoded document
	return size - len(encoded)
}

// isZero reports whether the document at ptr has its zero value.
func (t *Type) isZero(ptr unsafe.Pointer) bool {
	return t.plan.Equal(ptr, t.newShadow())
}

// newShadow returns a shadow of the zero document.
func (t *Type) newShadow() unsafe.Pointer { return reflect.New(t.goType).UnsafePointer() }

func (u *unit) send(j *job, durable bool) {
	u.sent = j
	u.pending.Store(j)
	u.db.queue.push(j, durable)
}

// sendInstead sends j as the replacement of u.sent. j must contain every
// document of u.sent; see commitQueue.follow.
func (u *unit) sendInstead(j *job) {
	was := u.sent
	was.replaced.Store(true)
	u.sent = j
	u.pending.Store(j)
	u.db.queue.follow(was, j)
}

// flushNow queues the changes without waiting for the result. If it cannot do
// that now, the flusher saves them later.
func (u *unit) flushNow() {
	if u.ended.Load() || !u.settled() || u.fencing() || u.db.full() || u.settle() != nil {
		return
	}
	if j, err := u.collect(time.Now(), nil); err == nil && j != nil {
		u.send(j, true)
	}
}

// save makes every document of the owner durable. It blocks on the database.
func (u *unit) save(ctx context.Context) error {
	if u.tx != nil {
		return fmt.Errorf("save %s: %w", u.key, troupe.ErrInStep)
	}
	if replaced, err := u.overtake(); err != nil {
		_ = u.await(ctx) // the earlier write is still valid
		return err
	} else if replaced {
		return u.await(ctx)
	}
	// First wait for the write in flight. If the database has refused it
	// permanently, its documents are stale now, and are sent again below.
	if err := u.await(ctx); err != nil && (u.sent != nil || errors.Is(err, ErrFenced)) {
		return err
	}
	if u.ended.Load() {
		return fmt.Errorf("save %s: %w", u.key, ErrFenced)
	}
	if u.fencing() {
		u.tidy()
		if !u.changed() {
			return nil
		}
	}
	if err := u.awaitFences(ctx); err != nil {
		return err
	}
	j, err := u.collect(time.Now(), nil)
	if err != nil || j == nil {
		return err
	}
	u.send(j, true)
	return u.await(ctx)
}

// overtake raises the priority of the owner's waiting job. If the documents
// have changed since, it replaces that job by a newer one, and reports true.
// Without the replacement, a Save would have to pass through a long queue
// twice.
func (u *unit) overtake() (replaced bool, err error) {
	if u.settled() || u.ended.Load() || !u.db.queue.isWaiting(u.sent) {
		return false, nil
	}
	irreplaceable := u.sent.notify != nil || u.anyRecorder((*recorder).stuck)
	if u.fencing() || !u.changed() || irreplaceable {
		u.db.queue.prioritize(u.sent)
		return false, nil
	}
	j, err := u.collect(time.Now(), u.sent)
	if err != nil {
		u.db.queue.prioritize(u.sent)
		return false, err
	}
	u.sendInstead(j)
	return true, nil
}

// await waits for the write in flight. If ctx ends first, u.sent stays set.
func (u *unit) await(ctx context.Context) error {
	if u.sent == nil {
		return nil
	}
	select {
	case <-u.sent.done:
		return u.settle()
	case <-ctx.Done():
		return u.unconfirmed(ctx)
	}
}

// unconfirmed returns the error for a write that is still in flight when ctx ends.
func (u *unit) unconfirmed(ctx context.Context) error {
	if why := u.sent.reason(); why != nil {
		return fmt.Errorf("save %s: %w: %w; last attempt: %w", u.key, ErrUnsaved, ctx.Err(), why)
	}
	return fmt.Errorf("save %s: %w: %w", u.key, ErrUnsaved, ctx.Err())
}

// Deactivate saves the dirty documents. They stay loaded regardless of the
// result, because the owner may continue if its save to another database fails.
// After ErrFenced there is nothing left to save, and Deactivate returns nil.
// After ErrUnsaved the newest state is queued, and DB.Close waits for it.
func (u *unit) Deactivate(ctx context.Context) error {
	u.failed = nil
	if u.ended.Load() {
		return nil
	}
	err := u.save(ctx)
	if err == nil && u.mail != nil {
		err = u.mail.leave(ctx)
	}
	return u.finishSaving(err)
}

// finishSaving follows the owner's last save, which has returned err. After a failure, it queues the newest state.
func (u *unit) finishSaving(err error) error {
	if err == nil || errors.Is(err, ErrFenced) {
		return nil
	}
	replaceable := !u.settled() && u.sent.notify == nil
	if replaceable && !u.fencing() && u.changed() {
		if j, _ := u.collect(time.Now(), u.sent); j != nil { // the caller gets err in any case
			u.sendInstead(j)
		}
	}
	u.failed = err
	return err
}

// InstanceEnded releases the documents, and records unsaved changes as lost.
func (u *unit) InstanceEnded() {
	u.reportEnd()
	if u.mail != nil {
		u.mail.close()
	}
	u.removeUnusedRows()
	u.dropBaselines()
	u.docs = nil
	u.end()
}

// end removes the unit of an ended owner from the DB. While a write is in
// flight the unit stays, so that a successor can wait for that write
// (awaitLast). written then calls end again. Any goroutine may call it.
func (u *unit) end() {
	u.ended.Store(true)
	u.gone.Store(true) // before reading pending; written uses the opposite order
	if u.pending.Load() == nil {
		u.db.forget(u)
	}
}

// written is called when the outcome of j is known.
func (u *unit) written(j *job) {
	last := u.pending.CompareAndSwap(j, nil)
	if p := u.lettersInFlight.Load(); p != nil && p.job == j && j.err == nil {
		p.relay.add(p.letters)
		u.lettersInFlight.CompareAndSwap(p, nil)
	}
	if u.gone.Load() {
		refused := j.err != nil && !errors.Is(j.err, ErrFenced) && !errors.Is(j.err, ErrClosed)
		callerIsTold := j.notify != nil // the caller of SaveLater has confirmed none of these changes
		if last && refused && !callerIsTold {
			u.db.lost.add(u, j.err)
		} else if last && errors.Is(j.err, ErrFenced) {
			u.logLoss(j.err)
		}
		u.end()
	}
}

// fenced is called by a committer when a newer owner was found (O1): nothing
// more is written, and the owner ends.
func (u *unit) fenced() {
	if u.ended.Swap(true) {
		return
	}
	u.db.log.Warn("orm: activation fenced by a newer one, stopping it", "owner", u.key)
	u.owner.Fenced()
}

// clock returns the clock of the owner's node. It may be nil.
func (u *unit) clock() *clustertime.Clock {
	if caller, ok := u.owner.(troupe.Caller); ok {
		return clustertime.Of(caller)
	}
	return nil
}
