// SPDX-License-Identifier: MIT

package private

import "context"

// AwaitSave waits for the write of DB.StartSave. Any goroutine may call it. saved reports that the documents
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
