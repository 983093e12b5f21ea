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
	// Stale must be called after Diff has updated persistent fields in Shadow, because comparing no
	// longer reveals that they are unsaved. It may be nil.
	Stale func()
}

// A Watcher synchronizes a Subject to viewers.
type Watcher interface {
	// Look is called before another user updates the shadow, so that the Watcher misses no change.
	Look()
	// Gone is called when the value is released. Its memory is still unchanged.
	Gone()
}
