// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	kind = "mailbox"
	// stuckKind has the receivers of the backlog, which cannot be activated.
	stuckKind = "stuck"
)

type mailboxData struct {
	Received int64
	Outbox   orm.Outbox
}

// mailbox sends or receives durable messages.
type mailbox struct {
	troupe.Actor
	doc orm.Doc[mailboxData]
}

func (m *mailbox) OnActivate(ctx context.Context) error {
	if m.Ref().Kind == stuckKind {
		return errors.New("stuck on purpose")
	}
	return m.doc.Load(ctx, m)
}

func (*mailbox) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{send, receive} }

// sendArgs has the receiver of each message.
type sendArgs struct{ To []troupe.Ref }

// send saves messages until the outbox is full, and returns their number.
var send = &troupe.Method[sendArgs, int]{
	MethodInfo: troupe.MethodInfo{Name: "Send", Number: 1},
	Invoke: func(ctx context.Context, self any, args *sendArgs, sent *int) error {
		m := self.(*mailbox)
		for _, to := range args.To {
			err := troupe.PostDurable(troupe.HandleOf(m, to), receive, time.Time{}, receiveArgs{time.Now().UnixNano()})
			if errors.Is(err, troupe.ErrOutboxFull) {
				break
			}
			if err != nil {
				return err
			}
			*sent++
		}
		return m.doc.Save(ctx)
	},
}

type receiveArgs struct{ SentNanos int64 }

var receive = &troupe.Method[receiveArgs, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "Receive", Number: 2, Durable: true},
	Invoke: func(_ context.Context, self any, args *receiveArgs, _ *struct{}) error {
		m := self.(*mailbox)
		m.doc.Data.Received++
		l, _ := troupe.Service[*load](m)
		l.record(time.Since(time.Unix(0, args.SentNanos)))
		return nil
	},
}
