// SPDX-License-Identifier: MIT

// The reader's index of the messages that are read and not done.

package mq

import (
	"cmp"
	"slices"
	"sync"

	"github.com/troupe-go/troupe"
)

// location says where a pending message is stored.
type location struct {
	seq    uint64 // in the main stream
	parked uint64 // in the parked stream; 0: it is still in the main stream
}

// pending indexes the messages that are read and not done, by receiver: 16 bytes for each. With it, a
// retry reads its message by number, whatever its subject and wherever it is. Any goroutine may call
// its methods.
type pending struct {
	mu     sync.Mutex
	byRef  map[troupe.Ref][]location // ordered by seq
	count  int
	parked int // of count
}

func search(list []location, seq uint64) (int, bool) {
	return slices.BinarySearchFunc(list, seq, func(l location, seq uint64) int { return cmp.Compare(l.seq, seq) })
}

// add records a message, unless it is known.
func (p *pending) add(to troupe.Ref, at location) {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := p.byRef[to]
	i, known := search(list, at.seq)
	if known {
		return
	}
	if p.byRef == nil {
		p.byRef = make(map[troupe.Ref][]location)
	}
	p.byRef[to] = slices.Insert(list, i, at)
	if p.count++; at.parked != 0 {
		p.parked++
	}
}

// done forgets a receiver's messages up to seq.
func (p *pending) done(to troupe.Ref, seq uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := p.byRef[to]
	for ; len(list) > 0 && list[0].seq <= seq; list = list[1:] {
		if p.count--; list[0].parked != 0 {
			p.parked--
		}
	}
	if len(list) == 0 {
		delete(p.byRef, to)
	} else {
		p.byRef[to] = list
	}
}

// find returns where a message is, and false if it is done.
func (p *pending) find(to troupe.Ref, seq uint64) (location, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if i, ok := search(p.byRef[to], seq); ok {
		return p.byRef[to][i], true
	}
	return location{}, false
}

// moved records that a message was parked, unless it is done.
func (p *pending) moved(to troupe.Ref, at location) {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := p.byRef[to]
	if i, ok := search(list, at.seq); ok {
		if list[i].parked == 0 {
			p.parked++
		}
		list[i] = at
	}
}

// first returns a receiver's first messages up to the number last, at most limit.
func (p *pending) first(to troupe.Ref, last uint64, limit int) []location {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := p.byRef[to]
	end, _ := search(list, last+1)
	return slices.Clone(list[:min(end, limit)])
}

// totals returns how many messages are pending, how many of them are parked, and the oldest.
func (p *pending) totals() (count, parked int, oldest location) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, list := range p.byRef {
		if oldest.seq == 0 || list[0].seq < oldest.seq {
			oldest = list[0]
		}
	}
	return p.count, p.parked, oldest
}

// receivers returns the receivers that have a message up to the number last.
func (p *pending) receivers(last uint64) (list []troupe.Ref) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for to, at := range p.byRef {
		if at[0].seq <= last && !to.IsZero() {
			list = append(list, to)
		}
	}
	return list
}

// firstParked returns, for each receiver that has parked messages, the lowest sequence number that it
// needs in the parked stream.
func (p *pending) firstParked() map[troupe.Ref]uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	first := make(map[troupe.Ref]uint64)
	for to, list := range p.byRef {
		for _, at := range list {
			if old, ok := first[to]; at.parked != 0 && (!ok || at.parked < old) {
				first[to] = at.parked
			}
		}
	}
	return first
}
