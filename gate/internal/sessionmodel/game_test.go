// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"context"
	"encoding/binary"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// The events of pushes. Their data is the ledger's time of the push.
const (
	fromPlayer = 1
	fromHerald = 2
)

// A style is how a player's actor finds its session after an activation.
type style int64

const (
	atFirstPush  style = iota
	atActivation       // as the owner of a live.View does
	fromDocument       // as examples/mmo does
	styles
)

func styleOf(player troupe.Ref) style { return style(player.ID) % styles }

type playerData struct{ Session gate.SessionRef }

type player struct {
	troupe.Actor
	doc    orm.Doc[playerData]
	client gate.Presence
	ledger *ledger
}

func (p *player) OnActivate(ctx context.Context) error {
	p.ledger, _ = troupe.Service[*ledger](p)
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	stored := p.doc.Data.Session
	switch style := styleOf(p.Ref()); {
	case style == atActivation:
		p.client.Find(p)
	case style == fromDocument && !stored.IsZero():
		return p.client.Handle(p, gate.SessionEvent{Change: gate.Alive, Session: stored})
	}
	return nil
}

func (p *player) Session(_ context.Context, e gate.SessionEvent) error {
	if err := p.ledger.plannedError(e); err != nil {
		return err
	}
	if err := p.client.Handle(p, e); err != nil {
		return err
	}
	p.doc.Data.Session = p.client.Session()
	p.ledger.noteEvent(p.Ref(), event{SessionEvent: e, ended: p.client.Ended(p, e), known: p.client.Session()})
	return nil
}

// Tell pushes n events. Like most games, it ignores the errors.
func (p *player) Tell(_ context.Context, n int) error {
	for range n {
		at := p.ledger.notePush(p.Ref(), 0)
		if p.ledger.attached.Load() {
			_ = messageIDs.Push(p, &p.client, wrapperspb.Int64(int64(at)))
			continue
		}
		_ = p.client.Push(p, fromPlayer, binary.AppendUvarint(nil, uint64(at)))
	}
	return nil
}

func (p *player) Fail(context.Context) error { panic("a bug") }

func (p *player) TellAndFail(ctx context.Context) error {
	if err := p.Tell(ctx, 1); err != nil {
		return err
	}
	return p.Fail(ctx)
}

func (p *player) Where(context.Context) (string, error) { return p.Node().Name(), nil }

// A herald pushes through the SessionRef of a login, which it never updates.
type herald struct{ troupe.Actor }

func (h *herald) Announce(_ context.Context, to troupe.Ref, session gate.SessionRef) error {
	l, _ := troupe.Service[*ledger](h)
	if l.attached.Load() {
		_ = messageIDs.Push(h, session, wrapperspb.UInt64(uint64(l.notePush(to, session.ID))))
		return nil
	}
	_ = session.Push(h, fromHerald, binary.AppendUvarint(nil, uint64(l.notePush(to, session.ID))))
	return nil
}

func (h *herald) Where(context.Context) (string, error) { return h.Node().Name(), nil }

func assembly(l *ledger) server.Config {
	movable := troupe.PlaceBy(troupe.PlaceLocal)
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[player]("player", movable), troupe.Virtual[herald]("herald", movable)},
		Documents: []*orm.Type{orm.Document[playerData]("player")},
		Parts: []server.Part{gate.Part(gate.PartConfig{}), {Name: "ledger", Setup: func(_ context.Context, s *server.Server) error {
			troupe.Provide(s.Node(), l)
			return nil
		}, Start: func(_ context.Context, s *server.Server) error {
			g, _ := server.Shared[*gate.Gate](s)
			troupe.Provide(s.Node(), g)
			return nil
		}}},
	}
}
