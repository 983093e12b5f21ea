// SPDX-License-Identifier: MIT

// Changes and confirmations of e-mail addresses.

package account

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/typed"
)

// confirmPrefix is hashed with a confirmation token, so that no version accepts it as a reset token.
const confirmPrefix = "confirm "

func isConfirmation(t token) bool { return t.Email != "" }

// pending returns the token of the pending address, or the zero token.
func (r *record) pending() token {
	if i := slices.IndexFunc(r.Resets, isConfirmation); i >= 0 {
		return r.Resets[i]
	}
	return token{}
}

// confirmable returns the address that a token confirms, or "".
func (r *record) confirmable(text string) string {
	if i := findToken(r.Resets, confirmPrefix+text); i >= 0 && !r.expired(r.Resets[i], confirmLifetime) {
		return r.Resets[i].Email
	}
	return ""
}

func (r *record) emailConfirmed() bool { return r.Email != "" && r.Confirmed == mailKey(r.Email) }

// setEmail invalidates the tokens that were sent to other addresses.
func (r *record) setEmail(email string, confirmed bool) {
	r.Email, r.Confirmed, r.Resets = email, "", nil
	if confirmed && email != "" {
		r.Confirmed = mailKey(email)
	}
}

// admitEmail must precede offerEmail.
func (a *Accounts) admitEmail(ctx context.Context, t *attempt, email string) error {
	if a.cfg.SendConfirm == nil || email == "" {
		return a.migrateClaims(ctx, email)
	}
	return t.mailTo(ctx, mailKey(email))
}

// offerEmail stores the address that a player has entered, if any. It returns the token to send, or "".
func (a *Accounts) offerEmail(r *record, email string) string {
	if email == "" {
		return ""
	}
	r.Resets = slices.DeleteFunc(r.Resets, isConfirmation)
	if r.emailConfirmed() && r.Confirmed == mailKey(email) {
		return ""
	}
	if a.cfg.SendConfirm == nil {
		if email != r.Email {
			r.setEmail(email, false)
		}
		return ""
	}
	text, stored := newToken(r.ID, r.clock.Now())
	stored.Hash, stored.Email = digest(confirmPrefix+text), email
	r.Resets = append(r.Resets, stored)
	return text
}

// sendConfirmation queues the result of offerEmail. After a failure, the player can repeat the action email.
func (a *Accounts) sendConfirmation(r *record, text string) {
	if text == "" {
		return
	}
	account := r.account()
	err := a.deliver(func(ctx context.Context) {
		_, err := callGame(ctx, a, "SendConfirm", func(ctx context.Context) (any, error) { return nil, a.cfg.SendConfirm(ctx, account, text) })
		if err != nil {
			a.log.Error("account: confirmation not sent", "account", r.ID, "err", redact(err, text))
		}
	})
	if err != nil {
		a.warn("account: confirmation not sent", "account", r.ID, "err", "too many deliveries are waiting")
	}
}

func (a *Accounts) changeEmail(ctx context.Context, q *request) (_ any, err error) {
	email, err := cleanEmail(q.Email)
	if err != nil {
		return nil, err
	}
	if email == "" {
		return nil, invalid("enter an e-mail address")
	}
	r, p, err := a.prove(ctx, q)
	if err != nil {
		return nil, err
	}
	if r.guest() {
		return nil, errGuest
	}
	if err := a.admitSignUp(ctx); err != nil {
		return nil, err
	}
	attempt := a.newAttempt(ctx)
	defer func() { attempt.settle(err == nil) }()
	if err := attempt.take(ctx, fmt.Sprint("email ", r.ID), 5, 20*time.Minute); err != nil {
		return nil, err
	}
	if err := a.admitEmail(ctx, attempt, email); err != nil {
		return nil, err
	}
	var confirmation string
	r, err = a.updateProven(ctx, q, p, func(r *record, device *token) error {
		confirmation = a.offerEmail(r, email)
		r.bindConfirmation(confirmation, device)
		return nil
	})
	if err != nil {
		return nil, taken(err, emailTaken)
	}
	a.sendConfirmation(r, confirmation)
	return respond(r, "", nil)
}

// confirmEmail needs a device or the password of the account. Otherwise a click on an unexpected link, or
// a mail scanner, would confirm the address for a stranger's account.
func (a *Accounts) confirmEmail(ctx context.Context, q *request) (any, error) {
	text := typed.Trim(q.Ticket)
	r, err := a.read(ctx, accountOf(text))
	if err != nil {
		return nil, err
	}
	email := r.confirmable(text)
	if email == "" {
		return nil, ErrTicket
	}
	if r.device(q.Token) == nil {
		if q.Password == "" || r.Password == "" {
			return nil, forbidden("proof", "to confirm the address, enter the account's password or sign in to the account")
		}
		if err := a.checkPassword(ctx, q, r); err != nil {
			return nil, err
		}
	}
	if err := a.releaseUnconfirmed(ctx, email, r.ID); err != nil {
		return nil, err
	}
	r, err = a.update(ctx, r.ID, func(r *record) error {
		if r.confirmable(text) == "" {
			return ErrTicket
		}
		r.setEmail(email, true)
		return nil
	})
	return respond(r, "", taken(err, emailTaken))
}

// releaseUnconfirmed frees an address for the account id, if another account has it without a confirmation.
// An account that has no other way in keeps the address. A reset gives that account to the address's owner.
func (a *Accounts) releaseUnconfirmed(ctx context.Context, email string, id int64) error {
	if err := a.migrateClaims(ctx, email); err != nil {
		return err
	}
	holder, err := a.readName(ctx, email)
	if err != nil || holder.Version == 0 || holder.ID == id {
		return err
	}
	_, err = a.change(ctx, holder.ID, func(r *record) error {
		if mailKey(r.Email) != mailKey(email) {
			return nil
		}
		confirmed := r.emailConfirmed()
		r.setEmail("", false)
		if confirmed || !r.canSignIn() {
			return errClaimed
		}
		return nil
	})
	return taken(err, emailTaken)
}
