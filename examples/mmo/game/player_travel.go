// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

// retryArrival is the pause after a join has failed.
const retryArrival = 500 * time.Millisecond

func (p *Player) ticket(string) Ticket {
	d := &p.Doc.Data
	body := Body{Zone: d.Zone, X: d.X, Y: d.Y, HP: d.HP, Healed: d.Healed}
	return Ticket{Name: d.Name, Look: d.Look, Body: body, Stats: p.stats()}
}

// enter is saved together with the seat. Exactly one final result follows.
func (p *Player) enter(_ context.Context, e room.Entry) error {
	p.Doc.Data.Line = e.Room.Name
	return nil
}

func (p *Player) result(_ context.Context, r room.Result[Prize]) error {
	d := &p.Doc.Data
	p.addGain(r.Value.Gain)
	isLate := r.Room.Name != d.Line || d.At.Playing // see leaveLine
	if r.Interim || isLate {
		return nil
	}
	if body := r.Value.Body; body != nil { // nil after an abort
		p.moveBody(body.Zone, body.X, body.Y)
		d.HP, d.Healed = body.HP, body.Healed
	}
	d.Line = ""
	p.arriveAfter(0)
	return nil
}

// arriveAfter calls arrive in a later turn, if the client is then connected.
func (p *Player) arriveAfter(delay time.Duration) {
	p.arrival.Stop()
	p.arrival = p.After(delay, func(ctx context.Context) {
		if !p.Client.Online() || p.Doc.Data.Watching {
			return
		}
		if err := p.arrive(ctx); err != nil {
			p.Logger().Info("mmo: arrival failed, retrying", "error", err)
		}
	})
}

// arrive seats the player in a line of its zone, unless a line has its body.
func (p *Player) arrive(ctx context.Context) (err error) {
	d := &p.Doc.Data
	if d.Line != "" || d.Name == "" {
		return nil
	}
	if _, ok := p.content.zone(d.Zone); !ok {
		p.goHome()
	}
	if d.Zone == Crypt {
		err = p.joinDungeon(ctx)
	} else {
		err = p.JoinOrOpen(ctx, KindLine, modeOf(d.Zone))
	}
	if err != nil {
		p.arriveAfter(retryArrival)
	}
	p.joinChannels()
	return err
}

// leaveLine takes the body back. A paused line sends its result only later, so
// the body then stays as it was at the arrival.
func (p *Player) leaveLine(ctx context.Context) error {
	if err := p.Leave(ctx); err != nil {
		return err
	}
	p.Doc.Data.Line, p.Doc.Data.Watching = "", false
	p.arriveAfter(0) // in case the caller finds no other seat
	return nil
}

func (p *Player) moveBody(zone int64, x, y float32) {
	d := &p.Doc.Data
	if zone != d.Zone || zone == Crypt {
		p.leaveChannel(p.zoneChannel())
	}
	d.Zone, d.X, d.Y = zone, x, y
}

func (p *Player) goHome() {
	home := p.content.home()
	x, y := home.Square()
	p.moveBody(home.ID, x, y)
}

// ReturnHome takes the player to the first town, also from a dungeon or a
// paused line.
//
//troupe:client
func (p *Player) ReturnHome(ctx context.Context) error {
	if err := p.leaveLine(ctx); err != nil {
		return err
	}
	p.goHome()
	return p.arrive(ctx)
}

// Teleport lets a game master move a player.
//
//troupe:system
func (p *Player) Teleport(ctx context.Context, zone int64, x, y float32) error {
	if _, ok := p.content.Tables().Zones[zone]; !ok {
		return ErrNotThere
	}
	wasPlaying := p.Doc.Data.At.Playing
	if err := p.leaveLine(ctx); err != nil {
		return err
	}
	p.moveBody(zone, x, y)
	if !wasPlaying {
		return nil
	}
	return p.arrive(ctx)
}

// Lines returns the lines of the player's zone, the oldest first.
//
//troupe:client
func (p *Player) Lines(ctx context.Context) ([]room.Listing, error) {
	return linesOf(ctx, p, p.Doc.Data.Zone)
}

// SwitchLine moves the player to another line of its zone.
//
//troupe:client
//troupe:max 256
func (p *Player) SwitchLine(ctx context.Context, key string) error {
	if err := p.leaveFor(ctx, key); err != nil {
		return err
	}
	return p.JoinRoom(ctx, troupe.Name(KindLine, key))
}

// SwitchToOtherLine moves the player to any other line of its zone. It opens a line if no other has room.
//
//troupe:client
func (p *Player) SwitchToOtherLine(ctx context.Context) error {
	if p.Doc.Data.Zone == Crypt {
		return ErrNoLine
	}
	p.SkipLastRoom()
	if err := p.leaveLine(ctx); err != nil {
		return err
	}
	return p.arrive(ctx)
}

// WatchLine makes the player a spectator of a line of its zone, until Join.
//
//troupe:client
//troupe:max 256
func (p *Player) WatchLine(ctx context.Context, key string) error {
	if err := p.leaveFor(ctx, key); err != nil {
		return err
	}
	err := p.Spectate(ctx, troupe.Name(KindLine, key))
	p.Doc.Data.Watching = err == nil
	return err
}

// leaveFor checks a client's key, which must not lead to another zone.
func (p *Player) leaveFor(ctx context.Context, key string) error {
	zone := p.Doc.Data.Zone
	lines, err := linesOf(ctx, p, zone)
	if err != nil {
		return err
	}
	hasKey := func(line room.Listing) bool { return line.Key == key }
	if !slices.ContainsFunc(lines, hasKey) {
		return ErrNoLine
	}
	err = p.leaveLine(ctx)
	if err == nil && p.Doc.Data.Zone != zone { // it has just crossed a border
		return ErrNoLine
	}
	return err
}

// Where returns the node of the player's actor, and its zone.
//
//troupe:client
func (p *Player) Where(context.Context) (Place, error) {
	zone, _ := p.content.zone(p.Doc.Data.Zone)
	return Place{PlayerNode: p.Node().Name(), Zone: zone.ID, ZoneName: zone.Name}, nil
}
