// SPDX-License-Identifier: MIT

// The check at the start of a node that each kind with a durable handler has an outbox.

package troupe

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/identity"
)

// checkOutboxes refuses a kind that could never receive the durable messages of its handlers. Without a
// Carrier, each send fails at its sender.
func checkOutboxes(n *Node) error {
	if _, hasCarrier := Service[Carrier](n); !hasCarrier {
		return nil
	}
	for _, k := range n.sortedKinds() {
		i := slices.IndexFunc(k.methods, func(m erased) bool { return m.Info().Durable })
		if i < 0 || slices.ContainsFunc(k.documentTypes, docfield.HasOutbox) || hasUnassignedOutbox(n) {
			continue
		}
		return fmt.Errorf("%w: %s.%s is durable, but no document of %v has an outbox: "+
			"add a field of type orm.Outbox to a document that the actor loads in OnActivate",
			ErrBadHandler, k.name, k.methods[i].Info().Name, k.typ.Elem())
	}
	return nil
}

// hasUnassignedOutbox reports whether a document type with an outbox is in the fields of no kind. Any actor
// may then load it, for example in a module behind an interface. cell.refuseDurable reports an actor that does not.
func hasUnassignedOutbox(n *Node) bool {
	var types []reflect.Type
	for _, service := range *n.services.Load() {
		n.guard("a service that embeds a nil *orm.DB", func() {
			if registry, ok := identity.Of(service).(docfield.Registry); ok {
				types = append(types, registry.DocumentTypes()...)
			}
		})
	}
	for _, k := range n.kinds {
		types = slices.DeleteFunc(types, func(t reflect.Type) bool { return slices.Contains(k.documentTypes, t) })
	}
	return slices.ContainsFunc(types, docfield.HasOutbox)
}
