// SPDX-License-Identifier: MIT

package orm

import (
	"cmp"
	"fmt"
	"math"
	"sync/atomic"
)

// Token is the fencing token of one version of a document. Tokens of a row
// grow lexicographically and never repeat (O2).
type Token struct {
	// Generation and Epoch come from the owner's Fence.
	Generation, Epoch uint64
	// Seq counts the owner's writes. Its upper half is the number of the load,
	// which no other load under this fence has; its lower half counts the writes
	// since then.
	Seq uint64
}

// loadBit is the bit of Token.Seq at which the load number starts. That allows
// 2^32 writes per load, and 2^31 loads; see loadNumbers. A load happens once
// per activation.
const loadBit = 32

// maxTokenPart is the largest generation, epoch or seq: databases have signed
// 64-bit integers.
const maxTokenPart = math.MaxInt64

// Compare orders tokens: negative when t is older than u.
func (t Token) Compare(u Token) int {
	if c := cmp.Compare(t.Generation, u.Generation); c != 0 {
		return c
	}
	if c := cmp.Compare(t.Epoch, u.Epoch); c != 0 {
		return c
	}
	return cmp.Compare(t.Seq, u.Seq)
}

// Fence returns the generation and epoch of t.
func (t Token) Fence() Fence { return Fence{Generation: t.Generation, Epoch: t.Epoch} }

// String returns "generation.epoch.load.write".
func (t Token) String() string {
	return fmt.Sprintf("%d.%d.%d.%d", t.Generation, t.Epoch, t.Seq>>loadBit, t.Seq&(1<<loadBit-1))
}

// CanWrite reports whether a write with token t may replace a row with token row. That requires the
// same owner, the same load and a later write (O2). The load is compared because a database crash
// can lose it: other owners may have written since, and the owner of the lost load must not
// overwrite their writes.
func (t Token) CanWrite(row Token) bool {
	return row.Fence() == t.Fence() && row.Seq>>loadBit == t.Seq>>loadBit && row.Seq < t.Seq
}

// FirstSeq returns the seq of the load that t belongs to. A store can express the seq condition of
// CanWrite as FirstSeq <= row.Seq < t.Seq.
func (t Token) FirstSeq() uint64 { return t.Seq >> loadBit << loadBit }

// CanLoad reports whether an owner with that fence may load a row that carries
// row: no newer owner has loaded it (O1).
func CanLoad(row Token, fence Fence) bool {
	if row.Generation != fence.Generation {
		return row.Generation < fence.Generation
	}
	return row.Epoch <= fence.Epoch
}

// FirstToken returns the smallest token that a load may install for an owner with the given fence.
// The load number distinguishes the loads of one process.
func FirstToken(fence Fence, load uint32) Token {
	return Token{Generation: fence.Generation, Epoch: fence.Epoch, Seq: uint64(load&math.MaxInt32) << loadBit}
}

// LoadToken returns the token that a store must install over row on a load. That is first, unless
// row already has the same fence and the same or a later load number; then it is the token of the
// next load. The caller must have checked CanLoad. A row that never existed counts as the zero
// Token.
func LoadToken(row, first Token) Token {
	if row.Fence() == first.Fence() && row.Seq >= first.Seq {
		first.Seq = (row.Seq>>loadBit + 1) << loadBit
	}
	return first
}

// loadNumbers numbers the loads of a process. Numbers never repeat for a key.
// Many keys share each counter, so the memory is fixed.
//
// Deriving the number from the row is not enough. A database crash can lose a
// load, and the next load under the same fence, as after a panic, would then
// reuse its number. Late writes of the first activation would be accepted as
// writes of the second.
type loadNumbers struct {
	counters [1024]atomic.Uint32
}

// next returns the number of the next load of key, from 1 on.
func (l *loadNumbers) next(key string) uint32 {
	hash := uint32(2166136261) // FNV-1a: the same in every process, for simulations
	for i := range len(key) {
		hash = (hash ^ uint32(key[i])) * 16777619
	}
	return l.counters[hash%uint32(len(l.counters))].Add(1)
}
