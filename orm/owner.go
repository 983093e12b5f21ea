// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/private"
)

// Fence is the fencing token of an activation.
type Fence = troupe.Fence

// Owner is an actor that owns documents. Every type that embeds troupe.Actor implements it.
//
// The owner is the activation, not the Go value: the actor's struct, its troupe.Actor, an embedded base and a
// module that embeds one of these are the same owner.
type Owner interface {
	// Ref identifies the owner. Document keys are derived from it.
	Ref() troupe.Ref
	// Fence returns the token of this activation.
	Fence() Fence
	// Attach registers att for the end of each turn and for deactivation. If att has a method
	// InstanceEnded, it is also notified when the owner ends.
	Attach(att troupe.Attachment)
	// Do schedules fn on the owner's turn. It fails if the owner has ended.
	Do(fn func(ctx context.Context)) error
	// Fenced ends the owner without saving, because a newer owner exists. Any goroutine may call
	// it.
	Fenced()
}

// actorOf returns the instance that an owner names, or nil for an owner that no node hosts.
func actorOf(owner any) *troupe.Actor {
	caller, _ := owner.(troupe.Caller)
	return private.ActorOf(caller)
}

// resolveOwner replaces a value that only stands for an actor, such as a module, by that actor. ctx is the
// context of the owner's turn.
func resolveOwner(ctx context.Context, owner Owner) Owner {
	actor := actorOf(owner)
	if actor != nil && private.StructOf(actor) == any(owner) {
		return owner
	}
	if actor == nil {
		actor, _ = ctx.Value(instance.ActorKey{}).(*troupe.Actor)
	}
	if actor != nil && actor.Ref() == owner.Ref() && actor.Fence() == owner.Fence() {
		return actor
	}
	return owner
}

// hasEnded reports whether owner is an instance that its node has discarded.
func hasEnded(owner Owner) bool {
	actor := actorOf(owner)
	return actor != nil && private.StructOf(actor) == nil
}

// belongsTo reports whether owner names the activation of u. Any goroutine may call it for its own owner.
func (u *unit) belongsTo(owner any) bool {
	if u.actor != nil {
		return u.actor == actorOf(owner)
	}
	return any(u.owner) == owner
}

// undisturbed is an optional method of an Owner; see troupe.Actor.Undisturbed.
// If it returns true, the fence of a load is deferred until the first write,
// and is never installed if there is no write.
type undisturbed interface{ Undisturbed(since Fence) bool }

// Key returns the document key of the actor ref: "kind/42" for an integer ID, or "kind/@name" for a
// string key, so the two never collide.
func Key(ref troupe.Ref) (string, error) {
	var b strings.Builder
	b.WriteString(ref.Kind)
	if ref.Node != "" {
		b.WriteByte('@')
		b.WriteString(ref.Node)
	}
	b.WriteByte('/')
	if ref.Name != "" {
		b.WriteByte('@')
		b.WriteString(ref.Name)
	} else {
		b.WriteString(strconv.FormatInt(ref.ID, 10))
	}
	key := b.String()
	return key, checkKey(key)
}

// RefOf returns the actor that Load stores under a document key, with the current names of its kind
// and node (Config.FormerKinds). It reports false for a key that Load does not produce. It cannot
// recognize a key of LoadKey that has the same form.
func (db *DB) RefOf(key string) (troupe.Ref, bool) {
	place, id, _ := strings.Cut(key, "/")
	var ref troupe.Ref
	ref.Kind, ref.Node, _ = strings.Cut(place, "@")
	for _, was := range db.cfg.FormerKinds { // unlike a current name, it can contain the separators
		rest, ok := strings.CutPrefix(key, was+"/")
		if ok && isActorKey(rest) && len(was) > len(ref.Kind) {
			ref, id = troupe.Ref{Kind: was}, rest
		}
	}
	if now, ok := formerOf(db.cfg.FormerKinds, ref.Kind); ok {
		ref.Kind = now
	}
	if now, ok := formerOf(db.cfg.FormerNodes, ref.Node); ok {
		ref.Node = now
	}
	if name, ok := strings.CutPrefix(id, "@"); ok {
		ref.Name = name
	} else {
		ref.ID, _ = strconv.ParseInt(id, 10, 64) // after an error, the keys differ below
	}
	if own, err := db.keyOf(ref); err != nil || own != key || ref.Kind == "" {
		return troupe.Ref{}, false
	}
	return ref, true
}

// checkKey refuses keys that some database would alter.
func checkKey(key string) error {
	switch {
	case len(key) > MaxKeyBytes:
		return fmt.Errorf("%w: %d bytes, the limit is %d", ErrKey, len(key), MaxKeyBytes)
	case !utf8.ValidString(key):
		return fmt.Errorf("%w: %q is not UTF-8", ErrKey, key)
	case strings.IndexByte(key, 0) >= 0:
		return fmt.Errorf("%w: %q contains NUL", ErrKey, key)
	}
	return nil
}
