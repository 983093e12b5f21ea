// SPDX-License-Identifier: MIT

package game

import (
	"cmp"
	"context"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

// square is the Entrance in a zone's town.
const square = "square"

func (p *Player) ticket(mode string) Ticket {
	d := &p.Doc.Data
	body := d.body()
	if zoneOf(mode) != body.Zone || p.Destination().Entrance == square {
		zone, _ := p.content.zone(zoneOf(mode))
		body.X, body.Y = zone.Square()
	}
	return Ticket{Name: d.Name, Look: d.Look, Body: body, Stats: p.stats()}
}

// enter leaves the body unchanged, because the line can still refuse the player.
func (p *Player) enter(_ context.Context, e room.Entry) error {
	p.Doc.Data.Line, p.Doc.Data.LineZone = e.Room.Name, zoneOf(e.Mode)
	p.After(0, func(context.Context) { p.joinChannels() })
	return nil
}

func (p *Player) result(_ context.Context, r room.Result[Prize]) error {
	d, body := &p.Doc.Data, r.Value.Body
	p.addGain(r.Value.Gain)
	if body != nil && !r.Late { // a settlement or an abort has no body
		d.Zone, d.X, d.Y = body.Zone, body.X, body.Y
		d.HP, d.Healed = body.HP, body.Healed
	}
	return nil
}

func (p *Player) location(refusal error) room.Destination {
	d := &p.Doc.Data
	_, isZone := p.content.Tables().Zones[d.Zone]
	switch {
	case d.Name == "": // no character yet
		return room.Destination{}
	case isZone:
		return anyLine(d.Zone)
	case d.Zone == Crypt && d.Line != "" && refusal == nil:
		return oneLine(d.Line, Crypt)
	}
	return anyLine(p.content.home().ID)
}

func anyLine(zone int64) room.Destination {
	return room.Destination{Kind: KindLine, Mode: modeOf(zone)}
}

func oneLine(key string, zone int64) room.Destination {
	return room.Destination{Kind: KindLine, Key: key, Mode: modeOf(zone)}
}

// zone returns the zone in which the player is, or in which its body is stored.
func (p *Player) zone() int64 {
	d := &p.Doc.Data
	if d.At.Playing {
		return cmp.Or(d.LineZone, d.Zone) // older documents have no LineZone
	}
	return d.Zone
}

// ReturnHome takes the player to the first town, also from a dungeon or a paused line.
//
//troupe:client
func (p *Player) ReturnHome(ctx context.Context) error {
	home := anyLine(p.content.home().ID)
	home.Entrance = square
	if modeOf(p.zone()) == home.Mode { // Travel would keep the seat
		if err := p.Leave(ctx); err != nil {
			return err
		}
	}
	return p.Travel(ctx, home)
}

// Teleport lets a game master move a player.
//
//troupe:system
func (p *Player) Teleport(ctx context.Context, zone int64, x, y float32) error {
	if _, ok := p.content.Tables().Zones[zone]; !ok {
		return ErrNotThere
	}
	d, wasPlaying := &p.Doc.Data, p.Doc.Data.At.Playing
	if err := p.Leave(ctx); err != nil {
		return err
	}
	d.Zone, d.X, d.Y = zone, x, y
	if !wasPlaying {
		return nil
	}
	return p.Travel(ctx, anyLine(zone))
}

// Lines returns the lines of the player's zone, the oldest first.
//
//troupe:client
func (p *Player) Lines(ctx context.Context) ([]room.Listing, error) {
	return linesOf(ctx, p, p.zone())
}

// SwitchLine moves the player to another line of its zone.
//
//troupe:client
//troupe:max 256
func (p *Player) SwitchLine(ctx context.Context, key string) error {
	if err := p.checkLine(ctx, key); err != nil {
		return err
	}
	return p.Travel(ctx, oneLine(key, p.zone()))
}

// SwitchToOtherLine moves the player to any other line of its zone. It opens a line if no other has room.
//
//troupe:client
func (p *Player) SwitchToOtherLine(ctx context.Context) error {
	if _, isZone := p.content.Tables().Zones[p.zone()]; !isZone {
		return ErrNoLine
	}
	p.SkipLastRoom()
	return p.Travel(ctx, anyLine(p.zone()))
}

// WatchLine makes the player a spectator of a line of its zone, until Join.
//
//troupe:client
//troupe:max 256
func (p *Player) WatchLine(ctx context.Context, key string) error {
	if err := p.checkLine(ctx, key); err != nil {
		return err
	}
	if err := p.Leave(ctx); err != nil {
		return err
	}
	return p.Spectate(ctx, troupe.Name(KindLine, key))
}

// checkLine keeps a client's key from opening a line, or from naming one of another zone.
func (p *Player) checkLine(ctx context.Context, key string) error {
	lines, err := p.Lines(ctx)
	hasKey := func(line room.Listing) bool { return line.Key == key }
	if err == nil && !slices.ContainsFunc(lines, hasKey) {
		return ErrNoLine
	}
	return err
}

// Where returns the node of the player's actor, and its zone.
//
//troupe:client
func (p *Player) Where(context.Context) (Place, error) {
	zone, _ := p.content.zone(p.zone())
	return Place{PlayerNode: p.Node().Name(), Zone: zone.ID, ZoneName: zone.Name}, nil
}
