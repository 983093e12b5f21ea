// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

// Zone is a square of the world. It tracks the positions of players and runs the monsters. Its handlers
// assign plain fields, and live.Space sends the changes to clients in each tick.
//
// A zone has no persistent state. After a move to another node, it responds to players with Unknown, and they
// enter again.
type Zone struct {
	troupe.Actor
	content actorTables
	charts  *flow.Charts
	table   content.Zone
	rand    *rand.Rand
	space   live.Space[Creature]

	visitors map[int64]*visitor
	foes     map[int32]*foe // living monsters, by handle
	waiting  []respawn
	loot     []*loot
	now      time.Time // of this tick or message
	ticks    int64
	ticker   troupe.Timer
	period   time.Duration
	second   time.Time // of the last everySecond
	moves    int64
	meter    meter
}

// visitor is a player in the zone.
type visitor struct {
	Visitor
	c      Creature
	handle int32
	stride stride
	told   time.Time // when the client was last sent its position
	struck time.Time
	until  time.Time // expiry of this entry, unless Touch renews it
}

// Rules of the zone.
const (
	// tickEvery is the interval of state updates. tickCrowded replaces it in a zone with at least crowd
	// players, because each update costs a write for every player and clients move no more often anyway. On
	// average, a move waits half an interval before others see it.
	tickEvery   = 50 * time.Millisecond
	tickCrowded = 100 * time.Millisecond
	crowd       = 75
	// visitorTTL is how long a player stays without a Touch.
	visitorTTL  = 10 * time.Second
	attackRange = 44
	attackEvery = 450 * time.Millisecond
)

// OnActivate fills the zone with its monsters.
func (z *Zone) OnActivate(context.Context) error {
	if err := services(z, &z.content, nil); err != nil {
		return err
	}
	var ok bool
	if z.charts, ok = troupe.Service[*flow.Charts](z); !ok {
		return ErrServices
	}
	z.charts = z.charts.In(z)
	table, ok := z.content.Tables().Zones[z.ID()]
	if !ok {
		return ErrNotThere
	}
	z.table = table
	z.rand = rand.New(rand.NewPCG(uint64(z.ID()), uint64(time.Now().UnixNano())))
	z.visitors = make(map[int64]*visitor)
	z.foes = make(map[int32]*foe)
	z.now = time.Now()
	if err := z.space.Open(z, live.Grid{Size: ZoneSize, Cell: cellSize}, (*Creature).place); err != nil {
		return err
	}
	z.populate()
	return z.pace()
}

// pace sets the tick interval for the number of players. Each zone has its own offset in the interval, so
// that a node does not send the updates of all zones at once.
func (z *Zone) pace() (err error) {
	period := tickEvery
	if len(z.visitors) >= crowd {
		period = tickCrowded
	}
	if period == z.period {
		return nil
	}
	z.ticker.Stop()
	z.period = period
	z.ticker, err = z.Every(period, z.tick, troupe.StartAfter(untilTurn(z.content.Tables().ZoneIDs, z.ID(), period, time.Now())))
	return err
}

// untilTurn returns the time until the zone's offset in the period, by the wall clock, which the nodes of a
// machine share. The result is positive and less than two periods.
func untilTurn(zones []int64, zone int64, period time.Duration, now time.Time) time.Duration {
	turn := period * time.Duration(slices.Index(zones, zone)) / time.Duration(len(zones))
	return period + (turn-time.Duration(now.UnixNano())%period)%period
}

// Enter adds a player to the zone, or updates its attributes.
func (z *Zone) Enter(_ context.Context, v Visitor) error {
	z.now = time.Now()
	known := z.visitors[v.ID]
	if known == nil {
		known = &visitor{stride: stride{left: speedSlack, at: z.now}}
		known.c = Creature{Pos: [2]float32{v.X, v.Y}, Kind: KindHero, ID: v.ID}
		known.handle = z.space.Add(&known.c)
		z.visitors[v.ID] = known
	}
	known.Visitor, known.until = v, z.now.Add(visitorTTL)
	c := &known.c
	c.Name, c.Look, c.Level, c.HP, c.MaxHP = v.Name, v.Look, v.Level, max(v.HP, 1), v.MaxHP
	z.welcome(known) // each time, because another zone's ZoneEvent may have arrived late
	return nil
}

// welcome sends the zone and the position to the client and to the player's actor.
func (z *Zone) welcome(v *visitor) {
	e := ZoneEvent{
		Zone: z.ID(), Name: z.table.Name, Look: z.table.Look, Node: z.Node().Name(), Player: v.ID,
		X: v.c.X(), Y: v.c.Y(), TownX: z.table.Town[0], TownY: z.table.Town[1], Tick: int(z.period.Milliseconds()),
		Neighbours: [4]int64{z.table.North, z.table.East, z.table.South, z.table.West},
	}
	v.told = z.now
	if !v.Viewer.IsZero() {
		_ = v.Viewer.Session.Push(z, EventZone, encodeEvent(e))
	}
	_ = PlayerOf(z, v.ID).SendEntered(e) // must follow the push; see Player.Entered
	z.space.Watch(v.handle, v.Viewer)
}

// Leave removes a player from the zone.
func (z *Zone) Leave(_ context.Context, player int64) error {
	if v := z.visitors[player]; v != nil {
		z.drop(v)
	}
	return nil
}

func (z *Zone) drop(v *visitor) {
	z.space.Remove(v.handle)
	delete(z.visitors, v.ID)
}

// Touch renews a player's entry, and names its current session.
func (z *Zone) Touch(_ context.Context, player int64, session gate.SessionRef) error {
	z.now = time.Now()
	v := z.visitors[player]
	if v == nil || v.Viewer.Session != session {
		return PlayerOf(z, player).SendUnknown(z.ID())
	}
	v.until = z.now.Add(visitorTTL)
	return nil
}

// Heal gives a player hit points.
func (z *Zone) Heal(_ context.Context, player int64, hp int32) error {
	if v := z.visitors[player]; v != nil {
		v.c.HP = min(v.c.HP+hp, v.MaxHP)
	}
	return nil
}

// Status is for the console.
func (z *Zone) Status(context.Context) (ZoneStatus, error) {
	mean, worst := z.meter.read()
	return ZoneStatus{
		ID: z.ID(), Name: z.table.Name, Node: z.Node().Name(), Players: int32(len(z.visitors)), Monsters: int32(len(z.foes)),
		Moves: z.moves, Ticks: z.ticks, TickMean: mean, TickMax: worst,
	}, nil
}

// Spawn lets a game master create monsters.
//
//troupe:system
func (z *Zone) Spawn(_ context.Context, monster, count int32, x, y float32) error {
	if _, ok := z.content.Tables().Monsters[monster]; !ok || count < 1 || count > 100 {
		return ErrCount
	}
	for range count {
		z.spawn(content.Spawn{Monster: monster, Count: 1, X: x, Y: y, Radius: 60}, false)
	}
	return nil
}
