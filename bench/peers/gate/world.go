// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/binary"
	"flag"
	"log/slog"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

//go:generate go tool troupe gen

// character is what a player's client calls.
type character struct {
	troupe.Actor
	client gate.Presence
	rooms  bool
}

// OnActivate looks whether there are rooms.
func (c *character) OnActivate(context.Context) error {
	state, _ := troupe.Service[stateBytes](c)
	c.rooms = state > 0
	return nil
}

// Session follows the client's connection.
func (c *character) Session(_ context.Context, e gate.SessionEvent) error {
	before := c.client.Session()
	if err := c.client.Handle(c, e); err != nil {
		return err
	}
	if now := c.client.Session(); c.rooms && now != before && !now.IsZero() {
		return roomOf(c, c.ID()/roomSize).SendEnter(now)
	}
	return nil
}

// Echo returns what it gets.
//
//troupe:client
func (c *character) Echo(_ context.Context, data []byte) ([]byte, error) { return data, nil }

// Input changes the room's state.
//
//troupe:client
func (c *character) Input(_ context.Context, stamp int64) error {
	return roomOf(c, c.ID()/roomSize).SendInput(c.ID()%roomSize, stamp)
}

// room tells its players its state.
type room struct {
	troupe.Actor
	players gate.Group
	state   []byte
}

// OnActivate makes the state.
func (r *room) OnActivate(context.Context) error {
	size, _ := troupe.Service[stateBytes](r)
	r.state = make([]byte, size)
	return nil
}

// Enter adds a player.
func (r *room) Enter(_ context.Context, s gate.SessionRef) error {
	if r.players.Len() == 0 {
		if _, err := r.Every(beat, r.tick); err != nil {
			return err
		}
	}
	r.players.Add(s)
	return nil
}

// Input notes a player's newest input.
func (r *room) Input(_ context.Context, slot, stamp int64) error {
	binary.BigEndian.PutUint64(r.state[8*slot:], uint64(stamp))
	return nil
}

func (r *room) tick(context.Context) { _ = r.players.PushVolatile(r, 1, slices.Clone(r.state)) }

// keys sign the login tokens, in both processes.
func keys() *gate.Keys {
	return &gate.Keys{Active: "bench", Secrets: map[string][]byte{"bench": make([]byte, 32)}}
}

// serveTroupe is a node with a gate. Limits per address are off, because all clients come
// from one.
func serveTroupe(ctx context.Context, args []string, ready func(string)) error {
	quiet := slog.New(slog.DiscardHandler)
	node, err := troupe.New(troupe.Config{Name: "gate", Logger: quiet})
	if err != nil {
		return err
	}
	troupe.Provide(node, stateOf(args))
	if err := node.Register(troupe.Virtual[character]("character"), troupe.Virtual[room]("room")); err != nil {
		return err
	}
	cluster, err := gate.Join(node)
	if err != nil {
		return err
	}
	g, err := cluster.NewGate(gate.Config{Keys: keys(), TLS: tlsOf(args), Logger: quiet, Limits: gate.Limits{ConnsPerIP: -1, HandshakesPerIP: -1}})
	if err != nil {
		return err
	}
	if err := node.Start(ctx); err != nil {
		return err
	}
	l, err := listen(ctx, ready)
	if err != nil {
		return err
	}
	switch flag.Arg(0) {
	case "troupe websocket":
		return g.ServeWebSocket(l)
	case "attached tcp":
		return serveAttached(ctx, g, l)
	}
	return g.ServeTCP(l)
}
