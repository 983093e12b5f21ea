// SPDX-License-Identifier: MIT

package gatetest_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/gatetest/internal/bots"
	"github.com/troupe-go/troupe/gate/gatetest/internal/counting"
	"github.com/troupe-go/troupe/troupetest"
)

// poweredConn discards what the client writes while its host is off.
type poweredConn struct {
	net.Conn
	off *atomic.Bool
}

func (c poweredConn) Write(b []byte) (int, error) {
	if c.off.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// TestGateLosesPower: the host neither closes its connections nor refuses new ones.
func TestGateLosesPower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Voters: 1, Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[counting.Player]("player")}
		}})
		time.Sleep(3 * time.Second) // virtual: the gates hear of each other
		var off atomic.Bool
		doomed := c.Name(2)
		session, err := client.Dial(t.Context(), client.Config{
			Login: func(ctx context.Context) (client.Ticket, error) {
				if off.Load() {
					return c.Login(gate.Claims{Player: ann, Gate: c.Name(1)})(ctx)
				}
				return c.Login(gate.Claims{Player: ann, Gate: doomed})(ctx)
			},
			Dial: func(ctx context.Context, addr string) (net.Conn, error) {
				if addr != doomed {
					return c.Connect(ctx, addr)
				}
				if off.Load() {
					<-ctx.Done()
					return nil, ctx.Err()
				}
				conn, err := c.Connect(ctx, addr)
				return poweredConn{conn, &off}, err
			},
		})
		require.NoError(t, err)
		defer session.Close()
		player := bots.NewPlayerClient(session)

		off.Store(true)
		c.Isolate(2)
		cut := time.Now()
		_, err = player.Add(t.Context(), 1)
		require.ErrorIs(t, err, client.ErrInDoubt)
		_, err = player.Add(t.Context(), 1)
		require.NoError(t, err)
		t.Log("the client plays again after", time.Since(cut))
		require.Less(t, time.Since(cut), 6*time.Second)
	})
}
