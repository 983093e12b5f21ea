// SPDX-License-Identifier: MIT

// The game's own protocol, for attached clients. A room sends a snapshot, and then only its changes.

package roommodel

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
)

// OwnProtocol is a service that turns the messages for attached clients on.
type OwnProtocol struct{}

// A Request has the arguments of all routes.
type Request struct {
	Kind, Text string
	Number     int64
	Index      int32
}

// A Picture is what an attached client knows about a room.
type Picture struct {
	Key               string
	Instance, Opening int64
	Steps             int
	Over              bool
	Hand              Hand
}

// seatCommands are the commands that both kinds of room have.
type seatCommands interface {
	Step(ctx context.Context) error
	SendStep() error
	SendCount(series int64, index int32) error
	Move(ctx context.Context, number int64) (opening int64, err error)
}

func (p *Player) seat(kind string) seatCommands {
	if kind == "race" {
		return RaceOfSeat(p)
	}
	return TableOfSeat(p)
}

func handle(route string, handler func(p *Player, ctx context.Context, q *Request) error) gate.Handler[*Player] {
	return gate.HandleRoute(route, func(p *Player, ctx context.Context, q *Request) (struct{}, error) {
		return struct{}{}, handler(p, ctx, q)
	})
}

var router = gate.NewCodecRouter(gate.JSON,
	handle("play", func(p *Player, ctx context.Context, q *Request) error { return p.Play(ctx, q.Kind) }),
	handle("private", func(p *Player, ctx context.Context, q *Request) error { return p.Private(ctx, q.Kind, q.Text) }),
	handle("challenge", func(p *Player, ctx context.Context, q *Request) error {
		return p.Challenge(ctx, q.Kind, q.Text, q.Number)
	}),
	handle("look", func(p *Player, ctx context.Context, q *Request) error { return p.Look(ctx, q.Kind, q.Text) }),
	handle("leave", func(p *Player, ctx context.Context, _ *Request) error { return p.Leave(ctx) }),
	handle("idle", func(p *Player, ctx context.Context, _ *Request) error { return p.Idle(ctx) }),
	handle("joinParty", func(p *Player, ctx context.Context, q *Request) error { return p.JoinParty(ctx, q.Text) }),
	handle("leaveParty", func(p *Player, ctx context.Context, _ *Request) error { return p.LeaveParty(ctx) }),
	handle("remove", func(p *Player, ctx context.Context, q *Request) error { return p.RemoveFromParty(ctx, q.Index) }),
	handle("step", func(p *Player, ctx context.Context, q *Request) error { return p.seat(q.Kind).Step(ctx) }),
	handle("sendStep", func(p *Player, _ context.Context, q *Request) error { return p.seat(q.Kind).SendStep() }),
	handle("count", func(p *Player, _ context.Context, q *Request) error {
		return p.seat(q.Kind).SendCount(q.Number, q.Index)
	}),
	handle("bump", func(p *Player, ctx context.Context, _ *Request) error { return RaceOfSeat(p).Bump(ctx) }),
	gate.HandleRoute("createParty", func(p *Player, ctx context.Context, _ *Request) (string, error) { return p.CreateParty(ctx) }),
	gate.HandleRoute("move", func(p *Player, ctx context.Context, q *Request) (int64, error) {
		return p.seat(q.Kind).Move(ctx, q.Number)
	}),
)

// Frame receives the requests of an attached client.
func (p *Player) Frame(ctx context.Context, f gate.Frame) error {
	return router.Dispatch(ctx, p, &p.Client, f)
}

// Session sends the player's state whenever an attached client may lack it.
func (p *Player) Session(ctx context.Context, e gate.SessionEvent) error {
	isFromGate := e.Change != gate.Opened && e.Change != gate.Skipped
	if isFromGate && !p.Doc.Exists() { // unlike package account, the model does not end the sessions before an erasure
		p.Doc.Data.Created = false
	}
	err := p.Player.Session(ctx, e)
	needsState := !p.hasSentState || e.Change.Renews()
	if err == nil && needsState && p.Client.Online() {
		p.hasSentState = true
		p.pushState()
	}
	return err
}

func (p *Player) pushState() {
	if speaksOwnProtocol(p) {
		_ = gate.JSON.Push(p, &p.Client, "player", p.Doc.Data.At) // the session may have ended
	}
}

func speaksOwnProtocol(from troupe.Caller) bool {
	_, isOn := troupe.Service[OwnProtocol](from)
	return isOn
}

func (r rules) picture() Picture {
	d := &r.Doc.Data
	return Picture{Key: r.Ref().Name, Instance: d.Instance, Opening: d.Opening, Steps: d.Steps, Over: d.Finished}
}

func (r rules) show(seat room.Seat, client room.Audience) {
	picture := r.picture()
	picture.Hand = r.Doc.Data.Hands[r.PlayerAt(seat).ID]
	r.push(client, "room", picture)
}

func (r rules) push(to interface {
	Push(from troupe.Caller, event int32, data []byte) error
}, route string, message any,
) {
	if speaksOwnProtocol(r) {
		_ = gate.JSON.Push(r, to, route, message) // it fails only for a large message
	}
}
