// SPDX-License-Identifier: MIT

package remote

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"
)

// accountProfile is profile in package account.
type accountProfile struct {
	ID                                 int64
	Name, Email, PendingEmail          string
	Guest, HasPassword, EmailConfirmed bool
	Created, EraseAt                   time.Time
	Providers                          []string
	Unlinked                           []struct {
		ID, Provider string
		At           time.Time
	}
	Players []struct {
		Ref, Realm string
		Online     bool
	}
	Devices []struct {
		ID   string
		Used time.Time
	}
	Ban *struct {
		Reason string
		Until  time.Time
	}
	BannedBy, BannedWhy string
}

func (p *accountProfile) isUnchangedBy(verb string) bool {
	return map[string]bool{"unban": p.Ban == nil, "signout": len(p.Devices) == 0, "delete": !p.EraseAt.IsZero(), "undelete": p.EraseAt.IsZero()}[verb]
}

func listAccounts(out io.Writer, accounts []accountProfile) error {
	rows := [][]string{{"account", "name", "e-mail", "created"}}
	for _, p := range accounts {
		rows = append(rows, []string{fmt.Sprint(p.ID), p.Name, cmp.Or(p.Email, p.PendingEmail), p.Created.Format(time.DateOnly)})
	}
	return table(out, rows)
}

func (p *accountProfile) print(out io.Writer) error {
	var rows [][]string
	add := func(present bool, label string, words ...string) {
		if present {
			rows = append(rows, []string{label, strings.TrimSpace(strings.Join(words, " "))})
		}
	}
	utc := func(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }
	add(true, "account", fmt.Sprint(p.ID))
	add(p.Name != "", "name", p.Name)
	add(p.Email != "" && p.EmailConfirmed, "e-mail", p.Email)
	add(p.Email != "" && !p.EmailConfirmed, "e-mail", p.Email, "(not confirmed)")
	add(p.PendingEmail != "", "e-mail", p.PendingEmail, "(not confirmed)")
	add(true, "created", utc(p.Created))
	add(p.Guest, "logs in with", "only a device (guest)")
	add(p.HasPassword, "logs in with", "a password")
	add(len(p.Providers) > 0, "logs in with", strings.Join(p.Providers, ", "))
	for _, u := range p.Unlinked {
		add(true, "removed", u.Provider, "on", utc(u.At)+"; restore it with repair -relink", u.ID)
	}
	for _, c := range p.Players {
		add(true, "character", named(c.Ref, c.Realm), map[bool]string{true: "online"}[c.Online])
	}
	for _, d := range p.Devices {
		add(true, "device", d.ID+", last login", d.Used.Format(time.DateOnly))
	}
	if p.Ban != nil {
		add(true, "▲ banned", p.Ban.Reason)
		add(!p.Ban.Until.IsZero(), "  until", utc(p.Ban.Until))
		add(p.BannedBy != "", "  by", named(p.BannedBy, p.BannedWhy))
	}
	add(!p.EraseAt.IsZero(), "▲ erased on", utc(p.EraseAt))
	return table(out, rows)
}
