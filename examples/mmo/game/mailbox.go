// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// MailboxData is a player's letters.
type MailboxData struct {
	Letters []Letter
	// Known has the IDs of letters that an older release has delivered. Their senders may send them once
	// more; see Player.sendKept. The current release adds nothing to it.
	Known []int64 `orm:"name=Seen"`
	Mail  orm.Outbox
}

// Mailbox holds a player's letters while the player is offline.
type Mailbox struct {
	troupe.Actor
	doc orm.Doc[MailboxData]
}

// OnActivate loads the letters.
func (m *Mailbox) OnActivate(ctx context.Context) error { return m.doc.Load(ctx, m) }

// Receive stores a letter exactly once (G3). A full mailbox returns it to the sender.
//
//troupe:durable
func (m *Mailbox) Receive(_ context.Context, sender int64, l Letter) error {
	d := &m.doc.Data
	if i := slices.Index(d.Known, l.ID); i >= 0 {
		d.Known = slices.Delete(slices.Clone(d.Known), i, i+1)
		return nil
	}
	if len(d.Letters) >= maxLetters {
		return PlayerOf(m, sender).DurableReturned(l)
	}
	d.Letters = append(d.Letters, l)
	_ = PlayerOf(m, m.ID()).SendNotified(l.From, l.Subject) // if this is lost, the letter is still in the mailbox
	return nil
}

// List returns the letters, the oldest first.
func (m *Mailbox) List(context.Context) ([]Letter, error) {
	return m.doc.Data.Letters, nil
}

// Read returns one letter.
func (m *Mailbox) Read(_ context.Context, letter int64) (Letter, error) {
	for _, l := range m.doc.Data.Letters {
		if l.ID == letter {
			return l, nil
		}
	}
	return Letter{}, ErrLetter
}

// Remove deletes a letter and saves the mailbox. A missing letter is not an error.
func (m *Mailbox) Remove(ctx context.Context, letter int64) error {
	d := &m.doc.Data
	d.Letters = slices.DeleteFunc(d.Letters, func(l Letter) bool { return l.ID == letter })
	return m.doc.Save(ctx)
}
