// SPDX-License-Identifier: MIT

// Package roomlink has the methods that the packages gate and room offer only to each other.
package roomlink

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// Gates belongs to a node that has joined the gateways of its cluster. Any goroutine may use it.
type Gates interface {
	// Respond reports whether all of these nodes that are members of the cluster respond within a second.
	Respond(ctx context.Context, nodes []string) bool
}

// Of returns the Gates of a node, or nil.
func Of(from troupe.Caller) Gates {
	service, _ := troupe.Service[private.Gates](from)
	gates, _ := service.(Gates)
	return gates
}

// The names of the player's methods that carry commands.
const (
	CallMethod = "RoomCall"
	SendMethod = "RoomSend"
)

// A Route lets a gate send commands to a room. The zero value is no route.
type Route struct {
	Room troupe.Ref
	Pass int64
	// Method is the number of the room's handler RoomCommand.
	Method int32
}

// Rooms is a service of a node with package room. Any goroutine may use it.
type Rooms interface {
	// Route calls a player for its seat, so the node's earlier messages to that player have then run. With flush, the
	// commands that the player has passed on have run too. The route is zero if this node must not use the seat.
	Route(ctx context.Context, player troupe.Ref, flush bool) (Route, error)
}
