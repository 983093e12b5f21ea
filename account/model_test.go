// SPDX-License-Identifier: MIT

package account_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// model has an owner, and a second person who can use the owner's device at any time. That person knows the
// owner's name and address, but has neither the password, the mailbox nor the providers' users of the owner.
type model struct {
	*world
	random   *rand.Rand
	mail     *mailboxes
	confirms bool
	serial   int
	done     map[string]int // the owner's successful actions

	// The expected state of the owner's account.
	id                           int64
	token, name, email, password string
	confirmed                    bool
	providers                    []string

	tokens []string // all that the second person has seen
}

const (
	secondPassword = "another person's words"
	secondMail     = "second@mail.test"
)

func pick[T any](m *model, from ...T) T { return from[m.random.IntN(len(from))] }

// send uses a new IP address each time, so that only the limits of accounts apply.
func (m *model) send(action string, body ...fields) reply {
	m.serial++
	r := m.from(m.serial, action, with(body...))
	require.Less(m.t, r.Status, 500, "%s: %s", action, m.logged())
	return r
}

// own sends an action of the owner with a proof, and reports whether it has succeeded.
func (m *model) own(action string, body ...fields) bool {
	proof := fields{"token": m.token, "password": m.password}
	if len(m.providers) > 0 {
		proof["proofProvider"], proof["proofTicket"] = pick(m, m.providers...), "user:owner"
	}
	r := m.send(action, proof, with(body...))
	if r.Status != 200 {
		return false
	}
	m.done[action]++
	m.token = cmp.Or(r.Token, m.token)
	return true
}

func (m *model) ownerActs() {
	fresh, provider := fmt.Sprint("owner-no-", m.serial), pick(m, "steam", "console")
	newPassword := fmt.Sprint("phrase-no-", m.serial)
	others := slices.DeleteFunc(slices.Clone(m.providers), func(p string) bool { return p == provider })
	action := pick(m, "register", "name", "password", "link", "unlink", "signout", "email", "reset")
	body := fields{"name": fresh, "newPassword": newPassword, "provider": provider, "ticket": "user:owner"}
	switch action {
	case "email":
		m.changeEmail(fresh + "@mail.test")
		return
	case "reset":
		m.reset(newPassword)
		return
	case "register":
		body["password"] = newPassword
	}
	if !m.own(action, body) {
		return
	}
	switch action {
	case "register":
		m.name, m.password = fresh, newPassword
	case "name":
		m.name = fresh
	case "password":
		m.password = newPassword
	case "link":
		m.providers = append(others, provider)
	case "unlink":
		m.providers = others
	}
}

func (m *model) changeEmail(email string) {
	if m.confirms {
		m.second("register", fields{"email": email, "password": secondPassword})
		require.Equal(m.t, "proof", m.send("confirm", m.mail.ticket(email), fields{"token": m.token}).Code, "a click on the wrong link")
	}
	if !m.own("email", fields{"email": email}) {
		return
	}
	if m.confirms {
		require.True(m.t, m.own("confirm", m.mail.ticket(email)))
	}
	m.email, m.confirmed = email, m.confirms
}

func (m *model) reset(password string) {
	m.send("forgot", fields{"email": m.email})
	if m.email == "" || !m.own("reset", m.mail.ticket(m.email), fields{"newPassword": password}) {
		return
	}
	if !m.confirmed {
		m.providers = nil
	}
	m.password, m.confirmed = password, true
}

func (m *model) second(action string, body ...fields) reply {
	r := m.send(action, body...)
	if r.Token != "" {
		m.tokens = append(m.tokens, r.Token)
	}
	return r
}

func (m *model) secondActs() {
	token := pick(m, m.tokens...)
	if (m.password != "" || len(m.providers) > 0) && pick(m, true, false) { // a guest belongs to the user of its device
		token = m.token
		m.tokens = append(m.tokens, token)
	}
	action := pick(m, "register", "name", "password", "link", "unlink", "signout", "email", "forgot", "reset", "confirm", "delete", "signin")
	body := fields{
		"token": token, "name": pick(m, "second", m.name), "email": pick(m, "", secondMail, m.email),
		"password": secondPassword, "newPassword": secondPassword, "provider": pick(m, "", "steam", "console"), "ticket": "user:second",
		"proofProvider": pick(m, "steam", "console"), "proofTicket": pick(m, "", "user:second"),
	}
	if action == "reset" || action == "confirm" {
		body = with(body, m.mail.ticket(secondMail))
	}
	m.second(action, body)
}

// signIn signs the owner in with a random credential, on a new device.
func (m *model) signIn() reply {
	var ways []fields
	for _, provider := range m.providers {
		ways = append(ways, fields{"provider": provider, "ticket": "user:owner"})
	}
	for _, name := range []string{m.name, m.email} {
		if name != "" && m.password != "" {
			ways = append(ways, fields{"name": name, "password": m.password})
		}
	}
	if len(ways) == 0 {
		return m.must("info", fields{"token": m.token})
	}
	r := m.send("signin", pick(m, ways...))
	require.Equal(m.t, 200, r.Status, r.Body)
	m.token = r.Token
	return r
}

// check expects that the owner gets in, and that signing out the other devices excludes the second person.
func (m *model) check() {
	got := m.signIn().Account
	require.Equal(m.t, []any{m.id, m.name, m.email, m.password != ""}, []any{got.ID, got.Name, got.Email, got.HasPassword})
	require.ElementsMatch(m.t, m.providers, got.Providers)
	require.Zero(m.t, got.EraseAt)
	require.Empty(m.t, got.PendingEmail)
	for _, d := range got.Devices[:len(got.Devices)-1] {
		m.must("signout", fields{"token": m.token, "device": d.ID})
	}
	m.second("signin", fields{"provider": pick(m, "steam", "console"), "ticket": "user:second"})
	m.second("signin", fields{"name": pick(m, "second", secondMail, m.name, m.email), "password": secondPassword})
	m.tokens = slices.DeleteFunc(m.tokens, func(token string) bool {
		id := m.send("info", fields{"token": token}).Account.ID
		require.NotEqual(m.t, m.id, id, "the second person has access")
		return id == 0 && token != ""
	})
}

// start gives the owner a guest, a provider's account, or an account that the second person has prepared.
func (m *model) start(seed uint64) {
	if seed%4 == 1 {
		m.name, m.email = "prepared", "owner@mail.test"
		r := m.second("register", fields{"name": m.name, "email": m.email, "password": secondPassword})
		m.must("link", with(steam("second"), fields{"token": r.Token, "password": secondPassword}))
		m.id = r.Account.ID
		m.reset(password)
		return
	}
	r := m.must("guest", nil)
	m.id, m.token = r.Account.ID, r.Token
	if seed%4 != 0 {
		require.True(m.t, m.own("link", steam("owner")))
		m.providers = []string{"steam"}
	}
}

func TestModelOfOwnerAndSecondPerson(t *testing.T) {
	testlevel.Landing(t, "a model")
	seeds, done := uint64(100), map[string]int{}
	if !testlevel.IsLong() {
		seeds = 8
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			cfg, mail := withMail(seed%2 == 0)
			run(t, 1, cfg, func(t *testing.T, w *world) {
				m := &model{world: w, random: rand.New(rand.NewPCG(seed, 0)), mail: mail, confirms: cfg.SendConfirm != nil, done: done, tokens: []string{""}}
				m.start(seed)
				for range 30 {
					for range m.random.IntN(8) {
						m.secondActs()
					}
					if !m.valid(m.token) {
						m.signIn()
					}
					m.ownerActs()
					m.check()
				}
			})
		})
	}
	require.Len(t, done, 9, "each action of the owner has succeeded: %v", done)
}
