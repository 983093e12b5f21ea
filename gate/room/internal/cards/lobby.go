// SPDX-License-Identifier: MIT

// The recipe of docs/guides/rooms/lobby.md. TestGuidesMatchTheGame compares them.

package cards

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

var (
	ErrSettings = &troupe.UserError{Code: 10, Text: "choose 1 to 10 rounds"}
	ErrNotHost  = &troupe.UserError{Code: 11, Text: "you are not the host"}
	ErrNotReady = &troupe.UserError{Code: 12, Text: "a player is not ready"}
)

type Settings struct{ Rounds int32 }

//troupe:client
func (p *Player) Host(ctx context.Context, rounds int32) error {
	return p.OpenRoom(ctx, "quiz", "friends", Settings{Rounds: rounds})
}

//troupe:client
//troupe:secret code
func (p *Player) Accept(ctx context.Context, code string) error {
	return p.JoinByCode(ctx, "quiz", code)
}

//troupe:live 5
type QuizData struct {
	Room     room.Info `live:"all"`
	Settings Settings  `live:"all"`
	Host     room.Seat `live:"all"` // the opener has the seat 0
	Ready    [8]bool   `live:"all"`
	Started  bool      `live:"all"`
	Joins    [8]int32  `live:"all"` // counts the players of each seat
}

//troupe:kind quiz
type Quiz struct {
	room.Room[QuizData, Ticket, Prize]
}

func (q *Quiz) OnActivate(ctx context.Context) error {
	return q.Start(ctx, room.Rules[Ticket, Prize]{
		MaxPlayers: 8, Open: q.open, Join: q.join, Status: q.passHost,
	})
}

func (q *Quiz) open(_ context.Context, o room.Opening[Ticket]) error {
	settings := Settings{Rounds: 3} // for a room without settings
	if err := o.Settings(&settings); err != nil {
		return err
	}
	if settings.Rounds < 1 || settings.Rounds > 10 {
		return ErrSettings
	}
	q.Doc.Data.Settings = settings
	return nil
}

func (q *Quiz) join(seat room.Seat, _ room.Entrant[Ticket]) error {
	q.Doc.Data.Ready[seat] = false
	q.Doc.Data.Joins[seat]++
	return nil
}

func (q *Quiz) passHost(room.Seat, room.Status) {
	d := &q.Doc.Data
	for _, wanted := range []room.Status{room.Present, room.Absent} {
		for seat := range room.Seat(q.Seats()) {
			if q.StatusAt(d.Host) == room.Gone && q.StatusAt(seat) == wanted {
				d.Host = seat
			}
		}
	}
}

//troupe:client
func (q *Quiz) SetReady(_ context.Context, seat room.Seat, ready bool) error {
	q.Doc.Data.Ready[seat] = ready
	return nil
}

//troupe:client
func (q *Quiz) Begin(_ context.Context, seat room.Seat) error {
	d := &q.Doc.Data
	if seat != d.Host {
		return ErrNotHost
	}
	for other := range room.Seat(q.Seats()) {
		if q.StatusAt(other) != room.Gone && !d.Ready[other] {
			return ErrNotReady
		}
	}
	d.Started = true
	q.SetAccess(room.Locked) // omit this line to admit latecomers
	return nil
}

//troupe:client
func (q *Quiz) Kick(_ context.Context, seat, other room.Seat, joins int32) error {
	if seat != q.Doc.Data.Host {
		return ErrNotHost
	}
	if q.StatusAt(other) != room.Gone && q.Doc.Data.Joins[other] == joins {
		q.Ban(q.PlayerAt(other))
	}
	return nil
}
