// SPDX-License-Identifier: MIT

package bots

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/examples/mmo/gameclient"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

// bot is one player. Three goroutines use it: its own logs in, that of its herd moves it, and that of its
// client delivers pushes.
type bot struct {
	fleet   *Fleet
	index   int
	name    string
	decodes bool
	rand    *rand.Rand
	client  *client.Client
	player  gameclient.PlayerClient
	line    gameclient.LineClient

	trail      trail // recent moves, from which other bots compute the latency
	ackedCount atomic.Int64
	lastSign   atomic.Int64  // time of the last message from the zone
	lastUpdate atomic.Int64  // time of the last state update, or of the first join
	rejoin     chan struct{} // signals a new session, in which the bot must join again
	sessions   atomic.Int64

	turn    sync.Mutex // guards the next two, and is held during a step
	walks   bool
	steps   int
	busy    sync.Mutex // held by the running errand
	errands sync.WaitGroup

	mu   sync.Mutex // guards what pushes change
	near live.SpaceMirror[game.Creature]
	now  time.Time // arrival time of the push that near is applying
	id   int64
	zone content.Zone
	x, y float32

	placements live.Events[gameclient.PlacedEvent]
	sheet      live.Mirror[game.PlayerData]
	trades     int64 // the most completed trades that sheet has shown
	trade      int64 // the ID of the open trade
	tradeBegan int   // the step at which the bot first saw that trade

	goalX, goalY float32
	reach        float32 // maximum distance from the center of a town
	acked        map[int64]gameclient.Receipt
	doubt        map[int64]bool // purchases whose outcome never became known
}

// The pace of a bot.
const (
	moveEvery = 100 * time.Millisecond
	walkSpeed = 42 // units per second
	// readBytes is the size of the read buffer. It holds most of what a bot in a crowd receives in one tick.
	readBytes = 8 << 10
	// longOutage is the length from which an outage is logged.
	longOutage = 6 * time.Second
)

func (b *bot) run(ctx context.Context) {
	b.near.OnEnter, b.near.OnChange = b.met, b.saw
	b.placements.OnEvent = b.placed
	b.acked, b.doubt = map[int64]gameclient.Receipt{}, map[int64]bool{}
	if err := b.connect(ctx); err != nil {
		b.fleet.failed("connect", err)
		return
	}
	defer b.client.Close()
	if !b.join(ctx) {
		return
	}
	b.lastUpdate.CompareAndSwap(0, time.Now().UnixNano())
	b.fleet.joined.Add(1)
	defer b.fleet.joined.Add(-1)
	defer b.errands.Wait()
	defer b.setWalking(false)
	for {
		b.setWalking(true)
		select {
		case <-ctx.Done():
			return
		case <-b.fleet.ending:
			return
		case <-b.client.Done():
			b.fleet.failed("session", b.client.Err())
			return
		case <-b.rejoin:
		}
		b.setWalking(false)
		if !b.join(ctx) {
			return
		}
	}
}

func (b *bot) connect(ctx context.Context) (err error) {
	secret := fmt.Sprintf("bot-%d-%d", b.fleet.cfg.Seed, b.index)
	for range 20 {
		dialing, cancel := context.WithTimeout(ctx, 20*time.Second)
		b.client, err = client.Dial(dialing, client.Config{
			Name: "bot", Device: b.name, OnPush: b.onPush, OnState: b.onState,
			Login:      func(ctx context.Context) (client.Ticket, error) { return b.fleet.cfg.Login(ctx, b.name, secret) },
			BackoffMax: time.Second, ReuseData: true, ReadBytes: readBytes, TLS: b.fleet.cfg.TLS,
		})
		cancel()
		if err == nil {
			b.player, b.line = gameclient.NewPlayerClient(b.client), gameclient.NewLineClient(b.client)
			return nil
		}
		if !b.sleep(ctx, time.Duration(b.rand.IntN(500))*time.Millisecond) {
			return err
		}
	}
	return err
}

// sleep waits for d. It reports false if the bot must stop.
func (b *bot) sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	var ended <-chan struct{}
	if b.client != nil {
		ended = b.client.Done()
	}
	select {
	case <-t.C:
		return !b.fleet.isEnding()
	case <-ctx.Done():
	case <-ended:
	case <-b.fleet.ending:
	}
	return false
}

// join enters the world, and retries after errors.
func (b *bot) join(ctx context.Context) bool {
	for !b.fleet.isEnding() && ctx.Err() == nil {
		var self gameclient.Self
		err := b.fleet.call(ctx, "join", func(ctx context.Context) (err error) {
			self, err = b.player.Join(ctx)
			return err
		})
		if err == nil {
			b.settle(ctx, self)
			return true
		}
		if !b.sleep(ctx, 200*time.Millisecond) {
			return false
		}
	}
	return false
}

// settle applies the character's state. After the first join, it also teleports the bot to its home area.
func (b *bot) settle(ctx context.Context, self gameclient.Self) {
	b.mu.Lock()
	first := b.id == 0
	b.id = self.ID
	b.mu.Unlock()
	b.fleet.byID.Store(self.ID, b)
	if !first || b.fleet.cfg.Place == nil {
		return
	}
	t := b.fleet.cfg.Tables()
	home := t.ZoneIDs[b.index%len(t.ZoneIDs)]
	if b.townie() {
		home = t.ZoneIDs[0]
	}
	z := t.Zones[home]
	b.mu.Lock()
	if b.reach = townRange; !b.townie() {
		b.reach = b.fleet.cfg.reach(len(t.ZoneIDs))
	}
	b.mu.Unlock()
	x, y := b.about(z.Town[0], z.Town[1])
	if err := b.fleet.cfg.Place(ctx, self.ID, home, x, y); err != nil {
		b.fleet.failed("place", err)
	}
}

// The home areas of bots. Without Config.Crowd, townsfolk bots stay in the first town, where new players
// appear. The others stay in a square around the town of their zone, which grows with their number.
const (
	townsfolk  = 30
	townRange  = 180 // from the town's middle, in units
	rangeOfOne = 35  // the side of the area for each bot
)

// townie reports whether the bot stays in the first town.
func (b *bot) townie() bool {
	if b.fleet.cfg.Crowd {
		return b.index%4 != 3
	}
	return b.index < townsfolk
}

// reach returns how far from the middle of their town the other bots go.
func (c *Config) reach(zones int) float32 {
	return max(townRange, rangeOfOne*float32(math.Sqrt(float64(c.Count)/float64(zones))))
}

// about returns a random position in the bot's home area.
func (b *bot) about(townX, townY float32) (x, y float32) {
	within := func(town float32) float32 {
		from, to := inside(town-b.reach), inside(town+b.reach)
		return from + b.rand.Float32()*(to-from)
	}
	return within(townX), within(townY)
}

func inside(v float32) float32 { return min(max(v, 30), game.ZoneSize-30) }

func (b *bot) onState(e client.Event) {
	again := false
	if e.State == client.Connected || e.State == client.Resumed {
		again = b.sessions.Add(1) > 1
		b.fleet.cfg.Logger.Info("connected", "bot", b.name, "gate", e.Gate, "resumed", e.State == client.Resumed)
	}
	if e.State == client.Reload || e.State == client.Connected && again {
		select {
		case b.rejoin <- struct{}{}:
		default: // a rejoin is already pending
		}
	}
}

func (b *bot) onPush(p client.Push) {
	b.fleet.bytes.Add(int64(len(p.Data)))
	if p.Event != live.Event || !p.Volatile { // only the zone's updates are volatile
		b.fleet.events.Add(1)
		b.onSheet(p)
		return
	}
	b.fleet.frames.Add(1)
	now := time.Now()
	if b.decodes {
		b.mu.Lock()
		b.now = now
		applied, err := b.near.Take(p.Event, p.Data)
		b.mu.Unlock()
		if err != nil {
			b.fleet.failed("frame", err)
		} else if applied {
			b.updated(now)
		}
		return
	}
	b.updated(now)
	b.alive(now)
}

// updated records a state update from the zone, and the time since the previous one.
func (b *bot) updated(now time.Time) {
	last := b.lastUpdate.Swap(now.UnixNano())
	if last > 0 {
		b.fleet.noteUpdateGap(time.Duration(now.UnixNano() - last))
	}
}

// sighting is a bot's record of another player in its area of interest.
type sighting struct {
	of   *bot // nil: not a bot
	spot uint32
}

func spotOf(s *live.Seen[game.Creature]) uint32 {
	return spot(int32(s.State.X()*game.Scale), int32(s.State.Y()*game.Scale))
}

// met records a player that has entered the area of interest. Like saw, it runs with mu held.
func (b *bot) met(s *live.Seen[game.Creature]) {
	if s.State.Kind != game.KindHero {
		return
	}
	other := &sighting{spot: spotOf(s)}
	if found, ok := b.fleet.byID.Load(s.State.ID); ok {
		other.of = found.(*bot)
	}
	s.Tag = other
}

// saw records the latency of another bot's move.
func (b *bot) saw(s *live.Seen[game.Creature]) {
	other, ok := s.Tag.(*sighting)
	if !ok {
		return
	}
	if s.State.ID == b.id {
		b.alive(b.now)
		return
	}
	now := spotOf(s)
	if other.spot == now || other.of == nil {
		return
	}
	other.spot = now
	if at, ok := other.of.trail.when(now); ok {
		b.fleet.seen.note(b.now.Sub(at))
	}
}

// alive records a message from the zone, and an outage if the previous one is more than 1 s old. If nodes
// were killed in that time, it also records the time since the last kill, because the cluster may have almost
// recovered from an earlier one.
func (b *bot) alive(now time.Time) {
	last := b.lastSign.Swap(now.UnixNano())
	if gap := time.Duration(now.UnixNano() - last); last > 0 && gap > time.Second {
		b.fleet.outages.note(gap)
		if killed := b.fleet.killed.Load(); killed > last {
			b.fleet.afterKill.note(time.Duration(now.UnixNano() - killed))
		}
		if gap > longOutage {
			b.fleet.cfg.Logger.Warn("outage", "bot", b.name, "for", gap, "sessions", b.sessions.Load())
		}
	}
}

// placed takes the position that the line has for the bot. It runs with mu held.
func (b *bot) placed(e gameclient.PlacedEvent) {
	if e.Zone != b.zone.ID {
		b.goalX, b.goalY = e.X, e.Y
	}
	b.zone, b.x, b.y = b.fleet.cfg.Tables().Zones[e.Zone], e.X, e.Y
}

// step walks towards the goal.
func (b *bot) step(now time.Time) {
	b.mu.Lock()
	if b.zone.ID == 0 {
		b.mu.Unlock()
		return
	}
	const stride = walkSpeed * float32(moveEvery) / float32(time.Second)
	dx, dy := b.goalX-b.x, b.goalY-b.y
	d := float32(math.Hypot(float64(dx), float64(dy)))
	if d <= stride {
		b.chooseGoal()
	} else {
		b.x += dx / d * stride
		b.y += dy / d * stride
	}
	b.x, b.y = min(max(b.x, 0), game.ZoneSize-0.1), min(max(b.y, 0), game.ZoneSize-0.1)
	x, y := int32(b.x*game.Scale), int32(b.y*game.Scale)
	b.mu.Unlock()
	b.trail.note(spot(x, y), now)
	if err := b.line.SendMove(x, y); err == nil {
		b.fleet.moves.Add(1)
	}
}

// chooseGoal picks where to go next. It runs under mu.
func (b *bot) chooseGoal() {
	z := b.zone
	switch r := b.rand.IntN(100); {
	case r < 3 && b.fleet.cfg.Count > 20 && !b.townie(): // travel to another zone
		to := b.rand.IntN(4)
		if []int64{z.North, z.East, z.South, z.West}[to] == 0 {
			return
		}
		b.goalX, b.goalY = b.x, b.y
		switch to {
		case 0:
			b.goalY = 2
		case 1:
			b.goalX = game.ZoneSize - 2
		case 2:
			b.goalY = game.ZoneSize - 2
		case 3:
			b.goalX = 2
		}
	case r < 40:
		b.goalX, b.goalY = b.about(z.Town[0], z.Town[1])
	default:
		b.goalX, b.goalY = inside(b.x+b.rand.Float32()*500-250), inside(b.y+b.rand.Float32()*500-250)
	}
}

// fight attacks a nearby monster, or walks to one.
func (b *bot) fight() {
	b.mu.Lock()
	var best *live.Seen[game.Creature]
	reach := float32(90)
	for s := range b.near.All() {
		if s.State.Kind != game.KindFoe {
			continue
		}
		if d := float32(math.Hypot(float64(s.State.X()-b.x), float64(s.State.Y()-b.y))); d < reach {
			best, reach = s, d
		}
	}
	var serial int32
	if best != nil {
		serial = best.State.Serial
		if reach > 30 {
			b.goalX, b.goalY = best.State.X(), best.State.Y()
		}
	}
	b.mu.Unlock()
	if best != nil && reach < 40 {
		_ = b.line.SendAttack(serial) // without a session, the bot's loop ends anyway
	}
}
