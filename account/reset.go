// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"errors"
	"slices"

	"github.com/troupe-go/troupe/internal/typed"
)

// forgot leaves the lookup to sendReset, so that neither the response nor its time reveals an account.
func (a *Accounts) forgot(ctx context.Context, q *request) (_ any, err error) {
	if a.cfg.SendReset == nil {
		return nil, invalid("this game has no password reset")
	}
	name, err := q.nameOrEmail()
	if err != nil {
		return nil, err
	}
	attempt := a.newAttempt(ctx)
	defer func() { attempt.settle(err == nil) }()
	if err := attempt.fromAddress(ctx, "forgot", 30); err != nil {
		return nil, err
	}
	// A limit per name would let a stranger refuse the owner. addReset bounds the mails instead.
	return response{}, a.deliver(func(ctx context.Context) { a.sendReset(ctx, name) })
}

var errNoReset = errors.New("account: no reset to send")

func (a *Accounts) sendReset(ctx context.Context, name string) {
	r, err := a.readName(ctx, name)
	if err != nil {
		a.log.Error("account: password reset not sent", "err", err)
		return
	}
	id := r.ID
	text, stored := newToken(id, a.clock.Now())
	r, err = a.update(ctx, id, func(r *record) error {
		if r.Email == "" && a.cfg.SendConfirm != nil {
			return errNoReset
		}
		return r.addReset(stored)
	})
	if errors.Is(err, ErrNotFound) || errors.Is(err, errNoReset) {
		return
	}
	if err == nil {
		_, err = callGame(ctx, a, "SendReset", func(ctx context.Context) (any, error) { return nil, a.cfg.SendReset(ctx, r.account(), text) })
	}
	if err != nil {
		a.log.Error("account: password reset not sent", "account", id, "err", redact(err, text))
	}
}

// addReset returns errNoReset if the player has been sent maxResets tokens that are still valid.
func (r *record) addReset(stored token) error {
	r.Resets = slices.DeleteFunc(r.Resets, func(t token) bool { return !isConfirmation(t) && r.expired(t, resetLifetime) })
	sent := 0
	for _, t := range r.Resets {
		if !isConfirmation(t) && !t.ByOperator {
			sent++
		}
	}
	if sent >= maxResets {
		return errNoReset
	}
	r.Resets = append(r.Resets, stored)
	return nil
}

// resetToken returns a valid reset token, or nil.
func (r *record) resetToken(text string) *token {
	if i := findToken(r.Resets, text); i >= 0 && !r.expired(r.Resets[i], resetLifetime) {
		return &r.Resets[i]
	}
	return nil
}

func (a *Accounts) reset(ctx context.Context, q *request) (r *record, issued string, err error) {
	text := typed.Trim(q.Ticket)
	r, err = a.read(ctx, accountOf(text))
	if err != nil {
		return nil, "", err
	}
	if r.resetToken(text) == nil {
		return nil, "", ErrTicket
	}
	hash, err := a.hashNew(ctx, r.account(), q.NewPassword)
	if err != nil {
		return nil, "", err
	}
	r, err = a.update(ctx, r.ID, func(r *record) error {
		used := r.resetToken(text)
		if used == nil {
			return ErrTicket
		}
		if !used.ByOperator && r.Email != "" && !r.emailConfirmed() {
			// Another person may have registered the address, and linked these providers.
			r.suspendLinks()
			r.setEmail(r.Email, true)
		}
		issued = r.setPassword(hash)
		return nil
	})
	if err == nil {
		a.sendNotice(r, "reset")
	}
	return r, issued, err
}
