// SPDX-License-Identifier: MIT

package gate

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
)

type fakeMemory struct{ full atomic.Bool }

func (m *fakeMemory) Full() bool { return m.full.Load() }

// fillMemory makes a node report that its memory is full.
func fillMemory(n *troupe.Node) *fakeMemory {
	m := new(fakeMemory)
	m.full.Store(true)
	troupe.Provide[memlimit.Admission](n, m)
	return m
}

func TestLoginWaitsForMemory(t *testing.T) {
	for name, full := range map[string]int{"of the player's node": 1, "of the gate's node": 2} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startCluster(t)
				online := w.playerOn("n1")
				newcomer := w.playerFrom(online.ID+1, "n1")
				c, _ := w.client(online, "n2")
				memory := fillMemory(w.c.Node(full))
				done := make(chan error, 1)
				go func() { done <- w.login(newcomer, "n2") }()
				time.Sleep(20 * time.Second)
				require.Empty(t, done)
				_, err := c.Call(t.Context(), 1, encodedText("hi"))
				require.NoError(t, err)

				memory.full.Store(false)
				require.NoError(t, <-done)
				require.Equal(t, "n2", w.gateOf(newcomer))
			})
		})
	}
}

func TestGuardedRoutesWaitForMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		signUp := func() *httptest.ResponseRecorder {
			response := httptest.NewRecorder()
			created := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusCreated) })
			w.gates["n0"].Guard(created).ServeHTTP(response, httptest.NewRequest(http.MethodPost, "/account/guest", nil))
			return response
		}
		memory := fillMemory(w.c.Node(0))
		time.AfterFunc(time.Second, func() { memory.full.Store(false) })
		require.Equal(t, http.StatusCreated, signUp().Code)

		memory.full.Store(true)
		refused := signUp()
		require.Equal(t, http.StatusServiceUnavailable, refused.Code)
		require.NotEmpty(t, refused.Header().Get("Retry-After"))
	})
}

// The timer that checks a session would keep every visitor in memory for 10 s.
func TestPlayerWhoHasLeftIsNotKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		player := w.playerOn("n1")
		c, _ := w.client(player, "n1")
		sessions, _ := troupe.Service[memlimit.Sessions[troupe.Ref]](w.c.Node(1))
		require.True(t, sessions.HasSession(player))

		synctest.Wait() // for the end of the handshake
		require.NoError(t, c.Close())
		time.Sleep(time.Second)
		require.False(t, sessions.HasSession(player))
		time.Sleep(lookEvery)
		require.Zero(t, w.c.Node(1).Count("player", troupe.CountTimers))
	})
}
