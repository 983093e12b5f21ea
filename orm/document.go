// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/shadow"
)

// Doc is the persistent state of an actor: a document of type T, held as a field.
//
//	type Player struct {
//		troupe.Actor
//		doc orm.Doc[PlayerData]
//	}
//
// After Load, read and assign Data directly. Changes are detected by comparison after the actor has
// run, and are written within Config.FlushEvery, or on deactivation at the latest. All documents of
// one actor are written together, so the changes of one turn are never saved in part.
//
// Use the methods and Data of a Doc only in its owner's turn. A loaded Doc must not be copied,
// moved or overwritten. The zero value is ready for Load.
type Doc[T any] struct {
	// Data is the document. It has its zero value before Load, and if the database has no such
	// document.
	Data T

	_    noCopy
	core docCore
}

// docCore has the logic of a Doc, because the compiler translates generic code again for each document type.
// The parameter data of its methods is the present address of Doc.Data.
type docCore struct {
	unit *unit
	doc  *binding
	db   *DB
	// loadedAt is the address that Data had at the load, or nil. Package docfield reads it, and changes it in a copy.
	loadedAt unsafe.Pointer
}

// noCopy makes go vet report copies.
type noCopy struct{}

func (*noCopy) Lock()   {}
func (*noCopy) Unlock() {}

// Use makes Load use db instead of the node's *DB (troupe.Service). It is for
// actors that keep documents in a second database.
func (d *Doc[T]) Use(db *DB) { d.core.db = db }

// Load reads the document of owner into Data and fences all older owners, either immediately or
// shortly afterward (FenceLater). It blocks on the database; call it in OnActivate. The load of an
// owner's second document waits for the fence of the first, so that both are consistent with each
// other. If the document does not exist, Data stays zero and the first change creates it. Stored
// members that T has no field for are preserved; see "Unknown members" in docs/reference/migration.md.
//
// Load fails with ErrFenced if a newer owner has loaded the document, with ErrBacklog while the
// database is behind, with ErrNewer, ErrUpgrade or ErrData if the stored document does not match T,
// with ErrNotLoaded if Data was changed before the load, or with an error of the database.
func (d *Doc[T]) Load(ctx context.Context, owner Owner) error {
	return d.core.Load(ctx, owner, reflect.TypeFor[T](), unsafe.Pointer(&d.Data))
}

func (d *docCore) Load(ctx context.Context, owner Owner, goType reflect.Type, data unsafe.Pointer) error {
	owner = resolveOwner(ctx, owner)
	db, err := d.database(owner)
	if err != nil {
		return err
	}
	key, err := db.keyOf(owner.Ref())
	if err != nil {
		return err
	}
	if err := db.checkShared(owner, key); err != nil {
		return err
	}
	return d.LoadKey(ctx, owner, key, goType, data)
}

// LoadKey is Load with an explicit key, for owners that have several documents of one type.
// Different owners must use different keys, because the last actor to load a key becomes its owner.
// While one Doc of an owner holds a document, loading it into another Doc fails with ErrLoaded.
// Keep the first Doc, or Release it.
func (d *Doc[T]) LoadKey(ctx context.Context, owner Owner, key string) error {
	return d.core.LoadKey(ctx, owner, key, reflect.TypeFor[T](), unsafe.Pointer(&d.Data))
}

func (d *docCore) LoadKey(ctx context.Context, owner Owner, key string, goType reflect.Type, data unsafe.Pointer) error {
	if err := checkKey(key); err != nil {
		return err
	}
	if d.unit != nil && !d.unit.ended.Load() {
		return fmt.Errorf("load %s: %w", key, ErrLoaded)
	}
	owner = resolveOwner(ctx, owner)
	if hasEnded(owner) { // the load would take the document from the actor's current instance
		return fmt.Errorf("load %s: %w", key, errReplaced)
	}
	db, err := d.database(owner)
	if err != nil {
		return err
	}
	typ, err := db.typeOf(goType)
	if err != nil {
		return err
	}
	if err := checkHistoryKey(typ, key); err != nil {
		return err
	}
	ownerKey, err := db.keyOf(owner.Ref())
	if err != nil {
		return err
	}
	if err := db.checkLoadInStep(owner, ownerKey); err != nil {
		return fmt.Errorf("load %s %s: %w", typ.name, key, err)
	}
	if err := db.awaitEarlier(ctx, owner, ownerKey, typ, key, data); err != nil {
		return fmt.Errorf("load %s %s: %w", typ.name, key, err)
	}
	if d.unit == nil && hasValues(typ, data) {
		return fmt.Errorf("load %s %s: %w: Data was changed before the load, which would replace it; assign to Data only after Load",
			typ.name, key, ErrNotLoaded)
	}
	spanned, end := startSpan(ctx, owner, "load", typ)
	b, err := db.load(spanned, typ, owner, key, data)
	end(err)
	if err != nil {
		return fmt.Errorf("load %s %s: %w", typ.name, key, err)
	}
	u, err := db.adopt(ctx, owner, ownerKey, b)
	if err != nil {
		typ.setZero(data)
		return err
	}
	d.unit, d.doc, d.loadedAt = u, b, b.live
	b.holder = d
	u.joinTurn(b)
	if b.install != nil {
		b.install.unit.Store(u)
		if b.install.lost() { // the fence was refused before the store above, so u was not notified
			u.fenced()
		}
	}
	if b.stale {
		u.list(time.Now()) // upgraded or imported
	}
	if u.tx != nil {
		return u.tx.capture(b)
	}
	return u.interruptCleanup(ctx, b)
}

// adopt adds a loaded document to the unit of its owner.
func (db *DB) adopt(ctx context.Context, owner Owner, ownerKey string, b *binding) (*unit, error) {
	u, err := db.unitOf(owner, ownerKey)
	if err != nil {
		return nil, err
	}
	if err := u.joinVisit(ctx, b); err != nil {
		return nil, fmt.Errorf("load %s %s: %w", b.typ.name, b.key, err)
	}
	if err := u.openOutbox(b); err != nil {
		return nil, err
	}
	u.openHistory(b)
	u.docs = append(u.docs, b)
	if db.shortLived[b.typ] {
		u.hasShortLived.Store(true)
	}
	if u.actor != nil && b.typ.isLibrary() && private.IsExpendable(private.StructOf(u.actor)) {
		u.expendable = true
		u.lossLogged.Store(true)
	}
	return u, nil
}

// awaitEarlier waits for the writes that must precede a load by owner: the last write of the previous
// activation, or the fences of the documents that owner has already loaded.
func (db *DB) awaitEarlier(ctx context.Context, owner Owner, ownerKey string, typ *Type, key string, data unsafe.Pointer) error {
	db.mu.Lock()
	u := db.units[ownerKey]
	db.mu.Unlock()
	switch {
	case u == nil:
		return nil
	case !u.belongsTo(owner):
		return u.awaitLast(ctx)
	case u.ended.Load(): // an owner that has lost its unit must not load or save only some of its documents
		return errReplaced
	case u.has(typ, key):
		return ErrLoaded
	}
	if i := slices.IndexFunc(u.docs, func(b *binding) bool { return b.live == data }); i >= 0 {
		return u.docs[i].overwrittenError()
	}
	return u.awaitOwnFences(ctx)
}

// awaitLast waits for the pending write of an earlier activation, which stopped or panicked during that
// write. An earlier load would fence the write and lose it. Any goroutine may call awaitLast.
func (u *unit) awaitLast(ctx context.Context) error {
	for {
		j := u.pending.Load()
		if j == nil {
			return nil
		}
		select {
		case <-j.done:
		case <-ctx.Done():
			return fmt.Errorf("wait for the last write of the previous activation: %w", ctx.Err())
		}
		if next := u.pending.Load(); next == j || next == nil {
			return nil
		}
	}
}

func (u *unit) has(typ *Type, key string) bool {
	for _, b := range u.docs {
		if b.typ == typ && b.key == key {
			return true
		}
	}
	return false
}

func (d *docCore) database(owner Owner) (*DB, error) {
	if d.db != nil {
		return d.db, nil
	}
	if db, ok := serviceOf(owner); ok {
		return db, nil
	}
	return nil, fmt.Errorf("%w: the node has no *orm.DB: use troupe.Provide before Start", ErrConfig)
}

// load reads the document into the value at live and returns its binding.
func (db *DB) load(ctx context.Context, typ *Type, owner Owner, key string, live unsafe.Pointer) (*binding, error) {
	if db.isClosed() {
		return nil, ErrClosed
	}
	if db.behind.Load() {
		db.stats.add(CountBacklogRefusals, 1)
		return nil, ErrBacklog
	}
	fence, err := fenceOf(owner)
	if err != nil {
		return nil, err
	}
	pacer := pacerOf(owner)
	if err := pacer.Begin(ctx, memlimit.Load); err != nil {
		return nil, err
	}
	defer pacer.End(memlimit.Load)
	start := time.Now()
	row, in, err := db.readFence(ctx, owner, typ, key, FirstToken(fence, db.loadNumber(fence, key)))
	if err != nil {
		db.trouble.loadFailed(err)
		return nil, err
	}
	imported, err := db.importInto(ctx, &row, typ, key)
	if err != nil {
		return nil, err
	}
	pacer.Loaded(len(row.Data))
	db.stats.add(CountLoads, 1)
	db.cfg.Metrics.Observe(SampleLoadSeconds, time.Since(start).Seconds())
	b := &binding{typ: typ, key: key, live: live, shadow: typ.newShadow(), token: row.Token, rowToken: row.Token, install: in, maxBytes: unknownSize}
	typ.setZero(live)
	if row.Data == nil || private.SkipsData(ctx) {
		b.unused = isUnused(&row, false)
		return b, nil
	}
	skipped, err := typ.decode(row.Schema, row.Data, live)
	if err != nil {
		typ.setZero(live)
		return nil, err
	}
	if skipped.Present {
		b.stored = slices.Clone(row.Data)
	}
	if skipped.Unknown != "" {
		if _, logged := db.hasUnknown.LoadOrStore(typ, true); !logged {
			db.log.Warn("orm: preserving document members that the type has no field for; "+
				"a newer version added them, or a field was renamed or removed without an upgrade",
				"type", typ.name, "key", key, "member", skipped.Unknown)
		}
	}
	b.exists, b.stale = true, imported || row.Schema < typ.version
	b.tombstone = typ.isTombstone(live)
	b.unused = isUnused(&row, b.tombstone)
	typ.plan.Copy(b.shadow, live)
	return b, nil
}

// pacerOf returns nil unless the owner's server has a memory limit.
func pacerOf(owner Owner) (pacer *memlimit.Pacer) {
	if caller, ok := owner.(troupe.Caller); ok {
		pacer, _ = troupe.Service[*memlimit.Pacer](caller)
	}
	return pacer
}

// fenceOf returns the fence that the loads of owner install. A standalone node has no log that numbers
// activations, so each load supersedes the previous one: generation 0 has a single epoch, and the load number
// in the token identifies the owner (O2).
func fenceOf(owner Owner) (Fence, error) {
	fence := owner.Fence()
	if fence.Generation == 0 {
		return Fence{}, nil
	}
	if fence.Generation > maxTokenPart || fence.Epoch > maxTokenPart {
		return fence, fmt.Errorf("%w: fence %v is out of range", ErrConfig, fence)
	}
	return fence, nil
}

// Save makes the current state of all documents of this actor durable: if it returns nil, they
// survive any crash. They are written in one transaction. Save writes
// only changed documents and blocks on the database.
//
// If Save fails, the documents stay dirty. ErrUnsaved means that ctx ended first; the write
// continues. ErrTooLarge and ErrValue mean that one document cannot be stored, and that no document
// was saved. Unless the handler corrects that, its turn is undone. ErrFenced means that a newer
// owner exists and that this actor is being stopped. ErrNotLoaded means that the Doc is not loaded, or is a copy that differs from the loaded Doc.
//
// In an atomic handler and in the handler of a durable message, Save and Delete return nil at once. The
// write follows when the handler has succeeded; see "Atomic handlers" in docs/reference/persistence.md.
//
// Save does not create a deleted actor again that was only activated for a visit; see "Stored
// and deleted actors" in docs/reference/persistence.md.
func (d *Doc[T]) Save(ctx context.Context) error { return d.core.Save(ctx, unsafe.Pointer(&d.Data)) }

func (d *docCore) Save(ctx context.Context, data unsafe.Pointer) error {
	if d.unit == nil {
		return ErrNotLoaded
	}
	return d.save(ctx, "save", data)
}

// save saves all documents of the owner, in a span that includes the wait for the group commit.
func (d *docCore) save(ctx context.Context, operation string, data unsafe.Pointer) error {
	if err := d.doc.checkCopy(data); err != nil {
		d.unit.turn.hasSavedCopy = d.unit.turn.running
		return err
	}
	if d.unit.defersSaves(ctx, d.doc) {
		return nil
	}
	if err := d.unit.checkOtherDocuments(); err != nil {
		return err
	}
	ctx, end := startSpan(ctx, d.unit.owner, operation, d.doc.typ)
	d.unit.visit.keepIfStored()
	err := d.unit.save(ctx)
	end(err)
	return err
}

// startSpan starts the span of a database operation if ctx is traced.
func startSpan(ctx context.Context, owner Owner, operation string, typ *Type) (context.Context, func(error)) {
	from, _ := owner.(troupe.Caller)
	return troupe.StartSpan(ctx, from, troupe.SpanInfo{Kind: troupe.SpanStore, To: owner.Ref(), Method: operation, Collection: typ.name})
}

// Delete removes the document. Like Save, it makes the removal durable together with the other
// changes of this actor. Data becomes zero, and changing it afterward creates the document again.
//
// Delete drops the reminders that the actor has sent to itself. The row of a document with an
// Outbox stays, otherwise empty, until its messages to others are sent, and until the queue can no
// longer repeat a message that it has received: normally a minute. Find and Count omit that row.
func (d *Doc[T]) Delete(ctx context.Context) error {
	return d.core.Delete(ctx, unsafe.Pointer(&d.Data))
}

func (d *docCore) Delete(ctx context.Context, data unsafe.Pointer) error {
	if d.unit == nil {
		return ErrNotLoaded
	}
	if d.unit.tx != nil && !d.unit.inAtomic() {
		return fmt.Errorf("delete %s: %w", d.doc.key, troupe.ErrInStep)
	}
	d.unit.history.beforeDelete(d.doc)
	if d.unit.db.shortLived[d.doc.typ] { // matches and rooms make a decision final this way; the purge removes the row
		d.doc.unused = false
	}
	d.doc.typ.setZero(data)
	d.doc.remove, d.doc.stale, d.doc.stored = true, true, nil
	if m := d.unit.mail; m != nil && m.doc == d.doc {
		m.delete()
	}
	return d.save(ctx, "delete", data)
}

// Release saves all documents of this actor, like Save, and then unloads this document. Data
// becomes zero and its memory is freed. This actor, or one that was activated later, may load the
// document again. In a cluster, a load by an actor that was activated before the last owner fails
// with ErrFenced. Without Release, a document stays loaded as long as its actor is active. If
// Release fails, the document stays loaded.
func (d *Doc[T]) Release(ctx context.Context) error {
	return d.core.Release(ctx, unsafe.Pointer(&d.Data))
}

func (d *docCore) Release(ctx context.Context, data unsafe.Pointer) error {
	if d.unit == nil {
		return ErrNotLoaded
	}
	if err := d.doc.checkCopy(data); err != nil {
		return err
	}
	if err := d.unit.release(ctx, d.doc); err != nil {
		return err
	}
	if d.doc.watcher != nil {
		d.doc.watcher.Gone()
	}
	d.doc.typ.setZero(data)
	d.unit, d.doc, d.loadedAt = nil, nil, nil
	return nil
}

// release saves the unit and unloads b. It first waits for the fence of b, which proves that the owner has
// read the newest state, because values from b may end up in the owner's other documents.
func (u *unit) release(ctx context.Context, b *binding) error {
	u.visit.keepIfStored()
	isInFlight := u.sent != nil && u.sent.has(b)
	wasOnlyRead := u.inPlainAttempt() && !isInFlight && !b.changed()
	if !wasOnlyRead { // a save would commit the attempt
		if err := u.save(ctx); err != nil {
			return err
		}
	}
	if err := u.awaitFence(ctx, b); err != nil {
		return fmt.Errorf("release %s %s: %w", b.typ.name, b.key, err)
	}
	u.letGo(b)
	return nil
}

func (u *unit) letGo(b *binding) {
	if u.mail != nil && u.mail.doc == b {
		u.mail.close()
		u.mail = nil
	}
	u.db.releaseBaseline(b.baseline)
	b.baseline = nil
	u.docs = slices.DeleteFunc(u.docs, func(other *binding) bool { return other == b })
}

// Watch is used by package gate/live to synchronize the document to clients: w shares the
// document's shadow for change detection. A document has at most one watcher.
func (d *Doc[T]) Watch(w shadow.Watcher) (shadow.Subject, error) { return d.core.Watch(w) }

func (d *docCore) Watch(w shadow.Watcher) (shadow.Subject, error) {
	switch {
	case d.doc == nil:
		return shadow.Subject{}, ErrNotLoaded
	case d.doc.watcher != nil:
		return shadow.Subject{}, fmt.Errorf("%w: %s is already used by another view", ErrConfig, d.doc.typ.name)
	}
	b := d.doc
	b.watcher = w
	return shadow.Subject{Type: b.typ.goType, Live: b.live, Shadow: b.shadow, Document: b}, nil
}

// MarkDirty makes the next save write the document even if nothing has changed. Use it to create a
// document whose fields are all zero.
func (d *Doc[T]) MarkDirty() { d.core.MarkDirty() }

func (d *docCore) MarkDirty() {
	if d.doc != nil {
		d.doc.stale, d.doc.remove = true, false
		d.unit.list(time.Now())
	}
}

// Dirty reports whether the database may not hold the current state yet. It
// compares the document and does not block.
func (d *Doc[T]) Dirty() bool { return d.core.Dirty() }

func (d *docCore) Dirty() bool {
	if d.unit == nil {
		return false
	}
	if d.unit.settled() {
		_ = d.unit.settle() // marks its documents; Save reports the reason
	}
	return d.unit.sent != nil && d.unit.sent.has(d.doc) || d.doc.changed()
}

func (j *job) has(b *binding) bool {
	for _, doc := range j.docs {
		if doc == b {
			return true
		}
	}
	return false
}

// Exists reports whether the document exists: Load found it or it has been written since, and it
// has not been deleted.
//
// There is one exception. While a row of a deleted actor stays (see Delete), the queue or a job can
// activate the actor for a visit. Exists is true for all documents of Load during that OnActivate,
// so that code for new actors does not run.
func (d *Doc[T]) Exists() bool { return d.core.Exists() }

func (d *docCore) Exists() bool {
	b := d.doc
	return b != nil && (b.isStored() || b.visit != nil && b.visit.pretends && b.key == d.unit.key)
}

// Token returns the fencing token of the last load or write.
func (d *Doc[T]) Token() Token { return d.core.Token() }

func (d *docCore) Token() Token {
	if d.doc == nil {
		return Token{}
	}
	return d.doc.token
}

// serviceOf returns the *DB that the owner's node provides.
func serviceOf(owner Owner) (*DB, bool) {
	caller, ok := owner.(troupe.Caller)
	if !ok {
		return nil, false
	}
	return troupe.Service[*DB](caller)
}
