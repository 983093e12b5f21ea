// SPDX-License-Identifier: MIT

//go:build !linux

package metastore

import "time"

// bootClock returns Go's monotonic clock. On systems where that stops during a suspend, a node can
// overestimate its lease after resuming, and only fencing by epochs protects the data.
func bootClock() func() int64 {
	start := time.Now()
	return func() int64 { return int64(time.Since(start)) }
}
