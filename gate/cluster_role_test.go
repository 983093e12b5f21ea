// SPDX-License-Identifier: MIT

package gate

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/troupetest"
)

// TestClusterGateRole: nodes that are gates and nothing else do all that a gate
// does, a move of the session to another one and a second login included, and may
// call nothing else of the nodes that have the players.
func TestClusterGateRole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startClusterOf(t, troupetest.Config{Nodes: 4, Voters: 1, Roles: func(i int) []string {
			return []string{[]string{"game", "game", "gate", "gate"}[i]}
		}})
		player := troupe.ID("player", 7)
		c, in := w.client(player, "n2")
		var want []string
		drained := make(chan error, 1)
		for i := range 30 {
			if i == 10 {
				for _, name := range []string{"n0", "n1"} { // the session is to go to the other gate
					w.gates[name].draining.Store(true)
				}
				time.Sleep(3 * time.Second) // virtual: the gates hear of it
				go func() { drained <- w.gates["n2"].Drain(t.Context()) }()
			}
			_, err := c.Call(t.Context(), 1, encodedText(fmt.Sprint(i)))
			require.NoError(t, err)
			require.NoError(t, w.c.Node(i%2).Call(t.Context(), player, "Tell", nil, fmt.Sprint("tell ", i)))
			want = append(want, fmt.Sprint("echoed ", i), fmt.Sprint("tell ", i))
			time.Sleep(10 * time.Millisecond) // virtual
		}
		require.NoError(t, <-drained)
		time.Sleep(time.Second) // virtual
		require.Equal(t, want, in.all())
		require.Equal(t, client.Stats{Connects: 2, Resumes: 1}, c.Stats())
		require.Equal(t, 1, w.gates["n3"].Sessions())

		second, _ := w.client(player, "n3")
		<-c.Done()
		_, err := second.Call(t.Context(), 1, encodedText("x"))
		require.NoError(t, err)

		gate := w.c.Node(3)
		for _, m := range nodePlayerMethods {
			info := m.Info()
			_, err := gate.CallEncoded(t.Context(), player, info.Number, nil, troupe.AccessSystem)
			if info.Access == troupe.AccessClient || info.Name == SessionMethod {
				require.NotErrorIs(t, err, troupe.ErrAccess, info.Name)
			} else {
				require.ErrorIs(t, err, troupe.ErrAccess, info.Name)
			}
		}
	})
}
