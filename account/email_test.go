// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// mailboxes has the delivered tokens, by address.
type mailboxes struct {
	mu     sync.Mutex
	tokens map[string][]string
}

func withMail(confirm bool) (account.Config, *mailboxes) {
	m := &mailboxes{tokens: map[string][]string{}}
	cfg := account.Config{Tickets: twoPlatforms()}
	cfg.SendReset = func(_ context.Context, a account.Account, token string) error { return m.put(a.Email, token) }
	if confirm {
		cfg.SendConfirm = func(_ context.Context, a account.Account, token string) error { return m.put(a.PendingEmail, token) }
	}
	return cfg, m
}

func (m *mailboxes) put(address, token string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.tokens[address] = append(m.tokens[address], token)
	return nil
}

// take waits for the deliveries, and empties a mailbox.
func (m *mailboxes) take(address string) []string {
	time.Sleep(time.Second)
	m.mu.Lock()
	defer m.mu.Unlock()
	defer delete(m.tokens, address)
	return m.tokens[address]
}

// ticket takes the newest token, if there is one.
func (m *mailboxes) ticket(address string) fields {
	tokens := append([]string{""}, m.take(address)...)
	return fields{"ticket": tokens[len(tokens)-1]}
}

const annMail = "ann@mail.test"

func TestAddressCountsAfterConfirmation(t *testing.T) {
	cfg, mail := withMail(true)
	run(t, 1, cfg, func(t *testing.T, w *world) {
		stranger := w.must("register", with(named("bob"), fields{"email": annMail}))
		unexpected := mail.ticket(annMail)
		w.refuses("wrong", "signin", named(annMail))
		w.must("forgot", named("bob"))
		w.must("forgot", named(annMail))
		require.Empty(t, append(mail.take(annMail), mail.take("")...))

		ann := w.must("register", fields{"email": annMail, "password": password})
		own := mail.ticket(annMail)
		w.refuses("guest", "signout", ann.proven())
		w.refuses("proof", "confirm", unexpected, fields{"token": ann.Token})
		w.refuses("wrong", "confirm", own, fields{"password": "guess"})
		for _, prefix := range []string{"", "confirm "} {
			w.refuses("ticket", "reset", fields{"ticket": fmt.Sprint(prefix, own["ticket"]), "newPassword": password})
		}
		require.True(t, w.must("confirm", with(own, fields{"password": password})).Account.EmailConfirmed)
		w.refuses("ticket", "confirm", own, ann.proven())
		w.refuses("taken", "confirm", unexpected, stranger.proven())

		change := with(ann.proven(), fields{"email": "new@mail.test"})
		w.must("email", change)
		replaced := mail.ticket("new@mail.test")
		w.must("email", change)
		w.refuses("ticket", "confirm", replaced, ann.proven())
		w.must("forgot", named(annMail))
		reset := mail.take(annMail)[0]
		w.must("confirm", with(mail.ticket("new@mail.test"), fields{"token": ann.Token}))
		w.refuses("ticket", "reset", fields{"ticket": reset, "newPassword": password})
		w.refuses("wrong", "signin", named(annMail))
		require.Equal(t, ann.Account.ID, w.must("signin", named("new@mail.test")).Account.ID)
	})
}

func TestConfirmationTakesUnconfirmedAddress(t *testing.T) {
	cfg, mail := withMail(true)
	run(t, 1, cfg, func(t *testing.T, w *world) {
		w.accounts().StoreAsReleased(t, "squatter", annMail, password)
		w.accounts().StoreAsReleased(t, "", "bob@mail.test", password)
		ann, bob := w.register("ann"), w.register("bob")
		w.must("confirm", with(mail.ticket(annMail), ann.proven()))
		require.Empty(t, w.must("signin", named("squatter")).Account.Email)
		w.refuses("taken", "confirm", mail.ticket("bob@mail.test"), bob.proven())
		w.must("signin", named("bob@mail.test"))
	})
}

func TestFirstResetSuspendsProviders(t *testing.T) {
	cfg, mail := withMail(false)
	run(t, 1, cfg, func(t *testing.T, w *world) {
		reset := func() reply {
			w.must("forgot", named(annMail))
			return w.must("reset", with(mail.ticket(annMail), fields{"newPassword": password}))
		}
		first, console := w.register("ann"), fields{"provider": "console", "ticket": "user:ann"}
		w.must("link", with(first.proven(), steam("stranger")))
		w.must("link", with(first.proven(), console))
		ann := reset()
		require.Empty(t, ann.Account.Providers)
		w.refuses("suspended", "signin", steam("stranger"))
		w.must("link", with(ann.proven(), console))
		w.must("link", with(ann.proven(), steam("ann")))
		w.must("link", with(steam("stranger"), fields{"token": w.must("guest", nil).Token}))
		require.Equal(t, []string{"console", "steam"}, reset().Account.Providers, "the address is confirmed now")
	})
}

func TestMailsAreLimited(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	cfg, mail := withMail(true)
	run(t, 1, cfg, func(t *testing.T, w *world) {
		ann := w.register("ann")
		w.must("confirm", with(ann.proven(), mail.ticket(annMail)))
		for i := range 10 {
			w.from(i, "email", with(ann.proven(), fields{"email": "a@mail.test"}))
			w.do("register", fields{"email": "b@mail.test", "password": password})
		}
		require.Len(t, mail.take("a@mail.test"), 5)
		require.Len(t, mail.take("b@mail.test"), 5)
		for i := range 22 {
			w.from(i, "forgot", named("ann"))
			w.from(i, "forgot", named(annMail))
			time.Sleep(time.Minute)
		}
		require.Len(t, mail.take(annMail), 3)
	})
}

func TestMailboxesStayDifferent(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		register := func(email string) reply { return w.do("register", fields{"email": email, "password": password}) }
		for i, pair := range slices.Repeat([][2]string{{"weiß@mail.test", "weiss@mail.test"}, {"a@faß.test", "a@fass.test"}, {"ος@mail.test", "οσ@mail.test"}}, 3) {
			first, second := fmt.Sprint(i, pair[0]), fmt.Sprint(i, pair[1])
			if i < 3 {
				register(first)
			} else {
				w.accounts().StoreAsReleased(t, "", first, password)
			}
			id := w.must("signin", named(first)).Account.ID
			w.refuses("wrong", "signin", named(second))
			if i >= 6 {
				require.Equal(t, "taken", register(first).Code)
			}
			require.Equal(t, register(second).Account.ID, w.must("signin", named(second)).Account.ID)
			require.Equal(t, id, w.must("signin", named(first)).Account.ID)
		}
		id := w.accounts().StoreAsReleased(t, "", "groß@mail.test", password)
		require.NoError(t, w.accounts().Delete(t.Context(), id, 0))
		time.Sleep(time.Minute)
		require.NotContains(t, fmt.Sprint(w.store.Documents("troupe_account_claim")), fmt.Sprint(id))

		for _, bad := range []string{"c..d@mail.test", ".c@mail.test", "c.@mail.test", "e@mail..test", "e@.mail.test", "e@mail.test.", "e@-mail.test", "e@ma/il.test", "\u3164@mail.test", "a b@mail.test"} {
			require.Equal(t, "invalid", register(bad).Code, bad)
		}
		for _, good := range []string{"o'neil+x@a-b.mail.test", "用户@例子.test", "a@xn--fa-hia.test", "İ@mail.test", "i@mail.test", "ı@mail.test"} {
			require.Equal(t, 200, register(good).Status, good)
		}
	})
}
