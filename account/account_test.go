// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/account/internal/testgame"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

func TestGuestKeepsProgress(t *testing.T) {
	run(t, 3, account.Config{}, func(t *testing.T, w *world) {
		ctx, phone := t.Context(), w.device("")
		require.Equal(t, 1, w.earn(w.play(phone)))
		require.Equal(t, 1, w.earn(w.play(w.device(""))), "another guest")
		require.Equal(t, "guest", w.do("signout", fields{"token": phone.Token}).Code)
		require.NoError(t, phone.Do(ctx, "register", client.AccountRequest{Name: "Ann", Email: "ann@mail.test", Password: password}, nil))
		require.Equal(t, "wrong", w.do("link", fields{"token": phone.Token, "provider": "steam", "ticket": "user:7"}).Code, "a token alone")
		require.NoError(t, phone.Do(ctx, "link", client.AccountRequest{Provider: "steam", Ticket: "user:7", Password: password}, nil))
		for i, way := range []client.AccountRequest{
			{Name: "ann", Password: password}, {Name: "ANN@mail.test", Password: password}, {Provider: "steam", Ticket: "user:7"},
		} {
			other := w.device("")
			require.NoError(t, other.Do(ctx, "signin", way, nil))
			require.Equal(t, 2+i, w.earn(w.play(other)))
		}
		require.Equal(t, 5, w.earn(w.play(w.device(phone.Token))))
		require.Equal(t, "registered", w.do("register", fields{"token": phone.Token, "name": "Eve", "password": password}).Code)

		ann := w.must("unlink", fields{"token": phone.Token, "provider": "steam", "password": password}).Account
		fresh := w.must("signin", fields{"provider": "steam", "ticket": "user:7"})
		require.NotEqual(t, ann.ID, fresh.Account.ID)
		require.Equal(t, "limit", w.do("unlink", fields{"token": fresh.Token, "provider": "steam", "proofProvider": "steam", "proofTicket": "user:7"}).Code, "the last credential")
	})
}

// TestCredentialHasOneAccount checks AC1 with requests at all nodes at once.
func TestCredentialHasOneAccount(t *testing.T) {
	run(t, 3, account.Config{}, func(t *testing.T, w *world) {
		race := func(request func(i int) reply) (winners map[int64]bool) {
			replies := make([]reply, 9)
			var all sync.WaitGroup
			for i := range replies {
				all.Go(func() { replies[i] = request(i) })
			}
			all.Wait()
			winners = make(map[int64]bool)
			for _, r := range replies {
				if r.Status == 200 {
					winners[r.Account.ID] = true
				} else {
					require.Equal(t, "taken", r.Code, r.Body)
				}
			}
			return winners
		}
		for round := range 5 {
			email, ticket := fmt.Sprintf("same%d@mail.test", round), fmt.Sprint("user:", round)
			require.Len(t, race(func(i int) reply {
				return w.from(i, "register", fields{"name": fmt.Sprint("n", round, "-", i), "email": email, "password": password})
			}), 1)
			require.Len(t, race(func(i int) reply { // the losers have not kept their names
				return w.from(i, "register", fields{"name": fmt.Sprint("n", round, "-", i), "password": password})
			}), 8)
			require.Len(t, race(func(i int) reply {
				if i%2 == 0 {
					return w.from(i, "signin", fields{"provider": "steam", "ticket": ticket})
				}
				return w.from(i, "link", fields{"token": w.from(i, "guest", nil).Token, "provider": "steam", "ticket": ticket})
			}), 1)
		}
	})
}

func TestNamesAndPasswordsAsTyped(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		for _, same := range [][]string{
			{"Zoë Ray", "zoe\u0308 ray", " ZOË  RAY\n", "\ufeffＺｏë\u3000Ｒａｙ", "Zoë\u00a0Ray\u200b"},
			{"Straße", "STRASSE"},
			{"ΟΔΟΣ", "οδος", "οδοσ"},
			{"한글", "\u1112\u1161\u11ab\u1100\u1173\u11af"},
			{"ｶﾞﾝ", "ガン"},
			{"Jörg@Mail.Test", " jo\u0308rg＠mail.test "},
		} {
			field := map[bool]string{false: "name", true: "email"}[strings.Contains(same[0], "@")]
			id := w.must("register", fields{field: same[0], "password": password}).Account.ID
			for _, name := range same {
				require.Equal(t, "taken", w.do("register", fields{field: name, "password": password}).Code, "%q", name)
				require.Equal(t, id, w.must("signin", fields{"name": name, "password": password}).Account.ID, "%q", name)
			}
		}
		for i, p := range [][2]string{{"пароль-йёж", "пароль-и\u0306е\u0308ж"}, {"我的密码很长很长", "我的密码很长很长"}, {"كلمة السر ❤️", "كلمة السر ❤️"}, {" outer spaces\u00a0", " outer spaces "}} {
			w.must("register", fields{"name": fmt.Sprint("p", i), "password": p[0]})
			w.must("signin", fields{"name": fmt.Sprint("p", i), "password": p[1]})
			require.Equal(t, "wrong", w.do("signin", fields{"name": fmt.Sprint("p", i), "password": p[0] + " "}).Code)
		}
		for _, bad := range []any{
			fields{"password": password},
			fields{"name": " \u200b", "password": password},
			fields{"name": "a\u202eb", "password": password},
			fields{"name": "a\x00b", "password": password},
			fields{"name": "a＠b.test", "password": password},
			fields{"name": strings.Repeat("n", 41), "password": password},
			fields{"email": "a@b.test\r\nBcc: c", "password": password},
			fields{"email": "a", "password": password},
			fields{"name": "x", "password": "seven77"},
			fields{"name": "x", "password": password + strings.Repeat("p", 1025-len(password))},
			fields{"name": "x", "pasword": password},
			fields{"name": 7},
			[]byte(`{"name": "x", "password": "` + "\xef\xe0\xf0\xee\xeb\xfc\xf7\xe8\xea" + `"}`), // Windows-1251
			[]byte(`{"name": "x", "password": "correct horse\ud800"}`),
			[]byte(`{"name": "x", "password": "correct horse"} {}`), []byte("[]"), []byte(strings.Repeat(" ", 1<<20)),
		} {
			require.Equal(t, "invalid", w.do("register", bad).Code, "%.80q", bad)
		}
		require.Equal(t, "invalid", w.do("signin", fields{"name": " ", "ticket": "user:7"}).Code)
		w.must("register", []byte("\ufeff{\"name\": \"x\", \"password\": \"correct horse\"}\r\n"))
	})
}

func TestUnknownInputRevealsAndStoresNothing(t *testing.T) {
	run(t, 1, account.Config{SendReset: func(context.Context, account.Account, string) error { return nil }}, func(t *testing.T, w *world) {
		ann := w.register("ann")
		for _, action := range []string{"signin", "forgot"} {
			for range 7 { // into the throttle
				require.Equal(t, w.do(action, fields{"name": "ann", "password": "x"}), w.do(action, fields{"name": "bob", "password": "x"}))
			}
		}
		for _, token := range []string{"", ".", "0.x", "-1.x", "42.x", fmt.Sprint(ann.Account.ID), ann.Token + "A", ann.Token[:len(ann.Token)-1]} {
			for _, action := range []string{"info", "undelete", "delete", "character", "export"} {
				require.Equal(t, "token", w.do(action, fields{"token": token}).Code, "%s %q", action, token)
			}
			require.Equal(t, 403, w.login(fields{"token": token}).Status)
			require.Equal(t, "ticket", w.do("reset", fields{"ticket": token, "newPassword": password}).Code)
		}
		require.Len(t, w.store.RowTokens("troupe_account"), 1)
		require.Len(t, w.store.RowTokens("troupe_account_claim"), 2)
	})
}

func TestThrottle(t *testing.T) {
	run(t, 3, account.Config{Signups: 4}, func(t *testing.T, w *world) {
		owner := w.register("ann")
		admitted := func(n int, request func(i int) reply) (count int) {
			codes := make(chan string, n)
			for i := range n {
				go func() { codes <- request(i).Code }()
			}
			for range n {
				if <-codes != "throttled" {
					count++
				}
			}
			return count
		}
		guess := func(from int, name string) reply {
			return w.from(from, "signin", fields{"name": name, "password": "guess"})
		}
		require.Equal(t, 5, admitted(30, func(int) reply { return guess(1, "ann") }), "one address, at once")
		require.Equal(t, 429, w.from(1, "signin", fields{"name": "ann", "password": password}).Status)
		count := 0
		for i := range 100 { // the rest of the name's 20, and then 3 for each address
			if guess(10+i/5, "ANN").Code == "wrong" {
				count++
			}
		}
		require.Equal(t, 15+17*3, count)
		for range 10 {
			require.Equal(t, 200, w.from(2, "signin", fields{"name": "ann", "password": password}).Status, "the owner, at a new address")
			synctest.Wait()
			time.Sleep(100 * time.Millisecond) // for the refunds
		}
		require.Equal(t, 200, w.login(fields{"token": owner.Token}).Status)
		for i := range 300 {
			require.Equal(t, "wrong", guess(3, fmt.Sprint("name", i)).Code)
		}
		require.Equal(t, "throttled", guess(3, "one more").Code, "one address, many names")
		require.Equal(t, 4, admitted(9, func(int) reply { return w.from(4, "guest", nil) }))
		require.Equal(t, 5, admitted(9, func(int) reply { return w.do("delete", fields{"token": owner.Token, "password": "guess"}) }))
	})
}

func TestRevocationEndsSessions(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	type revoke = func(w *world, played, other reply)
	for why, revoke := range map[string]revoke{
		"banned until 2000-01-02 00:00 UTC: <spam>": func(w *world, played, _ reply) {
			r := w.admin("POST", "act", fields{"do": "ban", "id": played.Account.ID, "reason": "<spam>", "until": "2000-01-02T01:00:00+01:00"})
			require.Equal(w.t, 200, r.Status, r.Body)
		},
		"will be deleted on 2000-01-15": func(w *world, _, other reply) { w.must("delete", fields{"token": other.Token, "password": password}) },
		"signed out": func(w *world, _, other reply) {
			w.must("password", fields{"token": other.Token, "password": password, "newPassword": "another one"})
		},
		"sign in again": func(w *world, played, other reply) {
			require.Equal(w.t, "invalid", w.do("signout", fields{"token": other.Token, "device": "misspelt"}).Code)
			w.must("signout", fields{"token": other.Token, "device": played.Account.Devices[0].ID})
		},
	} {
		t.Run(why, func(t *testing.T) {
			run(t, 3, account.Config{}, func(t *testing.T, w *world) {
				for i, state := range []string{"connected", "ticket in hand", "gateway cut off"} {
					name := fmt.Sprint("ann", i)
					played := w.register(name)
					other, device := w.must("signin", fields{"name": name, "password": password}), w.device(played.Token)
					ticket, err := device.Login(t.Context())
					for ; err == nil && ticket.Addr != w.Name(2); ticket, err = device.Login(t.Context()) {
						time.Sleep(50 * time.Millisecond)
					}
					require.NoError(t, err)
					cfg := client.Config{Login: func(context.Context) (client.Ticket, error) { return ticket, nil }}
					switch state {
					case "connected":
						session := w.Dial(troupe.Ref{}, cfg)
						revoke(w, played, other)
						w.ends(session, time.Second, why)
					case "ticket in hand":
						revoke(w, played, other)
						claims := w.Gate(2).Sessions()
						cfg.Dial = w.Connect
						_, err := client.Dial(t.Context(), cfg)
						require.ErrorContains(t, err, why)
						require.Equal(t, claims, w.Gate(2).Sessions())
					default: // only the check of the resume can end it
						session := w.Dial(troupe.Ref{}, cfg)
						w.Isolate(2)
						time.Sleep(4500 * time.Millisecond)
						revoke(w, played, other)
						require.NoError(t, session.Err())
						session.Break()
						w.ends(session, 400*time.Millisecond, why)
					}
					require.Contains(t, w.login(fields{"token": played.Token}).Body, why)
				}
			})
		})
	}
}

func TestBanReachesGatewayAfterPartition(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	run(t, 3, account.Config{}, func(t *testing.T, w *world) {
		var ann reply
		var session *client.Client
		for w.Gate(2).Sessions() == 0 {
			time.Sleep(time.Second) // for the gateways' announcements
			ann = w.must("guest", nil)
			session = w.play(w.device(ann.Token))
		}
		// The account's actor must be on the side of the majority, so Ban may have to wait for the lease.
		w.Isolate(2)
		for w.accounts().Ban(t.Context(), ann.Account.ID, account.Ban{Reason: "spam", Until: time.Now().Add(time.Minute)}) != nil {
			time.Sleep(100 * time.Millisecond)
		}
		w.Heal()
		w.ends(session, 20*time.Second, "spam")
		require.Equal(t, "spam", w.must("info", fields{"token": ann.Token}).Account.Ban.Reason)
		time.Sleep(time.Minute)
		require.Equal(t, 1, w.earn(w.play(w.device(ann.Token))), "the ban has ended")
	})
}

func TestBannedAccountKeepsItsProviders(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		steam := fields{"provider": "steam", "ticket": "user:7"}
		ann := w.must("signin", steam)
		require.NoError(t, w.accounts().Ban(t.Context(), ann.Account.ID, account.Ban{Reason: "cheating"}))
		w.must("register", fields{"token": ann.Token, "name": "ann", "password": password, "proofProvider": "steam", "proofTicket": "user:7"})
		require.Equal(t, "limit", w.do("unlink", fields{"token": ann.Token, "provider": "steam", "password": password}).Code)
		require.Contains(t, w.login(fields{"token": w.must("signin", steam).Token}).Body, "cheating")
	})
}

func TestLoginDuringDatabaseOutage(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		ann := fields{"token": w.must("guest", nil).Token}
		w.store.down.Store(true)
		for range 5 {
			require.Equal(t, 503, w.login(ann).Status)
		}
		w.store.down.Store(false)
		require.Equal(t, 1, strings.Count(w.logged(), "account: request failed"))
		require.Equal(t, 200, w.login(ann).Status)
	})
}

func TestRevocationFollowsMovedSession(t *testing.T) {
	run(t, 3, account.Config{}, func(t *testing.T, w *world) {
		var ann reply
		var session *client.Client
		for i := 0; w.Gate(2).Sessions() == 0; i++ {
			time.Sleep(time.Second) // for the gateways' announcements
			ann = w.register(fmt.Sprint("ann", i))
			session = w.play(w.device(ann.Token))
		}
		w.Stop(2)
		require.Equal(t, 1, w.earn(session))
		w.must("signout", fields{"token": ann.Token})
		w.ends(session, time.Second, "signed out")
	})
}

func TestPasswordReset(t *testing.T) {
	mails := make(chan string, 10)
	send := func(_ context.Context, a account.Account, token string) error {
		mails <- a.Email + " " + token
		return nil
	}
	run(t, 1, account.Config{SendReset: send}, func(t *testing.T, w *world) {
		ann := w.register("ann")
		request := func() string {
			w.must("forgot", fields{"name": "Ann"})
			time.Sleep(time.Second)
			require.Len(t, mails, 1)
			to, token, _ := strings.Cut(<-mails, " ")
			require.Equal(t, "ann@mail.test", to)
			return token
		}
		expired := request()
		time.Sleep(time.Hour)
		session := w.play(w.device(ann.Token))
		first, second := request(), request()
		require.Equal(t, "ticket", w.do("reset", fields{"ticket": expired, "newPassword": "another one"}).Code)
		require.Equal(t, "token", w.do("info", fields{"token": first}).Code, "a reset token is no device token")
		require.Equal(t, "invalid", w.do("reset", fields{"ticket": first, "newPassword": "short"}).Code)
		fresh := w.must("reset", fields{"ticket": " " + first + "\r\n", "newPassword": "another one"})
		w.ends(session, time.Second, "signed out")
		for _, used := range []string{first, second} {
			require.Equal(t, "ticket", w.do("reset", fields{"ticket": used, "newPassword": password}).Code)
		}
		require.Equal(t, "wrong", w.do("signin", fields{"name": "ann", "password": password}).Code)
		w.must("signin", fields{"name": "ann", "password": "another one"})
		session = w.play(w.device(fresh.Token))
		time.Sleep(time.Minute)
		require.Equal(t, 1, w.earn(session), "the second check spares a later session")
	})
}

func TestCharacters(t *testing.T) {
	run(t, 1, account.Config{Realms: map[string]int{"eu": 2, "us": 1}}, func(t *testing.T, w *world) {
		ann, bob := w.register("ann"), w.register("bob")
		play := func(realm string, player int64) *client.Client {
			device := w.device(ann.Token)
			device.Realm, device.Player = realm, player
			return w.play(device)
		}
		require.Contains(t, w.login(fields{"token": ann.Token, "realm": "mars"}).Body, `no realm "mars"`)
		require.Equal(t, 1, w.earn(play("eu", 0)))
		second := w.must("character", fields{"token": ann.Token, "realm": "eu"}).Account.Characters[1].Player
		require.Equal(t, "limit", w.do("character", fields{"token": ann.Token, "realm": "eu"}).Code)
		require.Equal(t, 403, w.login(fields{"token": bob.Token, "player": second}).Status)
		sessions := []*client.Client{play("eu", 0), play("", second), play("us", 0)}
		require.Equal(t, []int{2, 1, 1}, []int{w.earn(sessions[0]), w.earn(sessions[1]), w.earn(sessions[2])})
		for _, text := range []string{" ANN", "ann@mail.test", fmt.Sprint("Player/", second), fmt.Sprint(second), fmt.Sprint(ann.Account.ID)} {
			require.Contains(t, w.admin("POST", "find", fields{"text": text}).Body, `"name":"ann"`, text)
		}
		require.NoError(t, w.accounts().BlockPlayer(t.Context(), troupe.ID("player", second), "ticket 5512"))
		for _, s := range sessions {
			w.ends(s, time.Second, "banned: blocked by an operator")
		}
		require.Equal(t, 200, w.admin("POST", "act", fields{"do": "unban", "id": ann.Account.ID}).Status)
		require.Equal(t, 2, w.earn(play("us", 0)))
	})
}

func TestGatewayOnlyNode(t *testing.T) {
	run(t, 4, account.Config{Grace: time.Second}, func(t *testing.T, w *world) {
		ann := w.from(3, "register", fields{"name": "annabel", "password": password})
		require.Equal(t, 200, ann.Status, w.logged())
		session := w.play(w.device(w.from(3, "signin", fields{"name": "annabel", "password": password}).Token))
		require.Equal(t, 200, w.from(3, "delete", fields{"token": ann.Token, "password": password}).Status)
		w.ends(session, time.Second, "will be deleted")
		time.Sleep(20 * time.Second)
		require.False(t, w.stores("annabel"))
	})
}

func TestFailingPlatform(t *testing.T) {
	run(t, 1, account.Config{NoGuests: true, Tickets: map[string]account.TicketFunc{
		"down": func(_ context.Context, ticket string) (string, error) {
			return "", &url.Error{Op: "Get", URL: "http://127.0.0.1/?key=APIKEY", Err: errors.New("refused " + ticket)}
		},
		"panics": func(_ context.Context, ticket string) (string, error) { panic(ticket) },
		"empty":  func(context.Context, string) (string, error) { return "", nil },
	}}, func(t *testing.T, w *world) {
		for _, provider := range []string{"down", "panics", "empty"} {
			for range 3 {
				require.Equal(t, 503, w.do("signin", fields{"provider": provider, "ticket": "TICKET"}).Status)
			}
		}
		require.Equal(t, 1, strings.Count(w.logged(), "account: panic"), "clients must not fill the log")
		require.Equal(t, "invalid", w.do("signin", fields{"provider": "other", "ticket": "TICKET"}).Code)
		require.Contains(t, w.logged(), "refused (secret)")
		require.NotRegexp(t, "TICKET|APIKEY", w.logged())
		_, err := w.device("").Login(t.Context())
		require.ErrorIs(t, err, client.ErrRefused)
	})
}

func TestBadConfig(t *testing.T) {
	for want, cfg := range map[string]account.Config{
		`no virtual kind "hero"`: {Kind: "hero"},
		"needs a handler Erase":  {Kind: "troupe_account"},
		"needs https":            {OIDC: map[string]account.OIDC{"a": {Issuer: "ftp://127.0.0.1", ClientIDs: []string{"c"}}}},
		"ClientIDs":              {OIDC: map[string]account.OIDC{"a": {Issuer: "http://127.0.0.1"}}},
		"lower-case":             {Tickets: map[string]account.TicketFunc{"a b": platform}},
		"Realms":                 {Realms: map[string]int{"eu": 0}},
		"HashKiB":                {HashKiB: 1 << 30},
	} {
		s := testgame.Server(cfg)
		s.Offline, s.Store, s.DataDir = true, ormtest.NewMemory(), t.TempDir()
		_, err := server.New(t.Context(), s)
		require.ErrorIs(t, err, server.ErrConfig)
		require.ErrorContains(t, err, want)
	}
}
