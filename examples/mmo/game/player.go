// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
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
	HP        int32 `live:"owner"` // HP, Zone, X, Y and Healed are the Body
	Zone      int64
	X, Y      float32
	Bag       map[int32]int32 `live:"owner" orm:"history"`
	Purchases []Receipt       // the last keepPurchases, oldest first
	Bought    int64           // all purchases ever
	Claimed   []int64         // letters that the mailbox may still have (G4)
	Outbox    []Letter        // of an older release, see sendKept
	Guild     string          `live:"owner"`
	Created   time.Time
	Quests    []flow.State    // the progress of its quests
	Session   gate.SessionRef // of an older release; unused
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

	At     room.State `live:"owner"`
	Line   string     // the key of the line that the player has last entered
	Party  string     `live:"owner"` // whose dungeon the player has last entered
	Drunk  int64      // see Stats
	Healed int64
	Slain  []int32 // kills that the quests have not been told yet

	_ struct{} `orm:"removed=Watching"`

	Requests []int64 `troupe:"35"` // the numbers of the last sales and letters, oldest first (G2)
	LineZone int64   `troupe:"36"` // the zone of Line. Zone follows with that line's result
}

// Player is a character. A client can call only its own Player, and the commands of its line.
type Player struct {
	room.Player[PlayerData, Ticket, Prize]
	quests   flow.Runs[Player]
	content  actorTables
	ids      *troupe.IDSource
	channel  string // the zoneChannel that the client has joined
	rankedXP int64  // the experience last sent to the rank list
	counted  countedPlace
	// offlineSince is the time since which the player has had no session.
	offlineSince time.Time
}

const (
	// touchEvery is the period of a player's housekeeping.
	touchEvery = 4 * time.Second
	// passivateAfter is how long a character without a session stays in memory. IdleAfter would never passivate
	// it, because its timer counts as a message.
	passivateAfter = 30 * time.Second
)

// OnActivate loads the character.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := services(p, &p.content, &p.ids); err != nil {
		return err
	}
	if err := p.Start(ctx, p.options()); err != nil {
		return err
	}
	d := &p.Doc.Data
	p.offlineSince = time.Now()
	if d.Bag == nil {
		d.Bag = make(map[int32]int32)
	}
	d.openLedger()
	if _, err := p.Every(touchEvery, p.touch, troupe.StartAfter(p.spread(touchEvery))); err != nil {
		return err
	}
	if err := p.quests.Start(p, &d.Quests); err != nil {
		return err
	}
	p.tellKills(ctx)
	if d.At.Playing { // the previous activation has ended during a stay
		p.quests.Tell(Did{Survive})
	}
	return p.sendKept()
}

func (p *Player) options() room.Options[Ticket, Prize] {
	d := &p.Doc.Data
	return room.Options[Ticket, Prize]{
		Ticket:   p.ticket,
		Enter:    p.enter,
		Result:   p.result,
		Location: p.location,
		View: []live.Option{
			live.On(&d.XP, p.deriveLevel), live.On(&d.Bag, p.sendStats),
		},
	}
}

// deriveLevel computes the fields that derive from the experience.
func (p *Player) deriveLevel(ctx context.Context) {
	d := &p.Doc.Data
	d.Level, d.NextXP = levelOf(d.XP)
	d.MaxHP = p.maxHP()
	p.sendStats(ctx)
}

// touch repeats the one-way messages that a crash of their receivers may have undone.
func (p *Player) touch(ctx context.Context) {
	if p.Client.Session().IsZero() {
		if time.Since(p.offlineSince) > passivateAfter {
			p.Passivate()
		}
		return
	}
	p.sendStats(ctx)
	p.joinChannels()
	p.sendScore()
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
	d := &p.Doc.Data
	if d.Name != "" {
		return nil
	}
	home := p.content.home()
	d.Name, d.HP, d.Created = name, startHP, time.Now().UTC()
	d.Look = int32(hashID(p.ID()) % looks)
	x, y := home.Square()
	d.Zone, d.X, d.Y = home.ID, x+float32(p.ID()%97)-48, y+float32(p.ID()%29)-14
	d.book(startGold, 2, 3)
	if err := p.quests.Begin(firstSteps); err != nil {
		p.Logger().Warn("no quest", "error", err)
	}
	return p.Doc.Save(ctx)
}

// Session handles the gate's events about the client's session.
func (p *Player) Session(ctx context.Context, e gate.SessionEvent) error {
	before := p.Client.Session()
	if err := p.Player.Session(ctx, e); err != nil {
		return err
	}
	if p.Client.Ended(p, e) {
		p.closeTrade()
		p.leaveChannels()
		p.offlineSince = time.Now()
		return p.Leave(ctx) // after an error, the seat ends with Rules.Grace
	}
	if p.Client.Session() != before {
		p.joinChannels()
	}
	return nil
}

// Join returns the player's state once it is in the world, also after WatchLine.
//
//troupe:client
func (p *Player) Join(ctx context.Context) (Self, error) {
	if p.Doc.Data.Name == "" {
		return Self{}, ErrNobody
	}
	p.offer()
	if p.Doc.Data.At.Playing || p.Destination() != (room.Destination{}) {
		return p.self(), nil
	}
	err := p.Travel(ctx, p.location(nil))
	if err != nil {
		err = p.Travel(ctx, p.location(err))
	}
	return p.self(), err
}

// Sheet returns the player's own state.
//
//troupe:client
func (p *Player) Sheet(context.Context) (Self, error) { return p.self(), nil }

func (p *Player) self() Self {
	d := &p.Doc.Data
	level, next := levelOf(d.XP)
	return Self{
		ID: p.ID(), Name: d.Name, Look: d.Look, Level: level, XP: d.XP, NextXP: next, Gold: d.Gold,
		HP: d.HP, MaxHP: p.maxHP(), Zone: p.zone(), X: d.X, Y: d.Y, Guild: d.Guild, Bag: p.bag(), Node: p.Node().Name(),
	}
}

func (p *Player) maxHP() int32 {
	level, _ := levelOf(p.Doc.Data.XP)
	return startHP + 10*(level-1)
}

// push sends an event to the client. Without a client, the event is dropped.
func (p *Player) push(event int32, data any) {
	if !p.Client.Session().IsZero() {
		_ = p.Client.Push(p, event, encodeEvent(data))
	}
}
