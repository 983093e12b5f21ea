// SPDX-License-Identifier: MIT

package txn

import "context"

// Atomic is the persistent state of one actor during troupe.RunAtomic. Its methods run on the actor's
// turn. After a successful BeginAtomic, call EndAtomic once.
type Atomic interface {
	// BeginAtomic waits until no write of the actor is in flight, and takes a before-image.
	BeginAtomic(ctx context.Context) error
	// CommitAtomic saves the documents. If keep is false, the database has none of the changes and
	// never will. An error with keep means an unknown outcome.
	CommitAtomic(ctx context.Context) (keep bool, err error)
	// EndAtomic publishes the state, or restores the before-image.
	EndAtomic(keep bool)
	// Savepoint replaces the other methods while the actor is in a step or another atomic handler.
	// rollBack undoes the changes since Savepoint.
	Savepoint() (rollBack func(), err error)
}
