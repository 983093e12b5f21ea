// SPDX-License-Identifier: MIT

// Package sleep has pauses that can be canceled.
package sleep

import (
	"context"
	"time"
)

// For pauses for d, or until ctx ends. It reports false if ctx has ended.
func For(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		Unless(ctx.Done(), d)
	}
	return ctx.Err() == nil
}

// Unless pauses for d. It reports false if end is closed first.
func Unless(end <-chan struct{}, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-end:
		return false
	}
}
