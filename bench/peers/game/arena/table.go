// SPDX-License-Identifier: MIT

package arena

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/gate/room"
)

// TableData is the state of a game that is played by turns.
//
//troupe:live 4
type TableData struct {
	Moves int32 `live:"all"`
}

// Table is a room without a tick, whose players may stay away for a week.
//
//troupe:kind table
type Table struct {
	room.Room[TableData, Ticket, Prize]
}

// OnActivate continues the saved game.
func (t *Table) OnActivate(ctx context.Context) error {
	return t.Start(ctx, room.Rules[Ticket, Prize]{Grace: 7 * 24 * time.Hour})
}

// Move counts a move.
//
//troupe:client
func (t *Table) Move(context.Context, room.Seat) error {
	t.Doc.Data.Moves++
	return nil
}
