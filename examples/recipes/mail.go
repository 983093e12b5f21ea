// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"errors"
	"maps"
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
	return len(m.Text) <= 1000 && (!m.hasAttachment() || m.Attachment.valid())
}

// WriteMail takes the attachment from the player and sends the mail.
//
//troupe:client
func (p *Player) WriteMail(
	ctx context.Context, to int64, text string, attachment Goods,
) error {
	mail := Mail{p.ID(), text, attachment}
	if !mail.valid() {
		return ErrInvalid
	}
	return p.pay(ctx, attachment, func() error {
		return InboxOf(p, to).DurableDeliver(mail)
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
	db  *orm.DB
}

// OnActivate loads the inbox.
func (b *Inbox) OnActivate(ctx context.Context) error {
	db, ok := troupe.Service[*orm.DB](b)
	if !ok {
		return errors.New("the node has no *orm.DB")
	}
	b.db = db
	return b.doc.Load(ctx, b)
}

// Deliver stores a mail. If the owner does not exist or the inbox is full, a
// player's attachment is returned.
//
//troupe:durable
func (b *Inbox) Deliver(ctx context.Context, mail Mail) error {
	// A call to the owner could deadlock with ClaimMail, and would load the
	// player.
	hasOwner, err := b.db.Read(ctx, PlayerOf(b, b.ID()).Ref(), new(PlayerData))
	switch {
	case err != nil:
		return err
	case mail.From == 0:
		return b.deliverFromGame(ctx, mail, hasOwner)
	case !hasOwner:
		if err := b.hand(mail, mail.From); err != nil {
			return err
		}
		// Otherwise the receipt of this message would create the inbox.
		return b.Erase(ctx)
	case len(b.doc.Data.Mails) >= maxMails:
		return b.hand(mail, mail.From)
	}
	later := InboxOf(b, b.ID()).At(time.Now().Add(mailLifetime))
	if err := later.DurableExpire(b.doc.Data.LastID + 1); err != nil {
		return err
	}
	b.store(mail)
	return nil
}

// deliverFromGame stores a mail that never expires. The mail has no sender to
// return to, so a refusal is an error: the caller receives it, or the durable
// message becomes a dead letter.
func (b *Inbox) deliverFromGame(
	ctx context.Context, mail Mail, hasOwner bool,
) error {
	switch {
	case !mail.valid():
		return ErrInvalid
	case !hasOwner:
		return ErrNotFound
	case len(b.doc.Data.Mails) >= maxShopMails:
		return ErrFull
	}
	b.store(mail)
	// A direct call must not return before the mail is safe.
	return b.doc.Save(ctx)
}

func (b *Inbox) store(mail Mail) {
	d := &b.doc.Data
	d.LastID++
	d.Mails = orEmpty(d.Mails)
	d.Mails[d.LastID] = mail
}

// hand sends the attachment of a mail, if it has one, to a player.
func (b *Inbox) hand(mail Mail, player int64) error {
	if !mail.hasAttachment() {
		return nil
	}
	return PlayerOf(b, player).DurableReceive(mail.Attachment)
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
	if err := b.hand(mail, b.ID()); err != nil {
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
	if err := b.hand(mail, mail.From); err != nil {
		return err
	}
	delete(b.doc.Data.Mails, id)
	return nil
}

// Erase returns the attachments of other players, and deletes the inbox with its reminders.
//
//troupe:durable
func (b *Inbox) Erase(ctx context.Context) error {
	for _, mail := range b.doc.Data.Mails {
		if mail.From == 0 {
			continue
		}
		if err := b.hand(mail, mail.From); err != nil {
			return err
		}
	}
	return b.doc.Delete(ctx)
}

// ClaimMail claims a mail in the player's own inbox.
//
//troupe:client
func (p *Player) ClaimMail(ctx context.Context, id int64) error {
	return InboxOf(p, p.ID()).Claim(ctx, id)
}
