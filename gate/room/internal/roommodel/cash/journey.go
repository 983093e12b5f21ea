// SPDX-License-Identifier: MIT

package cash

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

// ChangeTable travels to the table of a key, or to another public table if key is empty. With isStored, the journey
// begins after the reply, as one that a result has started.
//
//troupe:client
func (p *Player) ChangeTable(ctx context.Context, key string, mayOpen, isStored bool) error {
	p.SkipLastRoom()
	travel := func(ctx context.Context) error {
		return p.Travel(ctx, room.Destination{Kind: "table", Key: key, Mode: "low", Open: mayOpen})
	}
	if isStored {
		return troupe.RunAtomic(ctx, p, travel)
	}
	return travel(ctx)
}
