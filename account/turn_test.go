// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/memlimit"
)

type memoryLimit struct{ full atomic.Bool }

func (m *memoryLimit) Full() bool { return m.full.Load() }

// pauseLogins fills the memory of the first node.
func (w *world) pauseLogins() *memoryLimit {
	m := new(memoryLimit)
	m.full.Store(true)
	troupe.Provide[memlimit.Admission](w.Node(0), m)
	return m
}

func TestOnlyLoginsWaitOnAFullNode(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		ann, guest := w.register("ann"), w.must("guest", nil)
		w.pauseLogins()
		for _, request := range []struct {
			action string
			body   fields
		}{
			{"guest", nil},
			{"signin", fields{"name": "ann", "password": password}},
			{"signin", fields{"provider": "steam", "ticket": "user:bob"}},
			{"register", fields{"name": "bob", "password": password}},
			{"reset", fields{"ticket": ann.Token, "newPassword": password}},
		} {
			r := w.do(request.action, request.body)
			require.Equal(t, http.StatusServiceUnavailable, r.Status, request)
			require.Equal(t, "busy", r.Code)
			require.Contains(t, r.Body, `"retryAfter":`)
		}
		w.must("info", fields{"token": ann.Token})
		w.must("known", fields{"player": ann.Account.ID})
		w.must("export", fields{"token": ann.Token})
		w.must("link", fields{"token": ann.Token, "password": password, "provider": "steam", "ticket": "user:bob"})
		w.must("register", fields{"token": guest.Token, "name": "bob", "password": password})
		w.must("signout", fields{"token": ann.Token})
	})
}

// countGuests counts the sign-ups by their status.
type countGuests struct {
	http.RoundTripper
	byStatus map[int]int
}

func (c countGuests) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := c.RoundTripper.RoundTrip(r)
	if err == nil && r.URL.Path == "/account/guest" {
		c.byStatus[response.StatusCode]++
	}
	return response, err
}

func TestGuestOutwaitsAFullNode(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		memory := w.pauseLogins()
		time.AfterFunc(12*time.Second, func() { memory.full.Store(false) })
		device, signUps := w.device(""), map[int]int{}
		device.HTTP.Transport = countGuests{device.HTTP.Transport, signUps}
		require.Equal(t, 1, w.earn(w.Dial(troupe.Ref{}, client.Config{Login: device.Login})))
		require.Positive(t, signUps[http.StatusServiceUnavailable])
		require.Equal(t, 1, signUps[http.StatusOK])
	})
}

func TestSlowSignUpsLeaveTheirPlaces(t *testing.T) {
	const slow = 100 // more than may run at once
	for name, begin := range map[string]func(w *world, n int) reply{
		"provider": func(w *world, n int) reply {
			return w.from(n, "signin", fields{"provider": "slow", "ticket": fmt.Sprint(n)})
		},
		"CheckPassword": func(w *world, n int) reply {
			return w.from(n, "register", fields{"name": fmt.Sprint("player", n), "password": password})
		},
	} {
		t.Run(name, func(t *testing.T) {
			var waiting atomic.Int32
			wait := func() {
				waiting.Add(1)
				time.Sleep(3 * time.Second)
			}
			cfg := account.Config{
				Tickets: map[string]account.TicketFunc{"slow": func(_ context.Context, ticket string) (string, error) {
					wait()
					return ticket, nil
				}},
				CheckPassword: func(context.Context, account.Account, string) (string, error) {
					wait()
					return "", nil
				},
			}
			run(t, 1, cfg, func(t *testing.T, w *world) {
				var requests sync.WaitGroup
				for n := range slow {
					requests.Go(func() { assert.Equal(t, http.StatusOK, begin(w, n).Status) })
					synctest.Wait()
				}
				assert.EqualValues(t, slow, waiting.Load())
				w.pauseLogins() // a sign-up that has begun is completed
				requests.Wait()
			})
		})
	}
}
