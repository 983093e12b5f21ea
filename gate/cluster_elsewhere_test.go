// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/client"
)

// Clients whose gate is of no use to them find another.

// TestLoginAtADrainingGate: tokens of a LoginHandler are good at one gate only.
func TestLoginAtADrainingGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a", "b")
		w.gates["a"].draining.Store(true)
		addrs := []string{"a", "b"}
		c, err := client.Dial(t.Context(), client.Config{
			Login: func(context.Context) (client.Ticket, error) {
				addr := addrs[0]
				addrs = addrs[1:]
				token := testKeys.Sign(Claims{Purpose: PurposeLogin, Expires: time.Now().Add(time.Minute), Player: player7, Gate: addr})
				return client.Ticket{Addr: addr, Token: token}, nil
			},
			Dial: w.dial,
		})
		require.NoError(t, err)
		require.Equal(t, 1, w.gates["b"].Sessions())
		require.NoError(t, c.Close())
		w.stop(t)
	})
}

// TestGateHangs: it accepts connections and says nothing.
func TestGateHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a", "b")
		addr, hangs := "a", false
		c, err := client.Dial(t.Context(), client.Config{
			Login: func(context.Context) (client.Ticket, error) {
				return client.Ticket{Addr: addr, Token: loginToken(player7)}, nil
			},
			Dial: func(ctx context.Context, to string) (net.Conn, error) {
				if to == "a" && hangs {
					near, far := net.Pipe()
					go func() { _, _ = far.Read(make([]byte, 1<<10)) }()
					return near, nil
				}
				return w.dial(ctx, to)
			},
		})
		require.NoError(t, err)
		time.Sleep(time.Minute) // virtual
		addr, hangs = "b", true
		c.Break()
		time.Sleep(2 * time.Minute) // virtual
		require.Equal(t, 1, w.gates["b"].Sessions())
		require.NoError(t, c.Close())
		w.stop(t)
	})
}
