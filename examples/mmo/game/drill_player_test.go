// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"errors"
	"fmt"
	"maps"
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
)

// drillPlayer is a client of TestDrill with its mirrors.
type drillPlayer struct {
	gameclient.PlayerClient
	w      *drillWorld
	name   string
	ref    troupe.Ref
	idle   bool // sends nothing, so no request of its own repairs its mirrors
	bought int
	with   string      // the player whom it invites to trades
	rejoin atomic.Bool // the session is new

	mu    sync.Mutex
	sheet live.Mirror[PlayerData]
	near  live.SpaceMirror[Creature]
}

// enter creates a character, logs it in and puts it into the town of a zone.
func (w *drillWorld) enter(name string, zone int64) *drillPlayer {
	ctx, n := w.t.Context(), w.Node(0)
	id, err := ReserveName(ctx, n, name, "secret")
	require.NoError(w.t, err)
	require.NoError(w.t, PlayerOf(n, id).Born(ctx, name))
	p := &drillPlayer{w: w, name: name, ref: troupe.ID(KindPlayer, id)}
	dial := w.Dial
	if zone == 2 { // these players have a lossy network, and lanes
		dial = w.Link(gatetest.LinkConfig{RoundTrip: 80 * time.Millisecond, Loss: 0.05, Lane: true, Seed: uint64(id)}).Dial
	}
	p.PlayerClient = gameclient.NewPlayerClient(dial(p.ref, client.Config{
		OnPush: p.push, BackoffMax: time.Second,
		OnState: func(e client.Event) {
			if e.State == client.Connected {
				p.rejoin.Store(true)
			}
		},
	}))
	x, y := service[*content.Content](n).Tables().Zones[zone].Square()
	require.NoError(w.t, PlayerOf(n, id).Teleport(ctx, zone, x, y))
	return p
}

func (p *drillPlayer) push(e client.Push) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, errSheet := p.sheet.Take(e.Event, e.Data)
	_, errNear := p.near.Take(e.Event, e.Data)
	if err := errors.Join(errSheet, errNear); err != nil {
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
			if _, err = p.Buy(ctx, 2, 1, int64(step)); err == nil {
				p.bought++
			}
		case step%8 == 3:
			_, err = p.Sell(ctx, 2, 1)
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
	return p.Move(ctx, int32((at.X()+stride)*Scale), int32(at.Y()*Scale), step)
}

// internal reports whether err is anything but a rule of the game or a request to try again.
func internal(err error) bool {
	var status *client.StatusError
	if errors.As(err, &status) {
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
	sight, err := p.w.sight(ctx, self.Zone, self.ID)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	s := &p.sheet.State
	if s.Gold != self.Gold || s.XP != self.XP || s.HP != self.HP || s.Level != self.Level ||
		slices.ContainsFunc(self.Bag, func(stack Stack) bool { return s.Bag[stack.Item] != stack.Count }) {
		return fmt.Errorf("%s sees the sheet %+v, the server has %+v", p.name, *s, self)
	}
	seen := map[int32]Creature{}
	for e := range p.near.All() {
		seen[e.Handle] = e.State
	}
	if !maps.EqualFunc(seen, sight, sameCreature) {
		return fmt.Errorf("%s sees %v, zone %d has %v", p.name, seen, self.Zone, sight)
	}
	return nil
}

// sameCreature allows for the rounding of positions on the wire.
func sameCreature(a, b Creature) bool {
	near := a.far(&b) <= 2.0/Scale
	a.Pos = b.Pos
	return near && a == b
}
