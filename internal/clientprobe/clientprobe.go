// SPDX-License-Identifier: MIT

// Package clientprobe lets package matchmaking probe a player's client without importing the gateway.
package clientprobe

import (
	"context"

	"github.com/troupe-go/troupe"
)

// Prober is a service of a node that has joined the gateways of its cluster.
type Prober interface {
	// Silent reports whether the player has a connection whose client does not respond to a probe. If
	// the player has no connection, Silent tells its actor so, and is true only if that fails. It blocks
	// for a round trip to the client, or for about 3 s, so call it off the turn.
	Silent(ctx context.Context, player troupe.Ref) bool
}
