// SPDX-License-Identifier: MIT

package account

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"runtime"
	"time"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/server"
)

// Config configures Part. Give all nodes the same values. The functions may block until their context
// ends, and reach actors through server.FromContext(ctx).Node(). A function that blocks longer, or
// panics, has failed.
type Config struct {
	// Kind is the virtual kind of the players. Defaults to "player". It needs the handler
	// Erase(context.Context) error, which removes the references of other actors to the player and
	// then deletes its documents. Erase is repeated until it succeeds, so it must be idempotent.
	Kind string
	// Realms maps each realm to the number of characters that an account may have there. Without
	// realms, each account has one character.
	Realms map[string]int
	// NoGuests refuses new accounts without a password or provider.
	NoGuests bool

	// OIDC and Tickets are the providers, by the name that clients use. A name has up to 32 lower-case
	// letters, digits and '-'. It is part of the stored credentials, so never change it.
	OIDC    map[string]OIDC
	Tickets map[string]TicketFunc

	// SendReset delivers a password reset token, normally to account.Email. The token works once, within
	// an hour. SendReset runs after the response, and an error is logged. Defaults to no password reset.
	SendReset func(ctx context.Context, account Account, token string) error
	// SendConfirm delivers a confirmation token to account.PendingEmail. The token works once, within 24 hours.
	// Until then, the address neither signs in nor gets resets, and is not reserved. SendConfirm runs like
	// SendReset. By default, an address is used without a confirmation.
	SendConfirm func(ctx context.Context, account Account, token string) error
	// SendNotice tells the owner, normally at account.Email, that the account has a new password. action is the
	// action that has set it: "password", "reset", or "register" for an account that had only providers.
	// SendNotice runs like SendReset. Optional.
	SendNotice func(ctx context.Context, account Account, action string) error

	// Passwords is the policy for new passwords. Defaults to StrongPasswords.
	Passwords PasswordPolicy
	// CheckPassword gets each new password that the policy accepts, normalized with NFKC. It refuses the
	// password by returning a problem, which the player sees. After an error, the client is told to retry.
	// The ID of an account that does not exist yet is 0. Optional.
	CheckPassword func(ctx context.Context, account Account, password string) (problem string, err error)

	// Revoke gets the field code of a player's deletion request, if it has one: an authorization code, with
	// which the game revokes its tokens at a provider. An error is logged, and the deletion proceeds. Optional.
	Revoke func(ctx context.Context, account Account, code string) error
	// Export returns data that an export must contain in addition to the Doc fields of the characters,
	// such as the documents of LoadKey. Optional.
	Export func(ctx context.Context, account Account) (any, error)
	// Forget runs before the characters are erased, for data of the whole account, such as a mailing
	// list. It is repeated until the erasure succeeds, so it must be idempotent. Optional.
	Forget func(ctx context.Context, account Account) error
	// Grace is the time from a deletion request to the erasure, in which the player can cancel it.
	// Defaults to 14 days.
	Grace time.Duration

	// Signups limits the new accounts per IP address and hour. Defaults to 600; -1 is no limit.
	Signups int
	// Hashes limits the concurrent password hashes of a node. Defaults to half of GOMAXPROCS.
	Hashes int
	// HashKiB and HashPasses are the cost of argon2id. They default to 19,456 and 2, the minimum that
	// OWASP recommends. A stored hash with another cost is replaced at its next sign-in.
	HashKiB, HashPasses uint32
}

// A TicketFunc verifies the ticket of a platform, and returns the platform's permanent ID of the user.
// It returns ErrTicket for an invalid ticket, and may wrap it to log the cause. After any other error,
// the client is told to retry.
type TicketFunc func(ctx context.Context, ticket string) (user string, err error)

// A provider is a TicketFunc that gets the whole ticket.
type provider func(ctx context.Context, t ticket) (user string, err error)

var providerName = regexp.MustCompile(`^[a-z0-9-]{1,32}$`)

func badConfig(format string, args ...any) error {
	return fmt.Errorf("%w: account: %s", server.ErrConfig, fmt.Sprintf(format, args...))
}

// complete applies the defaults, and returns all providers.
func (c *Config) complete() (map[string]provider, error) {
	c.Kind, c.Grace, c.Signups = cmp.Or(c.Kind, "player"), cmp.Or(c.Grace, 14*24*time.Hour), cmp.Or(c.Signups, 600)
	c.Hashes = cmp.Or(c.Hashes, max(1, runtime.GOMAXPROCS(0)/2))
	c.HashKiB, c.HashPasses = cmp.Or(c.HashKiB, 19<<10), cmp.Or(c.HashPasses, 2)
	if c.Grace < 0 || c.Hashes < 0 || c.Signups < -1 {
		return nil, badConfig("Grace, Hashes and Signups must not be negative, except for Signups: -1")
	}
	if !(cost{c.HashKiB, c.HashPasses}).valid() {
		return nil, badConfig("HashKiB must be from %d to %d, and HashPasses at most %d", minHashKiB, maxHashKiB, maxHashPasses)
	}
	if c.Passwords > AnyPassword {
		return nil, badConfig("Passwords must be StrongPasswords or AnyPassword")
	}
	total := 0
	for realm, n := range c.Realms {
		if total += n; realm == "" || n < 1 || n > maxCharacters || total > maxCharacters {
			return nil, badConfig("Realms: each realm needs a name and at least 1 character, and all together may have %d", maxCharacters)
		}
	}
	providers := make(map[string]provider)
	for name, check := range c.Tickets {
		if check == nil {
			return nil, badConfig("Tickets[%q] is nil", name)
		}
		providers[name] = func(ctx context.Context, t ticket) (string, error) { return check(ctx, t.text) }
	}
	for name, o := range c.OIDC {
		if _, twice := providers[name]; twice {
			return nil, badConfig("the provider %q is in both OIDC and Tickets", name)
		}
		v, err := newVerifier(o)
		if err != nil {
			return nil, badConfig("OIDC[%q]: %v", name, err)
		}
		providers[name] = v.verify
	}
	for name := range providers {
		if !providerName.MatchString(name) {
			return nil, badConfig("the provider %q needs a name of up to 32 lower-case letters, digits and '-'", name)
		}
	}
	return providers, nil
}

// findings reports unsafe settings.
func (c *Config) findings() (found []admin.Finding) {
	if c.SendReset != nil && c.SendConfirm == nil {
		found = append(found, admin.Finding{
			Rule: "account-settings", Weight: 20,
			What: "Password resets go to unconfirmed addresses.", WhatZh: "密码重置邮件会发往未经确认的邮箱。",
			Why:   "The owner of a mistyped address can take the account. Set account.Config.SendConfirm.",
			WhyZh: "邮箱填错时，该邮箱的主人可以接管账号。请设置 account.Config.SendConfirm。",
		})
	}
	return found
}
