// SPDX-License-Identifier: MIT

package roommodel

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room/internal/roommodel/bots"
	cashbots "github.com/troupe-go/troupe/gate/room/internal/roommodel/cash/bots"
)

// A device is a client that writes to the ledger.
type device struct {
	playerCalls
	session *client.Client
	// attached replaces session, and the mirrors.
	attached *attachedClient
	w        *world
	id       int64
	// offline takes the network away. retired is set when another device may have replaced this one.
	offline, retired atomic.Bool

	mu     sync.Mutex
	player live.Mirror[bots.PlayerDataState]
	room   live.Mirror[bots.StateState]
	// The game of package cash fills these mirrors instead.
	wallet    live.Mirror[cashbots.WalletState]
	table     live.Mirror[cashbots.StateState]
	playsCash bool
}

// playerCalls are the requests to the player that both kinds of client have.
type playerCalls interface {
	Play(ctx context.Context, queue string) error
	Private(ctx context.Context, kind, mode string) error
	Challenge(ctx context.Context, kind, key string, other int64) error
	Look(ctx context.Context, kind, key string) error
	Leave(ctx context.Context) error
	SendIdle() error
	CreateParty(ctx context.Context) (string, error)
	JoinParty(ctx context.Context, code string) error
	LeaveParty(ctx context.Context) error
	RemoveFromParty(ctx context.Context, member int32) error
}

// A screen is what a client shows.
type screen struct {
	at                 troupe.Ref
	searching, playing bool
	party              string
	members            map[string]int32 // PartyMember.ID by name

	opening, steps int64
	hasHand, over  bool

	paused      bool
	code        string
	gold, chips int64
}

// login connects a new client, also through an outage.
func (w *world) login(id int64) (*device, error) {
	d := &device{w: w, id: id}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	var err error
	d.session, err = client.Dial(ctx, client.Config{
		Device: fmt.Sprint("device", w.ledger.Draw()), Login: w.Login(gate.Claims{Player: playerRef(id)}),
		OnPush: d.onPush, OnState: d.onState, Dial: d.dial,
	})
	if err != nil {
		return nil, err
	}
	d.playerCalls = bots.NewPlayerClient(d.session)
	return d, nil
}

func (d *device) dial(ctx context.Context, addr string) (net.Conn, error) {
	if d.offline.Load() {
		return nil, errors.New("no network")
	}
	return d.w.Connect(ctx, addr)
}

func (d *device) onPush(push client.Push) {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, playerErr := d.player.Take(push.Event, push.Data)
	_, roomErr := d.room.Take(push.Event, push.Data)
	isWallet, walletErr := d.wallet.Take(push.Event, push.Data)
	_, tableErr := d.table.Take(push.Event, push.Data)
	d.playsCash = d.playsCash || isWallet
	assert.NoError(d.w.t, errors.Join(playerErr, roomErr, walletErr, tableErr))
	for key, hand := range d.room.State.Hands {
		if key != d.id || hand.Owner != d.id {
			d.w.ledger.fail("RM6: player %d sees the hand of player %d under the key %d", d.id, hand.Owner, key)
		}
	}
}

func (d *device) onState(e client.Event) {
	l := d.w.ledger
	l.with(func() {
		l.log("the client of player %d reports %v %v", d.id, e.State, e.Err)
		online := &l.player(d.id).online
		switch {
		case d.retired.Load() || e.State == client.Lossy || e.State == client.Reload:
		case slices.Contains([]client.State{client.Connected, client.Resumed}, e.State):
			online.begin()
		default:
			online.end()
		}
	})
}

func (d *device) screen() screen {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.attached != nil {
		return d.attached.screenLocked()
	}
	if d.playsCash {
		return d.cashScreen()
	}
	at, state := &d.player.State.At, &d.room.State
	s := screen{searching: at.Searching, playing: at.Playing, party: at.Party.Code, members: map[string]int32{}}
	if at.Room != "" {
		s.at = troupe.Name(at.Kind, at.Room)
	}
	if state.Room.Key == at.Room { // as docs/guides/rooms/first-room.md tells clients
		s.opening, s.steps, s.hasHand, s.over = state.Opening, state.Steps, len(state.Hands) > 0, state.Room.Over
	}
	for _, m := range at.Party.Members {
		s.members[m.Name] = m.ID
	}
	return s
}

func (d *device) cashScreen() screen {
	at, info := &d.wallet.State.At, &d.table.State.Room
	s := screen{searching: at.Searching, playing: at.Playing, party: at.Party.Code, paused: at.Paused, code: at.Code, gold: d.wallet.State.Gold}
	if at.Room != "" {
		s.at = troupe.Name(at.Kind, at.Room)
	}
	if at.Playing && info.Key == at.Room && int(at.Seat) < len(info.Members) {
		s.chips = info.Members[at.Seat].Stake
	}
	return s
}

// retire ends the time in which the ledger counts this device as online.
func (d *device) retire() {
	d.retired.Store(true)
	if d.attached != nil {
		d.attached.end() // or else it would replace the next device
	}
	l := d.w.ledger
	l.with(func() { l.player(d.id).online.end() })
}

func (d *device) disconnect() {
	d.offline.Store(true)
	if d.attached == nil {
		d.session.Break()
		return
	}
	d.onState(client.Event{State: client.Ended})
	d.attached.cut()
}

func (d *device) reconnect() {
	d.offline.Store(false)
	if d.attached == nil {
		d.session.NetworkChanged()
	}
}

// close ends the client, with or without a goodbye.
func (d *device) close(goodbye bool) {
	if d.attached != nil {
		d.offline.Store(!goodbye)
		d.retire()
		return
	}
	d.retire()
	if !goodbye {
		d.disconnect()
		time.Sleep(time.Millisecond)
	}
	_ = d.session.Close() // it fails if the server has ended the session
}

func (d *device) commands(kind string) seatCommands {
	switch {
	case d.attached != nil:
		return attachedSeat{d.attached, kind}
	case kind == "race":
		return bots.NewRaceClient(d.session)
	}
	return bots.NewTableClient(d.session)
}

func (d *device) bump(ctx context.Context) error {
	if d.attached != nil {
		return d.attached.do(ctx, "bump", Request{})
	}
	return bots.NewRaceClient(d.session).Bump(ctx)
}
