// SPDX-License-Identifier: MIT

// The game's own protocol, for attached clients. They get the whole wallet and the whole room.Info after each change.

package cash

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
)

// A Request has the arguments of all routes.
type Request struct {
	Way, Target    string
	Player, Amount int64
	Delay          time.Duration
	BySeatNumber   bool
}

func handle(route string, handler func(p *Player, ctx context.Context, q *Request) error) gate.Handler[*Player] {
	return gate.HandleRoute(route, func(p *Player, ctx context.Context, q *Request) (struct{}, error) {
		return struct{}{}, handler(p, ctx, q)
	})
}

var router = gate.NewCodecRouter(gate.JSON,
	handle("sit", func(p *Player, ctx context.Context, q *Request) error { return p.Sit(ctx, q.Way, q.Target) }),
	handle("leave", func(p *Player, ctx context.Context, _ *Request) error { return p.Leave(ctx) }),
	handle("leaveParty", func(p *Player, ctx context.Context, _ *Request) error { return p.LeaveParty(ctx) }),
	handle("joinParty", func(p *Player, ctx context.Context, q *Request) error { return p.JoinParty(ctx, q.Target) }),
	handle("buy", func(p *Player, ctx context.Context, q *Request) error { return p.BuyChips(ctx, q.Amount) }),
	handle("buyLate", func(p *Player, ctx context.Context, q *Request) error { return p.BuyLate(ctx, q.Amount, q.Delay) }),
	handle("wagerLate", func(p *Player, ctx context.Context, q *Request) error {
		return p.WagerLate(ctx, q.Amount, q.Delay, q.BySeatNumber)
	}),
	handle("wager", func(p *Player, ctx context.Context, q *Request) error {
		return TableOfSeat(p).Wager(ctx, q.Player, q.Amount)
	}),
	handle("sendWager", func(p *Player, _ context.Context, q *Request) error {
		return TableOfSeat(p).SendWager(q.Player, q.Amount)
	}),
	handle("score", func(p *Player, ctx context.Context, q *Request) error {
		return TableOfSeat(p).Score(ctx, q.Player, q.Amount)
	}),
	handle("sendScore", func(p *Player, _ context.Context, q *Request) error {
		return TableOfSeat(p).SendScore(q.Player, q.Amount)
	}),
	handle("takeBack", func(p *Player, ctx context.Context, q *Request) error { return TableOfSeat(p).TakeBack(ctx, q.Player) }),
	handle("fumble", func(p *Player, ctx context.Context, _ *Request) error { return TableOfSeat(p).Fumble(ctx) }),
	handle("ban", func(p *Player, ctx context.Context, _ *Request) error { return TableOfSeat(p).BanNext(ctx) }),
	handle("admit", func(p *Player, ctx context.Context, q *Request) error {
		return TableOfSeat(p).Admit(ctx, int32(q.Amount))
	}),
	gate.HandleRoute("createParty", func(p *Player, ctx context.Context, _ *Request) (string, error) { return p.CreateParty(ctx) }),
	gate.HandleRoute("tables", func(p *Player, ctx context.Context, _ *Request) ([]room.Listing, error) { return p.Tables(ctx) }),
)

// Frame receives the requests of an attached client.
func (p *Player) Frame(ctx context.Context, f gate.Frame) error {
	return router.Dispatch(ctx, p, &p.Client, f)
}

// Session sends the wallet whenever an attached client may lack it.
func (p *Player) Session(ctx context.Context, e gate.SessionEvent) error {
	err := p.Player.Session(ctx, e)
	needsWallet := !p.hasSentWallet || e.Change.Renews()
	isAttached := p.speaksOwnProtocol && p.Client.Online()
	if err == nil && isAttached && needsWallet {
		p.hasSentWallet = true
		p.pushWallet(nil)
	}
	return err
}

func (p *Player) pushWallet([]live.Update) {
	_ = gate.JSON.Push(p, &p.Client, "wallet", Wallet{At: p.Doc.Data.At, Gold: p.Doc.Data.Gold}) // the session may have ended
}

func (a *audit) show(_ room.Seat, client room.Audience) {
	_ = gate.JSON.Push(a.room, client, "info", a.state.Room) // it fails only for a large message
}

func (a *audit) pushInfo([]live.Update) {
	_ = gate.JSON.Push(a.room, a.room, "info", a.state.Room) // it fails only for a large message
}
