// SPDX-License-Identifier: MIT

// The actions that create accounts and change their credentials.

package account

import (
	"cmp"
	"context"
	"errors"
)

// signedIn returns the account of a request's token.
func (a *Accounts) signedIn(ctx context.Context, q *request) (*record, error) {
	r, err := a.read(ctx, accountOf(q.Token))
	if err != nil {
		return nil, err
	}
	if r.device(q.Token) == nil {
		return nil, errToken
	}
	return r, nil
}

// updateOwn changes the account of a request's token.
func (a *Accounts) updateOwn(ctx context.Context, q *request, edit func(r *record, device *token) error) (*record, error) {
	r, err := a.update(ctx, accountOf(q.Token), func(r *record) error {
		if device := r.device(q.Token); device != nil {
			return edit(r, device)
		}
		return errToken
	})
	if errors.Is(err, ErrNotFound) {
		err = errToken
	}
	return r, err
}

// signUp creates an account, and returns the token of its first device.
func (a *Accounts) signUp(ctx context.Context, provider string, init func(r *record)) (r *record, issued string, err error) {
	r, err = a.create(ctx, func(r *record) error {
		issued = r.addDevice(provider)
		init(r)
		return nil
	})
	if err == nil {
		a.signUps.add(r)
	}
	return r, issued, err
}

// admitSignUp also limits the probing for names and addresses.
func (a *Accounts) admitSignUp(ctx context.Context) error {
	return a.newAttempt(ctx).fromAddress(ctx, "signup", a.cfg.Signups)
}

func (a *Accounts) guest(ctx context.Context) (any, error) {
	if a.cfg.NoGuests {
		return nil, errToken
	}
	if err := a.admitSignUp(ctx); err != nil {
		return nil, err
	}
	return respond(a.createGuest(ctx))
}

// register adds a password to the account of the token, or creates an account.
func (a *Accounts) register(ctx context.Context, q *request) (_ any, err error) {
	name, badName := cleanName(q.Name)
	email, badEmail := cleanEmail(q.Email)
	if err := cmp.Or(badName, badEmail); err != nil {
		return nil, err
	}
	if name == "" && email == "" {
		return nil, errNoName
	}
	r, p, err := a.registrant(ctx, q)
	if err != nil {
		return nil, err
	}
	if err := a.admitSignUp(ctx); err != nil {
		return nil, err
	}
	r.Name, r.Email = cmp.Or(name, r.Name), cmp.Or(email, r.Email)
	hash, err := a.hashNew(ctx, r.account(), q.Password)
	if err != nil {
		return nil, err
	}
	attempt := a.newAttempt(ctx)
	defer func() { attempt.settle(err == nil) }()
	if err := a.admitEmail(ctx, attempt, email); err != nil {
		return nil, err
	}
	var issued, confirmation string
	fill := func(r *record, device *token) {
		r.Name, r.Password = cmp.Or(name, r.Name), hash
		confirmation = a.offerEmail(r, email)
		r.bindConfirmation(confirmation, device)
	}
	if q.Token == "" {
		r, issued, err = a.signUp(ctx, "", func(r *record) { fill(r, &r.Devices[0]) })
	} else {
		r, err = a.updateProven(ctx, q, p, func(r *record, device *token) error {
			device.Provider = ""
			fill(r, device)
			return nil
		})
	}
	if err != nil {
		return nil, taken(err, "the name or e-mail address belongs to another account")
	}
	a.sendConfirmation(r, confirmation)
	if p.user != (link{}) { // the account had an owner before this request
		a.sendNotice(r, "register")
	}
	return respond(r, issued, nil)
}

// registrant is prove for register. Without a token, it returns an empty record.
func (a *Accounts) registrant(ctx context.Context, q *request) (*record, proof, error) {
	if q.Token == "" {
		return new(record), proof{}, nil
	}
	r, err := a.signedIn(ctx, q)
	if err != nil {
		return nil, proof{}, err
	}
	if r.Password != "" {
		return nil, proof{}, conflict("registered", "this account already has a password; change its name, address or password instead")
	}
	return a.prove(ctx, q)
}

func (a *Accounts) changeName(ctx context.Context, q *request) (any, error) {
	name, err := requireName(q.Name)
	if err != nil {
		return nil, err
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
	r, err = a.updateProven(ctx, q, p, func(r *record, _ *token) error {
		r.Name = name
		return nil
	})
	return respond(r, "", taken(err, nameTaken))
}

// bindConfirmation gives the token that offerEmail has returned, if any, the ID of the device that has entered the address.
func (r *record) bindConfirmation(text string, device *token) {
	i := findToken(r.Resets, confirmPrefix+text)
	if i >= 0 {
		r.Resets[i].ID = device.ID
	}
}

// setPassword revokes all tokens, and returns the token of a new device.
func (r *record) setPassword(hash string) string {
	r.Password = hash
	r.revokeTokens()
	return r.addDevice("")
}

func (a *Accounts) changePassword(ctx context.Context, q *request) (any, error) {
	r, p, err := a.prove(ctx, q)
	if r != nil && r.Password == "" {
		return nil, invalid("this account has no password; register first")
	}
	if err != nil {
		return nil, err
	}
	hash, err := a.hashNew(ctx, r.account(), q.NewPassword)
	if err != nil {
		return nil, err
	}
	var issued string
	r, err = a.updateProven(ctx, q, p, func(r *record, device *token) error {
		// An address from another device is dropped, because a person who knew the old password may have entered it.
		pending := r.pending()
		keepsAddress := pending.Email != "" && (pending.ID == device.ID || !r.canSignIn())
		issued = r.setPassword(hash)
		if keepsAddress {
			pending.ID = r.device(issued).ID
			r.Resets = []token{pending}
		}
		return nil
	})
	if err == nil {
		a.sendNotice(r, "password")
	}
	return respond(r, issued, err)
}

func (a *Accounts) deleteOwn(ctx context.Context, q *request) (any, error) {
	_, p, err := a.prove(ctx, q)
	if err != nil {
		return nil, err
	}
	r, err := a.updateProven(ctx, q, p, func(r *record, _ *token) error { return r.requestDeletion(a.cfg.Grace) })
	if err != nil {
		return nil, err
	}
	if a.cfg.Revoke != nil && q.Code != "" {
		// The deletion has ended the player's session, so the client may not wait.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*providerTimeout)
		defer cancel()
		_, err := callGame(ctx, a, "Revoke", func(ctx context.Context) (any, error) { return nil, a.cfg.Revoke(ctx, r.account(), q.Code) })
		if err != nil {
			a.warn("account: tokens of a provider not revoked", "account", r.ID, "err", redact(err, q.Code))
		}
	}
	return respond(r, "", nil)
}
