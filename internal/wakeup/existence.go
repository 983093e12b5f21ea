// SPDX-License-Identifier: MIT

package wakeup

import (
	"context"
	"reflect"
)

// Existence is an attachment with documents. Call its methods on the actor's turn.
type Existence interface {
	// Stored reports whether the actor is stored, or will be with its next save. It may read those of the
	// document types that are not loaded. If it reports true, the activation is an ordinary one afterward.
	Stored(ctx context.Context, documents []reflect.Type) (bool, error)
	// BeginFallback and EndFallback enclose the response to a message for an actor that is not stored. Neither
	// the durable messages that are sent in between, nor the receipt of that message, create the actor.
	BeginFallback()
	EndFallback()
}
