// SPDX-License-Identifier: MIT

package letters

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Payment is what a letter carries. Number counts those of one sender to one receiver.
type Payment struct{ From, Number, Gold int64 }

// count is what an actor knows of others, by their numbers: letters sent, or taken in.
type count map[int64]int64

// follow notes a payment, and returns 1 if another one was expected.
func (c *count) follow(p Payment) int64 {
	if *c == nil {
		*c = make(count)
	}
	wrong := int64(0)
	if p.Number != (*c)[p.From]+1 {
		wrong = 1
	}
	(*c)[p.From] = p.Number
	return wrong
}

// add notes a payment to somebody.
func (c *count) add(to int64) {
	if *c == nil {
		*c = make(count)
	}
	(*c)[to]++
}

// payerData is the state of one who sends gold.
type payerData struct {
	Done     int64 // the driver's number of the last payment
	Gold     int64 // less than nothing: what it has paid, and has not got back
	Sent     count // to each purse
	Back     count // from each purse
	Wrong    int64 // letters that were not the next ones
	Asked    int64 // reminders
	Reminded int64
	Outbox   orm.Outbox
}

// payer sends gold.
type payer struct {
	troupe.Actor
	doc orm.Doc[payerData]
}

// OnActivate loads the payer.
func (p *payer) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

// How often something else happens, too.
const (
	remindEvery = 16 // payments: the payer reminds itself, a while later
	returnEvery = 8  // gold: the purse gives it back
	remindAfter = 3 * time.Second
)

// Pay is durable when it returns. The same number again is no second payment.
func (p *payer) Pay(ctx context.Context, number, to, gold int64) error {
	d := &p.doc.Data
	if number > d.Done {
		if number != d.Done+1 {
			return fmt.Errorf("payment %d of payer %d after %d: its state is gone", number, p.ID(), d.Done)
		}
		l := Payment{p.ID(), d.Sent[to] + 1, gold}
		if err := purseOf(p, to).DurableReceive(l); err != nil {
			return err
		}
		if number%remindEvery == 0 {
			if err := payerOf(p, p.ID()).At(time.Now().Add(remindAfter)).DurableRemind(number); err != nil {
				return err
			}
			d.Asked++
		}
		d.Sent.add(to)
		d.Gold -= gold
		d.Done = number
	}
	return p.doc.Save(ctx)
}

// Remind comes later.
//
//troupe:durable
func (p *payer) Remind(_ context.Context, _ int64) error {
	p.doc.Data.Reminded++
	return nil
}

// Returned takes gold back.
//
//troupe:durable
func (p *payer) Returned(_ context.Context, l Payment) error {
	d := &p.doc.Data
	d.Wrong += d.Back.follow(l)
	d.Gold += l.Gold
	return nil
}

// purseData is the state of one who receives gold.
type purseData struct {
	Gold   int64
	Taken  int64 // letters
	Seen   count // of each payer
	Sent   count // back to each payer
	Wrong  int64
	Outbox orm.Outbox
}

// purse receives gold.
type purse struct {
	troupe.Actor
	doc orm.Doc[purseData]
}

// OnActivate loads the purse.
func (p *purse) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

// Receive takes gold in, and gives some back.
//
//troupe:durable
func (p *purse) Receive(_ context.Context, l Payment) error {
	d := &p.doc.Data
	if l.Gold%returnEvery == 0 {
		back := Payment{p.ID(), d.Sent[l.From] + 1, l.Gold}
		if err := payerOf(p, l.From).DurableReturned(back); err != nil {
			return err
		}
		d.Sent.add(l.From)
		d.Gold -= l.Gold
	}
	d.Wrong += d.Seen.follow(l)
	d.Taken++
	d.Gold += l.Gold
	return nil
}
