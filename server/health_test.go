// SPDX-License-Identifier: MIT

package server_test

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/serving"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// checks returns the statuses of /health and /ready.
func checks(h http.Handler) (statuses [2]int) {
	for i, path := range []string{"/health", "/ready"} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://127.0.0.1"+path, nil))
		statuses[i] = w.Code
	}
	return statuses
}

func TestChecksOfAStandaloneServerInAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, cfg := storetest.New(), game(t.TempDir())
		cfg.Store, cfg.HTTP, cfg.AdminHTTP = db, "off", "off"
		s := start(t, cfg)
		db.Down.Store(true)
		time.Sleep(2 * serving.DatabasePatience)
		require.Equal(t, [2]int{200, 503}, checks(s.AdminHandler()))
		require.Equal(t, [2]int{200, 200}, checks(s.Handler()), "a platform must not restart the server")
		db.Down.Store(false)
		time.Sleep(time.Second)
		require.Equal(t, [2]int{200, 200}, checks(s.AdminHandler()))
	})
}

func TestSupersededMemberFailsBothChecks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Server: func(int) server.Config { return game("") }})
		s := c.Server(0)
		require.Equal(t, [2]int{200, 200}, checks(s.AdminHandler()))
		require.NoError(t, identity.Reserve(t.Context(), identity.Of(s.DB()), "test", "", 2))
		time.Sleep(2 * identity.Period)
		require.Equal(t, [2]int{503, 503}, checks(s.AdminHandler()))
		require.Equal(t, [2]int{503, 503}, checks(s.Handler()))
		for i := range c.Size() {
			c.Crash(i)
		}
	})
}
