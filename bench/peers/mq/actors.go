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

// Send sends letters to the receiver of that number, one after the other, and saves each.
// It returns how many there was room for.
func (s *sender) Send(ctx context.Context, to int64, letters int) (int, error) {
	for i := range letters {
		err := receiverOf(s, to).DurableTake(time.Now().UnixNano())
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

// Take counts a durable message. The argument, its send time, is only a payload.
//
//troupe:durable
func (r *receiver) Take(_ context.Context, at int64) error {
	r.doc.Data.Taken++
	r.tally.taken.Add(1)
	return nil
}
