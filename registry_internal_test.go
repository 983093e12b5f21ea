// SPDX-License-Identifier: MIT

package troupe

import (
	"runtime"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// A cell that is looked up again and again is found without the lock: not after it
// was taken out, and not in place of another one.
func TestRegistryForgetsOftenUsed(t *testing.T) {
	var r registry
	r.init()
	var readers sync.WaitGroup
	for range 500 {
		c := &cell{mailbox: mailbox{id: 7}}
		r.add(c)
		for range 4 * oftenOdds {
			require.Same(t, c, r.get(7, ""))
		}
		for id := range int64(2 * registryShards) {
			if id != 7 {
				require.Nil(t, r.get(id, ""))
			}
		}
		readers.Go(func() { // may meet the removal
			for r.get(7, "") == c {
				runtime.Gosched()
			}
		})
		require.False(t, r.removeIf(c, func() bool { return false }))
		require.Same(t, c, r.get(7, ""))
		require.True(t, r.removeIf(c, func() bool { return true }))
		require.Nil(t, r.get(7, ""))
		readers.Wait()
	}
}
