// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/gate/room"
)

// Monster is the stored part of a monster. foe.go has its behavior.
type Monster struct {
	Creature
	Home     content.Spawn
	Respawns bool
	Damage   map[int64]int32 `orm:"omitzero"` // by player
}

// Respawn is a dead monster that returns at a tick.
type Respawn struct {
	Home content.Spawn
	Tick int64
}

const (
	attackRange = 44
	attackEvery = 450 * time.Millisecond
	// townRadius is the distance from a town's center within which monsters do not attack.
	townRadius = 120
	// rareRespawn is the least Respawn of a rare monster, in seconds. Only a zone's first line has such a monster.
	rareRespawn = 300
)

func (l *Line) inTown(c *Creature) bool {
	town := l.Doc.Data.Map.Town
	return distance(c.X(), c.Y(), town[0], town[1]) < townRadius
}

// populate creates the monsters of a zone that are neither alive nor waiting for their respawn.
func (l *Line) populate(zone content.Zone) {
	d, homes := &l.Doc.Data, zone.Spawns
	if zone.ID == l.content.home().ID {
		homes = append(slices.Clip(homes), worldBossHome())
	}
	// The count by monster keeps a dead monster dead when an operator edits its home.
	byHome, byMonster := map[content.Spawn]int{}, map[int32]int{}
	miss := func(home content.Spawn, count int) {
		byHome[home] += count
		byMonster[home.Monster] += count
	}
	for _, m := range d.Monsters {
		if m.Respawns {
			miss(m.Home, -1)
		}
	}
	d.Respawns = slices.DeleteFunc(d.Respawns, func(r Respawn) bool { return r.Tick <= d.Tick })
	for _, r := range d.Respawns {
		miss(r.Home, -1)
	}
	isFirstLine := !strings.Contains(l.Ref().Name, "~")
	for _, home := range homes {
		if kind, _ := l.content.monster(home.Monster); isFirstLine || kind.Respawn < rareRespawn {
			miss(home, home.Count)
		}
	}
	for _, home := range homes {
		for byHome[home] > 0 && byMonster[home.Monster] > 0 {
			l.spawn(home, zone.ID != Crypt)
			miss(home, -1)
		}
	}
}

func (l *Line) spawn(home content.Spawn, respawns bool) {
	kind, ok := l.content.monster(home.Monster)
	if !ok {
		return
	}
	x, y := somewhere(home)
	m := &Monster{Home: home, Respawns: respawns}
	m.Creature = Creature{
		Kind: KindFoe, ID: int64(kind.ID), Serial: l.nextSerial(), Name: kind.Name, Look: int32(kind.Look),
		Pos: [2]float32{x, y}, HP: int32(kind.HP), MaxHP: int32(kind.HP),
	}
	l.Doc.Data.Monsters = append(l.Doc.Data.Monsters, m)
}

func somewhere(s content.Spawn) (x, y float32) {
	x = s.X + (rand.Float32()*2-1)*s.Radius
	y = s.Y + (rand.Float32()*2-1)*s.Radius
	return inside(x), inside(y)
}

func inside(v float32) float32 { return min(max(v, 12), ZoneSize-12) }

// Attack strikes the monster with this serial once.
//
//troupe:client
func (l *Line) Attack(_ context.Context, seat room.Seat, serial int32) error {
	d := &l.Doc.Data
	i := slices.IndexFunc(d.Monsters, func(m *Monster) bool { return m.Serial == serial })
	if i < 0 {
		return nil
	}
	h, f := d.Heroes[seat], l.foeOf(d.Monsters[i])
	if time.Since(h.struck) < attackEvery || h.far(&f.Creature) > attackRange {
		return nil
	}
	h.struck = time.Now()
	if f.prey == nil {
		f.prey = h
	}
	if f.Damage == nil {
		f.Damage = map[int64]int32{}
	}
	f.Damage[h.ID] += l.hit(&h.Creature, &f.Creature, h.Attack+rand.Int32N(4))
	if f.HP == 0 {
		l.slay(f)
	}
	return nil
}

// hit takes up to damage hit points, and returns how many.
func (l *Line) hit(from, to *Creature, damage int32) int32 {
	damage = min(max(damage, 1), to.HP)
	to.HP -= damage
	data := binary.BigEndian.AppendUint32(nil, uint32(from.Serial))
	data = binary.BigEndian.AppendUint32(data, uint32(damage))
	l.area.Emit(to, EventHit, data)
	return damage
}

func (l *Line) slay(f *foe) {
	d := &l.Doc.Data
	l.reward(f)
	l.dropLoot(f)
	if f.isBoss() {
		l.showBoss(f.Monster)
	}
	if f.Respawns {
		d.Respawns = append(d.Respawns, Respawn{Home: f.Home, Tick: d.Tick + int64(f.kind.Respawn*float32(ticksPerSecond))})
	}
	d.Monsters = slices.DeleteFunc(d.Monsters, func(m *Monster) bool { return m == f.Monster })
	delete(l.foes, f.Serial)
	if f.ID == int64(cryptGuard) || f.ID == int64(cryptLord) {
		l.advanceDungeon()
	}
}

// strike bites the prey, at most once per biteEvery. A defeated hero wakes up in town.
func (l *Line) strike(f *foe) {
	if time.Since(f.bitten) < biteEvery {
		return
	}
	f.bitten = time.Now()
	h := f.prey
	l.hit(&f.Creature, &h.Creature, f.kind.Damage-h.Defense+rand.Int32N(3))
	if h.HP > 0 {
		return
	}
	f.prey, h.HP = nil, h.MaxHP
	h.Pos[0], h.Pos[1] = content.Zone{Town: l.Doc.Data.Map.Town}.Square()
	l.tellPlace(h)
	l.EmitTo(h.Seat, &Defeated{By: f.Name})
}

// Defeated tells a client that its hero has fallen.
//
//troupe:live 5 event
type Defeated struct {
	By string `live:"all"`
}
