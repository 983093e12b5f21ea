// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// mutedConn is a connection whose writes get lost once muted is set.
type mutedConn struct {
	net.Conn
	muted *atomic.Bool
}

func (c mutedConn) Write(p []byte) (int, error) {
	if c.muted.Load() {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

// loginAs logs in at a gate with a token of a login server whose clock is ahead.
func (w *clusterWorld) loginAs(player troupe.Ref, gate, device string, ahead time.Duration, muted *atomic.Bool) (*client.Client, error) {
	c, err := client.Dial(w.t.Context(), client.Config{
		Device: device,
		Login: func(context.Context) (client.Ticket, error) {
			now := time.Now().Add(ahead)
			token := testKeys.Sign(Claims{Purpose: PurposeLogin, Player: player, Issued: now.UnixMilli(), Expires: now.Add(time.Minute)})
			return client.Ticket{Addr: gate, Token: token}, nil
		},
		Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			conn, err := w.dial(ctx, addr)
			return mutedConn{conn, muted}, err
		},
	})
	if err == nil {
		w.t.Cleanup(func() { _ = c.Close() })
	}
	return c, err
}

// TestSecondLoginOfAStrictPlayer: only a first client that is still there, on another device, keeps
// the second out. That holds for the actor's RefuseSecond and for the gate's RefuseNew.
func TestSecondLoginOfAStrictPlayer(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, tc := range map[string]struct {
		device        string
		dead, refused bool
	}{
		"the same device":         {device: "phone"},
		"the first is dead":       {device: "tablet", dead: true},
		"the first is only quiet": {device: "tablet", refused: true},
	} {
		for by, id := range map[string]int64{"actor": strict, "gate": 1} {
			t.Run(name+", "+by, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					w := startCluster(t)
					if by == "gate" {
						w.gates["n0"].cfg.OnDuplicate = RefuseNew
					}
					player, muted := w.playerFrom(id, "n1"), new(atomic.Bool)
					first, err := w.loginAs(player, "n0", "phone", 0, muted)
					require.NoError(t, err)
					time.Sleep(5 * time.Second)
					muted.Store(tc.dead)
					begun := time.Now()
					_, err = w.loginAs(player, "n0", tc.device, 0, new(atomic.Bool))
					require.Less(t, time.Since(begun), 5*time.Second)
					if !tc.refused {
						require.NoError(t, err)
						return
					}
					require.ErrorContains(t, err, "duplicate")
					_, err = first.Call(t.Context(), 1, encodedText("still here"))
					require.NoError(t, err)
					require.Equal(t, client.Stats{Connects: 1}, first.Stats())
				})
			})
		}
	}
}

// TestRefuseSecondAfterReactivation: the second login reaches a new activation before any event
// of the first session does.
func TestRefuseSecondAfterReactivation(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, tc := range map[string]struct {
		firstGate, device string
		dead, refused     bool
	}{
		"at the same gate":    {firstGate: "n0", device: "tablet", refused: true},
		"at the actor's node": {firstGate: "n1", device: "tablet", refused: true},
		"at a third node":     {firstGate: "n2", device: "tablet", refused: true},
		"the same device":     {firstGate: "n2", device: "phone"},
		"the first is dead":   {firstGate: "n2", device: "tablet", dead: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startCluster(t)
				player, muted := w.playerFrom(strict, "n1"), new(atomic.Bool)
				first, err := w.loginAs(player, tc.firstGate, "phone", 0, muted)
				require.NoError(t, err)
				time.Sleep(5 * time.Second)
				muted.Store(tc.dead)
				require.NoError(t, w.c.Node(1).Inspect().Passivate(t.Context(), player))
				_, err = w.loginAs(player, "n0", tc.device, 0, new(atomic.Bool))
				time.Sleep(time.Second)
				if tc.refused {
					require.ErrorContains(t, err, "duplicate")
					require.NoError(t, first.Err())
				} else {
					require.NoError(t, err)
					require.ErrorContains(t, first.Err(), "replaced")
				}
			})
		})
	}
}

// TestLoginServersDisagree: a login replaces an established session although its token is older.
func TestLoginServersDisagree(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, never := startCluster(t), new(atomic.Bool)
		first, err := w.loginAs(player7, "n0", "phone", 20*time.Second, never)
		require.NoError(t, err)
		time.Sleep(racing)
		second, err := w.loginAs(player7, "n1", "tablet", 0, never)
		require.NoError(t, err)
		time.Sleep(time.Minute)
		require.ErrorContains(t, first.Err(), "replaced")
		require.NoError(t, second.Err())
	})
}
