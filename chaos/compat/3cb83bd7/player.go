// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
)

// Player is the actor of one player. Clients call the methods marked troupe:client of their own
// player, and nothing else. search.go and ranking.go have further methods.
type Player struct {
	troupe.Actor
	doc    orm.Doc[PlayerData]
	client gate.Presence // the current session of the player's page
	view   live.View     // synchronizes the document to that page
	seeker matchmaking.Seeker[Ticket]
}

// OnActivate is called before the first message, also after a crash.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	d := &p.doc.Data
	d.Waiting = d.Search.Waiting()
	err := p.seeker.Start(p, matchmaking.Options{State: &d.Search, Save: p.doc.Save, Present: p.client.Online, Changed: p.searchChanged})
	if err != nil {
		return err
	}
	return p.view.Show(p, &p.doc, live.Owner(&p.client))
}

// Session is called by the gate when the page connects, reconnects or disconnects.
func (p *Player) Session(ctx context.Context, e gate.SessionEvent) error {
	if err := p.client.Handle(p, e); err != nil {
		return err
	}
	if e.Change.Renews() {
		p.sendViewer()
	}
	if p.doc.Data.Waiting && p.client.Ended(p, e) {
		if err := p.seeker.Cancel(ctx); !errors.Is(err, matchmaking.ErrMatched) {
			return err
		}
	}
	return nil
}

// sendViewer asks the player's room, if there is one, to synchronize its state to the player's page.
func (p *Player) sendViewer() {
	if room := p.doc.Data.Room; room != "" {
		_ = RoomNamed(p, room).SendLook(p.Key(), p.client.Viewer(p)) // if this is lost, the room repeats Invite
	}
}

// Invite asks for the player's viewer. A room repeats it until the player's page is a viewer.
func (p *Player) Invite(_ context.Context, room string) error {
	if room == p.doc.Data.Room {
		p.sendViewer()
	}
	return nil
}

// Back ends the computer's moves for a player who has missed two turns.
//
//troupe:client
func (p *Player) Back(context.Context) error {
	p.sendViewer()
	return nil
}

// Leave leaves the room. In a running game, the computer takes the seat.
//
//troupe:client
func (p *Player) Leave(ctx context.Context) error {
	room := p.doc.Data.Room
	if room == "" {
		return nil
	}
	// The room goes first, so that no failure leaves the player with two seats.
	if err := RoomNamed(p, room).Leave(ctx, p.Key()); err != nil {
		return err
	}
	p.doc.Data.Room = ""
	return p.seeker.Leave(ctx, room)
}

// Pick chooses a colour for the move with that number. The number prevents a delayed request, such as one from a
// phone that has slept, from counting for a later turn.
//
//troupe:client
func (p *Player) Pick(ctx context.Context, move, colour int32) error {
	if p.doc.Data.Room == "" {
		return ErrNoRoom
	}
	return RoomNamed(p, p.doc.Data.Room).Pick(ctx, p.Key(), move, colour)
}

func cleanName(name string) (string, error) {
	name = strings.Join(strings.Fields(name), " ")
	if n := utf8.RuneCountInString(name); n < 1 || n > 16 {
		return "", ErrName
	}
	return name, nil
}
