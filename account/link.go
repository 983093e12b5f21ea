// SPDX-License-Identifier: MIT

// The links between an account and the users of providers.

package account

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"time"
)

const (
	maxUnlinked = 16
	// suspendedSuffix follows the provider of a link that does not sign in. Such a link keeps its claim, so
	// its user gets an explanation instead of an empty account.
	suspendedSuffix = " (suspended)"
)

// Unlinked is a former link to a provider, which Accounts.Relink can restore.
type Unlinked struct {
	ID       string    `json:"id"`
	Provider string    `json:"provider"`
	At       time.Time `json:"at"`
}

// link is a provider's user. Key is the key of its claim.
type link struct{ Provider, Key string }

func (l link) suspended() link { return link{l.Provider + suspendedSuffix, l.Key} }
func (l link) active() bool    { return !strings.HasSuffix(l.Provider, suspendedSuffix) }

type formerLink struct {
	ID   string
	Link link
	At   time.Time
}

// providers returns the providers that sign in.
func (r *record) providers() []string {
	names := []string{}
	for _, l := range r.Links {
		if l.active() {
			names = append(names, l.Provider)
		}
	}
	return names
}

func (r *record) addLink(user link) error {
	switch {
	case slices.Contains(r.Links, user):
		return nil
	case slices.Contains(r.providers(), user.Provider):
		return conflict("registered", "this account is linked to another user of that provider")
	case len(r.providers()) >= maxProviders:
		return conflict("limit", "this account has too many providers")
	}
	r.dropSuspended(user)
	if len(r.Links) >= maxProviders { // an erasure releases all claims in one transaction, whose size is limited
		i := slices.IndexFunc(r.Links, func(l link) bool { return !l.active() })
		r.Links = slices.Delete(r.Links, i, i+1)
	}
	r.Links = append(r.Links, user)
	r.Unlinked = slices.DeleteFunc(r.Unlinked, func(f formerLink) bool { return f.Link == user })
	return nil
}

func (r *record) removeLink(provider string) error {
	i := slices.IndexFunc(r.Links, func(l link) bool { return l.Provider == provider && l.active() })
	if i < 0 {
		return invalid("this account is not linked to that provider")
	}
	user := r.Links[i]
	r.Links = slices.Delete(r.Links, i, i+1)
	r.rememberLink(user)
	return nil
}

// rememberLink keeps the oldest entries too, so that a thief cannot push the owner's link out.
func (r *record) rememberLink(user link) {
	if len(r.Unlinked) >= maxUnlinked {
		r.Unlinked = slices.Delete(r.Unlinked, maxUnlinked/2, maxUnlinked/2+1)
	}
	r.Unlinked = append(r.Unlinked, formerLink{rand.Text()[:12], user, time.Now().UTC()})
}

func (r *record) suspendLinks() {
	for i, l := range r.Links {
		if l.active() {
			r.Links[i] = l.suspended()
			r.rememberLink(l)
		}
	}
}

func (r *record) dropSuspended(user link) {
	r.Links = slices.DeleteFunc(r.Links, func(l link) bool { return l == user.suspended() })
}

// releaseSuspended frees a user for the account id, if another account has suspended the user's link.
func (a *Accounts) releaseSuspended(ctx context.Context, user link, id int64) error {
	holder, err := a.readClaim(ctx, user.Key)
	if err != nil || holder.ID == id || holder.banned() || !slices.Contains(holder.Links, user.suspended()) {
		return err
	}
	_, err = a.change(ctx, holder.ID, func(r *record) error {
		r.dropSuspended(user)
		return nil
	})
	return err
}

func (a *Accounts) link(ctx context.Context, q *request) (any, error) {
	user, err := a.checkTicket(ctx, ticket{provider: q.Provider, text: q.Ticket, nonce: q.Nonce})
	if err != nil {
		return nil, err
	}
	r, p, err := a.prove(ctx, q)
	if errors.Is(err, errProof) && slices.Contains(r.Links, user) { // a former guest repeats its request
		return respond(r, "", nil)
	}
	if err != nil {
		return nil, err
	}
	if err := a.releaseSuspended(ctx, user, r.ID); err != nil {
		return nil, err
	}
	r, err = a.updateProven(ctx, q, p, func(r *record, _ *token) error { return r.addLink(user) })
	return respond(r, "", taken(err, "that user belongs to another account; sign in to switch to it"))
}

// unlink also signs out the other devices that have signed in with the provider.
func (a *Accounts) unlink(ctx context.Context, q *request) (any, error) {
	_, p, err := a.prove(ctx, q)
	if err != nil {
		return nil, err
	}
	r, err := a.updateProven(ctx, q, p, func(r *record, device *token) error {
		if err := r.removeLink(q.Provider); err != nil {
			return err
		}
		if r.banned() { // the provider's user would get a new account
			return conflict("limit", "a banned account cannot remove a provider")
		}
		if !r.canSignIn() {
			return conflict("limit", "add a name and password, or another provider, first")
		}
		own := device.ID
		device.Provider = p.user.Provider
		r.Devices = slices.DeleteFunc(r.Devices, func(d token) bool { return d.Provider == q.Provider && d.ID != own })
		r.revoke()
		return nil
	})
	return respond(r, "", err)
}
