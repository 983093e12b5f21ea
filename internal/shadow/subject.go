// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"unsafe"
)

// A Subject is a value that can be watched: the data of an orm.Doc or a live.Value. It may be used
// only in its owner's turn.
type Subject struct {
	Type reflect.Type
	Live unsafe.Pointer
	// Shadow is shared with the value's other users, such as orm. Diff may update it.
	Shadow unsafe.Pointer
	// Document is nil if no other user has the shadow.
	Document Document
}

// A Document is a Subject that is also saved.
type Document interface {
	// Stale must be called after Diff has updated persistent fields in the shadow, because comparing no
	// longer reveals that they are unsaved.
	Stale()
	// Unchanged returns the Filter for the next DiffExcept.
	Unchanged() Filter
}

// A Watcher synchronizes a Subject to viewers.
type Watcher interface {
	// Look is called before another user updates the shadow, so that the Watcher misses no change.
	Look()
	// Gone is called when the value is released. Its memory is still unchanged.
	Gone()
}
