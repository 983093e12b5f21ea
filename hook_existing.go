// SPDX-License-Identifier: MIT

// Handlers that never create their receiver. Package orm decides whether an actor is stored; see orm/existing.go.

package troupe

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe/internal/wakeup"
)

var errNotStored = fmt.Errorf("%w: it has no stored document, and the handler does not create one", ErrNoActor)

// RunIfStored runs handler on the actor's turn if the actor is stored, or will be with its next save.
// Otherwise it runs fallback. Without a fallback, a call fails with ErrNoActor, and a durable message
// is dropped. RunIfStored implements the directive //troupe:existing, together with MethodInfo.Existing.
//
// The durable messages of fallback are sent, but the actor is not created. InStep is true in fallback,
// and OnActivate may have ended at its Load.
//
// Used by generated code; applications rarely need it.
func RunIfStored(ctx context.Context, actor ActorHolder, handler, fallback func(ctx context.Context) error) error {
	c := actor.actorBase().cell
	if c == nil {
		return errNoSender
	}
	var databases []wakeup.Existence
	for _, a := range c.extra().attachments {
		documents, ok := a.(wakeup.Existence)
		if !ok {
			continue
		}
		stored, err := documents.Stored(ctx, c.kind.documentTypes)
		if err != nil {
			return err
		}
		if stored {
			return handler(ctx)
		}
		databases = append(databases, documents)
	}
	if len(databases) == 0 {
		return fmt.Errorf("%w: %v has no document, which //troupe:existing needs: load an orm.Doc in OnActivate", ErrBadConfig, c.ref())
	}
	for _, documents := range databases {
		documents.BeginFallback()
		defer documents.EndFallback()
	}
	if fallback == nil {
		return errNotStored
	}
	// A call back would run on an instance whose changes are discarded.
	x := c.extra()
	defer x.uncommitted.Store(x.uncommitted.Swap(uint32(byFallback)))
	return fallback(ctx)
}

// needsStored reports whether the kind has a handler of that name which never creates its receiver.
func (k *kind) needsStored(method string) bool {
	m, known := k.byName[method]
	return known && m.Info().Existing
}

// firstCreating returns the index of the first message that may create its receiver behind one that must not, or 0.
// It needs an activation of its own, or the earlier message would find the starting values of OnActivate. k may be nil.
func (k *kind) firstCreating(letters []Arrival) int {
	followsExisting := false
	for i := 0; k != nil && i < len(letters); i++ {
		switch l := &letters[i]; {
		case k.needsStored(l.Method):
			followsExisting = true
		case followsExisting && !l.Skip && !l.Self:
			return i
		}
	}
	return 0
}
