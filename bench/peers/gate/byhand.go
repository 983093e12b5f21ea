// SPDX-License-Identifier: MIT

package main

import (
	"bufio"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/coder/websocket"
)

// What one would write without a library: a goroutine per player, a mutex per room, no sessions
// that survive a connection, no order numbers, no limits, and a room writes to one player after
// the other. The first byte of a message says what it is.
const (
	saysLogin = iota
	saysCall
	saysInput
	saysState
	saysBeat
)

// hall has the rooms of a server.
type hall struct {
	ctx   context.Context
	state stateBytes
	mu    sync.Mutex
	all   map[uint64]*byHand
}

// byHand is a room.
type byHand struct {
	mu      sync.Mutex
	state   []byte
	players []*guest
}

// guest is one client.
type guest struct {
	id    uint64
	room  *byHand
	write func(message []byte) error
}

func newHall(ctx context.Context, state stateBytes) *hall {
	return &hall{ctx: ctx, state: state, all: map[uint64]*byHand{}}
}

// handle acts on one message and answers on the goroutine that reads.
func (h *hall) handle(p *guest, message []byte) error {
	if len(message) == 0 {
		return errors.New("empty message")
	}
	switch message[0] {
	case saysLogin:
		id, ok := checkToken(message[1:])
		if !ok {
			return errors.New("bad token")
		}
		if p.id = id; h.state > 0 {
			h.enter(p)
		}
	case saysInput:
		p.room.mu.Lock()
		copy(p.room.state[1+8*(p.id%roomSize):], message[1:9])
		p.room.mu.Unlock()
		return nil
	}
	return p.write(message)
}

func (h *hall) enter(p *guest) {
	h.mu.Lock()
	r := h.all[p.id/roomSize]
	if r == nil {
		r = &byHand{state: make([]byte, 1+h.state)}
		r.state[0] = saysState
		h.all[p.id/roomSize] = r
		go r.run(h.ctx)
	}
	h.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	p.room = r
	r.players = append(r.players, p)
}

func (r *byHand) run(ctx context.Context) {
	tick := time.NewTicker(beat)
	defer tick.Stop()
	state := make([]byte, len(r.state))
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		r.mu.Lock()
		copy(state, r.state)
		players := r.players
		r.mu.Unlock()
		for _, p := range players {
			_ = p.write(state) // who is gone has no more messages
		}
	}
}

// listenByHand is listen, with TLS if the server has a certificate.
func listenByHand(ctx context.Context, args []string, ready func(string)) (net.Listener, error) {
	cfg := tlsOf(args)
	l, err := listen(ctx, ready)
	if err != nil || cfg == nil {
		return l, err
	}
	return tls.NewListener(l, cfg), nil
}

// serveTCP is the floor: messages with a length before them.
func serveTCP(ctx context.Context, args []string, ready func(string)) error {
	l, err := listenByHand(ctx, args, ready)
	if err != nil {
		return err
	}
	h := newHall(ctx, stateOf(args))
	for {
		c, err := l.Accept()
		if err != nil {
			return nil //nolint:nilerr // closed: the end
		}
		go h.serve(c)
	}
}

func (h *hall) serve(c net.Conn) {
	defer c.Close()
	p := &guest{write: func(message []byte) error {
		frame := binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(message)), uint32(len(message)))
		_, err := c.Write(append(frame, message...))
		return err
	}}
	r, buf := bufio.NewReaderSize(c, 256), make([]byte, 128)
	for {
		if _, err := io.ReadFull(r, buf[:4]); err != nil {
			return
		}
		n := binary.BigEndian.Uint32(buf)
		if n > uint32(len(buf)) {
			return
		}
		if _, err := io.ReadFull(r, buf[:n]); err != nil || h.handle(p, buf[:n]) != nil {
			return
		}
	}
}

// serveWebSocket does the same with a WebSocket library.
func serveWebSocket(ctx context.Context, args []string, ready func(string)) error {
	l, err := listenByHand(ctx, args, ready)
	if err != nil {
		return err
	}
	h := newHall(ctx, stateOf(args))
	server := &http.Server{ReadHeaderTimeout: time.Second, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, err := websocket.Accept(w, r, nil)
		if err != nil {
			return
		}
		defer func() { _ = c.CloseNow() }()
		ctx := context.Background()
		p := &guest{write: func(message []byte) error { return c.Write(ctx, websocket.MessageBinary, message) }}
		for {
			_, message, err := c.Read(ctx)
			if err != nil || h.handle(p, message) != nil {
				return
			}
		}
	})}
	_ = server.Serve(l)
	return nil
}

// Tokens name players to the contenders that have none of their own.

const secret = "for measuring and nothing else !"

func newToken(player int) []byte {
	b := binary.BigEndian.AppendUint64(nil, uint64(player))
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write(b)
	return mac.Sum(b)
}

func checkToken(token []byte) (player uint64, ok bool) {
	if len(token) != 8+sha256.Size {
		return 0, false
	}
	player = binary.BigEndian.Uint64(token)
	return player, hmac.Equal(token, newToken(int(player)))
}
