// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/server"
)

// startSuccessor returns a server whose predecessor has had that many logins.
func startSuccessor(t *testing.T, players int, limits gate.Limits) *server.Server {
	db := storetest.New()
	start := func(name string, limits gate.Limits) *server.Server {
		cfg := partConfig(t, "-proxies 10.0.0.1 -name "+name)
		cfg.Store, cfg.Node.Late = db.Connect(), -1
		cfg.Parts = []server.Part{gate.Part(gate.PartConfig{
			Gate: gate.Config{Limits: limits},
			Authenticate: func(context.Context, *http.Request) (gate.Identity, error) {
				return gate.Identity{Player: troupe.ID("player", 1)}, nil
			},
		})}
		return startServer(t, cfg)
	}
	old := start("old", gate.Limits{})
	for range players {
		require.Equal(t, http.StatusOK, postLogin(t.Context(), old).Code)
	}
	require.NoError(t, old.Stop(t.Context()))
	return start("new", limits)
}

// postLogin always comes from the same address.
func postLogin(ctx context.Context, s *server.Server) *httptest.ResponseRecorder {
	response := httptest.NewRecorder()
	s.Handler().ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodPost, s.URL()+"/login", nil))
	return response
}

func TestReturningPlayersShareAnAddress(t *testing.T) {
	const burst = 2
	for _, players := range []int{0, 10} {
		s := startSuccessor(t, players, gate.Limits{HandshakesPerIP: 1e-6, HandshakeBurst: burst})
		for range burst + 4*players {
			require.Equal(t, http.StatusOK, postLogin(t.Context(), s).Code)
		}
		require.Equal(t, http.StatusTooManyRequests, postLogin(t.Context(), s).Code, "the exemptions are limited")
	}
}

// countedMemory is full until it has been asked so often, as it is by each login that comes to the queue.
type countedMemory struct{ left atomic.Int32 }

func (m *countedMemory) Full() bool { return m.left.Add(-1) >= 0 }

func TestReturningPlayersAreNotScheduled(t *testing.T) {
	const players = 150
	s := startSuccessor(t, players, gate.Limits{Pending: 8})
	memory := new(countedMemory)
	troupe.Provide[memlimit.Admission](s.Node(), memory)

	memory.left.Store(players)
	codes := make(chan int, players)
	for range players {
		go func() { codes <- postLogin(t.Context(), s).Code }()
	}
	for range players {
		require.Equal(t, http.StatusOK, <-codes, "more than Limits.Pending may wait")
	}

	memory.left.Store(1 << 30)
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	for range players {
		require.Equal(t, "1", postLogin(expired, s).Header().Get("Retry-After"))
	}
}
