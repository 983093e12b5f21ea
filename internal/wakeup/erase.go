// SPDX-License-Identifier: MIT

package wakeup

import (
	"context"
	"errors"
)

const (
	// EraseHandler is the handler of the game that deletes all documents of its actor.
	EraseHandler = "Erase"
	// EraseMethod is the name for Node.Call that runs EraseHandler, and then ends the instance like the
	// visit of a deleted actor.
	EraseMethod = "troupe.Erase"
)

// Erasable is an attachment with documents.
type Erasable interface {
	// Deleted reports whether none of the loaded documents under the actor's key has data.
	Deleted() bool
	// StayDeleted makes the rest of the activation a provisional visit, and sets v.State.
	StayDeleted(v *Visit)
}

// IsErased is a service of package account. It reports whether the erasure of a player has begun, and blocks on
// the database. Ref is troupe.Ref, which this package cannot import.
type IsErased[Ref any] func(ctx context.Context, actor Ref) (bool, error)

// ErrErased is the error of a load by an erased player, outside of a visit.
var ErrErased = errors.New("the player is erased")
