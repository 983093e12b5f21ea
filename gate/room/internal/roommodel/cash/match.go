// SPDX-License-Identifier: MIT

package cash

import (
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe/gate/room"
)

func (m *Match) rules() room.Rules[Ticket, Prize] {
	return room.Rules[Ticket, Prize]{
		MaxPlayers: Seats, Every: 500 * time.Millisecond,
		Join: m.join, Tick: m.tick, Status: m.status, Finish: m.finish,
	}
}

// join is Rules.Join, which also runs for the players of the opening.
func (m *Match) join(seat room.Seat, _ room.Entrant[Ticket]) error {
	return m.MoveStake(seat, room.Pot, m.StakeAt(seat))
}

// finish is Rules.Finish.
func (m *Match) finish(aborted bool) {
	winner, ok := m.Doc.Data.leader()
	if aborted || !ok {
		return // the pot returns to the remaining players
	}
	err := m.MoveStake(room.Pot, winner, m.StakeAt(room.Pot))
	if err != nil {
		m.Logger().Error("match: pot not paid", "error", err)
	}
}

func (m *Match) status(seat room.Seat, status room.Status) {
	if status == room.Gone {
		m.Doc.Data.Scores[seat] = 0
		m.SetAccess(room.Public) // for a substitute
	}
}

func (m *Match) tick() {
	const winningScore = 12
	scores, seat := &m.Doc.Data.Scores, rand.N[room.Seat](Seats)
	if m.StatusAt(seat) != room.Gone {
		scores[seat]++
	}
	if scores[seat] >= winningScore {
		m.End()
	}
}
