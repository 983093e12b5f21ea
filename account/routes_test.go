// SPDX-License-Identifier: MIT

package account_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/account/internal/testgame"
	"github.com/troupe-go/troupe/server"
)

// A successor is ready before its Start, so New must find the conflict.
func TestRouteConflictsEndNew(t *testing.T) {
	for _, pattern := range []string{"POST /account/{name}", "/account/shop", "POST /login"} {
		cfg := testgame.Server(account.Config{})
		cfg.Offline, cfg.DataDir = true, t.TempDir()
		cfg.Parts = append(cfg.Parts, server.Route(pattern, http.NotFoundHandler()))
		_, err := server.New(t.Context(), cfg)
		require.ErrorIs(t, err, server.ErrConfig)
		require.ErrorContains(t, err, pattern)
	}
}
