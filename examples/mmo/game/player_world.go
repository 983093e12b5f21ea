// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/gate"
)

// Move reports the client's position, in 1/32 units. seq numbers the move.
//
//troupe:client
//troupe:max 64
//troupe:nohistory
func (p *Player) Move(_ context.Context, x, y int32, seq int32) error {
	if !p.joined {
		return ErrNotThere
	}
	if x < 0 || y < 0 || x >= ZoneSize*Scale || y >= ZoneSize*Scale {
		return nil // an invalid position is ignored
	}
	// Do not keep a position that the zone would refuse, because the player re-enters there after a crash of
	// the zone.
	if nx, ny := float32(x)/Scale, float32(y)/Scale; distance(nx, ny, p.x, p.y) <= maxStride {
		p.x, p.y = nx, ny
	}
	if p.moves < movesPerWalk {
		p.moves++
		if p.moves == movesPerWalk {
			p.quests.Tell(Did{Walk})
		}
	} else {
		p.view.Unchanged() // keepPlace copies the position to the document later
	}
	return p.zone.SendMove(p.ID(), x, y, seq)
}

// Cross is sent by a zone when the player has reached its border. It can arrive several times, because the
// client keeps sending its old position until it learns of the new zone.
func (p *Player) Cross(_ context.Context, from, to int64, x, y float32) error {
	if p.joined && from == p.doc.Data.Zone {
		p.travel(to, x, y)
	}
	return nil
}

// travel moves the player to another zone, which may be on another node. Both messages are one-way and may be
// lost: the entry in the old zone expires, and touch makes the player enter the new zone again.
func (p *Player) travel(to int64, x, y float32) {
	d := &p.doc.Data
	_ = ZoneOf(p, d.Zone).SendLeave(p.ID())
	p.leaveChannel(zoneChannel(d.Zone))
	d.Zone, d.X, d.Y = to, x, y
	p.x, p.y = x, y
	p.enter()
}

// enter puts the player into its zone, even if it is already there. The client gets a full snapshot.
func (p *Player) enter() {
	p.viewer = p.client.Viewer(p)
	p.present()
	p.joinChannels()
}

// present sends the player's current attributes to the zone.
func (p *Player) present() {
	d := &p.doc.Data
	if _, ok := p.content.Tables().Zones[d.Zone]; !ok {
		p.goHome()
	}
	level, _ := levelOf(d.XP)
	p.attack, p.defense = p.gear()
	p.zone = ZoneOf(p, d.Zone)
	_ = p.zone.SendEnter(Visitor{
		ID: p.ID(), Name: d.Name, Look: d.Look, Level: level, HP: d.HP, MaxHP: p.maxHP(),
		Attack: p.attack, Defense: p.defense, X: p.x, Y: p.y, Viewer: p.viewer,
	})
}

func (p *Player) goHome() {
	t := p.content.Tables()
	home := t.Zones[t.ZoneIDs[0]]
	p.doc.Data.Zone = home.ID
	p.x, p.y = home.Square()
	p.keepPlace()
}

// keepPlace copies the position to the document.
func (p *Player) keepPlace() { p.doc.Data.X, p.doc.Data.Y = p.x, p.y }

// touch renews the player in its zone and its channels, which lose their state if their node crashes.
func (p *Player) touch(context.Context) {
	if !p.joined {
		p.passivateIfIdle()
		return
	}
	if !p.restored.IsZero() && time.Since(p.restored) > confirmTime {
		p.client = gate.Presence{} // its gate is gone
		p.leaveWorld()
		return
	}
	d := &p.doc.Data
	_ = ZoneOf(p, d.Zone).SendTouch(p.ID(), p.client.Session())
	p.joinChannels()
	if d.XP != p.rankedXP {
		p.rankedXP = d.XP
		level, _ := levelOf(d.XP)
		_ = RankOf(p).SendScore(Standing{ID: p.ID(), Name: d.Name, Level: level, XP: d.XP, Guild: d.Guild})
	}
}

// Unknown is a zone's response to a player that it does not know.
func (p *Player) Unknown(_ context.Context, zone int64) error {
	if p.joined && zone == p.doc.Data.Zone {
		p.enter()
	}
	return nil
}

// Entered is a zone's response to Enter.
func (p *Player) Entered(_ context.Context, e ZoneEvent) error {
	if e.Zone != p.doc.Data.Zone {
		// The player has left that zone again. The client may have received its ZoneEvent after that of the
		// current zone, so the current zone must send a new one.
		if p.joined {
			p.enter()
		}
		return nil
	}
	p.zoneNode = e.Node
	p.x, p.y = e.X, e.Y
	return nil
}

// Where returns the nodes of the player and of its zone.
//
//troupe:client
func (p *Player) Where(context.Context) (Place, error) {
	z := p.content.Tables().Zones[p.doc.Data.Zone]
	return Place{
		PlayerNode: p.Node().Name(), Zone: z.ID, ZoneName: z.Name, ZoneNode: p.zoneNode,
		Neighbours: []int64{z.North, z.East, z.South, z.West},
	}, nil
}

// Attack strikes the monster with this handle once.
//
//troupe:client
//troupe:max 64
func (p *Player) Attack(_ context.Context, handle int32) error {
	if !p.joined {
		return ErrNotThere
	}
	return ZoneOf(p, p.doc.Data.Zone).SendAttack(p.ID(), handle)
}

// Reward adds a zone's reward for a kill or for collected loot. It does not wait for a save, so a crash can
// lose the rewards of the last second.
func (p *Player) Reward(_ context.Context, gold, xp int64, item, count int32) error {
	d := &p.doc.Data
	before, _ := levelOf(d.XP)
	d.book(max(gold, 0), 0, 0)
	d.XP += max(xp, 0)
	if it, ok := p.content.Tables().Items[item]; ok && count > 0 {
		d.book(0, item, d.fitting(item, count))
		p.announceItem(it.Name)
	}
	if after, _ := levelOf(d.XP); after != before {
		d.HP = p.maxHP()
		p.push(EventNotice, NoticeEvent{Text: "You have reached a new level!"})
		p.present()
	}
	return nil
}

// Health receives the player's hit points from the zone.
func (p *Player) Health(_ context.Context, hp int32, died bool) error {
	p.doc.Data.HP = max(hp, 1)
	if died {
		p.push(EventNotice, NoticeEvent{Text: "You were defeated and wake up in town."})
	}
	return nil
}

// Placed receives a corrected position from the zone.
func (p *Player) Placed(_ context.Context, x, y float32) error {
	p.x, p.y = x, y
	return nil
}

// announceItem tells the client of an item that was added to the bag.
func (p *Player) announceItem(what string) {
	p.push(EventNotice, NoticeEvent{Text: "You got: " + what})
}

// gear returns the attack and defense from the best weapon and shield in the bag.
func (p *Player) gear() (attack, defense int32) {
	attack = 8
	for id, n := range p.doc.Data.Bag {
		if it, ok := p.content.Tables().Items[id]; ok && n > 0 {
			attack += it.Attack
			defense += it.Defense
		}
	}
	level, _ := levelOf(p.doc.Data.XP)
	return attack + level, defense
}
