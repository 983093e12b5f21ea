// SPDX-License-Identifier: MIT

// Package roomlink has the methods that package gate offers only to package room.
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
