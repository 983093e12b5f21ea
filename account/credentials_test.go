// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
)

// with returns the union of fields. Later ones take precedence.
func with(all ...fields) fields {
	union := fields{}
	for _, f := range all {
		maps.Copy(union, f)
	}
	return union
}

func steam(user string) fields { return fields{"provider": "steam", "ticket": "user:" + user} }
func steamProof(user string) fields {
	return fields{"proofProvider": "steam", "proofTicket": "user:" + user}
}
func named(name string) fields { return fields{"name": name, "password": password} }

// proven returns the token and the password.
func (r reply) proven() fields { return fields{"token": r.Token, "password": password} }

func (w *world) refuses(code, action string, body ...fields) {
	w.t.Helper()
	r := w.do(action, with(body...))
	require.Equal(w.t, code, r.Code, "%s %q: %s", action, body, r.Body)
}

func (w *world) valid(token string) bool { return w.do("info", fields{"token": token}).Status == 200 }

func twoPlatforms() map[string]account.TicketFunc {
	return map[string]account.TicketFunc{"steam": platform, "console": platform}
}

func TestChangesNeedProof(t *testing.T) {
	run(t, 1, account.Config{Tickets: twoPlatforms()}, func(t *testing.T, w *world) {
		device := fields{"token": w.must("guest", nil).Token}
		w.refuses("guest", "name", device, named("ann"))
		for range 2 {
			w.must("link", with(device, steam("ann")))
		}
		body := with(device, named("ann"), fields{"email": "ann@mail.test", "provider": "console", "ticket": "user:ann"})
		actions := []string{"link", "unlink", "name", "email", "delete"}
		for _, action := range append(actions, "register") {
			w.refuses("proof", action, body)
			w.refuses("proof", action, body, steamProof("bob"))
			w.refuses("ticket", action, body, steamProof(""), fields{"proofTicket": "forged"})
			w.must(action, with(body, steamProof("ann")))
		}
		for _, action := range actions {
			w.refuses("wrong", action, body, steamProof("ann"), fields{"password": ""})
		}
	})
}

func TestSignInReplacesToken(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		phone, guest := w.register("ann"), w.must("guest", nil)
		w.must("link", with(phone.proven(), steam("ann")))
		computer := w.must("signin", with(named("ann"), fields{"token": guest.Token}))
		for i := range 75 {
			old := computer.Token
			computer = w.must("signin", with([]fields{steam("sibling"), named("ann"), steam("ann")}[i%3], fields{"token": old}))
			require.False(t, w.valid(old))
		}
		require.Len(t, computer.Account.Devices, 2)
		require.True(t, w.valid(guest.Token), "a guest's only way in")
		w.refuses("wrong", "signin", named("nobody"), fields{"token": phone.Token})

		shared := w.must("signin", steam("ann"))
		w.must("unlink", with(phone.proven(), steam("ann")))
		require.False(t, w.valid(shared.Token), "it has used only the provider")
		require.True(t, w.valid(computer.Token), "it has used the password")
		require.JSONEq(t, `{"known":true}`, w.must("known", fields{"player": guest.Account.ID}).Body)
		require.JSONEq(t, `{"known":false}`, w.must("known", fields{"player": 42}).Body)
	})
}

func TestGuessesHaveTotal(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		ann := w.register("ann")
		w.must("link", with(ann.proven(), steam("family")))
		anonymous, signedIn := map[string]int{}, map[string]int{}
		for i := range 200 {
			anonymous[w.from(i, "signin", fields{"name": []string{"ann", "ann@mail.test"}[i%2], "password": "guess"}).Code]++
		}
		for i, action := range slices.Repeat([]string{"signin", "password", "link", "unlink", "delete", "name", "email"}, 2) {
			body := fields{"token": w.must("signin", steam("family")).Token, "name": "ann", "email": "x@mail.test", "password": "guess"}
			if action == "link" {
				body = with(body, steam("x"))
			}
			signedIn[w.from(i, action, body).Code]++
		}
		require.Equal(t, map[string]int{"wrong": 80, "throttled": 120}, anonymous)
		require.Equal(t, map[string]int{"wrong": 5, "throttled": 9}, signedIn)
		require.Contains(t, w.from(999, "signin", named("ann")).Body, `"retryAfter":1800`)

		ann = w.must("signin", with(named("ann"), ann.proven()))
		w.must("password", with(ann.proven(), fields{"newPassword": "another one"}))
		w.must("signin", fields{"name": "ann", "password": "another one"})
	})
}

func TestForeignPageDoesNotCount(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		w.register("ann")
		signIn := func(origin, site, password string) int {
			return send(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
				r.Header.Set("Origin", origin)
				r.Header.Set("Sec-Fetch-Site", site)
				w.Server(0).Handler().ServeHTTP(out, r)
			}), "POST", "/account/signin", address(0), fields{"name": "ann", "password": password}).Status
		}
		for range 600 {
			require.Equal(t, 403, signIn("https://other.test", "cross-site", "guess"))
			require.Equal(t, 403, signIn("null", "", password))
		}
		require.Equal(t, 200, signIn("http://localhost", "", password))
		require.Equal(t, 200, signIn("https://proxy.test", "same-origin", password))
	})
}

func TestPasswordPolicy(t *testing.T) {
	check := func(_ context.Context, a account.Account, password string) (string, error) {
		if password == "the check fails" {
			return "", errors.New("cannot check " + password)
		}
		return map[string]string{"name of the game": "too obvious, " + a.Name}[password], nil
	}
	run(t, 1, account.Config{CheckPassword: check}, func(t *testing.T, w *world) {
		identity := fields{"name": "Dragon Slayer", "email": "a.smith@mail.test"}
		ann := w.must("register", with(identity, fields{"password": password}))
		reset, err := w.accounts().IssueReset(t.Context(), ann.Account.ID)
		require.NoError(t, err)
		for _, weak := range []string{
			"password", "ＰａｓｓＷｏｒｄ", "12345678", "87654321", "Football2026!", "zzzzzzzzz", "密码密码密码密码", "sunshinesunshine", "         ",
			"my dragon_slayer 9", "xx-ASmith-xx", "name of the game", "ﷺ", "e\u0301e\u0301a\u0301b\u0301",
		} {
			w.refuses("invalid", "register", identity, fields{"password": weak})
			w.refuses("invalid", "password", ann.proven(), fields{"newPassword": weak})
			w.refuses("invalid", "reset", fields{"ticket": reset, "newPassword": weak})
		}
		require.Equal(t, "too obvious, bob", w.do("register", fields{"name": "bob", "password": "name of the game"}).Error)
		w.refuses("busy", "register", fields{"name": "bob", "password": "the check fails"})
		require.Contains(t, w.logged(), "cannot check (secret)")
		w.must("register", named("or"))
	})
}

func TestWeakPasswordOutlastsItsPolicy(t *testing.T) {
	weak := fields{"name": "ann", "password": "password"}
	run(t, 1, account.Config{Passwords: account.AnyPassword}, func(_ *testing.T, w *world) { w.must("register", weak) })
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		w.refuses("invalid", "register", weak)
		w.accounts().StoreAsReleased(t, "ann", "", "password")
		w.must("password", with(weak, fields{"token": w.must("signin", weak).Token, "newPassword": password}))
	})
}

func TestNamesOfPlayers(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		ann := w.register("ann")
		w.register("bob❤")
		for _, name := range []string{
			"星辰·大海", "ㅋㅋ용사", "Ann❤\ufe0f", "Ace™", "A・B", "👩🏽\u200d🚀", "🏳\ufe0f\u200d🌈", "1\ufe0f\u20e3", "🇰🇷", "علی\u200cرضا", "مـحمد", "葛\U000E0100城", "น้ำ", "( ͡° ͜ʖ ͡°)",
			"🏴\U000E0067\U000E0062\U000E0077\U000E006C\U000E0073\U000E007F", "ᠰᠠᠷ\u180eᠠ",
		} {
			require.Equal(t, name, w.must("name", with(ann.proven(), named(name))).Account.Name)
			require.Equal(t, ann.Account.ID, w.must("signin", named(name)).Account.ID)
		}
		for _, name := range []string{"", "\u2800", "\u3164", "\uffa0", "\u115f\u1160", "\ufe0f", "\u0301", "bob\u2800", "b\u200dob", "bob\ufe0f", "b\u034fob", "b\u00adob", "b\U000E0067", "b\u180eob", "a\nb", "a﹫b"} {
			w.refuses("invalid", "name", ann.proven(), named(name))
		}
		w.refuses("taken", "name", ann.proven(), named("BOB❤\ufe0f"))
		w.must("register", named("ann"))
	})
}

func TestOperatorRepairsAccount(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		ctx, a, thief := t.Context(), w.accounts(), w.must("signin", steam("ann"))
		id := thief.Account.ID
		w.must("register", with(thief.proven(), steamProof("ann"), fields{"email": "thief@mail.test"}))
		var stolen account.Account
		for i := range 20 {
			w.must("unlink", with(thief.proven(), steam("")))
			stolen = w.must("link", with(thief.proven(), steam(fmt.Sprint(i)))).Account
		}
		empty, session := w.must("signin", steam("ann")).Account.ID, w.play(w.device(thief.Token))

		require.NoError(t, a.Unlink(ctx, id, "steam"))
		w.ends(session, time.Second, "signed out")
		require.ErrorContains(t, a.SetEmail(ctx, id, ""), "signs in with this address")
		thief = w.must("signin", named("thief@mail.test"))
		require.NoError(t, a.RemovePassword(ctx, id))
		require.False(t, w.valid(thief.Token))
		require.NoError(t, a.SetEmail(ctx, id, "ann@mail.test"))
		require.NoError(t, a.SetName(ctx, id, "Ann"))
		require.ErrorContains(t, a.Relink(ctx, id, stolen.Unlinked[0].ID), fmt.Sprint(empty))
		require.NoError(t, a.Unlink(ctx, empty, "steam"))
		require.NoError(t, a.Relink(ctx, id, stolen.Unlinked[0].ID))

		ann := w.must("signin", steam("ann"))
		require.Equal(t, id, ann.Account.ID)
		w.refuses("wrong", "signin", named("Ann"))
		require.NoError(t, a.SignOut(ctx, id, ""))
		require.False(t, w.valid(ann.Token))

		guest := w.must("guest", nil)
		require.ErrorContains(t, a.SignOut(ctx, guest.Account.ID, ""), "only way")
		reset, err := a.IssueReset(ctx, guest.Account.ID)
		require.NoError(t, err)
		recovered := w.must("reset", fields{"ticket": reset, "newPassword": password})
		w.refuses("guest", "signout", recovered.proven())
		w.must("name", with(recovered.proven(), named("bob")))
		require.Equal(t, guest.Account.ID, w.must("signin", named("bob")).Account.ID)
	})
}

func TestDeletionRevokesAtProvider(t *testing.T) {
	revoke := func(_ context.Context, _ account.Account, code string) error {
		return errors.New("cannot redeem " + code)
	}
	run(t, 1, account.Config{Revoke: revoke}, func(t *testing.T, w *world) {
		w.must("delete", with(steamProof("ann"), fields{"token": w.must("signin", steam("ann")).Token, "code": "CODE"}))
		require.Contains(t, w.logged(), "cannot redeem (secret)")
		found, err := w.accounts().ByProvider(t.Context(), "steam", "ann")
		require.NoError(t, err)
		require.NotZero(t, found.EraseAt)
		_, err = w.accounts().ByProvider(t.Context(), "steam", "bob")
		require.ErrorIs(t, err, account.ErrNotFound)
	})
}
