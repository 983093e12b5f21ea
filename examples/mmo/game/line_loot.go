// SPDX-License-Identifier: MIT

package game

import (
	"math/rand/v2"
	"slices"

	"github.com/troupe-go/troupe"
)

// Gain is what a hero has won in a line (G8).
type Gain struct {
	Gold, XP int64
	Items    []int32
	Slain    []int32 // monsters, for quests
}

// IsZero reports whether the hero has won nothing.
func (g Gain) IsZero() bool { return g.Gold == 0 && g.XP == 0 && len(g.Items)+len(g.Slain) == 0 }

// Loot is an item on the ground. Its ID is that of the item.
type Loot struct {
	Creature
	Until int64 // the tick at which it expires
}

const (
	// settleTicks is the interval of settlements. Each one writes the whole line.
	settleTicks = 2 * ticksPerSecond
	lootTicks   = 40 * ticksPerSecond
	lootRange   = 22
	lootOffset  = 6
)

// reward gives each hero in the line a share by its damage, rounded up.
func (l *Line) reward(f *foe) {
	for _, h := range l.attackers(f.Monster) {
		dealt, total := int64(f.Damage[h.ID]), int64(f.MaxHP)
		h.Gain.Gold += (f.kind.Gold*dealt + total - 1) / total
		h.Gain.XP += (f.kind.XP*dealt + total - 1) / total
		h.Gain.Slain = append(h.Gain.Slain, int32(f.ID))
	}
}

// dropLoot leaves items that any hero can take. A boss leaves personal loot for
// each of its best attackers instead.
func (l *Line) dropLoot(f *foe) {
	if !f.isBoss() {
		l.rollDrops(f, nil)
		return
	}
	for _, h := range l.bestAttackers(f.Monster) {
		l.rollDrops(f, []troupe.Ref{l.PlayerAt(h.Seat)})
	}
}

func (l *Line) rollDrops(f *foe, owners []troupe.Ref) {
	d := &l.Doc.Data
	for i, drop := range f.kind.Drops {
		item, ok := l.content.Tables().Items[drop.Item]
		if !ok || rand.Float64() >= drop.Chance {
			continue
		}
		c := Creature{
			Kind: KindLoot, ID: int64(item.ID), Serial: l.nextSerial(), Name: item.Name, Look: item.ID,
			Pos: [2]float32{inside(f.X() + float32(i)*lootOffset), f.Y()}, Owners: owners,
		}
		d.Loot = append(d.Loot, &Loot{Creature: c, Until: d.Tick + lootTicks})
	}
}

// runLoot gives loot to a hero who stands on it, and removes expired loot.
func (l *Line) runLoot() {
	d := &l.Doc.Data
	var left []*Loot
	for _, loot := range d.Loot {
		if h := l.taker(loot); h != nil {
			h.Gain.Items = append(h.Gain.Items, int32(loot.ID))
		} else if d.Tick < loot.Until {
			left = append(left, loot)
		}
	}
	d.Loot = left
}

func (l *Line) taker(loot *Loot) *Hero {
	for c := range l.area.Near(loot.X(), loot.Y(), lootRange) {
		if c.Kind != KindHero {
			continue
		}
		isOwner := slices.Contains(loot.Owners, l.PlayerAt(c.Seat))
		if isOwner || len(loot.Owners) == 0 {
			return l.Doc.Data.Heroes[c.Seat]
		}
	}
	return nil
}

func (l *Line) settle() {
	for h := range l.heroes {
		if h.Gain.IsZero() {
			continue
		}
		err := l.Settle(h.Seat, Prize{Gain: h.Gain})
		if err == nil { // otherwise a later call or Rules.Result pays it
			h.Gain = Gain{}
		}
	}
}
