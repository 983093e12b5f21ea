// SPDX-License-Identifier: MIT

package txn

import (
	"errors"
	"time"
)

// ErrLocked is orm.ErrLocked.
var ErrLocked = errors.New("orm: another database session has locked the document")

const (
	// LockTimeout is how long a transaction is retried while one of its rows is locked.
	LockTimeout = 2 * time.Second
	// MinLockPause and MaxLockPause bound the time between two attempts on a locked row.
	MinLockPause = 10 * time.Millisecond
	MaxLockPause = 250 * time.Millisecond
)
