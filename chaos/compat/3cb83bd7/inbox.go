// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// InboxData is the document of an inbox.
type InboxData struct {
	Mail   []string // in processing order
	Outbox orm.Outbox
}

// Inbox sends and receives durable messages.
type Inbox struct {
	troupe.Actor
	doc orm.Doc[InboxData]
}

// OnActivate loads the document.
func (i *Inbox) OnActivate(ctx context.Context) error { return i.doc.Load(ctx, i) }

// Write sends mail to another inbox.
func (i *Inbox) Write(ctx context.Context, to int64, text string) error {
	if err := InboxOf(i, to).DurableReceive(text); err != nil {
		return err
	}
	return i.doc.Save(ctx)
}

// Receive records mail. It is not idempotent, so a duplicate is visible.
//
//troupe:durable
func (i *Inbox) Receive(_ context.Context, text string) error {
	i.doc.Data.Mail = append(i.doc.Data.Mail, text)
	return nil
}

// Mail returns the received mail.
func (i *Inbox) Mail(context.Context) ([]string, error) { return slices.Clone(i.doc.Data.Mail), nil }
