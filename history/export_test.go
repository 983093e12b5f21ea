// SPDX-License-Identifier: MIT

package history

import "time"

// WithClock replaces the wall clock of expiry.
func WithClock(cfg Config, now func() time.Time) Config {
	cfg.now = now
	return cfg
}
