// SPDX-License-Identifier: MIT

package transport

import (
	"math/bits"
	"sync"
)

// bufferPool keeps the large buffers of one endpoint for reuse: queued frames, frames in reassembly and TLS
// records. A connection borrows a buffer only while it has such data, so the memory at rest does not grow with the
// number of peers. A sync.Pool would have no limit. A nil pool keeps nothing.
type bufferPool struct {
	mu    sync.Mutex
	free  map[int]*freeBuffers // by capacity
	bytes int                  // the sum of the capacities in free
}

type freeBuffers struct {
	list   [][]byte
	isUsed bool // since the last trim
}

const (
	// maxUnpooledBytes is the largest buffer that is cheaper to allocate than to pool.
	maxUnpooledBytes = 2 << 10
	maxPoolBytes     = 8 << 20
)

// capacityFor rounds n up by less than 1/4, so that buffers of similar sizes can replace each other.
func capacityFor(n int) int {
	step := 1 << (bits.Len(uint(n)) - 3)
	return (n + step - 1) &^ (step - 1)
}

// get returns an empty buffer for at least n bytes.
func (p *bufferPool) get(n int) []byte {
	if p == nil || n <= maxUnpooledBytes {
		return make([]byte, 0, n)
	}
	n = capacityFor(n)
	if b := p.take(n); b != nil {
		return b
	}
	return make([]byte, 0, n)
}

func (p *bufferPool) take(capacity int) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	free := p.free[capacity]
	if free == nil || len(free.list) == 0 {
		return nil
	}
	last := len(free.list) - 1
	b := free.list[last]
	free.list[last] = nil
	free.list, free.isUsed = free.list[:last], true
	p.bytes -= capacity
	return b
}

// put offers b for reuse. No reference to b may remain.
func (p *bufferPool) put(b []byte) {
	n := cap(b)
	if p == nil || n <= maxUnpooledBytes || n != capacityFor(n) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bytes+n > maxPoolBytes {
		return
	}
	if p.free == nil {
		p.free = make(map[int]*freeBuffers)
	}
	free := p.free[n]
	if free == nil {
		free = &freeBuffers{isUsed: true}
		p.free[n] = free
	}
	free.list = append(free.list, b[:0])
	p.bytes += n
}

// trim frees the buffers of each size that was not needed since the last call.
func (p *bufferPool) trim() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for capacity, free := range p.free {
		if !free.isUsed {
			p.bytes -= capacity * len(free.list)
			delete(p.free, capacity)
		}
		free.isUsed = false
	}
}
