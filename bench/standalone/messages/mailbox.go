// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const kind = "mailbox"

type mailboxData struct {
	Received int64
	Outbox   orm.Outbox
}

// mailbox sends or receives durable messages.
type mailbox struct {
	troupe.Actor
	doc orm.Doc[mailboxData]
}

func (m *mailbox) OnActivate(ctx context.Context) error { return m.doc.Load(ctx, m) }

func (*mailbox) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{send, receive} }

type sendArgs struct{ To int64 }

// send saves one message.
var send = &troupe.Method[sendArgs, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "Send", Number: 1},
	Invoke: func(ctx context.Context, self any, args *sendArgs, _ *struct{}) error {
		m := self.(*mailbox)
		err := troupe.PostDurable(troupe.HandleOf(m, troupe.ID(kind, args.To)), receive, time.Time{}, receiveArgs{time.Now().UnixNano()})
		if err != nil {
			return err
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
