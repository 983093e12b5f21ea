// SPDX-License-Identifier: MIT

// The actions that create accounts and change their credentials.

package account

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// signedIn returns the account and device of a request's token.
func (a *Accounts) signedIn(ctx context.Context, q *request) (*record, *token, error) {
	r, err := a.read(ctx, accountOf(q.Token))
	if err != nil {
		return nil, nil, err
	}
	if device := r.device(q.Token); device != nil {
		return r, device, nil
	}
	return nil, nil, errToken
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

// confirm checks the request's token, and the password if the account has one. A stolen token is
// therefore not enough to take such an account over. It returns the hash that it has checked.
func (a *Accounts) confirm(ctx context.Context, q *request) (hash string, err error) {
	r, _, err := a.signedIn(ctx, q)
	if err != nil || r.Password == "" {
		return "", err
	}
	attempt := a.newAttempt(ctx)
	defer func() { attempt.settle(errors.Is(err, errWrong)) }()
	if err := attempt.take(ctx, fmt.Sprint("confirm ", r.ID, digest(q.Token)), 5, 5*time.Minute); err != nil {
		return "", err
	}
	return r.Password, a.hasher.check(ctx, r.Password, q.Password)
}

// confirmed applies edit after confirm.
func (a *Accounts) confirmed(ctx context.Context, q *request, edit func(r *record) error) (any, error) {
	hash, err := a.confirm(ctx, q)
	if err != nil {
		return nil, err
	}
	r, err := a.updateOwn(ctx, q, func(r *record, _ *token) error {
		if r.Password != hash {
			return errWrong
		}
		return edit(r)
	})
	return respond(r, "", err)
}

// signUp creates an account with its first device.
func (a *Accounts) signUp(ctx context.Context, init func(r *record)) (any, error) {
	var token string
	r, err := a.create(ctx, func(r *record) error {
		init(r)
		token = r.addDevice()
		return nil
	})
	return respond(r, token, err)
}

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
	return a.signUp(ctx, func(*record) {})
}

// register adds a password to the account of the token, or creates an account.
func (a *Accounts) register(ctx context.Context, q *request) (result any, err error) {
	name, badName := cleanName(q.Name)
	email, badEmail := cleanEmail(q.Email)
	if err := cmp.Or(badName, badEmail); err != nil {
		return nil, err
	}
	if name == "" && email == "" {
		return nil, errNoName
	}
	if q.Token != "" {
		if _, _, err := a.signedIn(ctx, q); err != nil {
			return nil, err
		}
	}
	if err := a.admitSignUp(ctx); err != nil { // also limits the probing for names
		return nil, err
	}
	hash, err := a.hasher.hash(ctx, q.Password)
	if err != nil {
		return nil, err
	}
	if q.Token == "" {
		result, err = a.signUp(ctx, func(r *record) { r.Name, r.Email, r.Password = name, email, hash })
	} else {
		r, failed := a.updateOwn(ctx, q, func(r *record, device *token) error {
			if r.Password != "" {
				return conflict("registered", "this account already has a password")
			}
			r.Name, r.Email, r.Password, device.Used = name, email, hash, time.Now().UTC()
			return nil
		})
		result, err = respond(r, "", failed)
	}
	if errors.Is(err, errClaimed) {
		err = conflict("taken", "the name or e-mail address belongs to another account")
	}
	return result, err
}

func (a *Accounts) signInByPassword(ctx context.Context, q *request) (_ any, err error) {
	key, err := q.nameKey()
	if err != nil {
		return nil, err
	}
	attempt := a.newAttempt(ctx)
	defer func() { attempt.settle(errors.Is(err, errWrong)) }()
	if err := attempt.guess(ctx, key); err != nil {
		return nil, err
	}
	r, err := a.readClaim(ctx, key)
	if err != nil {
		return nil, err
	}
	checked, next := r.Password, r.Password
	if err := a.hasher.check(ctx, checked, q.Password); err != nil {
		return nil, err
	}
	if !strings.HasPrefix(checked, a.hasher.prefix()) {
		if next, err = a.hasher.hash(ctx, q.Password); err != nil {
			return nil, err
		}
	}
	var token string
	r, err = a.update(ctx, r.ID, func(r *record) error {
		if r.Password == checked {
			r.Password = next
		} else if err := a.hasher.check(ctx, r.Password, q.Password); err != nil { // it has changed meanwhile
			return err
		}
		token = r.addDevice()
		return nil
	})
	if errors.Is(err, ErrNotFound) {
		err = errWrong
	}
	return respond(r, token, err)
}

// checkTicket returns the provider's user of a request.
func (a *Accounts) checkTicket(ctx context.Context, q *request) (_ link, err error) {
	check := a.providers[q.Provider]
	if check == nil {
		return link{}, invalid(fmt.Sprintf("there is no provider %.40q", q.Provider))
	}
	ticket := strings.TrimSpace(q.Ticket)
	if ticket == "" {
		return link{}, ErrTicket
	}
	attempt := a.newAttempt(ctx)
	defer func() { attempt.settle(errors.Is(err, ErrTicket)) }()
	if err := attempt.fromAddress(ctx, "ticket", 300); err != nil {
		return link{}, err
	}
	user, err := callGame(ctx, a, q.Provider, func(ctx context.Context) (user string, err error) {
		if user, err = check(ctx, ticket, q.Nonce); err == nil && user == "" {
			err = errors.New("the function has returned neither a user nor an error")
		}
		return user, err
	})
	if errors.Is(err, ErrTicket) {
		if errors.Unwrap(err) != ErrTicket { //nolint:errorlint // the provider has added a cause, which often is a wrong setting
			a.warn("account: ticket refused", "err", redact(err, ticket))
		}
		return link{}, ErrTicket
	} else if err != nil {
		a.warn("account: provider unavailable", "provider", q.Provider, "err", redact(err, ticket))
		return link{}, errDown
	}
	return link{q.Provider, linkKey(q.Provider, user)}, nil
}

// signInByTicket creates the account of a user who has none.
func (a *Accounts) signInByTicket(ctx context.Context, q *request) (any, error) {
	user, err := a.checkTicket(ctx, q)
	if err != nil {
		return nil, err
	}
	r, err := a.readClaim(ctx, user.Key)
	if err == nil && r.Version == 0 {
		if err := a.admitSignUp(ctx); err != nil {
			return nil, err
		}
		if result, err := a.signUp(ctx, func(r *record) { r.Links = []link{user} }); !errors.Is(err, errClaimed) {
			return result, err
		}
		r, err = a.readClaim(ctx, user.Key) // another request was faster
	}
	if err != nil {
		return nil, err
	}
	var token string
	r, err = a.update(ctx, r.ID, func(r *record) error {
		if !slices.Contains(r.Links, user) {
			return errBusy // unlinked meanwhile
		}
		token = r.addDevice()
		return nil
	})
	if errors.Is(err, ErrNotFound) {
		err = errBusy // the erasure is about to release the claim
	}
	return respond(r, token, err)
}

func (a *Accounts) link(ctx context.Context, q *request) (any, error) {
	user, err := a.checkTicket(ctx, q)
	if err != nil {
		return nil, err
	}
	result, err := a.confirmed(ctx, q, func(r *record) error {
		switch {
		case slices.Contains(r.Links, user):
		case slices.ContainsFunc(r.Links, func(l link) bool { return l.Provider == user.Provider }):
			return conflict("registered", "this account is linked to another user of that provider")
		case len(r.Links) >= maxProviders:
			return conflict("limit", "this account has too many providers")
		default:
			r.device(q.Token).Used = time.Now().UTC() // from now on, it can expire
			r.Links = append(r.Links, user)
		}
		return nil
	})
	if errors.Is(err, errClaimed) {
		err = conflict("taken", "that user belongs to another account; sign in to switch to it")
	}
	return result, err
}

func (a *Accounts) unlink(ctx context.Context, q *request) (any, error) {
	return a.confirmed(ctx, q, func(r *record) error {
		i := slices.IndexFunc(r.Links, func(l link) bool { return l.Provider == q.Provider })
		if i < 0 {
			return invalid("this account is not linked to that provider")
		}
		if r.banned() { // the provider's user would get a new account
			return conflict("limit", "a banned account cannot remove a provider")
		}
		if r.Links = slices.Delete(r.Links, i, i+1); r.guest() {
			return conflict("limit", "add a password or another provider first")
		}
		return nil
	})
}

// setPassword signs all devices out, and returns the token of a new one.
func (r *record) setPassword(hash string) string {
	r.Password, r.Devices, r.Resets = hash, nil, nil
	r.revoke()
	return r.addDevice()
}

func (a *Accounts) changePassword(ctx context.Context, q *request) (any, error) {
	old, err := a.confirm(ctx, q)
	if err != nil {
		return nil, err
	}
	if old == "" {
		return nil, invalid("this account has no password; register first")
	}
	hash, err := a.hasher.hash(ctx, q.NewPassword)
	if err != nil {
		return nil, err
	}
	var issued string
	// If the password has changed since confirm, the token is revoked.
	r, err := a.updateOwn(ctx, q, func(r *record, _ *token) error {
		issued = r.setPassword(hash)
		return nil
	})
	return respond(r, issued, err)
}

// signOut revokes the request's device, or the one that it names.
func (a *Accounts) signOut(ctx context.Context, q *request) (any, error) {
	self := false
	r, err := a.updateOwn(ctx, q, func(r *record, device *token) error {
		if r.guest() {
			return conflict("guest", "a guest cannot sign in again; register first, or delete the account")
		}
		id := cmp.Or(q.Device, device.ID)
		self = id == device.ID
		i := slices.IndexFunc(r.Devices, func(d token) bool { return d.ID == id })
		if i < 0 {
			return invalid("the account has no such device")
		}
		r.Devices = slices.Delete(r.Devices, i, i+1)
		r.revoke()
		return nil
	})
	if err == nil && self || errors.Is(err, errToken) && q.Device == "" {
		return response{Token: new("")}, nil
	}
	return respond(r, "", err)
}
