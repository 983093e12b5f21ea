// SPDX-License-Identifier: MIT

package roomgame

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

const (
	// matchTicks is the length of a match, at 20 ticks a second.
	matchTicks = 200
	grace      = 15 * time.Second
)

// MatchData is the state of a Match.
//
//troupe:live 3
type MatchData struct {
	Room  room.Info `live:"all"`
	Ticks int32     `live:"all"`
	Moves [2][]int64
}

// Match is a room for two players. It records their moves, and writes each tick to the node's service *os.File.
//
//troupe:kind match
type Match struct {
	room.Room[MatchData, Ticket, Prize]
}

// OnActivate continues the saved match.
func (m *Match) OnActivate(ctx context.Context) error {
	return m.Start(ctx, room.Rules[Ticket, Prize]{Tick: m.tick, Result: m.prize, Grace: grace})
}

func (m *Match) tick() {
	m.Doc.Data.Ticks++
	file, _ := troupe.Service[*os.File](m)
	_, err := fmt.Fprintln(file, m.Key(), m.Doc.Data.Ticks)
	if err != nil {
		m.Logger().Error("matches: failed to record a tick", "error", err)
	}
	if m.Doc.Data.Ticks == matchTicks {
		m.End()
	}
}

func (m *Match) prize(seat room.Seat) Prize { return Prize{Moves: m.Doc.Data.Moves[seat]} }

// Move records a number, and returns the ID of the process.
//
//troupe:client
func (m *Match) Move(_ context.Context, seat room.Seat, number int64) (pid int64, err error) {
	m.Doc.Data.Moves[seat] = append(m.Doc.Data.Moves[seat], number)
	return int64(os.Getpid()), nil
}

// SaveMove is Move, but saves the number before it replies.
//
//troupe:client
//troupe:atomic
func (m *Match) SaveMove(ctx context.Context, seat room.Seat, number int64) (pid int64, err error) {
	return m.Move(ctx, seat, number)
}
