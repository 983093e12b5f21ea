// SPDX-License-Identifier: MIT

package systemtest

import (
	"errors"
	"fmt"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/chaos/systemtest/testgame"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestRushOfPasswords starts 1,000 sign-ins at once with the real cost, which would take 19 GiB without a bound.
func TestRushOfPasswords(t *testing.T) {
	testlevel.Long(t, "computes real hashes")
	const logins, accounts = 1000, 10
	g := start(t, account.Config{HashKiB: 19 << 10, HashPasses: 2, Hashes: 1}, nil)
	for i := range accounts {
		g.do(g.device(), "register", request{Name: fmt.Sprint("player", i), Password: password})
	}
	online := g.play(g.device())
	results := make(chan error, logins)
	for i := range logins { // an unknown name costs the same hash
		go func() {
			results <- g.device().Do(t.Context(), "signin", request{Name: fmt.Sprint("player", i), Password: password}, nil)
		}()
	}
	var peak uint64
	var slowest time.Duration
	heap, calls := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}, 0
	for ; len(results) < logins; time.Sleep(10 * time.Millisecond) {
		began := time.Now()
		_, err := testgame.Earn(t.Context(), online)
		require.NoError(t, err)
		metrics.Read(heap)
		peak, slowest, calls = max(peak, heap[0].Value.Uint64()), max(slowest, time.Since(began)), calls+1
	}
	codes := make(map[string]int)
	for range logins {
		refused := &client.AccountError{Code: "ok"}
		if err := <-results; !errors.As(err, &refused) {
			require.NoError(t, err)
		}
		require.Contains(t, []string{"ok", "wrong", "busy"}, refused.Code)
		codes[refused.Code]++
	}
	t.Logf("%v; peak heap %d MiB; %d calls of the online player, the slowest in %v", codes, peak>>20, calls, slowest)
	require.Positive(t, codes["ok"]+codes["wrong"])
	require.Less(t, peak, uint64(400<<20))
	g.do(g.device(), "signin", request{Name: "player0", Password: password})
}
