// SPDX-License-Identifier: MIT

// The search for accounts, and the names of players in the console.

package account

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/pasted"
	"github.com/troupe-go/troupe/internal/typed"
)

const maxMatches = 20

// match is a result of a search.
type match struct {
	Account
	// Partial reports that the account is not an exact match: the text is only a part of its name or address, or there is no text.
	Partial bool `json:"partial,omitempty"`
	// player is the character that the text names, or zero.
	player troupe.Ref
}

type matches []match

// add ignores ErrNotFound, and an account that is in the list.
func (list *matches) add(m match, err error) error {
	if err == nil && !slices.ContainsFunc(*list, func(other match) bool { return other.ID == m.ID }) {
		*list = append(*list, m)
	}
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}

// findExact returns the accounts with a name, an address, a player, an ID or a provider's user.
func (a *Accounts) findExact(ctx context.Context, text string) (found matches, err error) {
	text = pasted.WithoutLabel(typed.Trim(text))
	addPlayer := func(player troupe.Ref) error {
		account, err := a.ByPlayer(ctx, player)
		return found.add(match{Account: account, player: player}, err)
	}
	add := func(account Account, err error) error { return found.add(match{Account: account}, err) }
	// A reference is never read as a name, or a player could pose as another one.
	if ref, bad := admin.ParseRef(text); bad == nil && strings.EqualFold(ref.Kind, a.cfg.Kind) {
		ref.Kind = a.cfg.Kind
		err = addPlayer(ref)
		return found, err
	}
	if text == "" {
		return nil, nil
	}
	if id, bad := strconv.ParseInt(typed.Narrow(text), 10, 64); bad == nil {
		err = addPlayer(troupe.ID(a.cfg.Kind, id)) // also finds an account's ID
	}
	err = cmp.Or(err, add(a.ByName(ctx, text)), addPlayer(troupe.Name(a.cfg.Kind, text)))
	for _, provider := range slices.Sorted(maps.Keys(a.providers)) {
		err = cmp.Or(err, add(a.ByProvider(ctx, provider, text)))
	}
	return found, err
}

// search adds partial matches to those of findExact.
func (a *Accounts) search(ctx context.Context, text string) (matches, error) {
	found, err := a.findExact(ctx, text)
	if err != nil {
		return nil, err
	}
	form := searchForm(text)
	ids, err := a.index.candidates(ctx, form, 5*maxMatches) // an account can have several rows
	for i := 0; i < len(ids) && len(found) < maxMatches && err == nil; i++ {
		account, failed := a.Get(ctx, ids[i])
		if failed != nil || (searchable{account.Name, account.Email, account.PendingEmail}).contains(form) {
			err = found.add(match{Account: account, Partial: true}, failed)
		}
	}
	return found, err
}

// subject returns the actor under which the audit log and the console have an account. It is the account's
// character, unless that is in a realm or imported.
func (a *Accounts) subject(id int64) troupe.Ref { return troupe.ID(a.cfg.Kind, id) }

// displayName is empty for an account with neither a name nor an address.
func displayName(account Account) string {
	return cmp.Or(account.Name, account.Email, account.PendingEmail)
}

// FindPlayers finds the characters of accounts by a part of their name or address, or by an ID. A game can
// use it in its own console.Config.Find.
func (a *Accounts) FindPlayers(ctx context.Context, text string, found func(player troupe.Ref, name string)) error {
	return directory{a}.Search(ctx, text, func(player troupe.Ref, name string, _ bool) { found(player, name) })
}

// directory implements the interface of that name in package console.
type directory struct{ accounts *Accounts }

func (d directory) PlayerKind() string { return d.accounts.cfg.Kind }

func (d directory) Search(ctx context.Context, text string, found func(player troupe.Ref, name string, exact bool)) error {
	a := d.accounts
	list, err := a.search(ctx, text)
	for _, m := range list {
		if i := slices.IndexFunc(m.Characters, func(c Character) bool { return a.Player(c) == m.player }); i >= 0 {
			m.Characters = m.Characters[i : i+1]
		}
		if len(m.Characters) == 0 {
			found(a.subject(m.ID), displayName(m.Account), !m.Partial)
		}
		for _, c := range m.Characters {
			found(a.Player(c), strings.TrimSpace(displayName(m.Account)+" "+c.Realm), !m.Partial)
		}
	}
	return err
}

func (d directory) Names(ctx context.Context, actors []troupe.Ref) (map[troupe.Ref]string, error) {
	names := make(map[troupe.Ref]string)
	for _, actor := range actors {
		account, err := d.accounts.ByPlayer(ctx, actor)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return nil, err
		}
		names[actor] = displayName(account)
	}
	return names, nil
}

func (d directory) Characters(ctx context.Context, actor troupe.Ref) ([]troupe.Ref, error) {
	a := d.accounts
	if actor.Kind != a.cfg.Kind {
		return nil, nil
	}
	r, err := a.readPlayer(ctx, actor, a.read) // also finds an erased account
	if err != nil || r.Version == 0 {
		return nil, err
	}
	players := []troupe.Ref{actor, a.subject(r.ID)}
	for _, c := range r.Characters {
		players = append(players, a.Player(c))
	}
	return slices.Compact(players), nil
}

func (d directory) IsBlocked(ctx context.Context, player troupe.Ref) bool {
	account, err := d.accounts.ByPlayer(ctx, player) // BlockPlayer reports the error
	return err == nil && account.Ban != nil && account.Ban.Reason == blockReason && account.Ban.Until.IsZero()
}
