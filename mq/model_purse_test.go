// SPDX-License-Identifier: MIT

// The game of the model of restores.

package mq

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const purseKind = "purse"

// gift is a durable message with gold. Its ID is unique, also among the gifts that a restore has rolled back.
type gift struct {
	ID       int
	From, To string
	Gold     int
	// Delay makes the gift a reminder.
	Delay time.Duration
	// PassTo, if set, makes the receiver pass the gold on, in a gift with the negative ID.
	PassTo string
}

func (g gift) passedOn() gift { return gift{ID: -g.ID, From: g.To, To: g.PassTo, Gold: g.Gold} }

type purseData struct {
	Gold      int
	Paid, Got []gift
	Outbox    orm.Outbox
}

// purse is an actor that starts without gold, and may go into debt.
type purse struct {
	troupe.Actor
	doc    orm.Doc[purseData]
	atStop *payment
	// receive is purseReceive, whose handler cannot refer to that variable.
	receive *troupe.Method[gift, nothing]
}

// payment is the order to send a gift.
type payment struct {
	Gift gift
	// Deletes makes the sender delete its document in the same save.
	Deletes bool
	// AtStop postpones the payment to OnDeactivate.
	AtStop bool
}

func (p *purse) OnActivate(ctx context.Context) error {
	p.receive = purseReceive
	return p.doc.Load(ctx, p)
}

func (p *purse) OnDeactivate(ctx context.Context) error {
	if p.atStop == nil {
		return nil
	}
	time.Sleep(time.Second) // during a stop, the reader ends first
	return p.pay(ctx, *p.atStop)
}

func (p *purse) pay(ctx context.Context, order payment) error {
	if err := p.post(order.Gift); err != nil {
		return err
	}
	if order.Deletes {
		return p.doc.Delete(ctx)
	}
	return p.doc.Save(ctx)
}

func (p *purse) post(g gift) error {
	err := troupe.PostDurable(troupe.HandleOf(p, troupe.Name(purseKind, g.To)), p.receive, time.Now().Add(g.Delay), g)
	if err != nil {
		return err
	}
	p.doc.Data.Gold -= g.Gold
	p.doc.Data.Paid = append(p.doc.Data.Paid, g)
	return nil
}

var pursePay = &troupe.Method[payment, nothing]{
	Name: "Pay", Number: 1,
	Invoke: func(ctx context.Context, self any, order *payment, _ *nothing) error {
		p := self.(*purse)
		if order.AtStop {
			p.atStop = new(*order)
			return nil
		}
		return p.pay(ctx, *order)
	},
}

var errPurseBug = errors.New("the purse has a bug")

var purseReceive = &troupe.Method[gift, nothing]{
	Name: "Receive", Number: 2, Durable: true, ArgNames: []string{"id", "from", "to", "gold", "delay", "passTo"},
	Invoke: func(_ context.Context, self any, g *gift, _ *nothing) error {
		p := self.(*purse)
		w, _ := troupe.Service[*world](p)
		if w.faultOf(p.Key()) == handlerFails {
			return errPurseBug
		}
		if g.PassTo != "" {
			if err := p.post(g.passedOn()); err != nil {
				return err
			}
		}
		p.doc.Data.Gold += g.Gold
		p.doc.Data.Got = append(p.doc.Data.Got, *g)
		return nil
	},
}

func (*purse) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{pursePay, purseReceive} }
