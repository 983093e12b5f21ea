// SPDX-License-Identifier: MIT

// Changes of credentials by operators. The caller must have established who owns the account.

package account

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// IssueReset returns a token for the action reset, and sends nothing. The token works once, within an hour,
// and replaces an earlier one of IssueReset. It also works for an account without a password.
func (a *Accounts) IssueReset(ctx context.Context, id int64) (string, error) {
	text, stored := newToken(id, a.clock.Now())
	stored.ByOperator = true
	_, err := a.update(ctx, id, func(r *record) error {
		r.Resets = append(slices.DeleteFunc(r.Resets, func(t token) bool { return t.ByOperator }), stored)
		return nil
	})
	if err != nil {
		return "", err
	}
	return text, nil
}

// SignOut revokes the token of the device with that Device.ID, or of all devices if device is empty, and ends
// their sessions. It refuses an account that has no other way in, such as a guest.
func (a *Accounts) SignOut(ctx context.Context, id int64, device string) error {
	_, err := a.update(ctx, id, func(r *record) error {
		if !r.canSignIn() && len(r.Devices) > 0 {
			return conflict("guest", "the device is the only way into this account; issue a password reset, whose use signs all devices out")
		}
		if device != "" {
			return r.removeDevice(device)
		}
		r.signOutAll()
		return nil
	})
	return err
}

// RemovePassword removes the password, and revokes all device and reset tokens. An account without a
// provider then needs Relink or a reset.
func (a *Accounts) RemovePassword(ctx context.Context, id int64) error {
	_, err := a.update(ctx, id, func(r *record) error {
		if r.Password == "" {
			return invalid("this account has no password")
		}
		r.Password = ""
		r.revokeTokens()
		return nil
	})
	return err
}

// Unlink removes a provider, also the last one, and revokes all device and reset tokens. Relink undoes it.
func (a *Accounts) Unlink(ctx context.Context, id int64, provider string) error {
	_, err := a.update(ctx, id, func(r *record) error {
		r.revokeTokens()
		return r.removeLink(provider)
	})
	return err
}

// Relink restores the link with that Unlinked.ID. If the provider's user has another account by now, the
// error has the ID of that account.
func (a *Accounts) Relink(ctx context.Context, id int64, linkID string) error {
	r, err := a.read(ctx, id)
	if err != nil {
		return err
	}
	if !r.live() {
		return ErrNotFound
	}
	i := slices.IndexFunc(r.Unlinked, func(f formerLink) bool { return f.ID == linkID })
	if i < 0 {
		return invalid("this account has no such removed provider")
	}
	user := r.Unlinked[i].Link
	if err := a.releaseSuspended(ctx, user, id); err != nil {
		return err
	}
	_, err = a.update(ctx, id, func(r *record) error { return r.addLink(user) })
	if !errors.Is(err, errClaimed) {
		return err
	}
	holder, err := a.readClaim(ctx, user.Key)
	if err != nil {
		return err
	}
	return conflict("taken", fmt.Sprintf("that user of %s now signs in to account %d; remove the provider from that account first", user.Provider, holder.ID))
}

// SetEmail sets an address, which counts as confirmed, or removes the address if email is empty.
// It revokes all reset and confirmation tokens.
func (a *Accounts) SetEmail(ctx context.Context, id int64, email string) error {
	email, err := cleanEmail(email)
	if err != nil {
		return err
	}
	if err := a.migrateClaims(ctx, email); err != nil {
		return err
	}
	_, err = a.update(ctx, id, func(r *record) error {
		couldSignIn := r.canSignIn()
		r.setEmail(email, true)
		if couldSignIn && !r.canSignIn() {
			return conflict("limit", "the player signs in with this address; set a name or another address first")
		}
		return nil
	})
	return taken(err, "the e-mail address belongs to another account; remove it from that account first")
}

// SetName changes the name with which the player signs in.
func (a *Accounts) SetName(ctx context.Context, id int64, name string) error {
	name, err := requireName(name)
	if err != nil {
		return err
	}
	_, err = a.update(ctx, id, func(r *record) error {
		r.Name = name
		return nil
	})
	return taken(err, nameTaken)
}
