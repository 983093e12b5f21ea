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

// PlayerData is the persistent state of a character. Its live tags select what the player's client sees.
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
	Quests    []flow.State // the progress of its quests
	// Session is the client's current session. An activation on another node can push to it at once, before
	// the gate confirms it; see restored.
	Session gate.SessionRef
	// Level, NextXP and MaxHP follow from XP.
	Level  int32      `live:"owner" orm:"-"`
	NextXP int64      `live:"owner" orm:"-"`
	MaxHP  int32      `live:"owner" orm:"-"`
	Mail   orm.Outbox // outgoing letters (G3)
	Tasks  []Task     `live:"owner"` // the quest tasks on the screen

	Trade     Trade `live:"owner"`
	Trades    int64 `live:"owner"` // the number of completed trades
	LastTrade int64 // the ID of the last completed trade
	Ledger    Ledger

	Compensated int64 // the gold from all compensations
}

// Player is a character. A client can call only its own Player.
type Player struct {
	troupe.Actor
	doc      orm.Doc[PlayerData]
	quests   flow.Runs[Player]
	client   gate.Presence
	view     live.View
	content  actorTables
	ids      *troupe.IDSource
	x, y     float32     // the position that the client has reported; keepPlace copies it to the document
	joined   bool        // the client has asked to be in the world
	viewer   gate.Viewer // the client, as a viewer of the zone
	zone     ZoneRef     // the current zone; keeping the reference saves a lookup for each move
	zoneNode string
	rankedXP int64 // the experience last sent to the rank list
	moves    uint8 // moves since the activation, up to movesPerWalk
	attack   int32 // attack and defense as last sent to the zone
	defense  int32
	// restored is when the session was taken from the document; zero once the
	// gate has confirmed it.
	restored time.Time
	// offlineSince is the time since which the player has had no session.
	offlineSince time.Time
}

// Periods of a player's housekeeping.
const (
	touchEvery = 4 * time.Second  // renew the player in its zone and its channels
	placeEvery = 10 * time.Second // copy the position to the document
	// confirmTime is how long a session from the document is used without a confirmation. Gates confirm their
	// sessions every second.
	confirmTime = 5 * time.Second
	// passivateAfter is how long a character without a session stays in memory. IdleAfter would never passivate
	// it, because the timers above count as messages.
	passivateAfter = 30 * time.Second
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
	p.x, p.y, p.offlineSince = d.X, d.Y, time.Now()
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
	return p.view.Show(p, &p.doc, live.Owner(&p.client), live.On(&d.XP, p.deriveLevel), live.On(&d.Bag, p.updateGear))
}

// deriveLevel computes the fields that derive from the experience.
func (p *Player) deriveLevel(context.Context) {
	d := &p.doc.Data
	d.Level, d.NextXP = levelOf(d.XP)
	d.MaxHP = p.maxHP()
}

// updateGear updates the zone after any change of the bag that affects attack or defense.
func (p *Player) updateGear(context.Context) {
	if attack, defense := p.gear(); p.joined && (attack != p.attack || defense != p.defense) {
		p.present()
	}
}

// OnDeactivate copies the position to the document, which is saved afterward.
func (p *Player) OnDeactivate(context.Context) error {
	p.keepPlace()
	return nil
}

// restore continues with the session of the previous activation.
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

// spread gives each player another offset in a period, so that their timers do not all fire at once.
func (p *Player) spread(period time.Duration) time.Duration {
	return period/8 + time.Duration(hashID(p.ID())%1024)*period/1024
}

// hashID hashes an ID, whose low bits are mostly zero.
func hashID(id int64) uint64 { return uint64(id) * 0x9e3779b97f4a7c15 >> 32 }

// looks is the number of appearances: 12 tunics with 6 hair colors.
const looks = 72

// Born creates and saves the character if it does not exist.
func (p *Player) Born(ctx context.Context, name string) error {
	d := &p.doc.Data
	if d.Name != "" {
		return nil
	}
	t := p.content.Tables()
	home := t.Zones[t.ZoneIDs[0]]
	d.Name, d.HP, d.Created = name, startHP, time.Now().UTC()
	d.Look = int32(hashID(p.ID()) % looks)
	x, y := home.Square()
	d.Zone, d.X, d.Y = home.ID, x+float32(p.ID()%97)-48, y+float32(p.ID()%29)-14
	d.book(startGold, 2, 3)
	p.x, p.y = d.X, d.Y
	if err := p.quests.Begin(firstSteps); err != nil {
		p.Logger().Warn("no quest", "error", err)
	}
	return p.doc.Save(ctx)
}

// Session handles the gate's events about the client's session.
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
		p.joined = true // the actor was activated again while the client is playing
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
	_ = ZoneOf(p, p.doc.Data.Zone).SendLeave(p.ID()) // if this is lost, the zone's entry expires
	p.leaveChannels()
	p.offlineSince = time.Now()
}

// passivateIfIdle passivates the player after passivateAfter without a session.
func (p *Player) passivateIfIdle() {
	if p.client.Session().IsZero() && time.Since(p.offlineSince) > passivateAfter {
		p.Passivate()
	}
}

// Join puts the player into the world and returns its state.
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

// Sheet returns the player's own state.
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

// push sends an event to the client. Without a client, the event is dropped.
func (p *Player) push(event int32, data any) {
	if !p.client.Session().IsZero() {
		_ = p.client.Push(p, event, encodeEvent(data))
	}
}
