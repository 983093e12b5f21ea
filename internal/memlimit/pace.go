// SPDX-License-Identifier: MIT

package memlimit

import (
	"runtime"
	"runtime/metrics"
	"sync"
	"time"
)

// Pace runs a garbage collection whenever the heap has grown by about garbage bytes, until the
// caller calls stop. It bounds the peak of one large task in a process with a high GOGC, without
// changing that setting. To bound the CPU too, the heap may always grow by 1/8.
func Pace(garbage int64) (stop func()) {
	const every = 20 * time.Millisecond
	done := make(chan struct{})
	var running sync.WaitGroup
	running.Go(func() {
		ticker := time.NewTicker(every)
		defer ticker.Stop()
		samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}}
		for {
			select {
			case <-done:
				return
			case <-ticker.C:
			}
			metrics.Read(samples)
			if live := samples[0].Value.Uint64(); samples[1].Value.Uint64() > live+max(uint64(garbage), live/8) {
				runtime.GC()
			}
		}
	})
	return func() {
		close(done)
		running.Wait()
	}
}
