// SPDX-License-Identifier: MIT

package syncmap

import (
	"sync"
	"testing"
)

func TestConcurrentFirstUse(t *testing.T) {
	const writers = 4
	for range 2000 {
		var m Map
		var wg sync.WaitGroup
		for key := range writers {
			wg.Go(func() { m.Store(key, key) })
		}
		wg.Wait()
		for key := range writers {
			if value, _ := m.Load(key); value != key {
				t.Fatalf("key %d has the value %v", key, value)
			}
		}
	}
}
