// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/internal/typed"
)

const resetSenders = 4

// forgot leaves the lookup to sendResets, so that neither the response nor its time reveals an account.
func (a *Accounts) forgot(ctx context.Context, q *request) (_ any, err error) {
	if a.cfg.SendReset == nil {
		return nil, invalid("this game has no password reset")
	}
	key, err := q.nameKey()
	if err != nil {
		return nil, err
	}
	attempt := a.newAttempt(ctx)
	defer func() { attempt.settle(err == nil) }()
	if err := attempt.fromAddress(ctx, "forgot", 30); err != nil {
		return nil, err
	}
	// If strangers use these up, the owner has received their tokens, which are still valid.
	if err := attempt.take(ctx, "forgot "+key, maxResets, resetLifetime/maxResets); err != nil {
		return nil, err
	}
	select {
	case a.resets <- key:
		return response{}, nil
	default:
		return nil, errBusy
	}
}

func (a *Accounts) sendResets(ctx context.Context) error {
	for {
		select {
		case key := <-a.resets:
			a.sendReset(ctx, key)
		case <-ctx.Done():
			if n := len(a.resets); n > 0 {
				a.warn("account: password resets dropped at shutdown", "count", n)
			}
			return nil
		}
	}
}

func (a *Accounts) sendReset(ctx context.Context, key string) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	r, err := a.readClaim(ctx, key)
	if err == nil && !r.live() {
		return
	}
	var id int64
	if r != nil {
		id = r.ID
	}
	text, stored := newToken(id)
	if err == nil {
		r, err = a.update(ctx, id, func(r *record) error {
			r.Resets = append(r.Resets[max(0, len(r.Resets)-maxResets+1):], stored)
			return nil
		})
	}
	if err == nil {
		_, err = callGame(ctx, a, "SendReset", func(ctx context.Context) (any, error) { return nil, a.cfg.SendReset(ctx, r.account(), text) })
	}
	if err != nil {
		a.log.Error("account: password reset not sent", "account", id, "err", redact(err, text))
	}
}

func (a *Accounts) reset(ctx context.Context, q *request) (any, error) {
	text := typed.Trim(q.Ticket)
	valid := func(r *record) bool {
		i := findToken(r.Resets, text)
		return i >= 0 && time.Since(r.Resets[i].Used) < resetLifetime
	}
	r, err := a.read(ctx, accountOf(text))
	if err != nil {
		return nil, err
	} else if !valid(r) {
		return nil, ErrTicket
	}
	hash, err := a.hasher.hash(ctx, q.NewPassword)
	if err != nil {
		return nil, err
	}
	var token string
	r, err = a.update(ctx, r.ID, func(r *record) error {
		if !valid(r) {
			return ErrTicket
		}
		token = r.setPassword(hash)
		return nil
	})
	return respond(r, token, err)
}
