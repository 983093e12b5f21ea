// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestClocksThatDisagree: a player gets in whatever the clocks of the login server and the gate
// say, and when one of them is set meanwhile.
func TestClocksThatDisagree(t *testing.T) {
	for _, off := range []time.Duration{-30 * 24 * time.Hour, -time.Hour, -5 * time.Second, 0, 5 * time.Second, time.Hour, 30 * 24 * time.Hour} {
		g := newTestGate(t, newFakeBackend(), nil)
		g.begun = g.begun.Add(off) // the gate's clock, compared with that of the login server
		who := Identity{Player: player7}
		h := &loginHandler{cfg: LoginConfig{
			Authenticate: func(context.Context, *http.Request) (Identity, error) { return who, nil },
			Gates:        func(context.Context) ([]Info, error) { return []Info{{Name: "z"}, g.Info()}, nil },
			Keys:         testKeys, TTL: time.Minute, AnyGate: true,
		}}
		reply, err := h.login(httptest.NewRequest(http.MethodPost, "/login", nil))
		require.NoError(t, err)
		require.InDelta(t, time.Now().Add(time.Minute).Unix(), reply.Expires, 5)
		c, err := testKeys.Verify(reply.Token, PurposeLogin, time.Time{})
		require.NoError(t, err)
		require.InDelta(t, g.clock().Add(time.Minute).Unix(), c.Expires.Unix(), 5, "good by the gate's clock")
		require.InDelta(t, g.clock().UnixMilli(), c.Issued, 5000, "all login servers go by one clock")
	}
}

// TestGateClock: tokens are good by the gate's steady clock or by that of the day.
func TestGateClock(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	g.begun = g.begun.Add(-time.Hour)
	for _, now := range []time.Time{g.clock(), time.Now()} {
		token := testKeys.Sign(Claims{Purpose: PurposeLogin, Expires: now.Add(time.Minute), Player: player7})
		_, err := g.verifyLogin(t.Context(), AuthRequest{Token: token})
		require.NoError(t, err)
	}
	_, err := g.verifyLogin(t.Context(), AuthRequest{Token: testKeys.Sign(Claims{Purpose: PurposeLogin, Expires: g.clock().Add(-time.Minute), Player: player7})})
	require.ErrorIs(t, err, ErrToken)
}
