// SPDX-License-Identifier: MIT

// A stranger's requests must not keep the owner of an account out.

package account_test

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/server"
)

// unknownProxy is not among the proxies of a world.
const unknownProxy = "192.0.2.1"

// A route is the peer of a request, and its X-Forwarded-For.
type route struct{ peer, forwardedFor string }

// via sends an action, and waits for its refunds.
func (w *world) via(from route, action string, body any) reply {
	defer synctest.Wait()
	return send(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		r.RemoteAddr = from.peer + ":1"
		w.Server(0).Handler().ServeHTTP(out, r)
	}), "POST", "/account/"+action, from.forwardedFor, body)
}

// guess sends wrong passwords for ann, and returns how many the server has checked.
func (w *world) guess(count int, from func(i int) route) (checked int) {
	for i := range count {
		if w.via(from(i), "signin", fields{"name": "ann", "password": fmt.Sprint("guess ", i)}).Code == "wrong" {
			checked++
		}
	}
	return checked
}

func runWithoutAddresses(t *testing.T, cfg account.Config, test func(t *testing.T, w *world)) {
	t.Helper()
	cfg.HashKiB, cfg.HashPasses = 8, 1
	runGame(t, 1, cfg, func(s *server.Config) { s.NoIPLimits = true }, test)
}

func TestStrangerCannotLockOwnerOut(t *testing.T) {
	for name, c := range map[string]struct {
		stranger func(i int) route
		owner    route
	}{
		"named proxy": {func(int) route { return route{"127.0.0.1", address(1)} }, route{"127.0.0.1", address(2)}},
		"unknown proxy": {
			func(i int) route { return route{unknownProxy, address(i) + ", " + address(1)} },
			route{unknownProxy, address(2)},
		},
		"pool of unknown proxies": {
			func(i int) route { return route{fmt.Sprint("192.0.2.", i%4), address(1)} },
			route{unknownProxy, address(2)},
		},
		"no proxy":                    {func(int) route { return route{peer: address(1)} }, route{peer: address(2)}},
		"no proxy, and forged claims": {func(i int) route { return route{address(1), address(3 + i)} }, route{peer: address(2)}},
	} {
		t.Run(name, func(t *testing.T) {
			runWithoutAddresses(t, account.Config{}, func(t *testing.T, w *world) {
				w.register("ann")
				require.LessOrEqual(t, w.guess(100, c.stranger), 80)
				require.Equal(t, 200, w.via(c.owner, "signin", named("ann")).Status)
				if testlevel.IsLong() { // an hour of virtual time takes seconds
					time.Sleep(time.Hour + time.Minute)
					require.Less(t, w.guess(10, c.stranger), 4, "the account regains 4 attempts in an hour")
					require.Equal(t, 200, w.via(c.owner, "signin", named("ann")).Status)
				}
			})
		})
	}
}

func TestGuessesOfIndistinguishableClients(t *testing.T) {
	runWithoutAddresses(t, account.Config{}, func(t *testing.T, w *world) {
		device := w.register("ann")
		everyone := func(int) route { return route{peer: unknownProxy} }
		require.Equal(t, 69, w.guess(69, everyone))
		require.Equal(t, 200, w.via(everyone(0), "signin", named("ann")).Status)
		require.Equal(t, 1, w.guess(10, everyone))
		require.Equal(t, 200, w.via(everyone(0), "signin", with(named("ann"), device.proven())).Status)
		require.Equal(t, 10, w.guess(50, func(i int) route { return route{address(i), address(i)} }), "the rest of the total")
	})
}

func TestStrangerCannotBlockMailbox(t *testing.T) {
	cfg, mail := withMail(true)
	runWithoutAddresses(t, cfg, func(t *testing.T, w *world) {
		register := func(client int) reply {
			return w.via(route{unknownProxy, address(client)}, "register", fields{"email": annMail, "password": password})
		}
		for range 20 {
			register(1)
		}
		require.Len(t, mail.take(annMail), 5)
		require.Equal(t, 200, register(2).Status)
		for i := range 20 {
			register(3 + i)
		}
		require.Len(t, mail.take(annMail), 5, "forged claims do not lift the limit")
	})
}

func TestStrangerCannotBlockReset(t *testing.T) {
	cfg, mail := withMail(false)
	runWithoutAddresses(t, cfg, func(t *testing.T, w *world) {
		w.register("ann")
		for range 3 {
			for range 10 {
				w.from(1, "forgot", named("ann"))
			}
			require.Equal(t, 200, w.from(2, "forgot", named("ann")).Status)
			tokens := mail.take(annMail)
			require.Len(t, tokens, 3)
			w.must("reset", fields{"ticket": tokens[0], "newPassword": password})
		}
	})
}
