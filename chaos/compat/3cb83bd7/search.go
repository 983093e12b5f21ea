// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/server"
)

const (
	maxSeats = 4
	waitTime = 10 * time.Second // until a game begins with fewer players
)

// Ticket is what a room needs to know about a waiting player.
type Ticket struct{ Name string }

// matchmaker groups players in the order of their arrival.
func matchmaker() server.Part {
	return matchmaking.Part(matchmaking.Config[Ticket]{
		Rule:  matchmaking.ByRating[Ticket](nil, matchmaking.RatingRule{Size: maxSeats, MinSize: 1, FewerAfter: waitTime}),
		Begin: openRoom,
	})
}

// openRoom seats the players of a match. A single player plays against the computer.
func openRoom(ctx context.Context, node *troupe.Node, match matchmaking.Match[Ticket]) error {
	var guests []Guest
	for _, player := range match.Players() {
		guests = append(guests, Guest{Player: player.Ref.Name, Name: player.Ticket.Name})
	}
	if len(guests) == 1 {
		guests = append(guests, Guest{})
	}
	return RoomNamed(node, match.ID).Open(ctx, guests)
}

// Play searches for a game. While the player's game is running, it fails with matchmaking.ErrMatched.
//
//troupe:client
func (p *Player) Play(ctx context.Context, name string) error {
	name, err := cleanName(name)
	if err != nil {
		return err
	}
	d := &p.doc.Data
	if d.Room != "" {
		playing, err := RoomNamed(p, d.Room).Plays(ctx, p.Key())
		if err != nil {
			return err
		}
		if playing {
			return matchmaking.ErrMatched
		}
		if err := p.Leave(ctx); err != nil {
			return err
		}
	}
	if !d.Waiting {
		d.Name = name
	}
	return p.seeker.Search(ctx, "casual", Ticket{Name: name})
}

// Cancel ends the search. If a match came first, it fails with matchmaking.ErrMatched, and the page shows that game.
//
//troupe:client
func (p *Player) Cancel(ctx context.Context) error { return p.seeker.Cancel(ctx) }

// Matchmaking receives the events of package matchmaking.
func (p *Player) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	return p.seeker.Handle(ctx, e)
}

// searchChanged copies the state of the search to the fields that the page shows.
func (p *Player) searchChanged() {
	d := &p.doc.Data
	d.Waiting = d.Search.Waiting()
	if d.Search.Match != "" {
		d.Room, d.Seat = d.Search.Match, d.Search.Seat
		p.sendViewer()
	}
}
