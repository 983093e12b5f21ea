// SPDX-License-Identifier: MIT

package player

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/examples/studio/bag"
	"github.com/troupe-go/troupe/examples/studio/protocol"
	"github.com/troupe-go/troupe/examples/studio/social"
	"github.com/troupe-go/troupe/gate"
)

var ids gate.MessageIDs = protocol.ID

var router = gate.NewRouter(ids,
	gate.HandleModule(func(p *Player) *bag.Module { return &p.bag }, bag.Handlers...),
	gate.HandleModule(func(p *Player) *social.Module { return &p.social }, social.Handlers...),
	gate.Handle((*Player).sit), gate.Handle((*Player).roll), gate.Handle((*Player).stand),
)

// Frame receives the messages of the client, in order.
func (p *Player) Frame(ctx context.Context, f gate.Frame) error {
	return router.Dispatch(ctx, p, &p.Client, f)
}

// Session receives logins and logouts. A new login ends the previous session.
func (p *Player) Session(ctx context.Context, e gate.SessionEvent) error {
	err := p.Player.Session(ctx, e) // without rooms: p.Client.Handle(p, e)
	needsState := !p.hasSentState || e.Change == gate.Opened || e.Change == gate.Missed
	if err == nil && needsState && p.Client.Online() {
		p.hasSentState = true
		p.bag.PushAll()
	}
	return err
}

// push encodes m at once, so m may be a part of a document.
func (p *Player) push(m proto.Message) {
	if err := ids.Push(p, &p.Client, m); err != nil {
		p.Logger().Warn("player: push failed", "err", err)
	}
}
