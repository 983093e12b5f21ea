// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
)

// TestLogin: tokens have the key that earlier releases use, and a player runs on its gate's node.
func TestLogin(t *testing.T) {
	s := start(t, 3)
	defer func() {
		require.NoError(t, s.Stop(context.Background()))
		require.NoError(t, s.Close())
	}()
	node := s.Instances()[0].Node
	secret, err := game.VaultOf(node).Secret(t.Context())
	require.NoError(t, err)
	stored := gate.Keys{Active: "mmo", Secrets: map[string][]byte{"mmo": secret}}
	for i := range 10 {
		info, token, err := s.Login(t.Context(), fmt.Sprint("Ann-", i), "secret")
		require.NoError(t, err)
		claims, err := stored.Verify(token, gate.PurposeLogin, time.Now())
		require.NoError(t, err)
		self, err := game.PlayerOf(node, claims.Player.ID).Sheet(t.Context())
		require.NoError(t, err)
		require.Equal(t, info.Name, self.Node)
	}
	_, _, err = s.Login(t.Context(), "Ann-0", "guess")
	require.ErrorIs(t, err, client.ErrRefused)
	require.ErrorContains(t, err, game.ErrSecret.Text)
}
