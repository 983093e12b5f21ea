// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"time"
)

// transactionLockLimit is the LockLimit of transactions across actors.
const transactionLockLimit = 2 * time.Second

type lockLimitKey struct{}

// WithLockLimit returns a context whose LockLimit is limit. It is for tests of stores.
func WithLockLimit(ctx context.Context, limit time.Duration) context.Context {
	return context.WithValue(ctx, lockLimitKey{}, limit)
}

// LockLimit returns the limit on row locks for the Store.Save that got ctx, or 0 if there is none.
// The commit of a transaction has a limit, because it locks the rows of actors on other nodes. A
// store on a server should have the server roll back if the client is silent for that long, or if a
// lock is not granted within that time.
func LockLimit(ctx context.Context) time.Duration {
	limit, _ := ctx.Value(lockLimitKey{}).(time.Duration)
	return limit
}
