// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/examples/mmo/gameclient"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
)

// drillPlayer is a client of TestDrill with its mirrors.
type drillPlayer struct {
	gameclient.PlayerClient
	gameclient.LineClient
	session *client.Client
	w       *drillWorld
	name    string
	ref     troupe.Ref
	idle    bool // sends nothing, so no request of its own repairs its mirrors
	bought  int
	with    string      // the player whom it invites to trades
	rejoin  atomic.Bool // the session is new

	mu    sync.Mutex
	sheet live.Mirror[PlayerData]
	near  live.SpaceMirror[Creature]
	line  live.Mirror[gameclient.LineDataState]
}

// enter creates a character, logs it in and puts it into the town of a zone.
func (w *drillWorld) enter(name string, zone int64) *drillPlayer {
	dial := w.Dial
	if zone == 2 { // these players have a lossy network, and lanes
		dial = w.Link(gatetest.LinkConfig{RoundTrip: 80 * time.Millisecond, Loss: 0.05, Lane: true, Seed: uint64(name[0])}).Dial
	}
	p := w.logIn(name, 0, dial)
	x, y := service[*content.Content](w.Node(0)).Tables().Zones[zone].Square()
	p.teleport(zone, x, y)
	return p
}

// logIn creates a character on a node, and connects its client.
func (w *drillWorld) logIn(name string, node int, dial func(troupe.Ref, client.Config) *client.Client) *drillPlayer {
	ctx, n := w.t.Context(), w.Node(node)
	id, err := ReserveName(ctx, n, name, "secret")
	require.NoError(w.t, err)
	require.NoError(w.t, PlayerOf(n, id).Born(ctx, name))
	p := &drillPlayer{w: w, name: name, ref: troupe.ID(KindPlayer, id)}
	p.session = dial(p.ref, client.Config{
		OnPush: p.push, BackoffMax: time.Second,
		OnState: func(e client.Event) {
			if e.State == client.Connected {
				p.rejoin.Store(true)
			}
		},
	})
	p.PlayerClient, p.LineClient = gameclient.NewPlayerClient(p.session), gameclient.NewLineClient(p.session)
	return p
}

// anyNode returns a node that is running.
func (w *drillWorld) anyNode() *troupe.Node {
	for i := range w.Size() {
		if n := w.Node(i); n != nil {
			return n
		}
	}
	return nil
}

func (p *drillPlayer) actor() PlayerRef { return PlayerAt(p.w.anyNode(), p.ref) }

// teleport returns when the client has received the new place.
func (p *drillPlayer) teleport(zone int64, x, y float32) {
	require.NoError(p.w.t, p.actor().Teleport(p.w.t.Context(), zone, x, y))
	time.Sleep(time.Second)
}

// at returns the seat that the client knows.
func (p *drillPlayer) at() room.State {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sheet.State.At
}

func (p *drillPlayer) push(e client.Push) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, errSheet := p.sheet.Take(e.Event, e.Data)
	_, errNear := p.near.Take(e.Event, e.Data)
	_, errLine := p.line.Take(e.Event, e.Data)
	if err := errors.Join(errSheet, errNear, errLine); err != nil {
		p.w.t.Errorf("%s cannot apply a push: %v", p.name, err)
	}
}

// play sends a request every 300 ms until ctx ends.
func (p *drillPlayer) play(ctx context.Context) {
	for step := int32(0); ctx.Err() == nil; step++ {
		var err error
		switch {
		case p.rejoin.Swap(false):
			if _, err = p.Join(ctx); err != nil {
				p.rejoin.Store(true)
			}
		case p.idle:
		case step%8 == 1:
			if _, err = p.Buy(ctx, 2, 1, int64(step), 0); err == nil {
				p.bought++
			}
		case step%8 == 3:
			_, err = p.Sell(ctx, 2, 1, 0, 0)
		case step%2 == 0 && step%8 != 0:
			err = p.trade(ctx)
		case step%16 == 5:
			err = p.Say(ctx, ChannelZone, "", "hello")
		default:
			err = p.walk(ctx, step)
		}
		if ctx.Err() == nil && internal(err) {
			p.w.t.Errorf("%s gets an internal error: %v", p.name, err)
		}
		time.Sleep(300 * time.Millisecond)
	}
}

// trade sends the next request of a trade.
func (p *drillPlayer) trade(ctx context.Context) error {
	p.mu.Lock()
	t, bread := p.sheet.State.Trade, p.sheet.State.Bag[2]
	p.mu.Unlock()
	switch {
	case t.ID == 0:
		return p.OpenTrade(ctx, p.with)
	case t.Give.Gold == 0:
		offer := gameclient.Goods{Gold: 1 + p.ref.ID%7}
		if bread > 1 {
			offer.Items = []gameclient.Stack{{Item: 2, Count: 1}}
		}
		return p.OfferTrade(ctx, t.ID, offer)
	}
	err := p.ConfirmTrade(ctx, t.ID, t.Revision)
	if status := new(client.StatusError); errors.As(err, &status) && status.User == ErrGoodsGone.Code {
		return p.CancelTrade(ctx, t.ID)
	}
	return err
}

// walk goes back and forth from the position that the mirror shows.
func (p *drillPlayer) walk(ctx context.Context, step int32) error {
	p.mu.Lock()
	own, at := p.near.Own(), Creature{}
	if own != nil {
		at = own.State
	}
	p.mu.Unlock()
	if own == nil {
		return nil
	}
	stride := 10 - 20*float32(step/16%2)
	return p.Move(ctx, int32((at.X()+stride)*Scale), int32(at.Y()*Scale))
}

// internal reports whether err is anything but a rule of the game or a request to try again.
func internal(err error) bool {
	if status, ok := errors.AsType[*client.StatusError](err); ok {
		return status.User == 0 && status.Code != gate.CodeBusy && status.Code != gate.CodeUnknown
	}
	return err != nil && !errors.Is(err, client.ErrInDoubt) && !errors.Is(err, context.DeadlineExceeded)
}

// check returns how the mirrors differ from the player's actor and from its zone.
func (p *drillPlayer) check(ctx context.Context) error {
	n, err := p.w.home(ctx, p.ref)
	if err != nil {
		return err
	}
	self, err := PlayerOf(n, p.ref.ID).Sheet(ctx)
	if err != nil {
		return err
	}
	key := p.at().Room
	if key == "" {
		return fmt.Errorf("%s is in no line", p.name)
	}
	line, err := p.w.line(ctx, n, key)
	if err != nil {
		return err
	}
	if line.hero(self.ID) == nil {
		return fmt.Errorf("%s is not in its line", p.name)
	}
	sight := line.sight(line.hero(self.ID))
	p.mu.Lock()
	defer p.mu.Unlock()
	s := &p.sheet.State
	if s.Gold != self.Gold || s.XP != self.XP || s.HP != self.HP || s.Level != self.Level ||
		slices.ContainsFunc(self.Bag, func(stack Stack) bool { return s.Bag[stack.Item] != stack.Count }) {
		return fmt.Errorf("%s sees the sheet %+v, the server has %+v", p.name, *s, self)
	}
	seen := map[int32]Creature{}
	for e := range p.near.All() {
		seen[e.State.Serial] = e.State
	}
	if !maps.EqualFunc(seen, sight, sameCreature) {
		return fmt.Errorf("%s sees %v, zone %d has %v", p.name, seen, self.Zone, sight)
	}
	return nil
}

// sameCreature allows for the rounding of positions on the wire.
func sameCreature(a, b Creature) bool {
	near := a.far(&b) <= 2.0/Scale
	a.Pos, a.Seat = b.Pos, b.Seat
	return near && reflect.DeepEqual(a, b)
}
