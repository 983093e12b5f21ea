// SPDX-License-Identifier: MIT

package gate

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/clientprobe"
)

// A game need not handle session events. Matchmaking must still accept its players.
func TestPlayerWithoutASessionHandlerIsNotSilent(t *testing.T) {
	node, _, _ := startNode(t, "n1", nil)
	service, ok := troupe.Service[clientprobe.Prober](node)
	require.True(t, ok)
	player := troupe.ID("server", 1)
	require.False(t, service.Silent(t.Context(), player))
	require.NoError(t, (*Cluster)(service.(*prober)).sendClosed(t.Context(), interruptedSession{Player: player}))
}
