// SPDX-License-Identifier: MIT

package player

import (
	"context"

	"github.com/troupe-go/troupe/examples/studio/dice"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/gate/room"
)

func (p *Player) sit(ctx context.Context, _ *pb.Sit) (*pb.Sat, error) {
	err := p.JoinOrOpen(ctx, "table", "")
	return &pb.Sat{Table: p.Doc.Data.At.Room}, err
}

func (p *Player) roll(ctx context.Context, q *pb.Roll) (*pb.Rolled, error) {
	return &pb.Rolled{}, dice.TableOfSeat(p).Roll(ctx, q.Opponent)
}

func (p *Player) stand(ctx context.Context, _ *pb.Stand) (*pb.Stood, error) {
	return &pb.Stood{}, p.Leave(ctx)
}

// buyIn is saved together with the seat.
func (p *Player) buyIn(context.Context, room.Entry) error {
	if err := p.bag.Pay(dice.BuyIn); err != nil {
		return err
	}
	return p.PayIn(dice.BuyIn)
}

// cashOut takes effect once for each seat.
func (p *Player) cashOut(_ context.Context, result room.Result[dice.Prize]) error {
	p.bag.Earn(result.Payout)
	return nil
}
