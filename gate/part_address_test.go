// SPDX-License-Identifier: MIT

package gate

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKeepLogins(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	gates := []Info{{Name: "empty"}, {Name: g.Info().Name, Sessions: 1000}}
	chosen := func(keep bool) string {
		best, ok := gateChooser{g: g, keep: keep}.choose(httptest.NewRequest(http.MethodPost, "/login", nil), gates)
		require.True(t, ok)
		return best.Name
	}
	require.Equal(t, "empty", chosen(false))
	require.Equal(t, g.Info().Name, chosen(true))
	g.draining.Store(true)
	require.Equal(t, "empty", chosen(true))
}
