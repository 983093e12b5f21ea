// SPDX-License-Identifier: MIT

package wakeup

// Claimer is a service of each node in a cluster. Ref is troupe.Ref, which this package cannot import.
type Claimer[Ref any] interface {
	// ClaimAhead gives a virtual actor an owner, so that a message that follows within 10 s does not wait for
	// the Raft log. It does not block, and does not activate the actor. It is only a hint, and may do nothing.
	ClaimAhead(actor Ref)
}

// ClaimObserver is an optional service that follows the owners of all actors of a cluster. The node calls it
// while it applies the Raft log, so it must not block or call the node.
type ClaimObserver[Ref any] interface {
	// OwnerChanged reports an actor's new node, or "" if the actor has none.
	OwnerChanged(actor Ref, node string)
	// OwnersRestored reports that a snapshot has replaced an unknown number of changes.
	OwnersRestored()
}
