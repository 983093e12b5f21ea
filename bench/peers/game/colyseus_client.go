// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
)

// The first byte of the messages of Colyseus that the game uses.
const (
	colyseusJoin     = 10
	colyseusError    = 11
	colyseusData     = 13
	colyseusState    = 14
	colyseusPatch    = 15
	colyseusRequest  = 21
	colyseusResponse = 22
)

// An operation in a patch of a schema either selects an object, or has a field's number in its low bits.
const (
	schemaSwitchObject = 255
	schemaFieldMask    = 63
)

// colyseusPlayer is a minimal client. Its socket belongs to one room.
type colyseusPlayer struct {
	*socket
	addr, token string
	calls       byte
}

// signIn registers a guest unless the device has a token, and joins a hub, which sends the wallet.
func (colyseusServer) signIn(ctx context.Context, at site, d *device) (player, wallet, error) {
	web := newHTTP()
	defer web.CloseIdleConnections()
	if d.secret == "" {
		var guest struct {
			Token string
			User  struct{ ID int64 }
		}
		if err := post(ctx, web, "http://"+at.players()+"/auth/anonymous", "", struct{}{}, &guest); err != nil {
			return nil, wallet{}, err
		}
		d.secret, d.id = guest.Token, strconv.FormatInt(guest.User.ID, 10)
	}
	p := &colyseusPlayer{addr: at.players(), token: d.secret}
	if err := p.enter(ctx, web, "hub", struct{}{}, nil); err != nil {
		return nil, wallet{}, err
	}
	w, err := colyseusWallet(p.await(ctx))
	return p, w, err
}

// enter reserves a seat, connects, and waits until the room has accepted the player. onState is nil for a hub.
func (p *colyseusPlayer) enter(ctx context.Context, web *http.Client, room string, options any, onState func(*reader)) error {
	var seat struct{ ProcessID, RoomID, SessionID string }
	err := post(ctx, web, "http://"+p.addr+"/matchmake/joinOrCreate/"+room, "Bearer "+p.token, options, &seat)
	if err != nil {
		return err
	}
	url := fmt.Sprintf("ws://%s/%s/%s?sessionId=%s&_authToken=%s", p.addr, seat.ProcessID, seat.RoomID, seat.SessionID, p.token)
	p.socket, err = openSocket(ctx, url, func(s *socket, message []byte) { receiveColyseus(s, message, onState) })
	if err != nil {
		return err
	}
	_, err = p.await(ctx)
	return err
}

func receiveColyseus(s *socket, message []byte, onState func(*reader)) {
	r := &reader{message}
	switch r.byte() {
	case colyseusJoin:
		err := s.send([]byte{colyseusJoin})
		s.replies <- reply{err: err}
	case colyseusError:
		s.replies <- reply{err: fmt.Errorf("room error: %q", r.rest)}
	case colyseusData:
		r.packed() // the type of the message
		s.replies <- reply{data: r.rest}
	case colyseusResponse:
		r.index() // of the request
		status := r.byte()
		if status != 0 {
			s.replies <- reply{err: fmt.Errorf("status %d: %q", status, r.rest)}
			return
		}
		s.replies <- reply{data: r.rest}
	case colyseusState, colyseusPatch:
		if onState != nil {
			onState(r)
		}
	}
}

// request calls a handler of the room. arg is in MessagePack.
func (p *colyseusPlayer) request(ctx context.Context, name string, arg []byte) ([]byte, error) {
	p.calls = (p.calls + 1) % 128 // fits into one byte
	message := pack([]byte{colyseusRequest, p.calls}, name)
	return p.call(ctx, append(message, arg...))
}

func colyseusWallet(data []byte, err error) (wallet, error) {
	if err != nil {
		return wallet{}, err
	}
	w := unpackObject(data)
	return wallet{Gold: int64(w["gold"].(float64)), Swords: int64(w["sword"].(float64))}, nil
}

func (p *colyseusPlayer) echo(ctx context.Context, sent ping) (ping, error) {
	data, err := p.request(ctx, "echo", packObject(nil, "n", sent.N, "x", sent.X, "y", sent.Y, "text", sent.Text))
	if err != nil {
		return ping{}, err
	}
	got := unpackObject(data)
	return ping{
		N: int32(got["n"].(float64)), X: float32(got["x"].(float64)), Y: float32(got["y"].(float64)), Text: got["text"].(string),
	}, nil
}

func (p *colyseusPlayer) buy(ctx context.Context) (wallet, error) {
	return colyseusWallet(p.request(ctx, "buy", nil))
}

func (p *colyseusPlayer) trade(ctx context.Context, seller string) (wallet, error) {
	return colyseusWallet(p.request(ctx, "trade", pack(nil, seller)))
}

func (p *colyseusPlayer) join(ctx context.Context, room, _ int, see func(position)) error {
	return p.switchTo(ctx, "plaza", room, newPlazaMirror(see).apply)
}

// switchTo leaves the hub for a numbered room. onState gets the room's state and patches, one at a time.
func (p *colyseusPlayer) switchTo(ctx context.Context, name string, room int, onState func(*reader)) error {
	p.close()
	web := newHTTP()
	defer web.CloseIdleConnections()
	return p.enter(ctx, web, name, map[string]int{"number": room}, onState)
}

func (p *colyseusPlayer) move(to position) error { return p.sendPosition("move", to) }

func (p *colyseusPlayer) sendPosition(handler string, v position) error {
	message := pack([]byte{colyseusData}, handler)
	return p.send(packObject(message, "x", v.x, "y", v.y))
}

// plazaMirror decodes the schema of game/room: {tick: uint32, players: map of {x, y: float32}}.
// Objects are known by their references.
type plazaMirror struct {
	players int // the reference of the map
	avatars map[int]*[2]float32
	see     func(position)
}

func newPlazaMirror(see func(position)) *plazaMirror {
	return &plazaMirror{players: -1, avatars: map[int]*[2]float32{}, see: see}
}

func (m *plazaMirror) apply(r *reader) {
	const (
		opAdd     = 128
		opDelete  = 64
		root      = 0
		tickField = 0
	)
	object := root
	for len(r.rest) > 0 {
		op := r.byte()
		switch {
		case op == schemaSwitchObject:
			object = r.index()
		case object == root && op&schemaFieldMask == tickField:
			r.take(4)
		case object == root:
			m.players = r.index()
		case object == m.players:
			r.index() // of the entry
			if op&opAdd != 0 {
				r.packed() // the key
			}
			if op != opDelete {
				m.addAvatar(r.index())
			}
		default:
			m.avatars[object][op&schemaFieldMask] = r.float32()
		}
	}
	for _, avatar := range m.avatars {
		m.see(position{x: avatar[0], y: avatar[1]})
	}
}

func (m *plazaMirror) addAvatar(reference int) {
	if m.avatars[reference] == nil {
		m.avatars[reference] = new([2]float32)
	}
}
