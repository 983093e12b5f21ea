// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/gate"
)

// Move says where the client is now, in 1/32 units, and numbers the move.
//
//troupe:client
//troupe:max 64
//troupe:nohistory
func (p *Player) Move(_ context.Context, x, y int32, seq int32) error {
	if !p.joined {
		return ErrNotThere
	}
	if x < 0 || y < 0 || x >= ZoneSize*Scale || y >= ZoneSize*Scale {
		return nil // the zone's answer to nonsense is silence
	}
	// What no zone would take is not where we come back to if the zone dies now.
	if nx, ny := float32(x)/Scale, float32(y)/Scale; distance(nx, ny, p.x, p.y) <= maxStride {
		p.x, p.y = nx, ny
	}
	if p.strides < aWalk {
		if p.strides++; p.strides == aWalk {
			p.quests.Tell(Did{Walk})
		}
	} else {
		p.view.Unchanged() // the place reaches the document in keepPlace
	}
	return p.zone.SendMove(p.ID(), x, y, seq)
}

// Cross is a zone's word that the player stands at its border. Clients go on with
// their old place until they hear of the new zone, so there may be several.
func (p *Player) Cross(_ context.Context, from, to int64, x, y float32) error {
	if p.joined && from == p.doc.Data.Zone {
		p.travel(to, x, y)
	}
	return nil
}

// travel moves the player to another zone, on whatever node that lives. Both
// messages are one-way: the old zone forgets us by itself, and the new one is
// told again by touch until it knows us.
func (p *Player) travel(to int64, x, y float32) {
	d := &p.doc.Data
	_ = ZoneOf(p, d.Zone).SendLeave(p.ID())
	p.leaveChannel(zoneChannel(d.Zone))
	d.Zone, d.X, d.Y = to, x, y
	p.x, p.y = x, y
	p.enter()
}

// enter puts the player into its zone, also when it is there already, and has it shown
// everything.
func (p *Player) enter() {
	p.viewer = p.client.Viewer(p)
	p.present()
	p.joinChannels()
}

// present tells the zone what the player is like.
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

// keepPlace copies the place to the document.
func (p *Player) keepPlace() { p.doc.Data.X, p.doc.Data.Y = p.x, p.y }

// touch repeats to the zone and the channels that the player is there: after a
// node's death they come back empty.
func (p *Player) touch(context.Context) {
	if !p.joined {
		p.rest()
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
	if d.XP != p.told {
		p.told = d.XP
		level, _ := levelOf(d.XP)
		_ = RankOf(p).SendScore(Standing{ID: p.ID(), Name: d.Name, Level: level, XP: d.XP, Guild: d.Guild})
	}
}

// Unknown is a zone's answer to a player that it does not know.
func (p *Player) Unknown(_ context.Context, zone int64) error {
	if p.joined && zone == p.doc.Data.Zone {
		p.enter()
	}
	return nil
}

// Entered is a zone's answer to Enter.
func (p *Player) Entered(_ context.Context, e ZoneEvent) error {
	if e.Zone != p.doc.Data.Zone {
		// Left again meanwhile. The client may have heard of that zone after the one
		// where the player is now, which is to say so again.
		if p.joined {
			p.enter()
		}
		return nil
	}
	p.zoneNode = e.Node
	p.x, p.y = e.X, e.Y
	return nil
}

// Where says which nodes the player and its zone live on.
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

// Reward is what a zone gives: for a kill, for loot that was walked over. It is
// not durable at once; a crash may cost the last second's loot.
func (p *Player) Reward(_ context.Context, gold, xp int64, item, count int32) error {
	d := &p.doc.Data
	before, _ := levelOf(d.XP)
	d.book(max(gold, 0), 0, 0)
	d.XP += max(xp, 0)
	if it, ok := p.content.Tables().Items[item]; ok && count > 0 {
		d.book(0, item, d.fitting(item, count))
		p.got(it.Name)
	}
	if after, _ := levelOf(d.XP); after != before {
		d.HP = p.maxHP()
		p.push(EventNotice, NoticeEvent{Text: "You have reached a new level!"})
		p.present()
	}
	return nil
}

// Health is a zone's news of the hit points.
func (p *Player) Health(_ context.Context, hp int32, died bool) error {
	p.doc.Data.HP = max(hp, 1)
	if died {
		p.push(EventNotice, NoticeEvent{Text: "You were defeated and wake up in town."})
	}
	return nil
}

// Placed is a zone's word on where the player is.
func (p *Player) Placed(_ context.Context, x, y float32) error {
	p.x, p.y = x, y
	return nil
}

// got says what came into the bag.
func (p *Player) got(what string) { p.push(EventNotice, NoticeEvent{Text: "You got: " + what}) }

// gear adds up what the bag's best weapon and shield give.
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
