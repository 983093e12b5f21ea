// SPDX-License-Identifier: MIT

package server_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/server"
)

func TestMiddlewareInAHandover(t *testing.T) {
	t.Parallel()
	db := storetest.New()
	next := func() *hosted {
		cfg := hostedGame(t, db)
		cfg.Middleware = func(next http.Handler) http.Handler {
			return middleware(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				err := server.FromContext(r.Context()).Node().Call(r.Context(), troupe.ID("counter", 1), "Add", new(int64), int64(10))
				if err != nil {
					http.Error(w, err.Error(), http.StatusInternalServerError)
					return
				}
				next.ServeHTTP(w, r)
			}))
		}
		return deploy(t, cfg)
	}
	old := next()
	require.Equal(t, "200 11", old.play(), "the health checks have bypassed the middleware")
	successor := next()
	require.Equal(t, "200 22", successor.play(), "the request has waited in front of the middleware")
	require.Equal(t, "503 unavailable", old.play())
}

func TestMiddlewareWithoutAHandler(t *testing.T) {
	cfg := game(t.TempDir())
	cfg.Middleware = func(http.Handler) http.Handler { return nil }
	require.ErrorIs(t, server.Run(t.Context(), cfg), server.ErrConfig)
}
