// SPDX-License-Identifier: MIT

// A device token alone changes no credential, because other people use a device that is signed in.

package account

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
)

// A proof is the credential that a request has presented. That of a guest is zero.
type proof struct {
	hash string
	user link
}

// check returns an error unless the proof suffices for the account.
func (p proof) check(r *record) error {
	switch {
	case r.Password != p.hash:
		return errWrong
	case r.Password == "" && !r.guest() && !slices.Contains(r.Links, p.user):
		return errProof
	}
	return nil
}

// prove checks the request's token, and the password or, if the account has none, a provider's ticket.
// A ticket cannot replace the password, because families share the user of a console.
func (a *Accounts) prove(ctx context.Context, q *request) (*record, proof, error) {
	r, err := a.signedIn(ctx, q)
	if err != nil {
		return nil, proof{}, err
	}
	p := proof{hash: r.Password}
	switch {
	case r.Password != "":
		err = a.checkPassword(ctx, q, r)
	case !r.guest() && q.ProofTicket != "":
		p.user, err = a.checkTicket(ctx, ticket{provider: q.ProofProvider, text: q.ProofTicket, nonce: q.ProofNonce, proof: true})
	}
	return r, p, cmp.Or(err, p.check(r))
}

// updateProven is updateOwn if the result of prove still suffices.
func (a *Accounts) updateProven(ctx context.Context, q *request, p proof, edit func(r *record, device *token) error) (*record, error) {
	return a.updateOwn(ctx, q, func(r *record, device *token) error {
		if err := p.check(r); err != nil {
			return err
		}
		return edit(r, device)
	})
}

// checkPassword checks the request's password within the limits on wrong passwords. A name without an
// account has the same limits, so that they reveal nothing.
func (a *Accounts) checkPassword(ctx context.Context, q *request, r *record) (err error) {
	subject := fmt.Sprint(r.ID, " ", r.Password) // a new password has new attempts
	if r.Version == 0 {
		name, err := q.nameOrEmail()
		if err != nil {
			return err
		}
		subject = lookupKey(name)
	}
	attempt := a.newAttempt(ctx)
	defer func() { attempt.settle(errors.Is(err, errWrong)) }()
	if err := attempt.guess(ctx, subject, r.device(q.Token)); err != nil {
		return err
	}
	return a.hasher.check(ctx, r.Password, q.Password)
}
