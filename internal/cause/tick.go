// SPDX-License-Identifier: MIT

package cause

import "time"

// TickObserver is an attachment that follows the actor's periodic timers, as a view of package live does.
type TickObserver interface {
	// Tick is called on the actor's turn, before the callback of a timer of Actor.Every.
	Tick(period time.Duration)
}
