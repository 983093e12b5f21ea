// SPDX-License-Identifier: MIT

package memlimit

import "context"

// Unloader is a service of every node.
type Unloader interface {
	// Unload passivates idle actors whose state is saved, the least recently used first. It stops at a
	// share of all actors that can become idle, and returns how many it has passivated.
	Unload(ctx context.Context, share float64) int
	// Holders returns the number of actors and sessions whose memory is freed when they become idle, or when
	// their players leave.
	Holders() int
}

// Wakeups is a service of every node. Ref is troupe.Ref.
type Wakeups[Ref any] interface {
	// Admit waits until the node has memory for a call of the library to an actor, and for its activation.
	// It fails only when ctx ends. Otherwise the caller must call done after its call.
	Admit(ctx context.Context, actor Ref) (done func(), err error)
}

// Sessions is a service of a node with a gateway. Ref is troupe.Ref.
type Sessions[Ref any] interface {
	// HasSession reports whether a player has a session at this node's gateway, also one that waits
	// for a resume.
	HasSession(player Ref) bool
}

// SessionCounter is a service of a node with a gateway.
type SessionCounter interface{ CountSessions() int }

// Admission is a service of a node whose server has a memory limit.
type Admission interface {
	// Full reports whether the node has no memory for new logins.
	Full() bool
}
