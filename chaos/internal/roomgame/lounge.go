// SPDX-License-Identifier: MIT

package roomgame

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/gate/room"
)

// Lounge is a room that players join while it runs. It has no game.
//
//troupe:kind lounge
type Lounge struct {
	room.Room[ArenaData, Ticket, Prize]
}

// OnActivate continues the saved room.
func (l *Lounge) OnActivate(ctx context.Context) error {
	return l.Start(ctx, room.Rules[Ticket, Prize]{MaxPlayers: Seats, Grace: 10 * time.Second})
}
