// SPDX-License-Identifier: MIT

package wakeup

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
