// SPDX-License-Identifier: MIT

// Package stripe chooses one of several copies of a lock or counter (lock striping), so that unrelated
// goroutines rarely write the same cache line. The caller masks a result with the number of copies minus 1.
package stripe

import (
	"math/bits"
	"runtime"
	"unsafe"
)

// Count returns the number of copies that suits GOMAXPROCS. It is a power of two from 4 to 128.
func Count() int { return min(1<<bits.Len(uint(4*runtime.GOMAXPROCS(0)-1)), 128) }

// OfGoroutine returns a hash of the caller's stack address. A goroutine gets the same result at the same
// call site, until its stack moves.
func OfGoroutine() uint32 {
	var onStack byte
	const smallestStackBits = 11
	return hash(uintptr(unsafe.Pointer(&onStack)) >> smallestStackBits)
}

// OfAddress returns a hash of the address of an object on the heap.
func OfAddress(object unsafe.Pointer) uint32 { return hash(uintptr(object)) }

func hash(address uintptr) uint32 { return uint32(uint64(address) * 0x9e3779b97f4a7c15 >> 40) }
