// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
)

const (
	stormOps   = 600
	stormUsers = 32
)

// storm is F15: many entities that nobody has are wanted at once.
func (w *workload) storm() {
	ctx, cancel := context.WithTimeout(context.Background(), settleFor)
	defer cancel()
	base := stormBase + w.next.Add(stormOps)
	var next, lost atomic.Int64
	var users sync.WaitGroup
	for i := range stormUsers {
		rng := rand.New(rand.NewPCG(w.seed, uint64(base)+uint64(i)))
		users.Go(func() {
			for n := next.Add(1); n <= stormOps; n = next.Add(1) {
				if !w.do(ctx, rng, &operation{Entity: base - n, ID: 1}) {
					lost.Add(1)
					continue
				}
				w.mu.Lock()
				w.kept = append(w.kept, kept{base - n, hash([]int64{1})})
				w.mu.Unlock()
			}
		})
	}
	users.Wait()
	if n := lost.Load(); n > 0 {
		w.violate(errorf("I13: %d of %d new entities of a login storm have no answer %v later", n, stormOps, settleFor))
	}
}
