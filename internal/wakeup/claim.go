// SPDX-License-Identifier: MIT

package wakeup

// Claimer is a service of each node in a cluster. Ref is troupe.Ref, which this package cannot import.
type Claimer[Ref any] interface {
	// ClaimAhead gives a virtual actor an owner, so that a message that follows within 10 s does not wait for
	// the Raft log. It does not block, and does not activate the actor. It is only a hint, and may do nothing.
	ClaimAhead(actor Ref)
}
