// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	maxMails     = 100 // an inbox with this many mails returns those of players
	maxShopMails = 500 // an inbox with this many mails also refuses those of the game
)

var mailLifetime = 7 * 24 * time.Hour // the test shortens it

// Mail is a text with an optional attachment.
type Mail struct {
	From       int64 // 0 for mail from the game, such as a purchase
	Text       string
	Attachment Goods
}

func (m Mail) hasAttachment() bool { return m.Attachment != Goods{} }

func (m Mail) valid() bool {
	isText := len(m.Text) <= 1000 && !strings.ContainsFunc(m.Text, isControl)
	return isText && (!m.hasAttachment() || m.Attachment.valid())
}

// isControl reports whether a character takes 6 bytes in a document. Mails of such characters could keep an inbox from being saved.
func isControl(r rune) bool { return r < ' ' && !strings.ContainsRune("\t\n\r", r) }

// WriteMail takes the attachment from the player and sends the mail.
//
//troupe:client
func (p *Player) WriteMail(
	ctx context.Context, to int64, text string, attachment Goods,
) error {
	mail := Mail{From: p.ID(), Text: text, Attachment: attachment}
	if !mail.valid() {
		return ErrInvalid
	}
	return p.spend(ctx, attachment, func() error {
		return PlayerOf(p, to).DurableReceiveMail(mail)
	})
}

// WriteMailOnce is WriteMail for a client that repeats its request after a
// timeout.
//
//troupe:client
//troupe:atomic
func (p *Player) WriteMailOnce(
	ctx context.Context, request string, to int64, text string, goods Goods,
) error {
	return p.once(request, func() error {
		return p.WriteMail(ctx, to, text, goods)
	})
}

// ReceiveMail passes a mail on to the player's inbox.
//
//troupe:durable
//troupe:existing else ReturnMail
func (p *Player) ReceiveMail(ctx context.Context, mail Mail) error {
	if mail.From == 0 && !mail.valid() { // WriteMail has accepted the others
		return ErrInvalid
	}
	if err := InboxOf(p, p.ID()).DurableDeliver(mail); err != nil {
		return err
	}
	return p.Doc.Save(ctx) // a direct call must not return before the save
}

// ReturnMail replaces ReceiveMail for an unknown or erased player.
func (p *Player) ReturnMail(_ context.Context, mail Mail) error {
	if mail.From == 0 {
		return ErrNotFound
	}
	return hand(p, mail, mail.From)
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
func (b *Inbox) OnActivate(ctx context.Context) error {
	return b.doc.Load(ctx, b)
}

// Deliver stores a mail. Only the owner's ReceiveMail sends it.
//
//troupe:durable
func (b *Inbox) Deliver(_ context.Context, mail Mail) error {
	d := &b.doc.Data
	switch {
	case mail.From == 0 && len(d.Mails) >= maxShopMails:
		return ErrFull // the mail has no sender to return to
	case mail.From != 0 && len(d.Mails) >= maxMails:
		return hand(b, mail, mail.From)
	case mail.From != 0:
		later := InboxOf(b, b.ID()).At(time.Now().Add(mailLifetime))
		if err := later.DurableExpire(d.LastID + 1); err != nil {
			return err
		}
	}
	d.LastID++
	d.Mails = orEmpty(d.Mails)
	d.Mails[d.LastID] = mail
	return nil
}

// hand sends the attachment of a mail, if it has one, to a player.
func hand(from troupe.Caller, mail Mail, player int64) error {
	if !mail.hasAttachment() {
		return nil
	}
	return PlayerOf(from, player).DurableReceive(mail.Attachment)
}

// List returns the mails, by id.
func (b *Inbox) List(context.Context) (map[int64]Mail, error) {
	return b.doc.Data.Mails, nil
}

// Claim gives the attachment to the inbox's owner and deletes the mail.
func (b *Inbox) Claim(ctx context.Context, id int64) error {
	mail, ok := b.doc.Data.Mails[id]
	if !ok {
		return ErrNotFound
	}
	if err := hand(b, mail, b.ID()); err != nil {
		return err
	}
	InboxOf(b, b.ID()).WithdrawExpire(id)
	delete(b.doc.Data.Mails, id)
	return b.doc.Save(ctx)
}

// Expire returns the attachment of an unclaimed mail to the sender.
//
//troupe:durable
//troupe:existing
func (b *Inbox) Expire(_ context.Context, id int64) error {
	mail, ok := b.doc.Data.Mails[id]
	if !ok || mail.From == 0 {
		return nil // claimed while the reminder was in flight; mail from the game never expires
	}
	if err := hand(b, mail, mail.From); err != nil {
		return err
	}
	delete(b.doc.Data.Mails, id)
	return nil
}

// Erase returns the attachments of other players, and deletes the inbox with its reminders.
//
//troupe:durable
func (b *Inbox) Erase(ctx context.Context) error {
	const batch = 100 // fits into the outbox, whatever maxMails is
	mails := b.doc.Data.Mails
	ids := slices.Sorted(maps.Keys(mails))
	ids = ids[:min(len(ids), batch)]
	for _, id := range ids {
		if mails[id].From == 0 {
			continue
		}
		if err := hand(b, mails[id], mails[id].From); err != nil {
			return err
		}
	}
	if len(ids) == len(mails) {
		return b.doc.Delete(ctx)
	}
	if err := InboxOf(b, b.ID()).DurableErase(); err != nil { // continues with the next batch
		return err
	}
	for _, id := range ids {
		delete(mails, id)
	}
	return nil
}

// Mails returns the player's mails, by id.
//
//troupe:client
func (p *Player) Mails(ctx context.Context) (map[int64]Mail, error) {
	return InboxOf(p, p.ID()).List(ctx)
}

// ClaimMail claims a mail in the player's own inbox.
//
//troupe:client
func (p *Player) ClaimMail(ctx context.Context, id int64) error {
	return InboxOf(p, p.ID()).Claim(ctx, id)
}
