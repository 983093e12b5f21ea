// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
)

// A device is a client that writes to the ledger.
type device struct {
	*client.Client
	w       *world
	player  troupe.Ref
	name    string
	offline atomic.Bool
	// began and span are guarded by the ledger.
	began tick
	span  *span
}

// login connects a new client. It prefers the gate of the given node for its first session.
func (w *world) login(player troupe.Ref, name string, node int) *device {
	w.t.Helper()
	d := &device{w: w, player: player, name: name, span: new(span)}
	connected := make(chan struct{})
	markConnected := sync.OnceFunc(func() { close(connected) })
	onState := func(e client.Event) {
		d.onState(e)
		if e.State == client.Connected {
			markConnected()
		}
	}
	var preferred atomic.Bool
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var err error
	d.Client, err = client.Dial(ctx, client.Config{
		Device: name, OnPush: d.onPush, OnState: onState, Dial: d.dial,
		Login: func(ctx context.Context) (client.Ticket, error) {
			claims := gate.Claims{Player: player}
			if !preferred.Swap(true) {
				claims.Gate = nameOf(node)
			}
			w.ledger.record(player, name+" asks for a login", func(_ *history, at tick) { d.began = at })
			return w.Login(claims)(ctx)
		},
	})
	require.NoError(w.t, err)
	w.t.Cleanup(func() { _ = d.Close() })
	<-connected // Dial can return before OnState has run
	return d
}

func (d *device) dial(ctx context.Context, addr string) (net.Conn, error) {
	if d.offline.Load() {
		return nil, errors.New("no network")
	}
	return d.w.Connect(ctx, addr)
}

func (d *device) onPush(p client.Push) {
	if p.Event != fromPlayer && p.Event != fromHerald {
		return
	}
	sent, _ := binary.Uvarint(p.Data)
	d.w.ledger.record(d.player, fmt.Sprint(d.name, " receives ", sent), func(*history, tick) {
		d.span.received[p.Event] = append(d.span.received[p.Event], tick(sent))
	})
}

func (d *device) onState(e client.Event) {
	d.w.ledger.record(d.player, fmt.Sprint(d.name, " reports ", e.State, " ", e.Err), func(h *history, at tick) {
		switch e.State {
		case client.Connected:
			d.span = &span{
				device: d.name, session: h.lastOpened(d.name), began: d.began, connected: at, connectedTime: time.Now(),
				received: make(map[int32][]tick),
			}
			h.spans = append(h.spans, d.span)
		case client.Reload, client.Ended:
			d.span.over = true
		case client.Lossy:
			d.span.lossy = at
		default:
		}
	})
}

// disconnect takes the network away until reconnect.
func (d *device) disconnect() {
	d.w.ledger.record(d.player, d.name+" loses its network", nil)
	d.offline.Store(true)
	d.Break()
}

func (d *device) reconnect() {
	d.offline.Store(false)
	d.NetworkChanged()
}

// vanish ends the client without a goodbye.
func (d *device) vanish() {
	d.w.ledger.noteDeparture(d.player, d.name+" vanishes")
	d.disconnect()
	time.Sleep(time.Millisecond)
	_ = d.Close()
}

func (d *device) logout() {
	d.w.ledger.noteDeparture(d.player, d.name+" logs out")
	_ = d.Close()
}

// seen returns the number of pushes of the device's last session, and whether it has reported a loss in that session.
func (d *device) seen() (pushes int, lossy bool) {
	d.w.ledger.read(d.player, func(*history) {
		pushes, lossy = len(d.span.received[fromPlayer])+len(d.span.received[fromHerald]), d.span.lossy != 0
	})
	return pushes, lossy
}

// session returns the device's last session, as it was named at the login.
func (d *device) session() (s gate.SessionRef) {
	d.w.ledger.read(d.player, func(*history) { s = d.span.session })
	return s
}
