// SPDX-License-Identifier: MIT

package troupe

import (
	"fmt"
	"strconv"
	"strings"
)

// Ref is the address of an actor. It is a plain comparable value: use it as a map key, store
// it, or send it in a message.
//
// A Ref with an empty Node is location-transparent: virtual actors, stub shards and singletons
// are found on whichever node hosts them. Actors created by Spawn and pool members are bound to
// one node, and their Ref carries its name.
//
// The zero Ref refers to no actor; see IsZero.
type Ref struct {
	// Kind is the registered name of the actor's type.
	Kind string `troupe:"1"`
	// Node is set for actors that live on one node only.
	Node string `troupe:"2"`
	// ID is the key when Name is empty.
	ID int64 `troupe:"3"`
	// Name is the key when it is not empty.
	Name string `troupe:"4"`
}

// ID returns the Ref of the actor of that kind with an integer key. Integer
// keys cost no allocation anywhere; prefer them on hot paths.
func ID(kind string, id int64) Ref { return Ref{Kind: kind, ID: id} }

// Name returns the Ref of the actor of that kind with a string key. The empty string is not a key: Name
// then returns the zero Ref, whose messages fail with ErrNoActor. Messages to a virtual
// actor of a cluster are refused with ErrBadArguments if its key has more than 1,024 bytes.
func Name(kind, name string) Ref {
	if name == "" {
		return Ref{}
	}
	return Ref{Kind: kind, Name: name}
}

// maxKeyBytes is the longest string key that the metadata store takes.
const maxKeyBytes = 1 << 10

// IsZero reports whether r is the zero Ref, which refers to no actor.
func (r Ref) IsZero() bool { return r == Ref{} }

// String returns "kind/key" or "kind@node/key", for logs and error texts. A string
// key that looks like a number is quoted: kind/"42" is not kind/42.
func (r Ref) String() string {
	if r.IsZero() {
		return "nobody"
	}
	key := r.Name
	if key == "" {
		key = strconv.FormatInt(r.ID, 10)
	} else if _, err := strconv.ParseInt(key, 10, 64); err == nil || key[0] == '"' {
		key = strconv.Quote(key)
	}
	if r.Node != "" {
		return r.Kind + "@" + r.Node + "/" + key
	}
	return r.Kind + "/" + key
}

// ParseRef parses the result of String, for consoles and tools: "player/42" is the player with
// the integer key 42, and "guild/reds" is the guild with a string key. A kind name that
// contains '/' or '@' must be quoted. String does not quote it, because programs store its
// result and the format cannot change.
func ParseRef(text string) (Ref, error) {
	quoted, _ := strconv.QuotedPrefix(text) // the name of a kind, or nothing
	place, key, ok := strings.Cut(text[len(quoted):], "/")
	var r Ref
	r.Kind, r.Node, _ = strings.Cut(place, "@")
	if quoted != "" && r.Kind == "" {
		r.Kind, _ = strconv.Unquote(quoted)
	}
	if !ok || r.Kind == "" || key == "" {
		return Ref{}, fmt.Errorf("%w: %q is not of the form kind/key or kind@node/key", ErrBadArguments, text)
	}
	if id, err := strconv.ParseInt(key, 10, 64); err == nil {
		r.ID = id
	} else if r.Name = key; key[0] == '"' {
		if r.Name, err = strconv.Unquote(key); err != nil {
			return Ref{}, fmt.Errorf("%w: the key of %q has no closing quote", ErrBadArguments, text)
		}
	}
	return r, nil
}
