// SPDX-License-Identifier: MIT

package gate

import (
	"hash/maphash"
	"sync"

	"github.com/troupe-go/troupe"
)

// fenceTableSize bounds how many pushing actors a gate remembers: two generations of this many,
// about 7 MB. The gate may forget an actor after 65,536 others have pushed, and then accepts pushes of
// its older activations again.
const fenceTableSize = 1 << 16

// A fenceTable remembers the highest fence of each pushing actor. The zero
// value is ready to use.
//
// Forgetting goes by generations: when young is full it becomes old and the
// former old is dropped; a lookup moves an entry back to young.
type fenceTable struct {
	mu sync.Mutex
	// The key is a hash of the actor's Ref, because every player who has logged in leaves an entry.
	// The seed is random, so a new actor collides with a remembered one with a chance of 2^-47.
	seed       maphash.Seed
	young, old map[uint64]Fence
}

// admit reports whether a push of that activation may be delivered. After it
// has admitted f for an actor, it refuses all older fences of that actor.
func (t *fenceTable) admit(from troupe.Ref, f Fence) bool {
	if from.IsZero() || f == (Fence{}) {
		return true
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.young == nil {
		t.seed, t.young = maphash.MakeSeed(), make(map[uint64]Fence)
	}
	key := maphash.Comparable(t.seed, from)
	highest, ok := t.young[key]
	if !ok {
		highest = t.old[key]
	}
	if f.Before(highest) {
		return false
	}
	if ok && f == highest {
		return true
	}
	if len(t.young) >= fenceTableSize {
		t.young, t.old = make(map[uint64]Fence), t.young
	}
	t.young[key] = f
	return true
}
