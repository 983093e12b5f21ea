// SPDX-License-Identifier: MIT

//go:build !mpscmodel

package tuning

// Of the queues in internal/core/mpsc.
const (
	// LargeSlots makes a segment of 64-byte slots fill a size class of the Go
	// allocator exactly: 8 bytes of the allocator + 56 of header + 63*64 = 4096,
	// which also puts each slot on a cache line of its own.
	LargeSlots = 63

	// DenseSlots is LargeSlots for slots of up to DenseBytes.
	DenseSlots = 250
	DenseBytes = 16

	// SmallSlots is the size of the first segment after a rest: 64 + 4*64 = 320
	// bytes. Most idle actors get a message or two before they rest again.
	SmallSlots = 4

	// Shards is the number of free lists per size. Queues are spread over them.
	Shards = 16

	// MaxGen is the last generation of a segment before they start again.
	MaxGen = 1<<15 - 1
)

// Point marks the atomic operations for the model test. It costs nothing here.
func Point() {}
