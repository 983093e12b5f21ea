// SPDX-License-Identifier: MIT

// Package testgame is the game that the tests of accounts play.
package testgame

import (
	"context"
	"errors"
	"math"
	"strings"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Faults makes the handler Erase misbehave. Provide it to the nodes.
type Faults struct{ Fail, Keep, Hang atomic.Int64 } // each is the ID of a player

// Data is a player's document.
type Data struct {
	Gold   int64  `orm:"history"`
	Name   string `orm:"history"`
	Story  string
	Best   float64
	PIN    string `troupe:",secret"`
	Outbox orm.Outbox
}

// Player is a character.
type Player struct {
	troupe.Actor
	doc    orm.Doc[Data]
	client gate.Presence
}

// OnActivate implements troupe.Activator.
func (p *Player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

// TroupeMethods implements troupe.Dispatcher.
func (*Player) TroupeMethods() []troupe.AnyMethod { return methods }

type (
	none        = struct{}
	gold        struct{ Gold int64 }
	text        struct{ Text string }
	sessionArgs struct{ Event gate.SessionEvent }
	frameArgs   struct{ Frame gate.Frame }
)

func handler[A, R any](info troupe.MethodInfo, f func(ctx context.Context, p *Player, args *A, reply *R) error) *troupe.Method[A, R] {
	return &troupe.Method[A, R]{MethodInfo: info, Invoke: func(ctx context.Context, self any, args *A, reply *R) error {
		return f(ctx, self.(*Player), args, reply)
	}}
}

var remind = handler(troupe.MethodInfo{Name: "Remind", Number: 5, Durable: true}, func(_ context.Context, p *Player, args *text, _ *none) error {
	p.doc.Data.Story = args.Text
	return nil
})

var methods = []troupe.AnyMethod{
	handler(troupe.MethodInfo{Name: "Earn", Number: 1, Access: troupe.AccessClient}, func(ctx context.Context, p *Player, _ *none, reply *gold) error {
		p.doc.Data.Gold++
		reply.Gold = p.doc.Data.Gold
		return p.doc.Save(ctx)
	}),
	handler(troupe.MethodInfo{Name: "Session", Number: 2}, func(_ context.Context, p *Player, args *sessionArgs, _ *none) error {
		return p.client.Handle(p, args.Event)
	}),
	handler(troupe.MethodInfo{Name: "Erase", Number: 3}, func(ctx context.Context, p *Player, _, _ *none) error {
		if f, ok := troupe.Service[*Faults](p); ok && p.ID() != 0 {
			switch p.ID() {
			case f.Fail.Load():
				return errors.New("the guild is unreachable")
			case f.Keep.Load():
				return nil
			case f.Hang.Load():
				<-ctx.Done()
				return ctx.Err()
			}
		}
		return p.doc.Delete(ctx)
	}),
	// Introduce copies the account's name and address into the document, its history and a reminder.
	handler(troupe.MethodInfo{Name: "Introduce", Number: 4}, func(ctx context.Context, p *Player, _, _ *none) error {
		accounts, _ := troupe.Service[*account.Accounts](p)
		a, err := accounts.ByPlayer(ctx, p.Ref())
		if err != nil {
			return err
		}
		d := &p.doc.Data
		d.Name, d.Story, d.Best, d.PIN = a.Name, strings.Repeat("long ", 1000)+"end", math.Inf(1), "the secret PIN"
		self := troupe.HandleOf(p, p.Ref())
		return errors.Join(troupe.PostDurable(self, remind, time.Now().Add(1000*time.Hour), text{a.Email}),
			troupe.PostDurable(self, remind, time.Time{}, text{d.Story}), p.doc.Save(ctx))
	}),
	remind,
	handler(troupe.MethodInfo{Name: "Where", Number: 6, Access: troupe.AccessClient}, func(_ context.Context, p *Player, _ *none, reply *text) error {
		reply.Text = p.Node().Name()
		return nil
	}),
	handler(troupe.MethodInfo{Name: "Frame", Number: 7}, func(context.Context, *Player, *frameArgs, *none) error { return nil }),
}

// Server returns the game with cheap password hashes, unless cfg has a cost.
func Server(cfg account.Config) server.Config {
	if cfg.HashKiB == 0 {
		cfg.HashKiB, cfg.HashPasses = 8, 1
	}
	return server.Config{
		Name:      "test",
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player")},
		Documents: []*orm.Type{orm.Document[Data]("player")},
		Parts:     []server.Part{gate.Part(gate.PartConfig{}), account.Part(cfg)},
	}
}

// Earn adds 1 gold and returns the total, modulo 128.
func Earn(ctx context.Context, session *client.Client) (int, error) {
	reply, err := session.Call(ctx, 1, nil)
	if err != nil {
		return 0, err
	}
	return int(reply[1] & 127), nil
}

// Where returns the node of the player.
func Where(ctx context.Context, session *client.Client) (string, error) {
	reply, err := session.Call(ctx, 6, nil)
	if err != nil {
		return "", err
	}
	return string(reply[2:]), nil // after the tag and the length
}
