// SPDX-License-Identifier: MIT

package private

import "context"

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

type partialKey struct{}

// AllowPartial marks a query whose caller repeats it. While a shard of the database is down, the query returns the rows of the others.
func AllowPartial(ctx context.Context) context.Context {
	return context.WithValue(ctx, partialKey{}, true)
}

// AllowsPartial reports whether ctx comes from AllowPartial.
func AllowsPartial(ctx context.Context) bool { return ctx.Value(partialKey{}) != nil }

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
}
