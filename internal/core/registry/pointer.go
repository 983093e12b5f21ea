// SPDX-License-Identifier: MIT

package registry

import (
	"sync/atomic"
	"unsafe"
)

// tablePointer and entryPointer replace atomic.Pointer, whose methods every package that uses a Node would
// compile again. See "Compile time" in docs/contributing/tests.md.
type (
	tablePointer struct{ p unsafe.Pointer }
	entryPointer struct{ p unsafe.Pointer }
)

func (p *tablePointer) load() *table   { return (*table)(atomic.LoadPointer(&p.p)) }
func (p *tablePointer) store(t *table) { atomic.StorePointer(&p.p, unsafe.Pointer(t)) }
func (p *entryPointer) load() *Entry   { return (*Entry)(atomic.LoadPointer(&p.p)) }
func (p *entryPointer) store(e *Entry) { atomic.StorePointer(&p.p, unsafe.Pointer(e)) }

// copySlot fills a slot of a table that no other goroutine can see yet, without the cost of atomic stores.
func copySlot(to, from *slot) {
	*(*uint64)(unsafe.Pointer(&to.hash)) = from.hash.Load()
	to.entry.p = unsafe.Pointer(from.entry.load())
}
