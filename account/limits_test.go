// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
)

// slowResets returns a Config whose mail server takes that long for each reset, and the count of the sent ones.
func slowResets(each time.Duration) (account.Config, *atomic.Int64) {
	sent := new(atomic.Int64)
	return account.Config{HashKiB: 8, HashPasses: 1, SendReset: func(ctx context.Context, _ account.Account, _ string) error {
		select {
		case <-time.After(each):
			sent.Add(1)
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}}, sent
}

// requestResets registers that many accounts, and requests a reset for each.
func (w *world) requestResets(accounts int) {
	for i := range accounts {
		w.register(fmt.Sprint("ann", i))
	}
	for i := range accounts {
		w.must("forgot", fields{"name": fmt.Sprint("ann", i)})
	}
}

func TestStopSendsTheAcceptedResets(t *testing.T) {
	cfg, sent := slowResets(time.Second)
	run(t, 1, cfg, func(t *testing.T, w *world) {
		w.requestResets(10)
		w.Stop(0)
		require.EqualValues(t, 10, sent.Load())
		require.NotContains(t, w.logged(), "dropped at shutdown")
	})
}

func TestHangingMailServerDoesNotFailAStop(t *testing.T) {
	cfg, _ := slowResets(time.Hour)
	run(t, 1, cfg, func(t *testing.T, w *world) {
		w.requestResets(10)
		w.Stop(0)
		require.Regexp(t, "dropped at shutdown.* count=6", w.logged())
	})
}

func TestFullDeliveryQueueRefusesResets(t *testing.T) {
	cfg, _ := slowResets(time.Hour)
	run(t, 1, cfg, func(t *testing.T, w *world) {
		w.requestResets(4) // one for each worker
		synctest.Wait()
		for i := range 1024 {
			require.Equal(t, 200, w.from(i+1, "forgot", fields{"name": fmt.Sprint("bob", i)}).Status)
		}
		require.Equal(t, "busy", w.do("forgot", fields{"name": "cy"}).Code)
		require.Contains(t, w.logged(), "too many deliveries are waiting")
	})
}

func TestAccountHasAtMostEightProviders(t *testing.T) {
	cfg := account.Config{Tickets: map[string]account.TicketFunc{}}
	for i := range 9 {
		cfg.Tickets[fmt.Sprint("p", i)] = platform
	}
	run(t, 1, cfg, func(t *testing.T, w *world) {
		token := w.register("ann").Token
		link := func(i int) reply {
			return w.do("link", fields{"token": token, "password": password, "provider": fmt.Sprint("p", i), "ticket": "user:ann"})
		}
		for i := range 8 {
			require.Equal(t, 200, link(i).Status)
		}
		require.Equal(t, "limit", link(8).Code)
	})
}
