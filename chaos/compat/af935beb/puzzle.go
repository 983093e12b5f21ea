// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/gate/room"
)

// MoveTime is the time for one move of a puzzle.
const MoveTime = 10 * time.Minute

// PuzzleData is the state of a puzzle.
//
//troupe:live 4
type PuzzleData struct {
	Room   room.Info `live:"all"`
	Pieces []int64   `live:"all"`
}

// Puzzle is a room without a tick, so it rests while its players are away. It pays the sum of its three pieces.
type Puzzle struct {
	room.Room[PuzzleData, Ticket, Prize]
}

// OnActivate implements troupe.Activator.
func (z *Puzzle) OnActivate(ctx context.Context) error {
	return z.Start(ctx, room.Rules[Ticket, Prize]{Result: z.prize, Grace: 2 * MoveTime})
}

// Place makes a move.
//
//troupe:client
//troupe:atomic
func (z *Puzzle) Place(_ context.Context, _ room.Seat, piece int64) error {
	z.Doc.Data.Pieces = append(z.Doc.Data.Pieces, piece)
	z.SetTimeout(MoveTime)
	if len(z.Doc.Data.Pieces) == 3 {
		z.End()
	}
	return nil
}

// NextMove returns the deadline of the next move.
func (z *Puzzle) NextMove(context.Context) (time.Time, error) { return z.Doc.Data.Room.Deadline, nil }

func (z *Puzzle) prize(room.Seat) (prize Prize) {
	for _, piece := range z.Doc.Data.Pieces {
		prize.Gold += piece
	}
	return prize
}
