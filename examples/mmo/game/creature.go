// SPDX-License-Identifier: MIT

package game

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

// Creature is the state of a player, monster or dropped item that nearby clients see.
//
//troupe:live 2 space
type Creature struct {
	Pos   [2]float32   `live:"all,step=1/32,pack=16"`
	HP    int32        `live:"all"`
	MaxHP int32        `live:"all"`
	Kind  CreatureKind `live:"all"`
	Look  int32        `live:"all"`
	Level int32        `live:"all"`
	Name  string       `live:"all"`
	ID    int64        `live:"all"` // of the player, monster or item
	// Serial identifies the creature in its line, for Attack and EventHit.
	Serial int32 `live:"all"`

	Seat   room.Seat    // of a hero
	Owners []troupe.Ref `orm:"omitzero"` // of personal loot
}

// CreatureKind is a named type, so the lock file protects its stored values.
type CreatureKind uint8

// The kinds of creatures.
const (
	KindHero CreatureKind = iota + 1
	KindFoe
	KindLoot
)

// The measures of a zone, in units. A unit is about 20 cm.
const (
	ZoneSize = 1280 // width and height
	cellSize = 160
	// Scale is the number of steps per unit in a client's Move.
	Scale = 32
)

// X returns the horizontal position.
func (c *Creature) X() float32 { return c.Pos[0] }

// Y returns the vertical position.
func (c *Creature) Y() float32 { return c.Pos[1] }

func (c *Creature) place() (x, y float32) { return c.Pos[0], c.Pos[1] }

// far returns the distance between two creatures.
func (c *Creature) far(from *Creature) float32 { return distance(c.X(), c.Y(), from.X(), from.Y()) }

// visibility shows personal loot only to its owners.
func (c *Creature) visibility() (seenBy []troupe.Ref, hidden bool) {
	return c.Owners, len(c.Owners) > 0
}
