// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"maps"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const maxMails = 100

var mailLifetime = 7 * 24 * time.Hour // the test shortens it

// Mail is a text with an attachment.
type Mail struct {
	From       int64
	Text       string
	Attachment Goods
}

// WriteMail takes the attachment from the player and sends the mail.
//
//troupe:client
func (p *Player) WriteMail(ctx context.Context, to int64, text string, attachment Goods) error {
	if len(text) > 1000 {
		return ErrInvalid
	}
	return p.pay(ctx, attachment, func() error {
		return InboxOf(p, to).DurableDeliver(Mail{p.ID(), text, attachment})
	})
}

// InboxData is the persistent state of an inbox.
type InboxData struct {
	Mails  map[int64]Mail
	LastID int64
	Outbox orm.Outbox
}

// Inbox holds the mail of the player with the same id.
type Inbox struct {
	troupe.Actor
	doc orm.Doc[InboxData]
}

// OnActivate loads the inbox.
func (b *Inbox) OnActivate(ctx context.Context) error { return b.doc.Load(ctx, b) }

// Deliver stores a mail. A full inbox returns the attachment to the sender.
//
//troupe:durable
func (b *Inbox) Deliver(_ context.Context, mail Mail) error {
	d := &b.doc.Data
	if len(d.Mails) >= maxMails {
		return PlayerOf(b, mail.From).DurableGrant(mail.Attachment)
	}
	id := d.LastID + 1
	if err := InboxOf(b, b.ID()).At(time.Now().Add(mailLifetime)).DurableExpire(id); err != nil {
		return err
	}
	if d.Mails == nil {
		d.Mails = map[int64]Mail{}
	}
	d.Mails[id], d.LastID = mail, id
	return nil
}

// List returns a copy of the mails, by id.
func (b *Inbox) List(context.Context) (map[int64]Mail, error) {
	return maps.Clone(b.doc.Data.Mails), nil
}

// Claim gives the attachment to the inbox's owner and deletes the mail.
func (b *Inbox) Claim(ctx context.Context, id int64) error {
	mail, ok := b.doc.Data.Mails[id]
	if !ok {
		return ErrNotFound
	}
	if err := PlayerOf(b, b.ID()).DurableGrant(mail.Attachment); err != nil {
		return err
	}
	InboxOf(b, b.ID()).WithdrawExpire(id)
	delete(b.doc.Data.Mails, id)
	return b.doc.Save(ctx)
}

// Expire returns the attachment of an unclaimed mail to the sender.
//
//troupe:durable
func (b *Inbox) Expire(_ context.Context, id int64) error {
	mail, ok := b.doc.Data.Mails[id]
	if !ok {
		return nil // claimed while the reminder was in flight
	}
	if err := PlayerOf(b, mail.From).DurableGrant(mail.Attachment); err != nil {
		return err
	}
	delete(b.doc.Data.Mails, id)
	return nil
}

// ClaimMail claims a mail in the player's own inbox.
//
//troupe:client
func (p *Player) ClaimMail(ctx context.Context, id int64) error {
	return InboxOf(p, p.ID()).Claim(ctx, id)
}
