// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
)

// PlayerData is a character in the database, and what its own client sees of it.
//
//troupe:live 1
type PlayerData struct {
	Name      string
	Look      int32
	Gold      int64 `live:"owner" orm:"history"`
	XP        int64 `live:"owner" orm:"index"`
	HP        int32 `live:"owner"`
	Zone      int64
	X, Y      float32
	Bag       map[int32]int32 `live:"owner" orm:"history"`
	Purchases []Receipt       // the last keepPurchases, oldest first
	Bought    int64           // all purchases ever
	Claimed   []int64         // letters that the mailbox may still have (G4)
	Outbox    []Letter        // of an older release, see sendKept
	Guild     string          `live:"owner"`
	Created   time.Time
	Quests    []flow.State // where the character is in its quests
	// Session is the client's while it plays, so that an activation on another
	// node goes on at once. The gate repeats it; see restored.
	Session gate.SessionRef
	// Level, NextXP and MaxHP follow from XP.
	Level  int32      `live:"owner" orm:"-"`
	NextXP int64      `live:"owner" orm:"-"`
	MaxHP  int32      `live:"owner" orm:"-"`
	Mail   orm.Outbox // letters on their way (G3)
	Tasks  []Task     `live:"owner"` // what its quests have put on the screen

	Trade     Trade `live:"owner"`
	Trades    int64 `live:"owner"` // the number of completed trades
	LastTrade int64 // the ID of the last completed trade
	Ledger    Ledger

	Compensated int64 // the gold from all compensations
}

// Player is a character. Clients talk to their own only.
type Player struct {
	troupe.Actor
	doc      orm.Doc[PlayerData]
	quests   flow.Runs[Player]
	client   gate.Presence
	view     live.View
	content  actorTables
	ids      *troupe.IDSource
	x, y     float32     // where the client says it is; the document follows
	joined   bool        // the client has asked to be in the world
	viewer   gate.Viewer // what the zone is shown to
	zone     ZoneRef     // that the player has entered; keeping it saves a lookup for each move
	zoneNode string
	told     int64 // experience that the rank list knows
	strides  uint8 // since it came to life, until it is known to walk
	attack   int32 // and defense: what the zone knows
	defense  int32
	// restored is when the session was taken from the document; zero once the
	// gate has confirmed it.
	restored time.Time
	// alone is since when there has been no session, if there is none.
	alone time.Time
}

// Periods of a player's housekeeping.
const (
	touchEvery = 4 * time.Second  // tell the zone and the channels that we are here
	placeEvery = 10 * time.Second // copy the place to the document
	// confirmTime is how long a session from the document is believed: gates
	// repeat theirs every second.
	confirmTime = 5 * time.Second
	// restAfter is how long a character without a session stays in memory. IdleAfter
	// does not end it: the timers above count as messages.
	restAfter = 30 * time.Second
)

// OnActivate loads the character.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := services(p, &p.content, &p.ids); err != nil {
		return err
	}
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	d := &p.doc.Data
	p.x, p.y, p.alone = d.X, d.Y, time.Now()
	if d.Bag == nil {
		d.Bag = make(map[int32]int32)
	}
	d.openLedger()
	if _, err := p.Every(touchEvery, p.touch, troupe.StartAfter(p.spread(touchEvery))); err != nil {
		return err
	}
	if _, err := p.Every(placeEvery, func(context.Context) { p.keepPlace() }, troupe.StartAfter(p.spread(placeEvery))); err != nil {
		return err
	}
	if err := p.quests.Start(p, &d.Quests); err != nil {
		return err
	}
	p.restore()
	if err := p.sendKept(); err != nil {
		return err
	}
	return p.view.Show(p, &p.doc, live.Owner(&p.client), live.On(&d.XP, p.advanced), live.On(&d.Bag, p.packed))
}

// advanced derives what follows from the experience.
func (p *Player) advanced(context.Context) {
	d := &p.doc.Data
	d.Level, d.NextXP = levelOf(d.XP)
	d.MaxHP = p.maxHP()
}

// packed tells the zone of gear that came into the bag or left it, in whatever way.
func (p *Player) packed(context.Context) {
	if attack, defense := p.gear(); p.joined && (attack != p.attack || defense != p.defense) {
		p.present()
	}
}

// OnDeactivate keeps the place; the document is flushed afterwards.
func (p *Player) OnDeactivate(context.Context) error {
	p.keepPlace()
	return nil
}

// restore goes on with the session that the last activation had.
func (p *Player) restore() {
	session := p.doc.Data.Session
	if session.IsZero() || p.doc.Data.Name == "" {
		return
	}
	_ = p.client.Handle(p, gate.SessionEvent{Change: gate.Alive, Session: session}) // fails for a second session only
	p.joined, p.restored = true, time.Now()
	p.enter()
	p.quests.Tell(Did{Survive})
}

// spread gives players different phases, so that not all of them act in one tick.
func (p *Player) spread(period time.Duration) time.Duration {
	return period/8 + time.Duration(mixed(p.ID())%1024)*period/1024
}

// mixed spreads ids, whose low bits are mostly zero.
func mixed(id int64) uint64 { return uint64(id) * 0x9e3779b97f4a7c15 >> 32 }

// looks is how many there are: 12 tunics with 6 colours of hair.
const looks = 72

// Born makes the character if it does not exist. It is durable.
func (p *Player) Born(ctx context.Context, name string) error {
	d := &p.doc.Data
	if d.Name != "" {
		return nil
	}
	t := p.content.Tables()
	home := t.Zones[t.ZoneIDs[0]]
	d.Name, d.HP, d.Created = name, startHP, time.Now().UTC()
	d.Look = int32(mixed(p.ID()) % looks)
	x, y := home.Square()
	d.Zone, d.X, d.Y = home.ID, x+float32(p.ID()%97)-48, y+float32(p.ID()%29)-14
	d.book(startGold, 2, 3)
	p.x, p.y = d.X, d.Y
	if err := p.quests.Begin(firstSteps); err != nil {
		p.Logger().Warn("no quest", "error", err)
	}
	return p.doc.Save(ctx)
}

// Session hears of the client's connection.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error {
	before := p.client.Session()
	if err := p.client.Handle(p, e); err != nil {
		return err
	}
	now := p.client.Session()
	if e.Change != gate.Skipped { // a zone also sends Skipped, so it does not confirm the session
		p.restored = time.Time{}
	}
	switch {
	case !before.IsZero() && p.client.Ended(p, e): // without a restored session, the character is not in the world
		p.leaveWorld()
	case e.Change != gate.Opened && e.Change != gate.Offline && !now.IsZero() && !p.joined && p.doc.Data.Name != "":
		p.joined = true // activated again, under a client that is playing
		p.doc.Data.Session = now
		p.enter()
	case p.joined && (now != before || e.Change.Renews() && e.Session == now):
		p.doc.Data.Session = now
		p.enter()
	}
	return nil
}

func (p *Player) leaveWorld() {
	p.joined = false
	p.closeTrade()
	p.doc.Data.Session = gate.SessionRef{}
	p.keepPlace()
	_ = ZoneOf(p, p.doc.Data.Zone).SendLeave(p.ID()) // a zone that is gone has forgotten us
	p.leaveChannels()
	p.alone = time.Now()
}

// rest leaves memory when nobody has played for a while.
func (p *Player) rest() {
	if p.client.Session().IsZero() && time.Since(p.alone) > restAfter {
		p.Passivate()
	}
}

// Join puts the player into the world and returns its sheet.
//
//troupe:client
func (p *Player) Join(context.Context) (Self, error) {
	if p.doc.Data.Name == "" {
		return Self{}, ErrNobody
	}
	p.joined = true
	p.doc.Data.Session = p.client.Session()
	p.enter()
	p.offer()
	return p.self(), nil
}

// Sheet returns the player's own sheet.
//
//troupe:client
func (p *Player) Sheet(context.Context) (Self, error) { return p.self(), nil }

func (p *Player) self() Self {
	d := &p.doc.Data
	level, next := levelOf(d.XP)
	return Self{
		ID: p.ID(), Name: d.Name, Look: d.Look, Level: level, XP: d.XP, NextXP: next, Gold: d.Gold,
		HP: d.HP, MaxHP: p.maxHP(), Zone: d.Zone, X: p.x, Y: p.y, Guild: d.Guild, Bag: p.bag(), Node: p.Node().Name(),
	}
}

func (p *Player) maxHP() int32 {
	level, _ := levelOf(p.doc.Data.XP)
	return startHP + 10*(level-1)
}

// push sends an event if there is a client; without one nobody misses it.
func (p *Player) push(event int32, data any) {
	if !p.client.Session().IsZero() {
		_ = p.client.Push(p, event, encodeEvent(data))
	}
}
