// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go tool troupe gen

type senderData struct {
	Sent   int64
	Outbox orm.Outbox
}

// sender sends letters, and saves each.
type sender struct {
	troupe.Actor
	doc orm.Doc[senderData]
}

// OnActivate loads the sender.
func (s *sender) OnActivate(ctx context.Context) error { return s.doc.Load(ctx, s) }

// Send sends letters to the receiver of that number, one after the other, and saves each; 0: they
// are events. It returns how many there was room for.
func (s *sender) Send(ctx context.Context, to int64, letters int) (int, error) {
	for i := range letters {
		var err error
		if now := time.Now().UnixNano(); to == 0 {
			err = troupe.PublishDurable(s, "x", now)
		} else {
			err = receiverOf(s, to).DurableTake(now)
		}
		if errors.Is(err, troupe.ErrOutboxFull) {
			return i, nil
		}
		s.doc.Data.Sent++
		if err := errors.Join(err, s.doc.Save(ctx)); err != nil {
			return i, err
		}
	}
	return letters, nil
}

// SendTo is Send to one in trouble.
func (s *sender) SendTo(ctx context.Context, which string) error {
	var err error
	switch which {
	case "failing":
		err = brokenOf(s, 1).DurableFail()
	case "dead":
		err = brokenOf(s, 2).DurableFail()
	}
	return errors.Join(err, s.doc.Save(ctx))
}

type receiverData struct {
	Taken  int64
	Outbox orm.Outbox
}

// receiver takes letters in.
type receiver struct {
	troupe.Actor
	doc   orm.Doc[receiverData]
	tally *tally
}

// OnActivate loads the receiver.
func (r *receiver) OnActivate(ctx context.Context) error {
	r.tally, _ = troupe.Service[*tally](r)
	return r.doc.Load(ctx, r)
}

// Take takes a letter in that was sent at that time, in nanoseconds since 1970.
//
//troupe:durable
func (r *receiver) Take(_ context.Context, at int64) error {
	r.doc.Data.Taken++
	r.tally.add(r.ID(), time.Duration(time.Now().UnixNano()-at))
	return nil
}

type brokenData struct{ Outbox orm.Outbox }

// broken fails: number 1 at each letter, the others when they are activated.
type broken struct {
	troupe.Actor
	doc orm.Doc[brokenData]
}

var errBroken = errors.New("it is broken")

// OnActivate loads the actor, or fails.
func (b *broken) OnActivate(ctx context.Context) error {
	if b.ID() != 1 {
		return errBroken
	}
	return b.doc.Load(ctx, b)
}

// Fail fails.
//
//troupe:durable
func (b *broken) Fail(context.Context) error { return errBroken }
