// SPDX-License-Identifier: MIT

// Package shards has what an orm.DB knows about a store whose rows can be on several servers.
// See docs/reference/sharding.md.
package shards

import (
	"errors"
	"fmt"

	"github.com/troupe-go/troupe/internal/txn"
)

// ErrInterrupted ends a request when one of its shards is found to be down. The outcome is unknown. The store reports
// a shard that stays down.
var ErrInterrupted = errors.New("a shard has stopped responding")

// DownError refuses a request because one shard does not respond, while other shards do. The store has
// written nothing. The error is an orm.ErrLocked, because it too is temporary and affects only some rows.
type DownError struct {
	Shard string
	// Keys has the keys of those rows of the request that are on failed shards.
	Keys map[string]bool
}

// Error names the shard.
func (e *DownError) Error() string {
	return fmt.Sprintf("the database's shard %q does not respond", e.Shard)
}

// Unwrap returns orm.ErrLocked.
func (*DownError) Unwrap() error { return txn.ErrLocked }

// Down returns the DownError in err, or nil.
func Down(err error) *DownError {
	down, _ := errors.AsType[*DownError](err)
	return down
}

// Failures tells which shards a store has found to be down. Its methods do not block.
type Failures interface {
	// Any reports whether a shard is down. It does not allocate.
	Any() bool
	// Affect reports whether the documents of the actor with a key are on such a shard.
	Affect(key string) bool
}
