// SPDX-License-Identifier: MIT

package roommodel

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/roommodel/cash"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
)

// TestModelWithAttachedClients is TestModel in which half of the logins are of attached clients.
func TestModelWithAttachedClients(t *testing.T) {
	eachSeed(t, 1, inMemory, func(m *model) {
		m.hasAttachedClients = true
		m.run()
		m.ledger.with(func() { assert.Positive(m.t, m.ledger.counts["changes for attached clients"]) })
	})
}

const heartbeatInterval = time.Second

// A packet is a line of JSON. The zero packet is a heartbeat, and a request without a Tag is one-way.
type packet struct {
	Route  string
	Tag    uint64
	Body   json.RawMessage
	Status *gate.StatusError
}

func (p packet) appendTo(b []byte) []byte {
	line, _ := json.Marshal(p) // Body is from package json
	return append(append(b, line...), '\n')
}

var framing = gate.Framing{
	Size: func(start []byte) int { return bytes.IndexByte(start, '\n') + 1 },
	Decode: func(line []byte) (gate.Frame, error) {
		var p packet
		err := json.Unmarshal(line, &p)
		return gate.Frame{Route: p.Route, Tag: p.Tag, Body: p.Body, OneWay: p.Tag == 0, Heartbeat: p.Route == ""}, err
	},
	Encode: func(b []byte, m gate.Frame) []byte {
		return packet{Route: m.Route, Tag: m.Tag, Body: m.Body}.appendTo(b)
	},
	Failed: func(b []byte, request gate.Frame, status *gate.StatusError) []byte {
		return packet{Tag: request.Tag, Status: status}.appendTo(b)
	},
	HeartbeatInterval: heartbeatInterval,
	RequestTimeout:    callTimeout / 2,
}

var errNotConnected = errors.New("the attached client is not connected")

// An attachedClient logs in again whenever its connection ends. The lock of its device guards the fields from conn on.
type attachedClient struct {
	*device
	stop  context.CancelFunc
	ended chan struct{}

	conn     net.Conn // nil between two connections
	lastTag  uint64
	waiting  map[uint64]chan packet
	at       room.State
	pictures map[string]Picture // by the key of the room
	// The game of package cash fills these instead of at and pictures.
	purse *cash.Wallet
	infos map[string]room.Info
}

// attach is login for an attached client.
func (w *world) attach(id int64) (*device, error) {
	ctx, stop := context.WithCancel(context.Background())
	d := &device{w: w, id: id}
	c := &attachedClient{device: d, stop: stop, ended: make(chan struct{})}
	d.playerCalls, d.attached = c, c
	connected := make(chan struct{})
	go c.run(ctx, sync.OnceFunc(func() { close(connected) }))
	select {
	case <-connected:
		return d, nil
	case <-time.After(3 * time.Minute):
		c.end()
		return nil, errNotConnected
	}
}

// end returns when the client makes no further login.
func (c *attachedClient) end() {
	c.stop()
	<-c.ended
}

// cut makes the client give up its connection.
func (c *attachedClient) cut() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != nil {
		c.conn.SetReadDeadline(time.Now())
	}
}

func (c *attachedClient) run(ctx context.Context, connected func()) {
	defer close(c.ended)
	for attempt := int(c.id); ctx.Err() == nil; attempt++ {
		if conn := c.connect(ctx, attempt%c.w.Size()); conn != nil {
			c.setConn(conn)
			c.onState(client.Event{State: client.Connected})
			connected()
			c.converse(ctx, conn)
			c.setConn(nil)
			c.onState(client.Event{State: client.Ended})
		}
		select {
		case <-ctx.Done():
		case <-time.After(200 * time.Millisecond):
		}
	}
}

func (c *attachedClient) connect(ctx context.Context, node int) net.Conn {
	running := c.w.Server(node)
	if running == nil || c.offline.Load() {
		return nil
	}
	g, hasGate := server.Shared[*gate.Gate](running)
	near, far := memory.Pipe()
	if !hasGate || g.Attach(ctx, far, gate.Identity{Player: playerRef(c.id)}, framing) != nil {
		near.Close()
		return nil
	}
	return near
}

func (c *attachedClient) setConn(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, response := range c.waiting {
		close(response)
	}
	c.conn, c.waiting, c.at, c.pictures = conn, map[uint64]chan packet{}, room.State{}, map[string]Picture{}
	c.purse, c.infos = nil, map[string]room.Info{}
}

// converse reads until the connection or the network ends. Without a network, the gate does not see the end.
func (c *attachedClient) converse(ctx context.Context, conn net.Conn) {
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		decoder := json.NewDecoder(conn)
		for p := (packet{}); decoder.Decode(&p) == nil; p = (packet{}) {
			c.receive(p)
		}
	}()
	for isOpen := true; isOpen && !c.offline.Load(); {
		select {
		case <-closed:
			isOpen = false
		case <-ctx.Done():
			isOpen = false
		case <-time.After(heartbeatInterval):
			conn.Write(packet{}.appendTo(nil))
		}
	}
	conn.SetReadDeadline(time.Now())
	<-closed
	if !c.offline.Load() {
		conn.Close()
	}
}

func (c *attachedClient) receive(p packet) {
	c.mu.Lock()
	defer c.mu.Unlock()
	l := c.w.ledger
	switch {
	case p.Tag != 0:
		c.waiting[p.Tag] <- p
		delete(c.waiting, p.Tag)
	case p.Route == "player":
		c.at = room.State{}
		assert.NoError(c.w.t, json.Unmarshal(p.Body, &c.at))
	case p.Route == "wallet":
		c.purse = new(cash.Wallet)
		assert.NoError(c.w.t, json.Unmarshal(p.Body, c.purse))
	case p.Route == "info":
		var info room.Info
		assert.NoError(c.w.t, json.Unmarshal(p.Body, &info))
		c.infos[info.Key] = info
	case p.Route == "moved":
		if p.Body[0] == '-' {
			l.fail("RM3: player %d gets the message of the refused move %s", c.id, p.Body)
		}
	default:
		var sent Picture
		assert.NoError(c.w.t, json.Unmarshal(p.Body, &sent))
		c.apply(p.Route, sent)
	}
}

// apply counts the steps itself, so that a lost message shows on its screen.
func (c *attachedClient) apply(route string, sent Picture) {
	l, shown := c.w.ledger, c.pictures[sent.Key]
	switch {
	case sent.Hand.Owner != 0 && sent.Hand.Owner != c.id:
		l.fail("RM6: player %d sees the hand of player %d", c.id, sent.Hand.Owner)
	case route == "room":
		shown = sent
	case sent.Instance != shown.Instance: // a snapshot follows
	case route == "over":
		shown.Over = true
	case sent.Steps <= shown.Steps:
		l.fail("RM6: player %d gets step %d of %s after step %d", c.id, sent.Steps, sent.Key, shown.Steps)
	default:
		shown.Steps++
		l.with(func() { l.counts["changes for attached clients"]++ })
	}
	c.pictures[sent.Key] = shown
}

// screenLocked is device.screen.
func (c *attachedClient) screenLocked() screen {
	if c.purse != nil {
		return c.cashScreenLocked()
	}
	at, shown := &c.at, c.pictures[c.at.Room]
	s := screen{
		searching: at.Searching, playing: at.Playing, party: at.Party.Code, members: map[string]int32{},
		opening: shown.Opening, steps: int64(shown.Steps), hasHand: shown.Hand.Owner != 0, over: shown.Over,
	}
	if at.Room != "" {
		s.at = troupe.Name(at.Kind, at.Room)
	}
	for _, m := range at.Party.Members {
		s.members[m.Name] = m.ID
	}
	return s
}

// write sends a request. response is nil for a one-way request.
func (c *attachedClient) write(route string, q any, response chan packet) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn == nil || c.offline.Load() {
		return errNotConnected
	}
	body, err := json.Marshal(q)
	p := packet{Route: route, Body: body}
	if response != nil {
		c.lastTag++
		p.Tag, c.waiting[c.lastTag] = c.lastTag, response
	}
	_, failure := c.conn.Write(p.appendTo(nil))
	return errors.Join(err, failure)
}

func (c *attachedClient) call(ctx context.Context, route string, q any, reply any) error {
	response := make(chan packet, 1)
	if err := c.write(route, q, response); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case p, isReceived := <-response:
		switch {
		case !isReceived:
			return errNotConnected
		case p.Status != nil:
			return fmt.Errorf("%s: %w", route, &client.StatusError{Code: p.Status.Code, User: p.Status.User, Text: p.Status.Text})
		}
		return json.Unmarshal(p.Body, reply)
	}
}

func (c *attachedClient) do(ctx context.Context, route string, q any) error {
	return c.call(ctx, route, q, new(struct{}))
}

func (c *attachedClient) Play(ctx context.Context, queue string) error {
	return c.do(ctx, "play", Request{Kind: queue})
}

func (c *attachedClient) Private(ctx context.Context, kind, mode string) error {
	return c.do(ctx, "private", Request{Kind: kind, Text: mode})
}

func (c *attachedClient) Challenge(ctx context.Context, kind, key string, other int64) error {
	return c.do(ctx, "challenge", Request{Kind: kind, Text: key, Number: other})
}

func (c *attachedClient) Look(ctx context.Context, kind, key string) error {
	return c.do(ctx, "look", Request{Kind: kind, Text: key})
}

func (c *attachedClient) Leave(ctx context.Context) error { return c.do(ctx, "leave", Request{}) }

func (c *attachedClient) SendIdle() error { return c.write("idle", Request{}, nil) }

func (c *attachedClient) CreateParty(ctx context.Context) (code string, err error) {
	err = c.call(ctx, "createParty", Request{}, &code)
	return code, err
}

func (c *attachedClient) JoinParty(ctx context.Context, code string) error {
	return c.do(ctx, "joinParty", Request{Text: code})
}

func (c *attachedClient) LeaveParty(ctx context.Context) error {
	return c.do(ctx, "leaveParty", Request{})
}

func (c *attachedClient) RemoveFromParty(ctx context.Context, member int32) error {
	return c.do(ctx, "remove", Request{Index: member})
}

// attachedSeat implements seatCommands for a kind of room.
type attachedSeat struct {
	*attachedClient
	kind string
}

func (s attachedSeat) Step(ctx context.Context) error {
	return s.do(ctx, "step", Request{Kind: s.kind})
}

func (s attachedSeat) SendStep() error { return s.write("sendStep", Request{Kind: s.kind}, nil) }

func (s attachedSeat) SendCount(series int64, index int32) error {
	return s.write("count", Request{Kind: s.kind, Number: series, Index: index}, nil)
}

func (s attachedSeat) Move(ctx context.Context, number int64) (opening int64, err error) {
	err = s.call(ctx, "move", Request{Kind: s.kind, Number: number}, &opening)
	return opening, err
}
