// SPDX-License-Identifier: MIT

package private

import (
	"context"

	"github.com/troupe-go/troupe"
)

// AwaitSave waits for the write of Documents.StartSave. Any goroutine may call it. saved reports that the documents
// are durable as they were at StartSave. Otherwise another write was in the way: call StartSave again.
type AwaitSave func(ctx context.Context) (saved bool, err error)

type skipDataKey struct{}

// SkipData returns a context in which orm.Doc.Load treats the document as missing. It is for
// deleting a document that cannot be decoded.
func SkipData(ctx context.Context) context.Context {
	return context.WithValue(ctx, skipDataKey{}, true)
}

// SkipsData reports whether ctx comes from SkipData.
func SkipsData(ctx context.Context) bool { return ctx.Value(skipDataKey{}) != nil }

type saveNowKey struct{}

// SaveNow returns a context in which orm.Doc.Save writes at once, also in the handler of a durable message.
// That message then counts as processed.
func SaveNow(ctx context.Context) context.Context { return context.WithValue(ctx, saveNowKey{}, true) }

// SavesNow reports whether ctx comes from SaveNow.
func SavesNow(ctx context.Context) bool { return ctx.Value(saveNowKey{}) != nil }

type partialKey struct{}

// AllowPartial marks a query whose caller repeats it. While a shard of the database is down, the query returns the rows of the others.
func AllowPartial(ctx context.Context) context.Context {
	return context.WithValue(ctx, partialKey{}, true)
}

// AllowsPartial reports whether ctx comes from AllowPartial.
func AllowsPartial(ctx context.Context) bool { return ctx.Value(partialKey{}) != nil }

type scopeKey struct{}

// ScopeTo marks a query that needs only rows which a sharded database stores together with an actor. That
// database then asks one shard, and returns no other rows. Other stores ignore the mark.
func ScopeTo(ctx context.Context, actor troupe.Ref) context.Context {
	return context.WithValue(ctx, scopeKey{}, actor)
}

// Scope returns the actor of ScopeTo, or zero.
func Scope(ctx context.Context) troupe.Ref {
	actor, _ := ctx.Value(scopeKey{}).(troupe.Ref)
	return actor
}

// Documents is also implemented by the DB of an orm.DB. It is separate because each method of DB is
// compiled again in every package of a game.
type Documents interface {
	// StartSave starts a save of an actor's changed documents, and does not wait for a commit. Call it on the
	// actor's turn, outside of a step. It returns nil if all changes are durable.
	StartSave(ctx context.Context, owner Owner) (AwaitSave, error)
	// Checkpoint copies an actor's documents in memory, without blocking. Call it and rollBack in one turn. rollBack
	// restores the documents and their durable messages. It reports false, and changes nothing, if the
	// actor has saved or loaded a document since, or if a document has a pointer cycle.
	Checkpoint(owner Owner) (rollBack func() bool)
	// MarkAuxiliary lets a loaded document have four times orm.Config.MaxDocBytes. Its changes wait for the longest
	// flush interval among the actor's documents, up to 10 s. data points to the document's Data. Call it on the actor's turn.
	MarkAuxiliary(owner Owner, data any)
	// OpenReserve lets the document whose Data data points to, and the library's loaded documents, have four times
	// orm.Config.MaxDocBytes. Atomic handlers and steps cannot use that reserve. data may be nil. Call it on the actor's turn.
	OpenReserve(owner Owner, data any) Reserve
	// CheckSizes encodes all documents of an actor, and returns the error with which a save would refuse them. Call it on the actor's turn.
	CheckSizes(owner Owner) error
	// OnFailedShard reports whether an actor's documents are on a shard of the database that is down. It does not block.
	// A node learns of a failure from its own requests to the shard, after about 1 s.
	OnFailedShard(actor troupe.Ref) bool
}

// maxDraws leaves a chance of 1 in 10^8 to miss the only working shard of four.
const maxDraws = 64

// DrawAvailable returns a random key for a new actor, if possible one that is not on a failed shard.
// draw returns a key and its actor.
func DrawAvailable[K any](documents Documents, draw func() (K, troupe.Ref)) (K, troupe.Ref) {
	key, actor := draw()
	for draws := 1; draws < maxDraws && documents.OnFailedShard(actor); draws++ {
		key, actor = draw()
	}
	return key, actor
}
