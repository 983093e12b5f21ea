// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/gameclient"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
)

// Rows of the built-in tables.
const (
	potion, bread, sword, jelly = 1, 2, 3, 7
	slime, wolf, skeleton       = 1, 2, 3
)

// failover is long enough for the lease of a crashed node, and for all repeated messages.
const failover = 20 * time.Second

// strawTables have two zones without monsters of their own, and lines of three players. A slime stands
// still, falls at the first strike, and always drops jelly.
var strawTables = map[string]string{
	"Zones.csv":    "ID,Name,Town,East,West,Cap\n1,West,640|640,2,,3\n2,East,640|640,,1,3\n",
	"Monsters.csv": "ID,Name,HP,XP,Gold,Drops[1].Item,Drops[1].Chance\n1,Slime,1,8,6,7,1\n2,Wolf,1,1,0,,\n",
}

func inWorld(t *testing.T, test func(w *drillWorld)) { inWorldWith(t, nil, test) }

// inWorldWith runs a test on three nodes, in virtual time.
func inWorldWith(t *testing.T, tables map[string]string, test func(w *drillWorld)) {
	synctest.Test(t, func(t *testing.T) { test(startWorldWith(t, 1, tables)) })
}

// enterAt creates a character whose actor and first session are on a node.
func (w *drillWorld) enterAt(name string, node int, zone int64, x, y float32) *drillPlayer {
	p := w.logIn(name, node, func(ref troupe.Ref, cfg client.Config) *client.Client {
		next := w.Login(gate.Claims{Player: ref, Gate: w.Name(node)})
		anywhere := w.Login(gate.Claims{Player: ref})
		cfg.Login = func(ctx context.Context) (client.Ticket, error) {
			login := next
			next = anywhere
			return login(ctx)
		}
		return w.Dial(ref, cfg)
	})
	_, err := p.Join(w.t.Context())
	require.NoError(w.t, err)
	p.teleport(zone, x, y)
	return p
}

// nodeOf returns the index of the node on which an actor is active.
func (w *drillWorld) nodeOf(ref troupe.Ref) int {
	for i := range w.Size() {
		if n := w.Node(i); n != nil {
			if info, err := n.Inspect().Status(w.t.Context(), ref); err == nil && info.State == "active" {
				return i
			}
		}
	}
	w.t.Fatalf("%v is not active", ref)
	return 0
}

// crashAndRestart returns after the failover.
func (w *drillWorld) crashAndRestart(node int) {
	w.Crash(node)
	time.Sleep(failover)
	w.Restart(node)
}

func (w *drillWorld) spawn(zone int64, monster, count int32, x, y float32) {
	lines, err := ZoneOf(w.anyNode(), zone).Spawn(w.t.Context(), monster, count, x, y)
	require.NoError(w.t, err)
	require.Positive(w.t, lines)
	time.Sleep(2 * tickEvery)
}

func (p *drillPlayer) lineRef() troupe.Ref { return troupe.Name(KindLine, p.at().Room) }

// lineState returns the server's state of the player's line.
func (p *drillPlayer) lineState() *LineData {
	d, err := p.w.line(p.w.t.Context(), p.w.anyNode(), p.at().Room)
	require.NoError(p.w.t, err)
	return d
}

func (p *drillPlayer) self() Self {
	self, err := p.actor().Sheet(p.w.t.Context())
	require.NoError(p.w.t, err)
	return self
}

func (p *drillPlayer) grant(item, count int32) {
	_, err := p.actor().Grant(p.w.t.Context(), 0, item, count)
	require.NoError(p.w.t, err)
	time.Sleep(2 * tickEvery)
}

// view returns what the client knows of its whole line.
func (p *drillPlayer) view() gameclient.LineDataState {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.line.State
}

// own returns the client's hero, or zero.
func (p *drillPlayer) own() Creature {
	p.mu.Lock()
	defer p.mu.Unlock()
	if own := p.near.Own(); own != nil {
		return own.State
	}
	return Creature{}
}

// sees returns the creatures of one kind that the client sees, by serial.
func (p *drillPlayer) sees(kind CreatureKind) map[int32]Creature {
	p.mu.Lock()
	defer p.mu.Unlock()
	seen := map[int32]Creature{}
	for e := range p.near.All() {
		if e.State.Kind == kind {
			seen[e.State.Serial] = e.State
		}
	}
	return seen
}

// nearest returns the nearest visible creature of a kind.
func (p *drillPlayer) nearest(kind CreatureKind) (best Creature, found bool) {
	own := p.own()
	for _, c := range p.sees(kind) {
		if !found || c.far(&own) < best.far(&own) {
			best, found = c, true
		}
	}
	return best, found
}

// stepTo sends one move toward a position. A lost move is repeated by the next call.
func (p *drillPlayer) stepTo(x, y float32) {
	own := p.own()
	part := min(1, 30/distance(own.X(), own.Y(), x, y))
	_ = p.SendMove(int32((own.X()+(x-own.X())*part)*Scale), int32((own.Y()+(y-own.Y())*part)*Scale))
}

// hunt walks to the nearest monster and strikes it once. It takes as long as one attack.
func (p *drillPlayer) hunt() {
	if prey, found := p.nearest(KindFoe); found {
		p.stepTo(prey.X(), prey.Y())
		_ = p.SendAttack(prey.Serial)
	}
	time.Sleep(attackEvery + tickEvery/2)
}

// huntUntil fails the test if done is not true after 1,000 attacks.
func (p *drillPlayer) huntUntil(done func() bool) {
	p.w.t.Helper()
	for range 1000 {
		if done() {
			return
		}
		p.hunt()
	}
	p.w.t.Fatalf("%s has hunted in vain: %+v", p.name, p.view())
}

// gather walks to the nearest loot, and reports whether it sees any.
func (p *drillPlayer) gather() bool {
	loot, found := p.nearest(KindLoot)
	if found {
		p.stepTo(loot.X(), loot.Y())
		time.Sleep(attackEvery)
	}
	return found
}
