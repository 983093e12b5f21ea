// SPDX-License-Identifier: MIT

package game

import (
	"cmp"
	"context"
	"strconv"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
)

// LineData is the stored state of a line. All its players see the tagged fields, wherever they are.
//
//troupe:live 3
type LineData struct {
	Map     Map       `live:"all"`
	Node    string    `live:"all" orm:"-"`
	Boss    BossFight `live:"all"`
	Dungeon Progress  `live:"all"`

	Heroes   []*Hero // by seat; nil for a vacant seat
	Monsters []*Monster
	Respawns []Respawn
	Loot     []*Loot
	Serial   int32 // of the newest creature
	Tick     int64 // the line's clock, which stops in an outage
}

// Map is the part of a zone's row that a line and its clients need.
type Map struct {
	Zone       int64
	Name       string
	Look       int32
	Town       [2]float32
	Neighbours [4]int64 // north, east, south, west; 0 for none
}

func mapOf(z content.Zone) Map {
	return Map{Zone: z.ID, Name: z.Name, Look: int32(z.Look), Town: z.Town, Neighbours: [4]int64{z.North, z.East, z.South, z.West}}
}

// Line is a room that runs one copy of a zone. Its mode is the zone's number. The lines of
// the table's zones are places, and a dungeon is an ordinary room.
type Line struct {
	room.Room[LineData, Ticket, Prize]
	area    room.Area[Creature]
	content actorTables
	charts  *flow.Charts   // of the node; see zoneCharts
	ofZone  *flow.Charts   // nil until the first monster acts
	foes    map[int32]*foe // the behavior of the monsters, by serial
	size    int            // the last argument of SetMaxPlayers
	moves   int64
	meter   meter
}

const (
	// tickEvery matches the rate of the clients' moves. Each tick costs a write for every player.
	tickEvery      = 100 * time.Millisecond
	ticksPerSecond = int64(time.Second / tickEvery)
	// defaultCap is the number of players in a line of a zone whose row has no Cap.
	defaultCap = 200
	maxLines   = 100
)

// places is room.Config.Places.
func places(node *troupe.Node, kind, name string) (lines int) {
	if c, ok := troupe.Service[*content.Content](node); ok && kind == KindLine {
		zone, exists := c.Tables().Zones[zoneOf(name)]
		if exists && modeOf(zone.ID) == name {
			return maxLines
		}
	}
	return 0
}

// OnActivate continues the saved line.
func (l *Line) OnActivate(ctx context.Context) error {
	if err := services(l, &l.content, nil); err != nil {
		return err
	}
	l.content.actor = asZone{l}
	charts, ok := troupe.Service[*flow.Charts](l)
	if !ok {
		return ErrServices
	}
	l.charts, l.foes = charts, map[int32]*foe{}
	return l.Start(ctx, l.rules())
}

// asZone is a line under the reference of its zone. A canary of tables or charts for zone/1 therefore reaches all
// lines of that zone.
type asZone struct{ *Line }

func (z asZone) Ref() troupe.Ref { return troupe.ID(KindZone, z.Doc.Data.Map.Zone) }

// zoneCharts returns the charts in the version of the line's zone. Call it only after the line has opened.
func (l *Line) zoneCharts() *flow.Charts {
	if l.ofZone == nil {
		l.ofZone = l.charts.In(asZone{l})
	}
	return l.ofZone
}

func (l *Line) rules() room.Rules[Ticket, Prize] {
	l.area = room.Area[Creature]{
		Grid:   live.Grid{Size: ZoneSize, Cell: cellSize},
		Values: l.creatures,
		At:     (*Creature).place,
		Center: l.center,
		Camera: l.camera,
		Hidden: (*Creature).visibility,
	}
	return room.Rules[Ticket, Prize]{
		MaxPlayers:     content.MaxCap,
		Endless:        true,
		NoCommandPause: true,
		Grace:          15 * time.Second,
		Every:          tickEvery,
		Spaces:         []room.Space{&l.area},
		Open:           l.open,
		Join:           l.join,
		Status:         l.status,
		Tick:           l.tick,
		Result:         l.result,
	}
}

func (l *Line) creatures(yield func(*Creature) bool) {
	d := &l.Doc.Data
	for h := range l.heroes {
		if !yield(&h.Creature) {
			return
		}
	}
	for _, m := range d.Monsters {
		if !yield(&m.Creature) {
			return
		}
	}
	for _, loot := range d.Loot {
		if !yield(&loot.Creature) {
			return
		}
	}
}

func (l *Line) center(seat room.Seat) *Creature {
	if h := l.Doc.Data.Heroes[seat]; h != nil {
		return &h.Creature
	}
	return nil
}

// camera shows spectators the boss's home, or else the town.
func (l *Line) camera(troupe.Ref) (x, y float32) {
	d := &l.Doc.Data
	if d.Boss.Name != "" {
		return d.Boss.Home[0], d.Boss.Home[1]
	}
	return d.Map.Town[0], d.Map.Town[1]
}

// modeOf returns the mode of a zone's lines.
func modeOf(zone int64) string { return strconv.FormatInt(zone, 10) }

func zoneOf(mode string) int64 {
	zone, _ := strconv.ParseInt(mode, 10, 64) // 0 is no zone
	return zone
}

func (l *Line) open(_ context.Context, o room.Opening[Ticket]) error {
	d := &l.Doc.Data
	d.Map.Zone, l.size = zoneOf(o.Mode), 0
	err := l.followTables()
	opened := time.Now().UTC().Format("2006-01-02 15:04:05.000")
	l.SetLabel(opened + " " + d.Map.Name) // the time orders the lines
	if d.Map.Zone == Crypt {
		d.Dungeon.Monsters = int32(len(d.Monsters))
		l.SetKeepEmpty(keepEmpty)
	}
	return err
}

// followTables applies the zone's row. A place opens only once, so the tick repeats it.
func (l *Line) followTables() error {
	d := &l.Doc.Data
	zone, ok := l.content.zone(d.Map.Zone)
	if !ok {
		return ErrNotThere
	}
	d.Map = mapOf(zone)
	if d.Dungeon.Monsters == 0 { // a dungeon gets its monsters once
		l.populate(zone)
	}
	if size := cmp.Or(zone.Cap, defaultCap); size != l.size {
		l.size = size
		return l.SetMaxPlayers(size)
	}
	return nil
}

func (l *Line) nextSerial() int32 {
	l.Doc.Data.Serial++
	return l.Doc.Data.Serial
}

// LineStatus is what operators see of a line.
type LineStatus struct {
	Key      string
	Node     string
	Players  int32
	Monsters int32
	Moves    int64 // since the activation
	Ticks    int64
	TickMean time.Duration
	TickMax  time.Duration // of the last 100 ticks
}

// Status is for operators.
func (l *Line) Status(context.Context) (LineStatus, error) {
	d := &l.Doc.Data
	s := LineStatus{Key: l.Ref().Name, Node: l.Node().Name(), Monsters: int32(len(d.Monsters)), Moves: l.moves, Ticks: d.Tick}
	s.TickMean, s.TickMax = l.meter.read()
	for range l.heroes {
		s.Players++
	}
	return s, nil
}

// Spawn creates monsters that do not respawn.
func (l *Line) Spawn(_ context.Context, monster, count int32, x, y float32) error {
	if l.Doc.Data.Map.Zone == 0 {
		return room.ErrNoRoom
	}
	if err := l.content.checkSpawn(monster, count); err != nil {
		return err
	}
	for range count {
		l.spawn(content.Spawn{Monster: monster, Count: 1, X: x, Y: y, Radius: 60}, false)
	}
	return nil
}
