// SPDX-License-Identifier: MIT

package conversations

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/conversations/internal/talk"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/troupetest"
)

// TestStaleMirrorsAcrossAResume runs in virtual time. The connection breaks again before the mirrors are emptied.
func TestStaleMirrorsAcrossAResume(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Nodes: 1, Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[talk.Player]("player")}
		}})
		var (
			mu    sync.Mutex
			view  live.Mirror[talk.Sample]
			space live.SpaceMirror[talk.Beast]
			off   atomic.Bool
		)
		shown := func(after time.Duration) [2]bool {
			time.Sleep(after) // virtual
			mu.Lock()
			defer mu.Unlock()
			return [2]bool{view.Shown(), len(slices.Collect(space.All())) > 0}
		}
		player := troupe.ID("player", 7)
		session, err := client.Dial(t.Context(), client.Config{
			BackoffMax: 50 * time.Millisecond,
			Login:      c.Login(gate.Claims{Player: player}),
			Dial: func(ctx context.Context, addr string) (net.Conn, error) {
				if off.Load() {
					return nil, errors.New("no network")
				}
				return c.Connect(ctx, addr)
			},
			OnPush: func(p client.Push) {
				mu.Lock()
				defer mu.Unlock()
				_, viewErr := view.Take(p.Event, p.Data)
				_, spaceErr := space.Take(p.Event, p.Data)
				assert.NoError(t, errors.Join(viewErr, spaceErr))
			},
		})
		require.NoError(t, err)
		defer session.Close()
		away := func(d time.Duration) {
			off.Store(true)
			session.Break()
			time.Sleep(d) // virtual
			off.Store(false)
		}
		both, neither := [2]bool{true, true}, [2]bool{}

		require.NoError(t, c.Node(0).Call(t.Context(), player, "Visit", nil, "inn"))
		require.Equal(t, both, shown(time.Second))
		away(10 * time.Second)
		require.Equal(t, both, shown(time.Minute), "a resume keeps the mirrors")
		away(90 * time.Second)
		require.Equal(t, both, shown(500*time.Millisecond), "the server still has time")
		away(10 * time.Second)
		require.Equal(t, neither, shown(1200*time.Millisecond))
		require.Equal(t, client.Stats{Connects: 4, Resumes: 2, Reloads: 1}, session.Stats())
	})
}
