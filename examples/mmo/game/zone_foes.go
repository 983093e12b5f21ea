// SPDX-License-Identifier: MIT

package game

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow"
)

// foe is a monster. Its chart decides what it does, and foe.go has the actions.
type foe struct {
	z        *Zone
	mind     *flow.Run[foe]
	c        Creature
	handle   int32
	kind     content.Monster
	home     content.Spawn
	respawns bool
	goalX    float32
	goalY    float32
	prey     *visitor
	bitten   time.Time
	hurtBy   map[int64]bool
}

// String names the monster for those who watch it think.
func (f *foe) String() string { return fmt.Sprintf("%s %d, %s", f.kind.Name, f.handle, f.z.table.Name) }

type respawn struct {
	spawn content.Spawn
	at    time.Time
}

type loot struct {
	c      Creature // its ID is that of the item
	handle int32
	until  time.Time
}

// Monsters act in every foeTicks-th tick. Clients interpolate their steps.
const (
	foeTicks   = 4
	biteRange  = 22
	biteEvery  = time.Second
	lootTTL    = 40 * time.Second
	lootRange  = 22
	lootOffset = 6
)

func (z *Zone) populate() {
	for _, s := range z.table.Spawns {
		for range s.Count {
			z.spawn(s, true)
		}
	}
}

func (z *Zone) spawn(s content.Spawn, respawns bool) {
	kind, ok := z.content.Tables().Monsters[s.Monster]
	if !ok {
		return
	}
	mind, err := flow.Begin[foe](z.charts, cmp.Or(kind.Chart, "monster/common")) // older tables name none
	if err != nil {
		z.Logger().Error("a monster without a mind", "monster", kind.ID, "error", err)
		return
	}
	f := &foe{z: z, mind: mind, kind: kind, home: s, respawns: respawns}
	x, y := z.somewhere(s)
	hp := int32(kind.HP)
	f.c = Creature{Pos: [2]float32{x, y}, Kind: KindFoe, ID: int64(kind.ID), Name: kind.Name, Look: int32(kind.Look), HP: hp, MaxHP: hp}
	f.handle = z.space.Add(&f.c)
	z.foes[f.handle] = f
}

func (z *Zone) somewhere(s content.Spawn) (x, y float32) {
	x = s.X + (z.rand.Float32()*2-1)*s.Radius
	y = s.Y + (z.rand.Float32()*2-1)*s.Radius
	return inside(x), inside(y)
}

func inside(v float32) float32 { return min(max(v, 12), ZoneSize-12) }

func (z *Zone) runFoes() {
	if z.ticks%foeTicks != 0 {
		return
	}
	for _, f := range z.foes {
		f.mind.Step(f, z.now)
	}
	waiting := z.waiting[:0]
	for _, w := range z.waiting {
		if z.now.After(w.at) {
			z.spawn(w.spawn, true)
		} else {
			waiting = append(waiting, w)
		}
	}
	z.waiting = waiting
}

// townRadius is the distance from a town's center that monsters keep.
const townRadius = 120

func (z *Zone) inTown(v *visitor) bool {
	return distance(v.c.X(), v.c.Y(), z.table.Town[0], z.table.Town[1]) < townRadius
}

// Attack strikes a monster.
func (z *Zone) Attack(_ context.Context, player int64, handle int32) error {
	v, f := z.visitors[player], z.foes[handle]
	z.now = time.Now()
	if v == nil || f == nil || z.now.Before(v.struck) || v.c.far(&f.c) > attackRange {
		return nil
	}
	v.struck = z.now.Add(attackEvery)
	damage := v.Attack + int32(z.rand.IntN(4))
	z.hit(v.handle, f.handle, damage)
	if f.prey == nil {
		f.prey = v
	}
	if f.hurtBy == nil {
		f.hurtBy = make(map[int64]bool)
	}
	f.hurtBy[player] = true
	if f.c.HP -= damage; f.c.HP <= 0 {
		z.slay(f)
	}
	return nil
}

// hit sends an EventHit to the clients that see the target.
func (z *Zone) hit(from, to, damage int32) {
	z.space.Emit(to, EventHit, binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, uint32(from)), uint32(damage)))
}

// slay rewards all attackers, and drops loot that any player can take.
func (z *Zone) slay(f *foe) {
	n := int64(len(f.hurtBy))
	for player := range f.hurtBy {
		_ = PlayerOf(z, player).SendReward((f.kind.Gold+n-1)/n, (f.kind.XP+n-1)/n, 0, 0)
		_ = PlayerOf(z, player).SendSlew(f.kind.ID)
	}
	for i, d := range f.kind.Drops {
		if z.rand.Float64() < d.Chance {
			at := [2]float32{inside(f.c.X() + float32(i)*lootOffset), inside(f.c.Y())}
			l := &loot{until: z.now.Add(lootTTL)}
			l.c = Creature{Pos: at, Kind: KindLoot, ID: int64(d.Item), Name: z.content.Tables().Items[d.Item].Name, Look: d.Item}
			l.handle = z.space.Add(&l.c)
			z.loot = append(z.loot, l)
		}
	}
	if f.respawns {
		z.waiting = append(z.waiting, respawn{f.home, z.now.Add(time.Duration(f.kind.Respawn * float32(time.Second)))})
	}
	delete(z.foes, f.handle)
	z.space.Remove(f.handle)
}

// runLoot gives loot to a player who stands on it, and removes expired loot.
func (z *Zone) runLoot() {
	if len(z.loot) == 0 || z.ticks%foeTicks != 1 {
		return
	}
	left := z.loot[:0]
	for _, l := range z.loot {
		v := z.taker(l)
		if v != nil {
			_ = PlayerOf(z, v.ID).SendReward(0, 0, int32(l.c.ID), 1)
		}
		if v != nil || z.now.After(l.until) {
			z.space.Remove(l.handle)
			continue
		}
		left = append(left, l)
	}
	clear(z.loot[len(left):])
	z.loot = left
}

func (z *Zone) taker(l *loot) *visitor {
	for _, c := range z.space.Near(l.c.place()) {
		if c.Kind == KindHero && c.far(&l.c) < lootRange {
			return z.visitors[c.ID]
		}
	}
	return nil
}
