// SPDX-License-Identifier: MIT

package private

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/instance"
)

// Instances is a service of every node.
type Instances = instance.Resolver[troupe.Caller, troupe.Actor]

// ActorOf returns the instance that from names, or nil if from is not an actor of a node.
func ActorOf(from troupe.Caller) *troupe.Actor {
	instances, ok := troupe.Service[Instances](from)
	if !ok {
		return nil
	}
	return instances.ActorOf(from)
}

// ActorAs is the assertion from.(T), but does not depend on the value that names an actor. It also tries the
// actor's troupe.Actor and its whole struct. Call it on the actor's turn.
func ActorAs[T any](from troupe.Caller) (T, bool) {
	found, ok := from.(T)
	if ok {
		return found, true
	}
	actor := ActorOf(from)
	if actor == nil {
		return found, false
	}
	found, ok = any(actor).(T)
	if !ok {
		found, ok = StructOf(actor).(T)
	}
	return found, ok
}

// StructOf is instance.Resolver.StructOf, for a result of ActorOf.
func StructOf(actor *troupe.Actor) any {
	instances, _ := troupe.Service[Instances](actor)
	return instances.StructOf(actor)
}
