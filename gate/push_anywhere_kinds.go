// SPDX-License-Identifier: MIT

// The kinds that can push to any session, as their Go types show.
//
// A node that is isolated at its first push cannot declare itself; see push_anywhere.go. The declaration therefore
// precedes the arrival of a SessionRef wherever the game's types announce that arrival.

package gate

import (
	"reflect"
	"strings"

	"github.com/troupe-go/troupe"
)

// senderKinds describes where a node can obtain the SessionRef of another actor's player. It is immutable.
type senderKinds struct {
	// claimed has the kinds whose actors can have one. The Raft log names their nodes before they run.
	claimed map[string]bool
	// everywhere is true if any node can have one: from the result of a handler, or in an actor without a claim.
	everywhere bool
}

func findSenderKinds(kinds []troupe.KindInfo) senderKinds {
	found := senderKinds{claimed: make(map[string]bool)}
	for _, kind := range kinds {
		_, isPlayer := presenceField(kind.Type.Elem()) // a player may store its own session
		holds := !isPlayer && hasSessionRef(kind.Type, typeSet{})
		for _, m := range kind.Methods {
			ownSession := isSessionMethod(m)
			holds = holds || (!ownSession && hasSessionRef(m.ArgsType(), typeSet{}))
			found.everywhere = found.everywhere || hasSessionRef(m.ReplyType(), typeSet{})
		}
		switch {
		case !holds:
		case kind.Class == "virtual", kind.Class == "stub":
			found.claimed[kind.Name] = true
		default:
			found.everywhere = true
		}
	}
	return found
}

type typeSet map[reflect.Type]bool

// hasSessionRef reports whether a value of type t can contain a SessionRef, other than in an interface. It skips the
// types in which troupe keeps sessions itself, such as Viewer, because the gate knows these senders.
func hasSessionRef(t reflect.Type, seen typeSet) bool {
	switch t {
	case reflect.TypeFor[SessionRef](), reflect.TypeFor[SessionEvent](), reflect.TypeFor[Group](), reflect.TypeFor[Batch]():
		return true
	}
	if seen[t] || isLibraryType(t) {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Chan:
		return hasSessionRef(t.Elem(), seen)
	case reflect.Map:
		return hasSessionRef(t.Key(), seen) || hasSessionRef(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if hasSessionRef(f.Type, seen) {
				return true
			}
		}
	}
	return false
}

// isLibraryType reports whether the package troupe, gate or live declares t.
func isLibraryType(t reflect.Type) bool {
	path, inModule := strings.CutPrefix(t.PkgPath(), reflect.TypeFor[troupe.Ref]().PkgPath())
	keepsSessions := path == "" || path == "/gate" || path == "/gate/live"
	return inModule && keepsSessions
}
