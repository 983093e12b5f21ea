// SPDX-License-Identifier: MIT

package cards

import (
	"context"

	"github.com/troupe-go/troupe/gate"
)

var router = gate.NewCodecRouter(gate.JSON,
	gate.HandleRoute("punch", func(p *Player, ctx context.Context, n *int32) (*int32, error) {
		return n, RingOfSeat(p).Punch(ctx, *n)
	}),
	gate.HandleRoute("sendPunch", func(p *Player, _ context.Context, n *int32) (*int32, error) {
		return n, RingOfSeat(p).SendPunch(*n)
	}),
	gate.HandleRoute("throw", func(p *Player, ctx context.Context, n *int32) (*int32, error) {
		return n, RingOfSeat(p).Throw(ctx, *n)
	}),
	gate.HandleRoute("search", func(p *Player, ctx context.Context, n *int32) (*int32, error) {
		return n, p.Search(ctx, "ring")
	}),
	gate.HandleRouteAtomic("atomicPlay", func(p *Player, ctx context.Context, n *int32) (*int32, error) {
		return n, p.PlayPrivately(ctx, "ring", "")
	}),
)

// Frame receives the requests of an attached client.
func (p *Player) Frame(ctx context.Context, f gate.Frame) error {
	return router.Dispatch(ctx, p, &p.Client, f)
}
