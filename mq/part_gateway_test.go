// SPDX-License-Identifier: MIT

package mq

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

func TestPartOnGatewayOnlyNode(t *testing.T) {
	ports, store := freePorts(t, 2), ormtest.NewMemory()
	start := func(role string, port int) *server.Server {
		s, err := server.New(t.Context(), server.Config{
			HTTP: server.Off, AdminHTTP: server.Off, DataDir: t.TempDir(), Store: store,
			Peers:   []troupe.Server{{Name: "game", Addr: proctest.Addr(ports[0])}},
			Node:    troupe.Config{Name: role, Logger: slog.New(slog.DiscardHandler)},
			Cluster: troupe.ClusterConfig{Advertise: proctest.Addr(port), Roles: []string{role}},
			Parts:   []server.Part{Part(Config{MaxBytes: 16 << 20})},
		})
		require.NoError(t, err)
		t.Cleanup(s.Abort)
		require.NoError(t, s.Start(t.Context()))
		return s
	}
	game, gateway := start("game", ports[0]), start("gate", ports[1])
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/admin/_commands/check-restart", nil)
		r.RemoteAddr = "127.0.0.1:1"
		w := httptest.NewRecorder()
		game.AdminHandler().ServeHTTP(w, r)
		assert.Contains(c, w.Body.String(), "All nodes are ready")
	}, time.Minute, 50*time.Millisecond)

	q, _ := server.Shared[*Queue](gateway)
	hasProblem := func() bool {
		q.problems.mu.Lock()
		defer q.problems.mu.Unlock()
		return len(q.problems.open) > 0
	}
	require.False(t, hasProblem())
	_, _, err := q.Carry(t.Context(), troupe.ID("player", 1), troupe.Mark{}, []troupe.Letter{{Number: 1}})
	require.Error(t, err)
	require.Eventually(t, hasProblem, time.Minute, 50*time.Millisecond, "the operator learns of a sender")
}
