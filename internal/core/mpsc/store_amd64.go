// SPDX-License-Identifier: MIT

//go:build !race && !mpscmodel

package mpsc

import (
	"sync/atomic"
	"unsafe"
)

// storeRelease is a store with release semantics: a goroutine that sees val also sees all earlier
// writes of the caller, but the caller's later loads may be reordered before the store. addr.Store
// on amd64 is an XCHG, which stalls until the message's cache line has arrived from the consumer's
// CPU. That makes a push and a pop 1/3 slower.
//
// A plain MOV has release semantics: x86 does not reorder stores (Intel SDM vol. 3, 8.2.2), and the
// compiler keeps a function's stores in order. The race detector does not know that, so race builds
// use Store, as do other architectures.
func storeRelease(addr *atomic.Uint32, val uint32) { *(*uint32)(unsafe.Pointer(addr)) = val }

// storeRelease64 is storeRelease for 64 bits.
func storeRelease64(addr *atomic.Uint64, val uint64) { *(*uint64)(unsafe.Pointer(addr)) = val }
