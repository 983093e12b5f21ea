// SPDX-License-Identifier: MIT

package matchmaking_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Ticket is what the rule and Begin know about a player.
type Ticket struct{ Rating int }

type PlayerData struct{ Search matchmaking.State }

type Player struct {
	troupe.Actor
	doc    orm.Doc[PlayerData]
	seeker matchmaking.Seeker[Ticket]
}

func (p *Player) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	return p.seeker.Start(p, matchmaking.Options{
		State: &p.doc.Data.Search, Save: p.doc.Save,
		Present: func() bool { return true }, // in a game: gate.Presence.Online
	})
}

func (p *Player) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	return p.seeker.Handle(ctx, e)
}

func (p *Player) Play(ctx context.Context, rating int) error {
	return p.seeker.Search(ctx, "duel", Ticket{Rating: rating})
}

// Three players search for a duel. The two with similar ratings get a match.
func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)

	begun := make(chan matchmaking.Match[Ticket], 1)
	s, err := server.New(ctx, server.Config{ // a game calls server.Main instead
		DataDir: dir, HTTP: "off", AdminHTTP: "off",
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player")},
		Parts: []server.Part{matchmaking.Part(matchmaking.Config[Ticket]{
			Rule: matchmaking.ByRating(func(t Ticket) int { return t.Rating },
				matchmaking.RatingRule{Size: 2, Spread: 100, WidenPerSecond: 10}),
			Begin: func(_ context.Context, _ *troupe.Node, m matchmaking.Match[Ticket]) error {
				begun <- m // a game opens the room m.ID here, idempotently
				return nil
			},
		})},
	})
	panicOn(err)
	panicOn(s.Start(ctx))
	defer func() { panicOn(errors.Join(s.Stop(ctx), os.RemoveAll(dir))) }()

	panicOn(s.Node().Call(ctx, troupe.Name("player", "ann"), "Play", nil, 1500))
	panicOn(s.Node().Call(ctx, troupe.Name("player", "bob"), "Play", nil, 2900))
	panicOn(s.Node().Call(ctx, troupe.Name("player", "cid"), "Play", nil, 1540))

	for seat, player := range (<-begun).Players() {
		fmt.Println(seat, player.Ref.Name, player.Ticket.Rating)
	}
	// Output:
	// 0 ann 1500
	// 1 cid 1540
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
